// SPDX-License-Identifier: GPL-2.0
/*
 * Simulated local events. Writing a switch's name to "simulate" raises its event if the switch is on.
 * An OOM or power-off blocks the writer until the ack, and fails after 35 s without one.
 */
#include "simulated.h"

static int simulate(struct setting *setting, char *text);

/* In the order of their switches. */
static const struct record events[] = {
	{ .type = POWER_OFF, .timeout_ms = 35000 },
	{ .type = OOM, .timeout_ms = 35000, .body = { 2, 0, 1, -1, -1, -1, -1, -1, -1, 1, 30000, 1 } },
	{ .type = MEMORY, .timeout_ms = U64_MAX, .body = { 0x501008, 0, 0, 0, 1 } },
	{ .type = LINK, .timeout_ms = U64_MAX, .body = { 3, 7, 0 } },
	/* Socket 0, nimbus 1, port 3, "NL PORT". */
	{ .type = LINK_ERROR, .timeout_ms = U64_MAX, .body = { 0x01000108, 0x0103002d, 0, 0x1fff, 0x50204c4e, 0x54524f } },
};

static struct setting settings[] = {
	{ "power_off", store_switch, "off" },
	{ "oom", store_switch, "off" },
	{ "ub_mem_fault", store_switch, "off" },
	{ "link_event", store_switch, "off", .since = 6 },
	{ "local_ras", store_switch, "off", .since = 7 },
	{ "ub_mem_fault_with_kill", store_switch, "on" },
	{ "oom_rate_limit", store_text, .since = 6 },
	{ "simulate", simulate },
};
static struct setting *const with_kill = &settings[5];

static int simulate(struct setting *setting, char *text)
{
	int i;

	for (i = 0; i < ARRAY_SIZE(events); i++) {
		struct record record = events[i];

		if (record.type == MEMORY)
			record.body[3] = is_on(with_kill);
		if (!strcmp(text, settings[i].name) && is_on(&settings[i]))
			return simulated_raise(&record, record.timeout_ms != U64_MAX);
	}
	return -ENODEV;
}

static int __init load(void)
{
	simulated_publish("sentry_reporter", settings, ARRAY_SIZE(settings));
	return 0;
}

static void __exit unload(void)
{
	remove_proc_subtree("sentry_reporter", NULL);
}

module_init(load);
module_exit(unload);
