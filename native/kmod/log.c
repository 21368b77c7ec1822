// SPDX-License-Identifier: MIT OR GPL-2.0-only
#include <linux/jiffies.h>
#include <linux/kmsg_dump.h>

#include "context.h"
#include "crypto.h"
#include "log.h"
#include "task.h"

/* Bounds the work, whatever the size of the log buffer. */
#define RECORDS_MAX 8192
/* An oops that began longer ago than this is not part of the crash. */
#define OOPS_COUNTS_FOR (300 * HZ)
/* An oops prints fewer lines than this before the die notifier runs. */
#define OOPS_RECORDS 200
#define CONTEXT_RECORDS 8

#ifdef HAVE_KMSG_DUMP_ITER
#define ITERATOR(name, ...) struct kmsg_dump_iter name = { __VA_ARGS__ }
#else
#define ITERATOR(name, ...) struct kmsg_dumper name = { .active = true, __VA_ARGS__ }
#endif

/* Near the first line of a crash report. */
static const char *const markers[] = {
	"BUG: ", "kernel BUG at ", "general protection fault", "Unable to handle kernel ", "hard LOCKUP",
	"blocked for more than ", "rcu: INFO: ", "invoked oom-killer", "[Hardware Error]",
};

static u64 oops_seq, first_seq, end_seq;
static unsigned long oops_jiffies;
static bool is_open;

/* Not on the stack, of which a panic may have little left. */
static char text[CRAS_LOG_MAX];
static char line[1024];
static u8 scratch[CRAS_HMAC_SCRATCH(CRAS_LOG_DATAGRAM_MAX)];
static size_t text_len;

static bool has_recent_oops(void)
{
	return oops_seq && time_before(jiffies, oops_jiffies + OOPS_COUNTS_FOR);
}

void cras_log_note_oops(void)
{
	ITERATOR(iter);

	if (!CRAS_LOG_IS_LOCKLESS || has_recent_oops())
		return;
	kmsg_dump_rewind(&iter);
	oops_seq = iter.next_seq;
	oops_jiffies = jiffies;
}

static u64 earlier(u64 seq, u64 records)
{
	return seq - min(seq, records);
}

/*
 * panic() breaks the lock only if all other CPUs are offline. Otherwise its own printk() needs the lock too, unless it runs in
 * an NMI or inside printk(), where interrupts are off.
 */
bool cras_log_is_safe_in_dumper(void)
{
	return num_online_cpus() == 1 || !cras_context_holds_irq_lock(raw_smp_processor_id());
}

void cras_log_open(void)
{
	ITERATOR(iter);

	kmsg_dump_rewind(&iter);
	first_seq = iter.cur_seq;
	end_seq = iter.next_seq;
	is_open = true;
}

bool cras_log_is_open(void)
{
	return is_open;
}

/* Advances *seq past the record. Returns 0 at the end of the log. */
static size_t read_line(u64 *seq)
{
	ITERATOR(iter, .cur_seq = *seq);
	size_t len = 0;

	if (!kmsg_dump_get_line(&iter, false, line, sizeof(line), &len))
		return 0;
	*seq = iter.cur_seq;
	return len;
}

static bool is_marker(u64 seq)
{
	size_t len = read_line(&seq);

	for (size_t i = 0; i < ARRAY_SIZE(markers); i++)
		if (strnstr(line, markers[i], len))
			return true;
	return false;
}

/* The record at which the crash begins; end_seq if nothing looks like one. */
static u64 find_start(void)
{
	bool oops = has_recent_oops();
	u64 from = oops ? oops_seq : end_seq;
	u64 limit = max(first_seq, earlier(from, oops ? OOPS_RECORDS : RECORDS_MAX));

	for (u64 seq = from; seq > limit; seq--)
		if (is_marker(seq - 1))
			return max(first_seq, earlier(seq - 1, CONTEXT_RECORDS));
	return oops ? limit : end_seq;
}

/* Appends the newest records from *seq on that fit, and sets *seq to the first of them. */
static void append_tail(u64 *seq, size_t size)
{
	ITERATOR(iter, .cur_seq = max(*seq, earlier(end_seq, RECORDS_MAX)), .next_seq = end_seq);
	size_t len = 0;

	kmsg_dump_get_buffer(&iter, false, text + text_len, size - text_len, &len);
	text_len += len;
	*seq = iter.next_seq;
}

/* The end of the log. If the crash begins before that, its beginning gets half of the space. */
static void read_log(size_t size)
{
	static const char omitted[] = "** lines omitted **\n";
	u64 tail = first_seq, seq;
	size_t len;

	append_tail(&tail, size);
	if (tail <= first_seq)
		return;
	seq = find_start();
	if (seq >= tail)
		return;

	text_len = 0;
	while (seq < end_seq && (len = read_line(&seq)) && text_len + len + sizeof(omitted) <= size / 2) {
		memcpy(text + text_len, line, len);
		text_len += len;
	}
	memcpy(text + text_len, omitted, sizeof(omitted) - 1);
	text_len += sizeof(omitted) - 1;
	append_tail(&seq, size);
}

/* A boot has only one panic, so the nonce is not used twice. */
static void encrypt(const struct cras_event *event)
{
	static const char label[] = "clusterras log key 1";
	u8 key[CRAS_MAC_LEN];

	cras_hmac(event->config->key, label, sizeof(label) - 1, key, scratch);
	cras_aes_ctr(key, event->id, (u8 *)text, text_len);
}

u32 cras_log_prepare(const struct cras_event *event)
{
	static bool prepared;

	if (!prepared && is_open && event->config->log_bytes) {
		size_t task_len = strlen(cras_task_line());

		prepared = true;
		read_log(event->config->log_bytes - task_len);
		memcpy(text + text_len, cras_task_line(), task_len);
		text_len += task_len;
		encrypt(event);
	}
	return DIV_ROUND_UP(text_len, CRAS_PIECE_LEN);
}

size_t cras_log_write(u8 *out, const struct cras_event *event, u32 witness, u32 piece)
{
	return cras_wire_write_log(out, event, witness, text, text_len, piece, scratch);
}
