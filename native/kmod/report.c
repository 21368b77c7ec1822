// SPDX-License-Identifier: MIT OR GPL-2.0-only
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/delay.h>
#include <linux/nmi.h>
#include <linux/random.h>
#include <linux/sched/clock.h>

#include "frame.h"
#include "poll.h"
#include "report.h"

/* Three peers on two rails. Each round continues down the list of targets. */
#define TARGETS_PER_ROUND 6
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
/* An ack with VLAN tags and IP options is shorter. */
#define INSPECTED_MAX 192

static_assert((RAMP_ROUNDS_MAX + STEADY_ROUNDS) * TARGETS_PER_ROUND + RECEIPT_COPIES * CRAS_TARGETS_MAX +
	      NEIGHBOUR_REPLIES_MAX <= CRAS_BUFFERS);

struct report {
	struct cras_event event;
	const char *name;
	u64 clock_ns;
	u64 elapsed_ns;
	u32 next_target;
	unsigned long contacted; /* bitmap of targets */
	atomic_t neighbour_replies;
	atomic_t acks;
	bool acked;
	struct cras_ack ack;
	/* Not on the stack, of which a panic may have little left. */
	u8 datagram[CRAS_DATAGRAM_MAX];
	u8 frame[CRAS_FRAME_MAX];
};

/* Separate, because a panic can interrupt a reboot. */
static struct report panic_report = { .event.kind = CRAS_PANIC, .name = "panic" };
static struct report reboot_report = { .event.kind = CRAS_REBOOT, .name = "reboot" };

static bool in_panic(const struct report *report)
{
	return report == &panic_report;
}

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
		cras_poll();
	} else {
		usleep_range(TICK_US, 5 * TICK_US);
	}
	/* Counting the delay ends the window even if the clock stands still. */
	report->clock_ns = read_clock(report);
	report->elapsed_ns += max_t(s64, report->clock_ns - before, TICK_US * NSEC_PER_USEC);
}

static void transmit(const struct report *report, struct netpoll *link, const u8 *frame, size_t len)
{
	if (in_panic(report))
		cras_poll_clear_backlog(link);
	cras_link_send(link, frame, len);
}

static bool send_to(struct report *report, u32 index, enum cras_type type)
{
	struct cras_event *event = &report->event;
	const struct cras_target *target = &event->config->targets[index];
	struct netpoll *link;
	size_t len;

	rcu_read_lock();
	link = cras_link_usable(target->ifindex);
	if (link) {
		event->sequence++;
		event->remaining_ms = event->window_ms - min(event->window_ms, elapsed_ms(report));
		len = cras_wire_write(report->datagram, event, type, target->node);
		len = cras_frame_udp(report->frame, link->dev->dev_addr, target, report->datagram, len);
		transmit(report, link, report->frame, len);
		__set_bit(index, &report->contacted);
	}
	rcu_read_unlock();
	return link;
}

static void send_round(struct report *report)
{
	u32 count = report->event.config->target_count;

	for (u32 tried = 0, sent = 0; tried < count && sent < TARGETS_PER_ROUND; tried++)
		sent += send_to(report, report->next_target++ % count, CRAS_REPORT);
}

static void flush(struct report *report)
{
	u32 until = elapsed_ms(report) + FLUSH_MS;

	while (elapsed_ms(report) < until)
		tick(report);
}

/* The cluster records an event as acked only when the kernel confirms it. */
static void send_receipts(struct report *report)
{
	unsigned int index;

	for (int copy = 0; copy < RECEIPT_COPIES; copy++) {
		for_each_set_bit(index, &report->contacted, CRAS_TARGETS_MAX)
			send_to(report, index, CRAS_RECEIPT);
		flush(report);
	}
}

/* A peer or router with a cold neighbour cache asks for our address before it can deliver the ack. */
static void answer_neighbour(struct report *report, const struct cras_packet *packet)
{
	const struct cras_config *config = report->event.config;
	u8 frame[CRAS_FRAME_MAX];

	for (u32 i = 0; i < config->target_count; i++) {
		const struct cras_target *target = &config->targets[i];
		struct netpoll *link = cras_link_usable(target->ifindex);
		size_t len = link ? cras_frame_neighbour_reply(frame, link->dev->dev_addr, target, packet) : 0;

		if (len) {
			/* Half of the replies are released over the window, so that some are left for a late ack. */
			u32 allowed = NEIGHBOUR_REPLIES_MAX - NEIGHBOUR_REPLIES_MAX / 2 *
				      READ_ONCE(report->event.remaining_ms) / (report->event.window_ms + 1);

			if (atomic_add_unless(&report->neighbour_replies, 1, allowed))
				transmit(report, link, frame, len);
			return;
		}
	}
}

static void receive(struct report *report, const struct sk_buff *skb)
{
	u8 bytes[INSPECTED_MAX];
	struct cras_packet packet = { .data = bytes, .len = min_t(size_t, skb->len, sizeof(bytes)) };
	struct cras_ack ack;
	const u8 *payload;
	size_t len;

	if (skb->pkt_type == PACKET_OUTGOING || !skb_mac_header_was_set(skb) ||
	    skb->data - skb_mac_header(skb) < ETH_HLEN || skb_copy_bits(skb, 0, bytes, packet.len))
		return;

	packet.source_mac = eth_hdr(skb)->h_source;
	packet.ethertype = ntohs(skb->protocol);
	cras_packet_untag(&packet);
	payload = cras_packet_udp(&packet, &len);
	if (!payload) {
		answer_neighbour(report, &packet);
	} else if (cras_wire_read_ack(payload, len, &report->event, &ack) && !atomic_xchg(&report->acks, 1)) {
		report->ack = ack;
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

static void wait_for_ack(struct report *report)
{
	u32 window = report->event.window_ms;
	u32 interval_max = max_t(u32, FIRST_INTERVAL_MS, DIV_ROUND_UP(window, STEADY_ROUNDS));
	u32 interval = FIRST_INTERVAL_MS, due = interval, took_us;

	while (!smp_load_acquire(&report->acked)) {
		if (elapsed_ms(report) >= window) {
			pr_emerg("%s not acked within %u ms; continuing\n", report->name, window);
			return;
		}
		if (elapsed_ms(report) >= due) {
			send_round(report);
			interval = min(2 * interval, interval_max);
			due = elapsed_ms(report) + interval;
		}
		tick(report);
	}

	took_us = div_u64(report->elapsed_ns, NSEC_PER_USEC);
	send_receipts(report);
	pr_emerg("%s acked by %s after %u.%03u ms (incident %llu)\n", report->name, witness_name(report),
		 took_us / 1000, took_us % 1000, report->ack.incident);
}

static void run(struct report *report)
{
	send_round(report);
	if (!report->contacted) {
		pr_emerg("%s not sent: no interface to a peer is up\n", report->name);
	} else if (report->event.waits) {
		wait_for_ack(report);
	} else {
		for (int round = 1; round < SEND_ONLY_ROUNDS; round++) {
			flush(report);
			send_round(report);
		}
		flush(report);
		pr_emerg("%s sent without waiting for an ack\n", report->name);
	}
}

static void begin(struct report *report, const struct cras_config *config, u32 window_ms, const char *message)
{
	report->clock_ns = read_clock(report);
	report->event.config = config;
	report->event.window_ms = window_ms;
	report->event.remaining_ms = window_ms;
	report->event.waits = window_ms > 0;
	strscpy(report->event.message, message, sizeof(report->event.message));
}

static void receive_in_panic(const struct sk_buff *skb)
{
	receive(&panic_report, skb);
}

void cras_report_panic(const struct cras_config *config, const char *message)
{
	begin(&panic_report, config, config->panic_window_ms, message);
	if (!cras_poll_begin(config, receive_in_panic))
		panic_report.event.waits = false;
	run(&panic_report);
	cras_poll_end();
}

static int receive_in_reboot(struct sk_buff *skb, struct net_device *dev, struct packet_type *type,
			     struct net_device *original)
{
	if (net_eq(dev_net(dev), &init_net) && cras_link_usable(dev->ifindex))
		receive(&reboot_report, skb);
	consume_skb(skb);
	return NET_RX_SUCCESS;
}

void cras_report_reboot(const struct cras_config *config, const char *message)
{
	/* A tap needs no address or firewall rule, which the shutdown may have removed. */
	static struct packet_type tap = { .type = cpu_to_be16(ETH_P_ALL), .func = receive_in_reboot };

	begin(&reboot_report, config, config->reboot_window_ms, message);
	dev_add_pack(&tap);
	run(&reboot_report);
	dev_remove_pack(&tap);
	cras_links_refill(); /* the rest of the shutdown can still panic */
}

void cras_report_init(void)
{
	get_random_bytes(panic_report.event.id, sizeof(panic_report.event.id));
	get_random_bytes(reboot_report.event.id, sizeof(reboot_report.event.id));
}
