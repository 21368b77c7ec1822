// SPDX-License-Identifier: MIT OR GPL-2.0-only
/* The notifiers, and /dev/clusterras, through which rasd arms them. The configuration outlives rasd. */
#include <linux/kmsg_dump.h>
#include <linux/miscdevice.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#if __has_include(<linux/panic_notifier.h>)
#include <linux/panic_notifier.h>
#endif
#include <linux/reboot.h>
#include <linux/rtnetlink.h>

#include "context.h"
#include "link.h"
#include "log.h"
#include "report.h"
#include "selftest.h"
#include "task.h"

/* Written under the RTNL lock. */
static struct cras_config __rcu *active;

static bool reports(const struct cras_config *config, u16 event)
{
	return config && config->target_count && (config->events & event);
}

static int on_die(struct notifier_block *block, unsigned long event, void *data)
{
	const struct die_args *oops = data;

	if (event == DIE_OOPS && oops->regs) {
		cras_context_note_oops(oops);
		cras_log_note_oops();
	}
	return NOTIFY_DONE;
}

#ifdef HAVE_KMSG_DUMP_DETAIL
static void on_dump(struct kmsg_dumper *dumper, struct kmsg_dump_detail *detail)
#else
static void on_dump(struct kmsg_dumper *dumper, enum kmsg_dump_reason reason)
#endif
{
	static atomic_t entered;

	if (atomic_xchg(&entered, 1))
		return;
	if (!cras_log_is_open())
		cras_log_open();
	cras_report_finish_panic();
}

static int on_panic(struct notifier_block *block, unsigned long event, void *data)
{
	static struct kmsg_dumper dumper = { .dump = on_dump, .max_reason = KMSG_DUMP_PANIC };
	static atomic_t entered;
	const struct cras_config *config = rcu_dereference(active);
	bool waits;

	/* If a driver faults under us, the second panic must get past. */
	if (atomic_xchg(&entered, 1) || !reports(config, CRAS_ON_PANIC))
		return NOTIFY_DONE;

	cras_task_note_panic(data ?: "");
	waits = cras_report_panic(config, cras_context_note_panic(data ?: ""));
	/* Dumpers run after all notifiers, in the order of registration: IPMI and pstore come before the wait. */
	if (waits || (!cras_log_is_open() && config->log_bytes && cras_log_is_safe_in_dumper()))
		kmsg_dump_register(&dumper);
	return NOTIFY_DONE;
}

/* Shares no lock with the writers of the configuration, who may be stuck behind the RTNL lock. */
static int on_reboot(struct notifier_block *block, unsigned long event, void *command)
{
	static DEFINE_MUTEX(reboot_lock);
	static struct cras_config copy;
	const struct cras_config *config;
	const char *message = event == SYS_POWER_OFF ? "kernel: poweroff" :
			      event == SYS_HALT	     ? "kernel: halt" :
						       "kernel: restart";

	mutex_lock(&reboot_lock);
	rcu_read_lock();
	config = rcu_dereference(active);
	if (config)
		copy = *config;
	rcu_read_unlock();
	if (reports(&copy, CRAS_ON_REBOOT))
		cras_report_reboot(&copy, message);
	memzero_explicit(&copy, sizeof(copy));
	mutex_unlock(&reboot_lock);
	return NOTIFY_DONE;
}

static bool is_valid(const struct cras_config *config)
{
	if (config->abi != CRAS_ABI || config->target_count > CRAS_TARGETS_MAX ||
	    config->panic_window_ms > CRAS_WINDOW_MS_MAX || config->reboot_window_ms > CRAS_WINDOW_MS_MAX ||
	    config->log_bytes > CRAS_LOG_MAX || config->log_bytes % CRAS_PIECE_LEN ||
	    config->panic_reason >= CRAS_REASON_COUNT || config->reboot_reason >= CRAS_REASON_COUNT)
		return false;

	for (u32 i = 0; i < config->target_count; i++) {
		const struct cras_target *target = &config->targets[i];

		if ((target->ip_version != 4 && target->ip_version != 6) || target->name[sizeof(target->name) - 1])
			return false;
	}
	return true;
}

static int device_open(struct inode *inode, struct file *file)
{
	/* Interface indices are those of the initial network namespace. */
	if (!capable(CAP_NET_ADMIN) || !net_eq(current->nsproxy->net_ns, &init_net))
		return -EPERM;
	return nonseekable_open(inode, file);
}

static int start_self_test(const char __user *data)
{
	u32 targets;
	int error;

	if (copy_from_user(&targets, data, sizeof(targets)))
		return -EFAULT;
	rtnl_lock();
	error = cras_self_test_start(targets);
	rtnl_unlock();
	return error;
}

static ssize_t device_write(struct file *file, const char __user *data, size_t len, loff_t *position)
{
	struct cras_config *config, *old;

	if (len == sizeof(u32))
		return start_self_test(data) ?: (ssize_t)len;
	if (len != sizeof(*config))
		return -EINVAL;
	config = kzalloc(sizeof(*config), GFP_KERNEL);
	if (!config)
		return -ENOMEM;
	if (copy_from_user(config, data, len) || !is_valid(config)) {
		kfree_sensitive(config);
		return -EINVAL;
	}

	/* In this order, a panic at any moment finds a configuration and its interfaces. */
	rtnl_lock();
	cras_links_attach(config);
	old = rtnl_dereference(active);
	rcu_assign_pointer(active, config);
	cras_links_detach_unused(config);
	cras_self_test_configure(config);
	rtnl_unlock();

	synchronize_rcu();
	kfree_sensitive(old);
	return len;
}

static ssize_t device_read(struct file *file, char __user *data, size_t len, loff_t *position)
{
	struct cras_status status = { .abi = CRAS_STATUS_ABI, .config_abi = CRAS_ABI };
	const struct cras_config *config;

	rtnl_lock();
	config = rtnl_dereference(active);
	if (config) {
		status.cookie = config->cookie;
		status.target_count = config->target_count;
		for (u32 i = 0; i < config->target_count; i++) {
			status.links[i] = cras_link_state(&config->targets[i]);
			status.labels[i].ifindex = config->targets[i].ifindex;
			memcpy(status.labels[i].name, config->targets[i].name, CRAS_NAME_LEN);
		}
	}
	cras_self_test_read(&status);
	rtnl_unlock();
	return simple_read_from_buffer(data, len, position, &status, sizeof(status));
}

static const struct file_operations device_operations = {
	.owner = THIS_MODULE,
	.open = device_open,
	.read = device_read,
	.write = device_write,
};

static struct miscdevice device = {
	.minor = MISC_DYNAMIC_MINOR,
	.name = KBUILD_MODNAME,
	.fops = &device_operations,
	.mode = 0600,
};

static struct notifier_block die_notifier = { .notifier_call = on_die };
/* First, because other notifiers stop devices or the machine. */
static struct notifier_block panic_notifier = { .notifier_call = on_panic, .priority = INT_MAX };
static struct notifier_block reboot_notifier = { .notifier_call = on_reboot, .priority = INT_MAX };

static int __init clusterras_init(void)
{
	int error = cras_links_init();

	if (error)
		return error;
	error = misc_register(&device);
	if (error) {
		cras_links_exit();
		return error;
	}
	cras_report_init();
	register_die_notifier(&die_notifier);
	atomic_notifier_chain_register(&panic_notifier_list, &panic_notifier);
	register_reboot_notifier(&reboot_notifier);
	return 0;
}

static void __exit clusterras_exit(void)
{
	unregister_reboot_notifier(&reboot_notifier);
	atomic_notifier_chain_unregister(&panic_notifier_list, &panic_notifier);
	unregister_die_notifier(&die_notifier);
	misc_deregister(&device);
	cras_self_test_exit();
	cras_links_exit();
	kfree_sensitive(rcu_dereference_protected(active, true));
}

module_init(clusterras_init);
module_exit(clusterras_exit);

MODULE_DESCRIPTION("Reports a panic or reboot to ClusterRas peers and waits for their ack");
MODULE_LICENSE("Dual MIT/GPL");
MODULE_VERSION("0.6.0");
