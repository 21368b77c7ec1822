// SPDX-License-Identifier: GPL-2.0
/*
 * Simulated remote events, over two simulated adapters that own the eids fd00:0000:... and fd00:0001:...
 * Writing "TYPE CNA EID" to "simulate" delivers a peer's message, if a link to that peer is built.
 * Writing "DIE 0" or "DIE 1" to "adapter" removes or adds one. The peers whose eids are in "unreachable" cannot be linked.
 */
#include <linux/device.h>
#include <linux/version.h>
#include <linux/workqueue.h>
#include "simulated.h"

/* rasd reads these messages, so they start as the real ones do. */
#define say(format, ...) pr_info("[sentry][urma]: " format "\n", ##__VA_ARGS__)

enum { DIES = 2, NODES = 32, EID = 40, READ_BUFFER = 1394 };

static struct class *ubcore;
static struct device *adapters[DIES];

/* In the order of the eid file. The first of a list is this node. */
static struct die {
	char own[EID], list[NODES][EID];
	int count;
	bool linked[NODES];
} dies[DIES];

/* How many links work, and how often a write has dropped working ones. */
static unsigned int links, interruptions;
module_param(links, uint, 0444);
module_param(interruptions, uint, 0444);
static char unreachable[256];
module_param_string(unreachable, unreachable, sizeof(unreachable), 0644);

static int store_number(struct setting *setting, char *text)
{
	u32 value, limit = strcmp(setting->name, "cna") ? 3600000 : 0xffffff;

	if (kstrtou32(text, 10, &value) || value > limit)
		return -EINVAL;
	sprintf(setting->shown, "%u\n", value);
	return 0;
}

static void count_links(void)
{
	int i, sum = 0;

	for (i = 0; i < DIES * NODES; i++)
		sum += dies[i / NODES].linked[i % NODES];
	links = sum;
}

static void eid_of(int adapter, char *eid)
{
	sprintf(eid, "fd00:%04x:0000:0000:0000:0000:0000:0003", adapter & 1);
}

static bool is_local(const char *text)
{
	char eid[EID];
	int i;

	for (i = 0; i < DIES; i++) {
		eid_of(i, eid);
		if (adapters[i] && !strcmp(eid, text))
			return true;
	}
	return false;
}

static ssize_t eid0_show(struct device *device, struct device_attribute *attribute, char *text)
{
	eid_of((long)dev_get_drvdata(device), text);
	return strlen(strcat(text, "\n"));
}

static DEVICE_ATTR_RO(eid0);
static struct attribute *eids[] = { &dev_attr_eid0.attr, NULL };
static const struct attribute_group eids_group = { .name = "eids", .attrs = eids };
static const struct attribute_group *adapter_groups[] = { &eids_group, NULL };

/* Removal frees that DIE only, and the eid file still shows it. */
static void plug(long adapter, bool is_present)
{
	int i;

	if (is_present && !adapters[adapter]) {
		adapters[adapter] = device_create_with_groups(ubcore, NULL, 0, (void *)adapter, adapter_groups, "udma%ld", adapter);
	} else if (!is_present && adapters[adapter]) {
		device_unregister(adapters[adapter]);
		adapters[adapter] = NULL;
		for (i = 0; i < DIES; i++)
			if (!is_local(dies[i].own))
				memset(&dies[i], 0, sizeof(dies[i]));
		count_links();
	}
}

static int store_adapter(struct setting *setting, char *text)
{
	unsigned int adapter, is_present;

	if (sscanf(text, "%u %u", &adapter, &is_present) != 2 || adapter >= DIES)
		return -EINVAL;
	plug(adapter, is_present);
	return 0;
}

/* Tears down the links even if it then fails. */
static int store_eid(struct setting *setting, char *text)
{
	char copy[DIES * EID], *rest = copy;
	int i;

	if (strscpy(copy, text, sizeof(copy)) < 0)
		return -EINVAL;
	interruptions += links > 0;
	memset(dies, 0, sizeof(dies));
	count_links();
	say("ubcore_register_client success");
	for (i = 0; rest; i++) {
		char *eid = strsep(&rest, ";");

		if (i == DIES || !is_local(eid))
			return -EINVAL;
		strscpy(dies[i].own, eid, EID);
	}
	return store_text(setting, text);
}

/* A peer that cannot be linked is skipped, and is no error. */
static int store_peers(struct setting *setting, char *text)
{
	char *rest = strsep(&text, " "), *lists[DIES] = {};
	u32 jetty;
	int i;

	if (!text || kstrtou32(text, 10, &jetty) || jetty < 3 || jetty > 1023)
		return -EINVAL;
	for (i = 0; rest; i++) {
		if (i == DIES || strncmp(rest, dies[i].own, EID - 1))
			return -EINVAL;
		lists[i] = strsep(&rest, ";");
	}
	sprintf(setting->shown, "server_eid:%s%s%s, client_jetty_id:%u\n", lists[0], lists[1] ? ";" : "", lists[1] ?: "", jetty);
	say("client_jetty_id is %u", jetty);
	interruptions += links > 0;
	for (i = 0; i < DIES; i++) {
		struct die *die = &dies[i];

		memset(die->linked, 0, sizeof(die->linked));
		for (die->count = 0; lists[i] && die->count < NODES; die->count++) {
			char *eid = strsep(&lists[i], ",");

			strscpy(die->list[die->count], eid, EID);
			if (strstr(unreachable, eid))
				say("ubcore_import_jetty_ex err, server eid %s", eid);
			else
				die->linked[die->count] = die->count > 0;
		}
	}
	count_links();
	return 0;
}

static void check_overrun(struct setting *setting)
{
	WARN(strlen(setting->shown) >= READ_BUFFER, "the real driver overruns its buffer here\n");
}

static int store_heartbeat(struct setting *setting, char *text)
{
	WARN(is_on(setting) && !strcmp(text, "on"), "the real driver leaks a thread here\n");
	return !strcmp(text, "on") && !dies[0].count ? -EINVAL : store_switch(setting, text);
}

static struct setting uvb[] = { { "server_cna", store_text } };
static struct setting urma[] = {
	{ "client_info", store_peers, "server_eid:null, client_jetty_id:-1\n", check_overrun },
	{ "heartbeat", store_heartbeat, "off" },
};

static void beat(struct work_struct *work);
static DECLARE_DELAYED_WORK(heartbeat, beat);

/* Every 2 s, where the real one takes a minute. Like reception, it stops at the first DIE that is lost. */
static void beat(struct work_struct *work)
{
	struct die *die;
	int i;

	mutex_lock(&simulated_lock);
	for (die = dies; is_on(&urma[1]) && die < dies + DIES && die->count; die++) {
		for (i = 1; i < die->count; i++) {
			bool answers = !strstr(unreachable, die->list[i]);

			if (answers && die->linked[i])
				say("succeed to detect heartbeat of node %d (eid=%s)", i, die->list[i]);
			else
				say("Failed to detect heartbeat of node %d (eid=%s)", i, die->list[i]);
			if (answers && !die->linked[i])
				say("node[%s] heartbeat recover success", die->list[i]);
			die->linked[i] = answers;
		}
	}
	count_links();
	mutex_unlock(&simulated_lock);
	schedule_delayed_work(&heartbeat, 2 * HZ);
}

static bool receives_from(const char *eid)
{
	struct die *die;
	int i;

	for (die = dies; die < dies + DIES && die->count; die++)
		for (i = 1; i < die->count; i++)
			if (die->linked[i] && !strcmp(die->list[i], eid))
				return true;
	return false;
}

static int simulate(struct setting *setting, char *text)
{
	struct record record = { .timeout_ms = 35000 };
	char eid[EID] = "";

	if (sscanf(text, "%u %d %39s", &record.type, &record.body[0], eid) != 3)
		return -EINVAL;
	memcpy(&record.body[1], eid, sizeof(eid));
	return receives_from(eid) ? simulated_raise(&record, true) : -ENODEV;
}

static struct setting reporter[] = {
	{ "cna", store_number, "4294967295\n" },
	{ "eid", store_eid },
	{ "panic", store_switch, "off" },
	{ "kernel_reboot", store_switch, "off" },
	{ "panic_timeout", store_number, "35000\n" },
	{ "kernel_reboot_timeout", store_number, "35000\n" },
	{ "uvb_comm", store_switch, "on" },
	{ "urma_comm", store_switch, "on" },
	{ "simulate", simulate },
	{ "adapter", store_adapter },
};

static int __init load(void)
{
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 4, 0)
	ubcore = class_create(THIS_MODULE, "ubcore");
#else
	ubcore = class_create("ubcore");
#endif
	if (IS_ERR(ubcore))
		return PTR_ERR(ubcore);
	plug(0, true);
	plug(1, true);
	schedule_delayed_work(&heartbeat, 0);
	simulated_publish("sentry_uvb_comm", uvb, ARRAY_SIZE(uvb));
	simulated_publish("sentry_urma_comm", urma, ARRAY_SIZE(urma));
	simulated_publish("sentry_remote_reporter", reporter, ARRAY_SIZE(reporter));
	return 0;
}

static void __exit unload(void)
{
	remove_proc_subtree("sentry_remote_reporter", NULL);
	remove_proc_subtree("sentry_urma_comm", NULL);
	remove_proc_subtree("sentry_uvb_comm", NULL);
	cancel_delayed_work_sync(&heartbeat);
	plug(0, false);
	plug(1, false);
	class_destroy(ubcore);
}

module_init(load);
module_exit(unload);
