/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* The signed datagram. Its layout is in docs/kernel-module.md. */
#ifndef CRAS_WIRE_H
#define CRAS_WIRE_H

#include "config.h"

#define CRAS_HEADER_LEN 72
#define CRAS_MESSAGE_MAX 256
#define CRAS_MAC_LEN 32
#define CRAS_DATAGRAM_MAX (CRAS_HEADER_LEN + CRAS_MESSAGE_MAX + CRAS_MAC_LEN)

enum cras_type { CRAS_REPORT = 1, CRAS_ACK = 2, CRAS_RECEIPT = 3 };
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
};

struct cras_ack {
	u32 witness;
	u64 incident;
};

/* Writes at most CRAS_DATAGRAM_MAX bytes and returns their number. */
size_t cras_wire_write(u8 *out, const struct cras_event *event, enum cras_type type, u32 witness);

/* True only for a correctly signed ack of this node, boot and event. */
bool cras_wire_read_ack(const u8 *data, size_t len, const struct cras_event *event, struct cras_ack *ack);

#endif
