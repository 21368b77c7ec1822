// SPDX-License-Identifier: GPL-2.0
/* The simulated character device. One event at a time waits for its ack; the parameters show how the last one ended. */
#include <linux/kfifo.h>
#include <linux/miscdevice.h>
#include <linux/slab.h>
#include <linux/uaccess.h>
#include "simulated.h"

static DEFINE_KFIFO(records, struct record, 256);
static DECLARE_WAIT_QUEUE_HEAD(readable);
static DECLARE_COMPLETION(acked);
static DEFINE_MUTEX(raising);
static DEFINE_MUTEX(reading);
static u64 awaited, raised_ns;

static unsigned long long msgid, result, ack_us, signals;
module_param(msgid, ullong, 0444);
module_param(result, ullong, 0444);
module_param(ack_us, ullong, 0444);
module_param(signals, ullong, 0444);

unsigned int simulated_version = 7;
module_param_named(version, simulated_version, uint, 0644);
EXPORT_SYMBOL_GPL(simulated_version);
DEFINE_MUTEX(simulated_lock);
EXPORT_SYMBOL_GPL(simulated_lock);

/* The drivers of December 2025 have the type first. */
static void to_old_layout(struct record *record)
{
	u64 head[] = { record->type, record->msgid, record->start_ns, record->timeout_ms };

	memcpy(record, head, sizeof(head));
}

int simulated_raise(struct record *record, bool wait)
{
	int error = -ETIMEDOUT;
	u64 round;

	mutex_lock(&raising);
	reinit_completion(&acked);
	record->msgid = ++msgid;
	record->start_ns = raised_ns = ktime_get_ns();
	WRITE_ONCE(awaited, wait ? msgid : 0);
	for (round = 0; error && round < record->timeout_ms / 1000; round++) {
		kfifo_put(&records, *record);
		wake_up(&readable);
		if (!wait || wait_for_completion_timeout(&acked, HZ))
			error = 0;
	}
	WRITE_ONCE(awaited, 0);
	mutex_unlock(&raising);
	return error;
}
EXPORT_SYMBOL_GPL(simulated_raise);

static ssize_t device_read(struct file *file, char __user *to, size_t size, loff_t *position)
{
	struct record record;
	int interrupted;

	if (size != sizeof(record))
		return 0;
	if (!mutex_trylock(&reading))
		return -EPERM;
	interrupted = wait_event_interruptible(readable, kfifo_get(&records, &record));
	mutex_unlock(&reading);
	if (interrupted) {
		signals++; /* The real driver prints a KERN_ERR line here. */
		return -ERESTART;
	}
	if (!simulated_version)
		to_old_layout(&record);
	return copy_to_user(to, &record, size) ? -EFAULT : size;
}

static long device_ioctl(struct file *file, unsigned int command, unsigned long argument)
{
	const u32 version[] = { 1, simulated_version };
	struct record ack;

	if (command == 0x80087d11 && simulated_version)
		return copy_to_user((void __user *)argument, version, sizeof(version)) ? -EFAULT : 0;
	if (command != 0x7d10)
		return -EINVAL;
	if (copy_from_user(&ack, (void __user *)argument, sizeof(ack)))
		return -EFAULT;
	if (!simulated_version)
		ack.msgid = ack.start_ns;
	if (!ack.msgid || cmpxchg(&awaited, ack.msgid, 0) != ack.msgid)
		return -ENOENT;
	result = ack.result;
	ack_us = (ktime_get_ns() - raised_ns) / 1000;
	complete(&acked);
	return 0;
}

static ssize_t setting_read(struct file *file, char __user *to, size_t size, loff_t *position)
{
	struct setting *setting = pde_data(file_inode(file));

	if (setting->reading)
		setting->reading(setting);
	return simple_read_from_buffer(to, size, position, setting->shown, strlen(setting->shown));
}

static ssize_t setting_write(struct file *file, const char __user *from, size_t size, loff_t *position)
{
	struct setting *setting = pde_data(file_inode(file));
	char *text = size && size <= 2630 ? memdup_user_nul(from, size) : ERR_PTR(-EINVAL);
	int error;

	if (IS_ERR(text))
		return PTR_ERR(text);
	if (text[size - 1] == '\n')
		text[size - 1] = '\0';
	if (strcmp(setting->name, "simulate")) {
		mutex_lock(&simulated_lock);
		error = setting->store(setting, text);
		mutex_unlock(&simulated_lock);
	} else {
		error = setting->store(setting, text);
	}
	kfree(text);
	return error ? error : (ssize_t)size;
}

void simulated_publish(const char *directory, struct setting *settings, int count)
{
	static const struct proc_ops operations = { .proc_read = setting_read, .proc_write = setting_write };
	struct proc_dir_entry *parent = proc_mkdir_mode(directory, 0550, NULL);

	while (count--)
		if (settings[count].since <= simulated_version)
			proc_create_data(settings[count].name, 0600, parent, &operations, &settings[count]);
	pr_info("%s: simulated\n", directory);
}
EXPORT_SYMBOL_GPL(simulated_publish);

static const struct file_operations operations = { .owner = THIS_MODULE, .read = device_read, .unlocked_ioctl = device_ioctl };
static struct miscdevice device = { .minor = MISC_DYNAMIC_MINOR, .name = "sentry_msg_helper", .fops = &operations };
module_misc_device(device);
