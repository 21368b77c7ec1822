/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* Reading received frames without a socket, an address or a firewall rule. */
#ifndef CRAS_TAP_H
#define CRAS_TAP_H

#include <linux/netdevice.h>

#include "frame.h"

/* An ack with VLAN tags and IP options is shorter. */
#define CRAS_INSPECTED_MAX 192

/* Passes every frame that the running kernel receives to tap->func, until dev_remove_pack(). */
void cras_tap_add(struct packet_type *tap);

/* Copies the start of a frame into CRAS_INSPECTED_MAX bytes. The source_mac is NULL unless it came by Ethernet. */
bool cras_tap_read(const struct sk_buff *skb, u8 *bytes, struct cras_packet *packet);

#endif
