// SPDX-License-Identifier: MIT OR GPL-2.0-only
#include <linux/etherdevice.h>

#include "tap.h"

void cras_tap_add(struct packet_type *tap)
{
	tap->type = htons(ETH_P_ALL);
	tap->ignore_outgoing = true;
#ifdef HAVE_TAP_NET
	/* Recent kernels refuse a tap that names no namespace. */
	tap->af_packet_net = &init_net;
#endif
	dev_add_pack(tap);
}

bool cras_tap_read(const struct sk_buff *skb, u8 *bytes, struct cras_packet *packet)
{
	bool has_header = skb_mac_header_was_set(skb) && skb->data - skb_mac_header(skb) >= ETH_HLEN;

	*packet = (struct cras_packet){
		.source_mac = has_header ? eth_hdr(skb)->h_source : NULL,
		.ethertype = ntohs(skb->protocol),
		.data = bytes,
		.len = min_t(size_t, skb->len, CRAS_INSPECTED_MAX),
	};
	if (skb_copy_bits(skb, 0, bytes, packet->len))
		return false;
	cras_packet_untag(packet);
	return true;
}
