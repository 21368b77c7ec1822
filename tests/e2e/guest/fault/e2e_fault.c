// SPDX-License-Identifier: MIT OR GPL-2.0
/* Faults that user space cannot cause. For test guests only. */
#include <linux/irq_work.h>
#include <linux/module.h>
#include <linux/netdevice.h>
#include <linux/rtnetlink.h>

static bool oops;
module_param(oops, bool, 0);
MODULE_PARM_DESC(oops, "Dereference NULL in a hard interrupt");

static bool no_netpoll;
module_param(no_netpoll, bool, 0);
MODULE_PARM_DESC(no_netpoll, "Mark all interfaces as not supporting netpoll, until unloaded");

static int *null_pointer;

static void crash(struct irq_work *work)
{
	WRITE_ONCE(*READ_ONCE(null_pointer), 1);
}

static struct irq_work crash_work = IRQ_WORK_INIT_HARD(crash);

static void disable_netpoll(bool disable)
{
	struct net_device *dev;

	rtnl_lock();
	for_each_netdev(&init_net, dev) {
		if (disable)
			dev->priv_flags |= IFF_DISABLE_NETPOLL;
		else
			dev->priv_flags &= ~IFF_DISABLE_NETPOLL;
	}
	rtnl_unlock();
}

static int __init fault_init(void)
{
	if (no_netpoll)
		disable_netpoll(true);
	if (oops)
		irq_work_queue(&crash_work);
	return 0;
}

static void __exit fault_exit(void)
{
	if (no_netpoll)
		disable_netpoll(false);
}

module_init(fault_init);
module_exit(fault_exit);
MODULE_DESCRIPTION("ClusterRas end-to-end test faults");
MODULE_LICENSE("Dual MIT/GPL");
