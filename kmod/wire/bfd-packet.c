// SPDX-License-Identifier: GPL-2.0
/* Bytes of BFD to and from struct hb_bfd_pdu. Pure: no clock, no lock, no skb.
 */
#include <asm/byteorder.h>

#include "wire/bfd-packet.h"

#define HB_BFD_VERSION_SHIFT	5
#define HB_BFD_STATE_SHIFT	6
/* With the bit A, a packet has at least a type and a length more. */
#define HB_BFD_AUTH_MIN_LEN	(HB_BFD_LEN + 2)

void hb_bfd_encode(const struct hb_bfd_pdu *pdu, struct hb_bfd_packet *packet)
{
	packet->version_diag = HB_BFD_VERSION << HB_BFD_VERSION_SHIFT |
			       pdu->diag;
	packet->state_flags = pdu->state << HB_BFD_STATE_SHIFT | pdu->flags;
	packet->multiplier = pdu->multiplier;
	packet->length = HB_BFD_LEN;
	packet->mine = cpu_to_be32(pdu->mine);
	packet->yours = cpu_to_be32(pdu->yours);
	packet->tx_us = cpu_to_be32(pdu->tx_us);
	packet->rx_us = cpu_to_be32(pdu->rx_us);
	packet->echo_us = cpu_to_be32(pdu->echo_us);
}

/* The checks of RFC 5880, section 6.8.6, in its order */
int hb_bfd_decode(const struct hb_bfd_packet *packet, size_t len,
		  struct hb_bfd_pdu *pdu)
{
	if (len < HB_BFD_LEN)
		return HB_A_STATS_RX_DROP_SIZE;
	if (packet->version_diag >> HB_BFD_VERSION_SHIFT != HB_BFD_VERSION)
		return HB_A_STATS_RX_DROP_VERSION;
	pdu->state = packet->state_flags >> HB_BFD_STATE_SHIFT;
	pdu->diag = packet->version_diag & (BIT(HB_BFD_VERSION_SHIFT) - 1);
	pdu->flags = packet->state_flags & (BIT(HB_BFD_STATE_SHIFT) - 1);
	pdu->multiplier = packet->multiplier;
	pdu->mine = be32_to_cpu(packet->mine);
	pdu->yours = be32_to_cpu(packet->yours);
	pdu->tx_us = be32_to_cpu(packet->tx_us);
	pdu->rx_us = be32_to_cpu(packet->rx_us);
	pdu->echo_us = be32_to_cpu(packet->echo_us);
	if (packet->length < (pdu->flags & HB_BFD_F_AUTH ? HB_BFD_AUTH_MIN_LEN :
							   HB_BFD_LEN) ||
	    packet->length > len)
		return HB_A_STATS_RX_DROP_LENGTH;
	if (!pdu->multiplier || pdu->flags & HB_BFD_F_MULTIPOINT ||
	    !pdu->mine || (!pdu->yours && pdu->state > HB_BFD_STATE_DOWN))
		return HB_A_STATS_RX_DROP_HEADER;
	return 0;
}
