/* SPDX-License-Identifier: GPL-2.0 */
/* Whom a client trusts, and who it is */
#ifndef HB_BASE_TLS_H
#define HB_BASE_TLS_H

/**
 * struct http_tls - the first three are names of files, or NULL
 * @ca: the only authorities to trust, instead of those of the system
 * @cert: who this end is
 * @key: the private key of @cert
 * @trust_all: accept any certificate
 * @ca_pem: the text of @ca instead of its file, or NULL
 * @cert_pem: the same for @cert
 * @key_pem: the same for @key
 */
struct http_tls {
	const char *ca, *cert, *key;
	bool trust_all;
	const char *ca_pem, *cert_pem, *key_pem;
};

#endif
