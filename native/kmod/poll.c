// SPDX-License-Identifier: MIT OR GPL-2.0-only
/*
 * netpoll only transmits. To receive, we call a driver's NAPI poll function
 * and take the frames from the batch that it collects for the network stack.
 * The stack never sees them, so its locks, RPS, netfilter, bonding and
 * bridging play no part.
 *
 * No lock will ever be released again, so every lock that we can see is tested
 * before we call code that might take it.
 */
#include <linux/filter.h>
#include <linux/mmzone.h>
#include <linux/version.h>

#include "poll.h"

#define NICS_MAX 32
#define BUDGET 16

struct nic {
	struct net_device *dev;
	struct netpoll_info *locked; /* we hold its dev_lock */
	bool receives;
};

static struct nic nics[NICS_MAX];
static size_t nic_count;
static void (*deliver)(const struct sk_buff *skb);

/* Drivers allocate receive buffers. An NMI may have interrupted the allocator anywhere. */
static bool allocator_is_usable(void)
{
	int node;

	if (in_nmi() || IS_ENABLED(CONFIG_PREEMPT_RT))
		return false;
	for_each_online_node(node)
		for (int zone = 0; zone < MAX_NR_ZONES; zone++)
			if (spin_is_locked(&NODE_DATA(node)->node_zones[zone].lock))
				return false;
	return true;
}

/* Poll functions may take a transmit lock to reclaim buffers. */
static bool transmit_is_locked(struct net_device *dev)
{
	for (unsigned int i = 0; i < dev->num_tx_queues; i++)
		if (spin_is_locked(&netdev_get_tx_queue(dev, i)->_xmit_lock))
			return true;
	return false;
}

static bool is_idle(struct napi_struct *napi)
{
	return napi->poll_owner == -1 && !test_bit(NAPI_STATE_NPSVC, &napi->state);
}

/* Returns whether enough queues are left for an ack to be likely to reach one. */
static bool abandon_busy_queues(struct net_device *dev)
{
	struct napi_struct *napi;
	int idle = 0, busy = 0;

	list_for_each_entry_rcu(napi, &dev->napi_list, dev_list) {
		idle += is_idle(napi);
		if (napi->poll_owner != -1) {
			/* netpoll does not transmit from a CPU that is inside a poll, and this one never returns. */
			napi->poll_owner = NR_CPUS;
			busy++;
		}
	}
	return idle > busy;
}

/* For drivers that bypass the batch by calling netif_receive_skb(). */
static rx_handler_result_t intercept(struct sk_buff **skb)
{
	deliver(*skb);
	consume_skb(*skb);
	return RX_HANDLER_CONSUMED;
}

static void poll_queue(struct napi_struct *napi, int budget)
{
	struct sk_buff *skb, *next;

	/* NPSVC keeps napi_complete_done() from flushing the batch; a negative count keeps it from filling up. */
	set_bit(NAPI_STATE_NPSVC, &napi->state);
	napi->rx_count = INT_MIN;
	napi->poll(napi, budget);
	napi->rx_count = 0;
	clear_bit(NAPI_STATE_NPSVC, &napi->state);

	list_for_each_entry_safe(skb, next, &napi->rx_list, list) {
		skb_list_del_init(skb);
		intercept(&skb);
	}
}

static void poll_all(int budget)
{
	struct napi_struct *napi;
#if LINUX_VERSION_CODE >= KERNEL_VERSION(6, 11, 0)
	struct bpf_net_context storage, *xdp = bpf_net_ctx_set(&storage);
#endif

	for (size_t i = 0; i < nic_count; i++)
		if (nics[i].receives)
			list_for_each_entry_rcu(napi, &nics[i].dev->napi_list, dev_list)
				if (is_idle(napi))
					poll_queue(napi, budget);

#if LINUX_VERSION_CODE >= KERNEL_VERSION(6, 11, 0)
	bpf_net_ctx_clear(xdp);
#endif
}

static int take_over(struct net_device *dev, struct netdev_nested_priv *context)
{
	struct netpoll_info *info = rcu_dereference_bh(dev->npinfo);
	struct nic *nic;

	if (!info || !dev->dev.parent || nic_count == NICS_MAX)
		return 0;
	for (size_t i = 0; i < nic_count; i++)
		if (nics[i].dev == dev)
			return 0;

	nic = &nics[nic_count++];
	nic->dev = dev;
	/* Held while the NIC opens or closes. Holding it stops netpoll's own polling, which tests no locks. */
	if (!raw_spin_is_locked(&info->dev_lock.lock) && !down_trylock(&info->dev_lock))
		nic->locked = info;
	nic->receives = abandon_busy_queues(dev) && nic->locked && netif_running(dev) && netif_device_present(dev) &&
			!transmit_is_locked(dev) && allocator_is_usable();
	if (nic->receives) {
		dev->features &= ~NETIF_F_GRO;
		RCU_INIT_POINTER(dev->rx_handler, intercept);
	}
	return 0;
}

bool cras_poll_begin(const struct cras_config *config, void (*receiver)(const struct sk_buff *skb))
{
	bool receives = false;

	/* Softirqs must never run from here. local_bh_disable() is not allowed in an interrupt handler. */
	__preempt_count_add(SOFTIRQ_DISABLE_OFFSET);
	deliver = receiver;
	for (u32 i = 0; i < config->target_count; i++) {
		struct netpoll *link = cras_link_usable(config->targets[i].ifindex);

		if (link)
			cras_link_walk(link->dev, take_over);
	}
	for (size_t i = 0; i < nic_count; i++)
		receives |= nics[i].receives;
	return receives;
}

void cras_poll(void)
{
	/* With no budget, drivers reclaim sent buffers without running socket destructors, which wake tasks. */
	poll_all(0);
	poll_all(BUDGET);
}

/* netpoll leaves what it cannot send, and everything after it, to a worker that will never run. */
static int clear_backlog(struct net_device *dev, struct netdev_nested_priv *context)
{
	struct netpoll_info *info = rcu_dereference_bh(dev->npinfo);

	if (info) {
		skb_queue_head_init(&info->txq);
		/* Work that is pending is not queued again, which would take scheduler locks. */
		set_bit(WORK_STRUCT_PENDING_BIT, work_data_bits(&info->tx_work.work));
	}
	return 0;
}

void cras_poll_clear_backlog(struct netpoll *link)
{
	cras_link_walk(link->dev, clear_backlog);
}

void cras_poll_end(void)
{
	for (size_t i = 0; i < nic_count; i++)
		if (nics[i].locked)
			up(&nics[i].locked->dev_lock);
	__preempt_count_sub(SOFTIRQ_DISABLE_OFFSET);
}
