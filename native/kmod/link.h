/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* The interfaces that lead to peers: netpoll on each, and sending from preallocated buffers. */
#ifndef CRAS_LINK_H
#define CRAS_LINK_H

#include <linux/netdevice.h>
#include <linux/netpoll.h>

#include "config.h"

/* Frames that one event may send. */
#define CRAS_BUFFERS 384

typedef int cras_visitor(struct net_device *dev, struct netdev_nested_priv *context);

/* These may sleep. */
int cras_links_init(void);
void cras_links_exit(void);
int cras_links_refill(void);

/* These need the RTNL lock. An interface that cannot be attached says so in its state. */
void cras_links_attach(const struct cras_config *config);
void cras_links_detach_unused(const struct cras_config *config);
enum cras_link_state cras_link_state(u32 ifindex);

/* These need the RCU read lock, and are safe in a panic. */
struct netpoll *cras_link_usable(u32 ifindex);
void cras_link_send(struct netpoll *link, const u8 *frame, size_t len);

/* Visits an interface and all below it (VLAN parent, bond slaves, bridge ports) until a visit returns non-zero. */
int cras_link_walk(struct net_device *dev, cras_visitor *visit);

#endif
