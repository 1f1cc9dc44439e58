/* SPDX-License-Identifier: GPL-2.0 */
/* The control packet of BFD: RFC 5880, section 4. Pure: no clock, no lock, no
 * skb.
 */
#ifndef _HB_BFD_PACKET_H
#define _HB_BFD_PACKET_H

#include <linux/bits.h>
#include <linux/types.h>
#include <uapi/linux/hb.h>

#define HB_BFD_VERSION		1
/* Length without authentication */
#define HB_BFD_LEN		24

#define HB_BFD_F_MULTIPOINT	BIT(0)
#define HB_BFD_F_DEMAND		BIT(1)
#define HB_BFD_F_AUTH		BIT(2)
#define HB_BFD_F_INDEPENDENT	BIT(3)
#define HB_BFD_F_FINAL		BIT(4)
#define HB_BFD_F_POLL		BIT(5)

/* The longest packet that hb sends or reads. Its length says what is there. */
struct hb_bfd_packet {
	u8 version_diag;
	u8 state_flags;
	u8 multiplier;
	u8 length;
	__be32 mine;
	__be32 yours;
	__be32 tx_us;
	__be32 rx_us;
	__be32 echo_us;
	u8 auth_type;
	u8 auth_len;
	u8 key_id;
	union {
		u8 password[16];
		struct {
			u8 reserved;
			__be32 seq;
			u8 digest[HB_BFD_SECRET_MAX];
		} __packed;
	};
} __packed;

/**
 * struct hb_bfd_pdu - what a packet says, in the words of its sender
 * @state: enum hb_bfd_state
 * @diag: why the state changed last, 0 to 31
 * @flags: HB_BFD_F_*
 * @multiplier: how many packets of the sender may be missed
 * @mine: the sender's discriminator
 * @yours: the receiver's, or 0 if the sender does not know it
 * @tx_us: how often the sender wants to send
 * @rx_us: shortest interval that it accepts; 0 asks for no periodic packets
 * @echo_us: the same for echoes
 */
struct hb_bfd_pdu {
	u8 state;
	u8 diag;
	u8 flags;
	u8 multiplier;
	u32 mine;
	u32 yours;
	u32 tx_us;
	u32 rx_us;
	u32 echo_us;
};

/**
 * hb_bfd_encode() - write a packet without authentication
 * @pdu: what it says
 * @packet: its first HB_BFD_LEN bytes are filled
 *
 * Context: any.
 */
void hb_bfd_encode(const struct hb_bfd_pdu *pdu, struct hb_bfd_packet *packet);

/**
 * hb_bfd_decode() - read a packet, and check what needs no session
 * @packet: the payload of UDP; at most HB_BFD_LEN bytes are read
 * @len: length of the payload
 * @pdu: filled
 *
 * Context: any.
 * Return: 0, or the HB_A_STATS_RX_DROP_* attribute that counts the packet.
 */
int hb_bfd_decode(const struct hb_bfd_packet *packet, size_t len,
		  struct hb_bfd_pdu *pdu);

/**
 * hb_bfd_diagnostic() - the name of a diagnostic
 * @diag: the code, as in a packet
 *
 * Return: enum hb_bfd_diagnostic.
 */
static inline enum hb_bfd_diagnostic hb_bfd_diagnostic(u8 diag)
{
	return diag < HB_BFD_DIAGNOSTIC_OTHER ? diag : HB_BFD_DIAGNOSTIC_OTHER;
}

#endif /* _HB_BFD_PACKET_H */
