// SPDX-License-Identifier: MIT OR GPL-2.0-only
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/delay.h>
#include <linux/kexec.h>
#include <linux/nmi.h>
#include <linux/random.h>
#include <linux/sched/clock.h>

#include "context.h"
#include "frame.h"
#include "log.h"
#include "poll.h"
#include "report.h"
#include "tap.h"

/* Three peers on two rails. Each round continues down the list of targets. */
#define TARGETS_PER_ROUND 6
/* Fewer once the interval is steady: e1000e reclaims nothing in a panic, so one ring must hold all frames. */
#define TARGETS_PER_STEADY_ROUND 2
/* The interval doubles from the first value until the window holds STEADY_ROUNDS of them. */
#define FIRST_INTERVAL_MS 100
#define STEADY_ROUNDS 32
#define RAMP_ROUNDS_MAX 12
#define SEND_ONLY_ROUNDS 3
#define RECEIPT_COPIES 2
#define NEIGHBOUR_REPLIES_MAX 80
#define TICK_US 200
/* Time for the NIC to send its last frames before the machine resets. */
#define FLUSH_MS 5
#define LOG_FLUSH_MS 20
/* The log follows the ack, unless that takes longer than this. */
#define LOG_AFTER_MS 50
/* No ack can come if the NICs have taken no report for so long. */
#define BLOCKED_MS 1000

static_assert(RAMP_ROUNDS_MAX * TARGETS_PER_ROUND + STEADY_ROUNDS * TARGETS_PER_STEADY_ROUND +
	      RECEIPT_COPIES * CRAS_TARGETS_MAX + NEIGHBOUR_REPLIES_MAX + CRAS_LOG_COPIES <= CRAS_BUFFERS);

static const char *const reasons[CRAS_REASON_COUNT] = {
	[CRAS_REASON_CONFIGURED] = "waiting is turned off",
	[CRAS_REASON_CRASH_KERNEL] = "the crash kernel will wait",
	[CRAS_REASON_NMI] = "in an NMI or machine check",
	[CRAS_REASON_OWN_LOCK] = "this CPU may hold a spinlock",
	[CRAS_REASON_OTHER_LOCK] = "a stopped CPU may hold a spinlock",
	[CRAS_REASON_NO_RECEIVE] = "no NIC can receive",
	[CRAS_REASON_WATCHDOG] = "the watchdog leaves no time",
	[CRAS_REASON_LOGIND] = "logind has already waited",
	[CRAS_REASON_PEERS_DOWN] = "the peers have shut down",
};

struct report {
	struct cras_event event;
	const char *name;
	u64 clock_ns;
	u64 elapsed_ns;
	u32 next_target;
	/* Bitmaps of targets. */
	unsigned long routed; /* an interface was up */
	unsigned long contacted; /* a driver took the report */
	unsigned long announced;
	unsigned long log_tried;
	unsigned long log_sent;
	bool polls;
	atomic_t neighbour_replies;
	atomic_t acks;
	bool acked;
	struct cras_ack ack;
	u8 ack_source[ETH_ALEN];
	/* Not on the stack, of which a panic may have little left. */
	u8 datagram[CRAS_LOG_DATAGRAM_MAX];
	u8 frame[CRAS_LOG_FRAME_MAX];
};

/* Separate, because a panic can interrupt a reboot. */
static struct report panic_report = { .event.kind = CRAS_PANIC, .name = "panic" };
static struct report reboot_report = { .event.kind = CRAS_REBOOT, .name = "reboot" };

static bool in_panic(const struct report *report)
{
	return report == &panic_report;
}

/* A reboot that goes as planned is no emergency, which syslog would write to every terminal. */
#define pr_done(report, ...) (in_panic(report) ? pr_emerg(__VA_ARGS__) : pr_notice(__VA_ARGS__))

/* Timekeeping stops in a panic; the scheduler's clock reads the hardware counter. */
static u64 read_clock(const struct report *report)
{
	return in_panic(report) ? sched_clock() : ktime_get_ns();
}

static u32 elapsed_ms(const struct report *report)
{
	return div_u64(report->elapsed_ns, NSEC_PER_MSEC);
}

static void tick(struct report *report)
{
	u64 before = report->clock_ns;

	if (in_panic(report)) {
		udelay(TICK_US);
		touch_nmi_watchdog();
		if (report->polls)
			cras_poll();
	} else {
		usleep_range(TICK_US, 5 * TICK_US);
	}
	/* Counting the delay ends the window even if the clock stands still. */
	report->clock_ns = read_clock(report);
	report->elapsed_ns += max_t(s64, report->clock_ns - before, TICK_US * NSEC_PER_USEC);
}

static bool transmit(const struct report *report, const struct cras_route *route, const u8 *frame, size_t len)
{
	return (!in_panic(report) || cras_poll_prepare_send(route->link)) && cras_link_send(route, frame, len);
}

/* Sends report->datagram. True if a driver took it. */
static bool send_datagram(struct report *report, u32 index, size_t len)
{
	const struct cras_target *target = &report->event.config->targets[index];
	struct cras_route route;
	bool sent = false;

	rcu_read_lock();
	if (cras_link_route(target, &route)) {
		__set_bit(index, &report->routed);
		len = cras_frame_udp(report->frame, route.source_mac, target, report->datagram, len);
		sent = transmit(report, &route, report->frame, len);
	}
	rcu_read_unlock();
	return sent;
}

static void send_to(struct report *report, u32 index, enum cras_type type)
{
	struct cras_event *event = &report->event;
	u32 witness = event->config->targets[index].node;

	event->sequence++;
	event->remaining_ms = event->window_ms - min(event->window_ms, elapsed_ms(report));
	if (send_datagram(report, index, cras_wire_write(report->datagram, event, type, witness)))
		__set_bit(index, &report->contacted);
}

/* Linux answers ARP for any of its addresses on every NIC, so the next hop may have the MAC address of one that is not polled. */
static void announce(struct report *report, u32 index)
{
	const struct cras_target *target = &report->event.config->targets[index];
	struct cras_route route;

	if (target->ip_version == 4 && !__test_and_set_bit(index, &report->announced) &&
	    cras_link_route(target, &route) && atomic_add_unless(&report->neighbour_replies, 1, NEIGHBOUR_REPLIES_MAX))
		transmit(report, &route, report->frame, cras_frame_announcement(report->frame, route.source_mac, target));
}

static void send_round(struct report *report, u32 targets)
{
	u32 count = report->event.config->target_count;

	for (u32 tried = 0; tried < count && targets; tried++) {
		u32 index = report->next_target++ % count;

		if (report->polls)
			announce(report, index);
		send_to(report, index, CRAS_REPORT);
		targets -= test_bit(index, &report->routed);
	}
}

static void flush(struct report *report, u32 ms)
{
	u32 until;

	tick(report); /* brings the clock up to date */
	until = elapsed_ms(report) + ms;
	while (elapsed_ms(report) < until)
		tick(report);
}

static void send_log(struct report *report, u32 index)
{
	const struct cras_event *event = &report->event;
	u32 pieces = in_panic(report) ? cras_log_prepare(event) : 0, witness = event->config->targets[index].node;
	int retries = CRAS_LOG_RETRIES;

	__set_bit(index, &report->log_tried);
	/* The end matters most, in case the ring fills up. */
	while (pieces) {
		if (send_datagram(report, index, cras_log_write(report->datagram, event, witness, pieces - 1))) {
			__set_bit(index, &report->log_sent);
			pieces--;
		} else if (retries--) {
			tick(report);
		} else {
			break;
		}
	}
}

/* Copies go to targets that took the report, and that share as little as possible with the earlier ones. */
static void send_log_copies(struct report *report, u32 copies)
{
	const struct cras_target *targets = report->event.config->targets;

	while (cras_log_is_open() && hweight_long(report->log_tried) < copies) {
		unsigned long untried = report->contacted & ~report->log_tried;
		unsigned int index, other, best = 0, best_overlap = UINT_MAX;

		if (!untried)
			return;
		for_each_set_bit(index, &untried, CRAS_TARGETS_MAX) {
			unsigned int overlap = 0;

			for_each_set_bit(other, &report->log_tried, CRAS_TARGETS_MAX)
				overlap += 2 * (targets[other].ifindex == targets[index].ifindex) +
					   (targets[other].node == targets[index].node);
			if (overlap < best_overlap) {
				best = index;
				best_overlap = overlap;
			}
		}
		send_log(report, best);
	}
}

/* The path of the ack is the only one that is known to work. Failing that, any path to its witness; -1 if there is none. */
static int witness_target(const struct report *report)
{
	const struct cras_config *config = report->event.config;
	int other = -1;

	for (u32 i = 0; i < config->target_count; i++) {
		if (config->targets[i].node != report->ack.witness)
			continue;
		if (!memcmp(config->targets[i].next_hop, report->ack_source, ETH_ALEN))
			return i;
		if (other < 0 && test_bit(i, &report->contacted))
			other = i;
	}
	return other;
}

/* An earlier copy counts only if the ack says that it arrived: the witness may have been down or overloaded then. */
static void send_log_to_witness(struct report *report)
{
	int index = witness_target(report);

	if (index >= 0 && !(report->ack.has_log && test_bit(index, &report->log_tried)))
		send_log(report, index);
}

/* The cluster records an event as acked only when the kernel confirms it. */
static void send_receipts(struct report *report)
{
	unsigned int index;

	for (int copy = 0; copy < RECEIPT_COPIES; copy++) {
		for_each_set_bit(index, &report->contacted, CRAS_TARGETS_MAX)
			send_to(report, index, CRAS_RECEIPT);
		flush(report, FLUSH_MS);
	}
}

/* A peer or router with a cold neighbour cache asks for our address before it can deliver the ack. */
static void answer_neighbour(struct report *report, const struct cras_packet *packet)
{
	const struct cras_config *config = report->event.config;
	u8 frame[CRAS_FRAME_MAX];

	for (u32 i = 0; i < config->target_count; i++) {
		const struct cras_target *target = &config->targets[i];
		struct cras_route route;
		size_t len = 0;

		if (cras_link_route(target, &route))
			len = cras_frame_neighbour_reply(frame, route.source_mac, target, packet);
		if (len) {
			/* Half of the replies are released over the window, so that some are left for a late ack. */
			u32 allowed = NEIGHBOUR_REPLIES_MAX - NEIGHBOUR_REPLIES_MAX / 2 *
				      READ_ONCE(report->event.remaining_ms) / (report->event.window_ms + 1);

			if (atomic_add_unless(&report->neighbour_replies, 1, allowed))
				transmit(report, &route, frame, len);
			return;
		}
	}
}

static void receive(struct report *report, const struct sk_buff *skb)
{
	u8 bytes[CRAS_INSPECTED_MAX];
	struct cras_packet packet;
	struct cras_ack ack;
	const u8 *payload;
	size_t len;

	if (!cras_tap_read(skb, bytes, &packet) || !packet.source_mac)
		return;

	payload = cras_packet_udp(&packet, &len);
	if (!payload) {
		if (in_panic(report) || cras_link_is_port(skb->dev))
			answer_neighbour(report, &packet);
	} else if (cras_wire_read_ack(payload, len, &report->event, &ack) && !atomic_xchg(&report->acks, 1)) {
		report->ack = ack;
		memcpy(report->ack_source, packet.source_mac, ETH_ALEN);
		smp_store_release(&report->acked, true);
	}
}

static const char *witness_name(const struct report *report)
{
	const struct cras_config *config = report->event.config;

	for (u32 i = 0; i < config->target_count; i++)
		if (config->targets[i].node == report->ack.witness)
			return config->targets[i].name;
	return "a peer";
}

/* False if no report has left, which it then says. */
static bool check_sent(const struct report *report)
{
	if (!report->contacted)
		pr_emerg("%s not sent: %s\n", report->name,
			 report->routed ? "no NIC can transmit" : "no interface to a peer is up");
	return report->contacted;
}

static void wait_for_ack(struct report *report)
{
	u32 window = report->event.window_ms;
	u32 interval_max = max_t(u32, FIRST_INTERVAL_MS, DIV_ROUND_UP(window, STEADY_ROUNDS));
	u32 interval = FIRST_INTERVAL_MS, due = interval, rounds = 1, took_us;

	for (tick(report); !smp_load_acquire(&report->acked); tick(report)) {
		u32 now = elapsed_ms(report);

		if ((!report->routed || now >= min_t(u32, window, BLOCKED_MS)) && !check_sent(report))
			return;
		/* One copy is kept for the witness that acks. */
		if (now >= min_t(u32, window, LOG_AFTER_MS))
			send_log_copies(report, CRAS_LOG_COPIES - 1);
		if (now >= window) {
			flush(report, FLUSH_MS);
			pr_emerg("%s not acked within %u ms; continuing\n", report->name, window);
			return;
		}
		if (now >= due) {
			bool is_steady = interval == interval_max && ++rounds > SEND_ONLY_ROUNDS;

			send_round(report, is_steady ? TARGETS_PER_STEADY_ROUND : TARGETS_PER_ROUND);
			interval = min(2 * interval, interval_max);
			due = now + interval;
		}
	}

	took_us = div_u64(report->elapsed_ns, NSEC_PER_USEC);
	send_receipts(report);
	send_log_to_witness(report);
	send_log_copies(report, CRAS_LOG_COPIES - 1);
	flush(report, report->log_sent ? LOG_FLUSH_MS : 0);
	pr_done(report, "%s acked by %s after %u.%03u ms (incident %llu)\n", report->name, witness_name(report),
		took_us / 1000, took_us % 1000, report->ack.incident);
}

static void send_without_waiting(struct report *report)
{
	for (int round = 1; round < SEND_ONLY_ROUNDS && report->routed; round++) {
		flush(report, FLUSH_MS);
		send_round(report, TARGETS_PER_ROUND);
	}
	send_log_copies(report, CRAS_LOG_COPIES);
	flush(report, report->log_sent ? LOG_FLUSH_MS : FLUSH_MS);
	if (check_sent(report))
		pr_done(report, "%s sent without waiting for an ack: %s\n", report->name, reasons[report->event.reason]);
}

/* Sends the first round. */
static void begin(struct report *report, const struct cras_config *config, u32 window_ms, enum cras_reason reason,
		  const char *message)
{
	report->clock_ns = read_clock(report);
	report->event.config = config;
	report->event.window_ms = window_ms;
	report->event.reason = reason;
	report->event.waits = !reason;
	strscpy(report->event.message, message, sizeof(report->event.message));
	send_round(report, TARGETS_PER_ROUND);
}

static enum cras_reason configured_reason(u32 window_ms, enum cras_reason reason)
{
	return window_ms ? CRAS_REASON_NONE : reason ?: CRAS_REASON_CONFIGURED;
}

/* A poll that hangs costs the dump and the reboot. A watchdog can only make up for the reboot. */
static enum cras_reason why_not_poll(const struct cras_config *config)
{
	enum cras_reason hazard = cras_context_hazard();

	if (config->flags & CRAS_ALWAYS_WAIT)
		return CRAS_REASON_NONE;
	if (kexec_crash_loaded())
		return config->flags & CRAS_CRASH_NOTIFIER ? CRAS_REASON_CRASH_KERNEL : hazard;
	return config->flags & CRAS_WATCHDOG && hazard != CRAS_REASON_NMI ? CRAS_REASON_NONE : hazard;
}

bool cras_report_panic(const struct cras_config *config, const char *message)
{
	struct report *report = &panic_report;
	bool receives = cras_poll_inspect(config);
	enum cras_reason reason = configured_reason(config->panic_window_ms, config->panic_reason) ?:
				  why_not_poll(config) ?: receives ? CRAS_REASON_NONE : CRAS_REASON_NO_RECEIVE;

	/* Without a hazard, no CPU holds the lock that reading the log needs on old kernels. */
	if (CRAS_LOG_IS_LOCKLESS || (!cras_poll_nics_outlive_notifiers() && !cras_context_hazard()))
		cras_log_open();
	cras_poll_lock();
	begin(report, config, config->panic_window_ms, reason, message);
	if (reason)
		send_without_waiting(report);
	else if (cras_context_hazard())
		send_log_copies(report, CRAS_LOG_COPIES - 1); /* the first poll may hang */
	cras_poll_unlock();
	return !reason;
}

static void receive_in_panic(const struct sk_buff *skb)
{
	receive(&panic_report, skb);
}

void cras_report_finish_panic(void)
{
	struct report *report = &panic_report;

	cras_poll_lock();
	if (report->event.waits) {
		if (cras_context_hazard())
			send_log_copies(report, CRAS_LOG_COPIES - 1); /* if the notifier could not read the log */
		cras_poll_intercept(receive_in_panic);
		report->polls = true;
		wait_for_ack(report);
	} else {
		send_log_copies(report, CRAS_LOG_COPIES);
		flush(report, LOG_FLUSH_MS);
	}
	cras_poll_unlock();
}

static int receive_in_reboot(struct sk_buff *skb, struct net_device *dev, struct packet_type *type,
			     struct net_device *original)
{
	if (net_eq(dev_net(dev), &init_net))
		receive(&reboot_report, skb);
	consume_skb(skb);
	return NET_RX_SUCCESS;
}

void cras_report_reboot(const struct cras_config *config, const char *message)
{
	/* A tap needs no address or firewall rule, which the shutdown may have removed. */
	static struct packet_type tap = { .func = receive_in_reboot };
	enum cras_reason reason = configured_reason(config->reboot_window_ms, config->reboot_reason);

	reboot_report.event.config = config; /* before the tap can see a frame */
	cras_tap_add(&tap);
	begin(&reboot_report, config, config->reboot_window_ms, reason, message);
	if (reason)
		send_without_waiting(&reboot_report);
	else
		wait_for_ack(&reboot_report);
	dev_remove_pack(&tap);
	cras_links_refill(); /* the rest of the shutdown can still panic */
}

void cras_report_init(void)
{
	get_random_bytes(panic_report.event.id, sizeof(panic_report.event.id));
	get_random_bytes(reboot_report.event.id, sizeof(reboot_report.event.id));
}
