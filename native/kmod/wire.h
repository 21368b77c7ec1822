/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* The signed datagram. Its layout is in docs/internals/kernel-module.md. */
#ifndef CRAS_WIRE_H
#define CRAS_WIRE_H

#include "config.h"

#define CRAS_HEADER_LEN 72
#define CRAS_MESSAGE_MAX 256
#define CRAS_MAC_LEN 32
#define CRAS_DATAGRAM_MAX (CRAS_HEADER_LEN + CRAS_MESSAGE_MAX + CRAS_MAC_LEN)
/* A piece of the log fits into IPv6's minimum MTU. */
#define CRAS_PIECE_LEN 1024
#define CRAS_LOG_DATAGRAM_MAX (CRAS_HEADER_LEN + CRAS_PIECE_LEN + CRAS_MAC_LEN)
#define CRAS_HMAC_SCRATCH(len) (64 + (len))

enum cras_type { CRAS_REPORT = 1, CRAS_ACK = 2, CRAS_RECEIPT = 3, CRAS_LOG = 4, CRAS_PROBE = 5, CRAS_PROBE_ANSWER = 6 };
enum cras_kind { CRAS_REBOOT = 3, CRAS_PANIC = 4 };

struct cras_event {
	const struct cras_config *config;
	enum cras_kind kind;
	bool waits;
	bool from_crash_kernel;
	u8 id[16];
	u32 sequence;
	u32 window_ms;
	u32 remaining_ms;
	char message[CRAS_MESSAGE_MAX + 1];
	enum cras_reason reason;
};

struct cras_ack {
	u32 witness;
	u64 incident;
	bool has_log; /* the witness needs no further copy; rasd 0.5.0 never says so */
};

/* Writes at most CRAS_DATAGRAM_MAX bytes and returns their number. */
size_t cras_wire_write(u8 *out, const struct cras_event *event, enum cras_type type, u32 witness);

/* The same for one piece of an encrypted log, with CRAS_HMAC_SCRATCH(CRAS_LOG_DATAGRAM_MAX) bytes of scratch space. */
size_t cras_wire_write_log(u8 *out, const struct cras_event *event, u32 witness, const void *log, size_t log_len,
			   u32 piece, u8 *scratch);

/* HMAC-SHA256. The scratch space holds CRAS_HMAC_SCRATCH(len) bytes, and at least CRAS_HMAC_SCRATCH(CRAS_MAC_LEN). */
void cras_hmac(const u8 *key, const void *data, size_t len, u8 *mac, u8 *scratch);

/* True only for a correctly signed ack of this node, boot and event. */
bool cras_wire_read_ack(const u8 *data, size_t len, const struct cras_event *event, struct cras_ack *ack);

/* The same for the answer to a probe, which repeats the probe's sequence number. */
bool cras_wire_read_probe_answer(const u8 *data, size_t len, const struct cras_event *event, u32 *sequence);

#endif
