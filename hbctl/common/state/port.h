/* SPDX-License-Identifier: GPL-2.0 */
#ifndef HB_STATE_PORT_H
#define HB_STATE_PORT_H

/* Whether a socket has this UDP port, also one of the module. The test binds
 * the port for a moment.
 */
bool hb_port_is_taken(unsigned int port);
/* The same by /proc, because FRR's bfdd ends if it finds its port bound. The
 * result is false if /proc is hidden.
 */
bool hb_port_is_listed(unsigned int port);
/* Whether a program of this network namespace has the Unix socket. The file
 * alone can be left over, and the program would notice a connection.
 */
bool hb_socket_is_listed(const char *path);

#endif
