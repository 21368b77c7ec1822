// SPDX-License-Identifier: MIT OR GPL-2.0-only
#include <linux/etherdevice.h>
#include <linux/hash.h>
#include <linux/if_arp.h>
#include <linux/rtnetlink.h>

#include "frame.h"
#include "link.h"

#ifndef CONFIG_NETPOLL
#error "clusterras needs a kernel with CONFIG_NETPOLL (selected by CONFIG_NETCONSOLE)"
#endif

/* Room for VLAN tags and a driver's own header, so that nobody reallocates. */
#define HEADROOM 128

/* The old and the new configuration are attached together for a moment. */
static struct netpoll __rcu *links[2 * CRAS_TARGETS_MAX];
static struct sk_buff *buffers[CRAS_BUFFERS];
static atomic_t buffers_used;

int cras_link_walk(struct net_device *dev, cras_visitor *visit)
{
	struct netdev_nested_priv context = {};

	return visit(dev, &context) ?: netdev_walk_all_lower_dev_rcu(dev, visit, &context);
}

static bool any_device(struct net_device *dev, cras_visitor *matches)
{
	bool found;

	rcu_read_lock();
	found = cras_link_walk(dev, matches);
	rcu_read_unlock();
	return found;
}

static int is_hardware(struct net_device *dev, struct netdev_nested_priv *context)
{
	return dev->dev.parent != NULL;
}

static int refuses_netpoll(struct net_device *dev, struct netdev_nested_priv *context)
{
	return !!(dev->priv_flags & IFF_DISABLE_NETPOLL);
}

static int is_pollable(struct net_device *dev, struct netdev_nested_priv *context)
{
	return is_hardware(dev, context) && rcu_access_pointer(dev->npinfo) && !list_empty(&dev->napi_list);
}

static int lacks_netpoll(struct net_device *dev, struct netdev_nested_priv *context)
{
	return is_hardware(dev, context) && netif_running(dev) && netif_carrier_ok(dev) &&
	       !rcu_access_pointer(dev->npinfo);
}

/* Tunnels, veth and Open vSwitch accept netpoll, but transmit through the stack that a panic has stopped. */
static bool is_supported(struct net_device *dev)
{
	return dev->type == ARPHRD_ETHER && (dev->dev.parent || dev->netdev_ops->ndo_netpoll_setup) &&
	       any_device(dev, is_hardware) && !any_device(dev, refuses_netpoll);
}

/*
 * Many kernels drop netpoll from an interface when any one of its users leaves,
 * and a bond does not set it up on a slave that is down at the time.
 */
static bool is_intact(struct net_device *dev)
{
	return rcu_access_pointer(dev->npinfo) && !(dev->netdev_ops->ndo_netpoll_setup && any_device(dev, lacks_netpoll));
}

static bool is_up(struct net_device *dev)
{
	return netif_running(dev) && netif_device_present(dev) && netif_carrier_ok(dev);
}

static struct netpoll *find(u32 ifindex)
{
	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		struct netpoll *link = rcu_dereference_rtnl(links[i]);

		if (link && link->dev->ifindex == ifindex)
			return link;
	}
	return NULL;
}

static void detach(struct net_device *dev)
{
	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		struct netpoll *link = rtnl_dereference(links[i]);

		if (link && link->dev == dev) {
			RCU_INIT_POINTER(links[i], NULL);
			__netpoll_free(link); /* waits for RCU readers */
			dev_put(dev);
		}
	}
}

static void attach(struct net_device *dev)
{
	struct netpoll *link;
	size_t slot = 0;

	while (rcu_access_pointer(links[slot]))
		if (++slot == ARRAY_SIZE(links))
			return;

	link = kzalloc(sizeof(*link), GFP_KERNEL);
	if (!link)
		return;
	link->name = KBUILD_MODNAME;
	if (__netpoll_setup(link, dev)) {
		kfree(link);
		return;
	}
	dev_hold(dev);
	rcu_assign_pointer(links[slot], link);
}

void cras_links_attach(const struct cras_config *config)
{
	for (u32 i = 0; i < config->target_count; i++) {
		struct net_device *dev = __dev_get_by_index(&init_net, config->targets[i].ifindex);

		if (dev && is_supported(dev) && !(find(dev->ifindex) && is_intact(dev))) {
			detach(dev);
			attach(dev);
		}
	}
}

void cras_links_detach_unused(const struct cras_config *config)
{
	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		struct netpoll *link = rtnl_dereference(links[i]);
		bool used = false;

		if (!link)
			continue;
		for (u32 t = 0; t < config->target_count; t++)
			used |= config->targets[t].ifindex == link->dev->ifindex;
		if (!used)
			detach(link->dev);
	}
}

enum cras_link_state cras_link_state(u32 ifindex)
{
	struct net_device *dev = __dev_get_by_index(&init_net, ifindex);

	if (!dev || !is_up(dev))
		return CRAS_LINK_DOWN;
	if (!is_supported(dev))
		return CRAS_LINK_NO_NETPOLL;
	if (!find(ifindex) || !is_intact(dev))
		return CRAS_LINK_DETACHED;
	/* Under PREEMPT_RT the locks in a driver's receive path sleep. */
	return any_device(dev, is_pollable) && !IS_ENABLED(CONFIG_PREEMPT_RT) ? CRAS_LINK_READY : CRAS_LINK_SEND_ONLY;
}

struct netpoll *cras_link_usable(u32 ifindex)
{
	struct netpoll *link = find(ifindex);

	return link && is_up(link->dev) ? link : NULL;
}

/* netpoll_send_udp() allocates, so frames are built here. Each buffer is used once and freed by the driver. */
void cras_link_send(struct netpoll *link, const u8 *frame, size_t len)
{
	unsigned int number = atomic_fetch_add_unless(&buffers_used, 1, CRAS_BUFFERS);
	struct sk_buff *skb = number < CRAS_BUFFERS ? xchg(&buffers[number], NULL) : NULL;
	u32 hash = hash_32(number + 1, 32);

	if (!skb)
		return;

	skb_reserve(skb, HEADROOM + NET_IP_ALIGN);
	skb_put_data(skb, frame, len);
	if (len < ETH_ZLEN)
		skb_put_zero(skb, ETH_ZLEN - len);
	skb_reset_mac_header(skb);
	skb_set_network_header(skb, ETH_HLEN);
	skb->protocol = eth_hdr(skb)->h_proto;
	skb_set_transport_header(skb, ETH_HLEN + (skb->protocol == htons(ETH_P_IPV6) ? 40 : 20));
	skb->dev = link->dev;

	/* Spread frames over the transmit queues: a stopped CPU may hold the lock of one. */
	skb_set_hash(skb, hash, PKT_HASH_TYPE_L4);
#ifdef CONFIG_XPS
	skb->sender_cpu = reciprocal_scale(hash, nr_cpu_ids) + 1;
#endif
	netpoll_send_skb(link, skb);
}

int cras_links_refill(void)
{
	atomic_set(&buffers_used, 0);
	for (size_t i = 0; i < CRAS_BUFFERS; i++) {
		if (!buffers[i])
			buffers[i] = alloc_skb(HEADROOM + NET_IP_ALIGN + CRAS_FRAME_MAX, GFP_KERNEL);
		if (!buffers[i])
			return -ENOMEM;
	}
	return 0;
}

static void free_buffers(void)
{
	for (size_t i = 0; i < CRAS_BUFFERS; i++)
		consume_skb(buffers[i]);
}

static int on_netdev_event(struct notifier_block *block, unsigned long event, void *info)
{
	if (event == NETDEV_UNREGISTER)
		detach(netdev_notifier_info_to_dev(info));
	return NOTIFY_DONE;
}

static struct notifier_block netdev_notifier = { .notifier_call = on_netdev_event };

int cras_links_init(void)
{
	int error = cras_links_refill() ?: register_netdevice_notifier(&netdev_notifier);

	if (error)
		free_buffers();
	return error;
}

void cras_links_exit(void)
{
	/* This replays NETDEV_UNREGISTER for every interface. */
	unregister_netdevice_notifier(&netdev_notifier);
	free_buffers();
}
