/* SPDX-License-Identifier: GPL-2.0 */
/* Simulated sysSentry drivers: the device and /proc interface, with no hardware behind it. For test guests only. */
#include <linux/module.h>
#include <linux/proc_fs.h>

enum { POWER_OFF = 0, OOM = 1, PANIC = 2, REBOOT = 3, MEMORY = 4, LINK = 9, LINK_ERROR = 10 };

struct record {
	u64 msgid, start_ns, timeout_ms;
	u32 type, padding;
	s32 body[12];
	u64 result;
};
static_assert(sizeof(struct record) == 88);

struct setting {
	const char *name;
	/* Gets the text without its newline, and returns 0 or an error. */
	int (*store)(struct setting *setting, char *text);
	char shown[2700];
	/* Optional; runs before each read. */
	void (*reading)(struct setting *setting);
	/* The first driver version that has the file. */
	unsigned int since;
};

/* The minor version: 7, 6, or 0 for the drivers of December 2025. A parameter of sentry_msg_helper. */
extern unsigned int simulated_version;
/* Held during each store, except that of a file named "simulate", which waits for an ack. */
extern struct mutex simulated_lock;

/* Queues a record. With wait, repeats it each second until it is acked or times out. */
int simulated_raise(struct record *record, bool wait);
/* Creates /proc/DIRECTORY with a file for each setting. */
void simulated_publish(const char *directory, struct setting *settings, int count);

static inline bool is_on(struct setting *setting)
{
	return !strcmp(setting->shown, "on");
}

static inline int store_text(struct setting *setting, char *text)
{
	return strscpy(setting->shown, text, sizeof(setting->shown)) < 0 ? -EINVAL : 0;
}

static inline int store_switch(struct setting *setting, char *text)
{
	return strcmp(text, "on") && strcmp(text, "off") ? -EINVAL : store_text(setting, text);
}

MODULE_LICENSE("GPL");
MODULE_DESCRIPTION("Simulated sysSentry driver for ClusterRas tests");
