/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* The little of Ethernet, IP, UDP, ARP and NDP that a kernel needs once its network stack has stopped. */
#ifndef CRAS_FRAME_H
#define CRAS_FRAME_H

#include "wire.h"

#define CRAS_FRAME_MAX (14 + 40 + 8 + CRAS_DATAGRAM_MAX)
#define CRAS_LOG_FRAME_MAX (14 + 40 + 8 + CRAS_LOG_DATAGRAM_MAX)

/* A received frame, after its Ethernet header. */
struct cras_packet {
	const u8 *source_mac;
	u16 ethertype;
	const u8 *data;
	size_t len;
};

/* Removes VLAN tags that the NIC has left in place. */
void cras_packet_untag(struct cras_packet *packet);

/* The UDP payload, or NULL. Checksums are not verified: the payload is signed. */
const u8 *cras_packet_udp(const struct cras_packet *packet, size_t *len);

/*
 * These write a frame of at most CRAS_FRAME_MAX bytes (CRAS_LOG_FRAME_MAX for a log) and return its length.
 * The reply has length 0 unless the packet asks for the target's local address.
 */
size_t cras_frame_udp(u8 *out, const u8 *mac, const struct cras_target *target, const u8 *payload, size_t len);
size_t cras_frame_neighbour_reply(u8 *out, const u8 *mac, const struct cras_target *target,
				  const struct cras_packet *packet);

/* A gratuitous ARP for the target's local IPv4 address, sent only to its next hop. */
size_t cras_frame_announcement(u8 *out, const u8 *mac, const struct cras_target *target);

#endif
