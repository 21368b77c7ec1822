// SPDX-License-Identifier: MIT OR GPL-2.0-only
#include "crypto.h"
#include "wire.h"

#define HASH_BLOCK 64
#define FLAG_WAITS 1
#define FLAG_CRASH_KERNEL 2
#define FLAG_HAS_LOG 4
#define REASON_SHIFT 4

enum {
	AT_TYPE = 5,
	AT_KIND = 6,
	AT_FLAGS = 7,
	AT_NODE = 8,
	AT_WITNESS = 12,
	AT_BOOT = 16,
	AT_EVENT = 32,
	AT_COUNTER = 48,
	AT_LENGTH = 50,
	AT_SEQUENCE = 52,
	AT_WINDOW = 56,
	AT_LOG_LENGTH = 56,
	AT_REMAINING = 60,
	AT_INCIDENT = 64,
};

static const u8 magic_and_version[] = { 0, 'R', 'A', 'S', 1 };

static void hash_with_key(const u8 *key, u8 pad, const void *data, size_t len, u8 *out, u8 *input)
{
	for (size_t i = 0; i < HASH_BLOCK; i++)
		input[i] = i < CRAS_KEY_LEN ? key[i] ^ pad : pad;
	memcpy(input + HASH_BLOCK, data, len);
	cras_sha256(input, (unsigned int)(HASH_BLOCK + len), out);
}

void cras_hmac(const u8 *key, const void *data, size_t len, u8 *mac, u8 *scratch)
{
	hash_with_key(key, 0x36, data, len, mac, scratch);
	hash_with_key(key, 0x5c, mac, CRAS_MAC_LEN, mac, scratch);
}

static void sign(const u8 *key, const u8 *data, size_t len, u8 *mac)
{
	u8 scratch[CRAS_HMAC_SCRATCH(CRAS_HEADER_LEN + CRAS_MESSAGE_MAX)];

	cras_hmac(key, data, len, mac, scratch);
}

/* Writes the body, and the fields that all types share. */
static void begin(u8 *out, const struct cras_event *event, enum cras_type type, u32 witness, const void *body,
		  size_t len)
{
	const struct cras_config *config = event->config;

	memset(out, 0, CRAS_HEADER_LEN);
	memcpy(out, magic_and_version, sizeof(magic_and_version));
	out[AT_TYPE] = (u8)type;
	out[AT_KIND] = (u8)event->kind;
	cras_put(out + AT_NODE, 4, config->node);
	cras_put(out + AT_WITNESS, 4, witness);
	memcpy(out + AT_BOOT, config->boot_id, sizeof(config->boot_id));
	memcpy(out + AT_EVENT, event->id, sizeof(event->id));
	cras_put(out + AT_COUNTER, 2, config->boot_counter);
	cras_put(out + AT_LENGTH, 2, len);
	memcpy(out + CRAS_HEADER_LEN, body, len);
}

size_t cras_wire_write(u8 *out, const struct cras_event *event, enum cras_type type, u32 witness)
{
	size_t text = type == CRAS_REPORT ? strnlen(event->message, CRAS_MESSAGE_MAX) : 0;

	begin(out, event, type, witness, event->message, text);
	out[AT_FLAGS] = (u8)((event->waits ? FLAG_WAITS : 0) | (event->from_crash_kernel ? FLAG_CRASH_KERNEL : 0) |
			     (int)event->reason << REASON_SHIFT);
	cras_put(out + AT_SEQUENCE, 4, event->sequence);
	cras_put(out + AT_WINDOW, 4, event->window_ms);
	cras_put(out + AT_REMAINING, 4, event->remaining_ms);
	sign(event->config->key, out, CRAS_HEADER_LEN + text, out + CRAS_HEADER_LEN + text);
	return CRAS_HEADER_LEN + text + CRAS_MAC_LEN;
}

size_t cras_wire_write_log(u8 *out, const struct cras_event *event, u32 witness, const void *log, size_t log_len,
			   u32 piece, u8 *scratch)
{
	size_t at = (size_t)piece * CRAS_PIECE_LEN, len = log_len - at < CRAS_PIECE_LEN ? log_len - at : CRAS_PIECE_LEN;

	begin(out, event, CRAS_LOG, witness, (const u8 *)log + at, len);
	cras_put(out + AT_SEQUENCE, 4, piece);
	cras_put(out + AT_LOG_LENGTH, 4, log_len);
	cras_hmac(event->config->key, out, CRAS_HEADER_LEN + len, out + CRAS_HEADER_LEN + len, scratch);
	return CRAS_HEADER_LEN + len + CRAS_MAC_LEN;
}

static bool is_reply(const u8 *data, size_t len, const struct cras_event *event, enum cras_type type)
{
	const struct cras_config *config = event->config;
	u8 mac[CRAS_MAC_LEN];
	volatile u8 difference = 0; /* volatile: compare in constant time */

	if (len != CRAS_HEADER_LEN + CRAS_MAC_LEN || memcmp(data, magic_and_version, sizeof(magic_and_version)) ||
	    data[AT_TYPE] != type || data[AT_KIND] != event->kind || cras_get(data + AT_NODE, 4) != config->node ||
	    memcmp(data + AT_BOOT, config->boot_id, sizeof(config->boot_id)) ||
	    memcmp(data + AT_EVENT, event->id, sizeof(event->id)))
		return false;

	sign(config->key, data, CRAS_HEADER_LEN, mac);
	for (size_t i = 0; i < CRAS_MAC_LEN; i++)
		difference |= mac[i] ^ data[CRAS_HEADER_LEN + i];
	return !difference;
}

bool cras_wire_read_ack(const u8 *data, size_t len, const struct cras_event *event, struct cras_ack *ack)
{
	if (!is_reply(data, len, event, CRAS_ACK))
		return false;

	ack->witness = (u32)cras_get(data + AT_WITNESS, 4);
	ack->incident = cras_get(data + AT_INCIDENT, 8);
	ack->has_log = data[AT_FLAGS] & FLAG_HAS_LOG;
	return true;
}

bool cras_wire_read_probe_answer(const u8 *data, size_t len, const struct cras_event *event, u32 *sequence)
{
	if (!is_reply(data, len, event, CRAS_PROBE_ANSWER))
		return false;

	*sequence = (u32)cras_get(data + AT_SEQUENCE, 4);
	return true;
}
