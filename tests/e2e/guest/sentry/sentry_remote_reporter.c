// SPDX-License-Identifier: GPL-2.0
/* Simulated remote events. Writing "TYPE CNA EID" to "simulate" delivers a peer's message, if a link to that peer is built. */
#include "simulated.h"

static bool linked;
static char own_eids[82];

static int store_number(struct setting *setting, char *text)
{
	u32 value, limit = strcmp(setting->name, "cna") ? 3600000 : 0xffffff;

	if (kstrtou32(text, 10, &value) || value > limit)
		return -EINVAL;
	sprintf(setting->shown, "%u\n", value);
	return 0;
}

/* Tears down the links even if it then fails. The simulated adapters own the eids that start with fd00. */
static int store_eid(struct setting *setting, char *text)
{
	linked = false;
	own_eids[0] = '\0';
	if ((strlen(text) != 39 && strlen(text) != 79) || strncmp(text, "fd00", 4))
		return -EINVAL;
	strcpy(own_eids, text);
	return store_text(setting, text);
}

static int store_peers(struct setting *setting, char *text)
{
	char *lists = strsep(&text, " ");
	u32 jetty;

	if (!text || kstrtou32(text, 10, &jetty) || jetty < 3 || jetty > 1023 || strncmp(lists, own_eids, 39))
		return -EINVAL;
	sprintf(setting->shown, "server_eid:%s, client_jetty_id:%u\n", lists, jetty);
	linked = true;
	return 0;
}

static int store_heartbeat(struct setting *setting, char *text)
{
	return !strcmp(text, "on") && !linked ? -EINVAL : store_switch(setting, text);
}

static struct setting uvb[] = { { "server_cna", store_text } };
static struct setting urma[] = {
	{ "client_info", store_peers, "server_eid:null, client_jetty_id:-1\n" },
	{ "heartbeat", store_heartbeat, "off" },
};

static int simulate(struct setting *setting, char *text)
{
	struct record record = { .timeout_ms = 35000 };
	char eid[40] = "";

	if (sscanf(text, "%u %d %39s", &record.type, &record.body[0], eid) != 3)
		return -EINVAL;
	memcpy(&record.body[1], eid, sizeof(eid));
	return linked && strstr(urma[0].shown, eid) ? simulated_raise(&record, true) : -ENODEV;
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
};

static int __init load(void)
{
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
}

module_init(load);
module_exit(unload);
