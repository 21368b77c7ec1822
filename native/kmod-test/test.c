/* Tests the parts of the kernel module that read bytes from the network. The real kernel is tested by ./x e2e panic. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "crypto.h"
#include "frame.h"

/* The same datagrams as in KernelDatagramTests.cs, computed with Python's hmac module. */
#define BODY(type, length) \
	"0052415301" type "04010000000300000001" \
	"1111111111111111111111111111111122222222222222222222222222222222" \
	"0007" length "00000005000088b800008854"
static const char key_hex[] = "73feb5e04d5d7acd8b1608d906ca03434be0808aabbe127896d4b8584f89dece";
static const char report_hex[] = BODY("01", "0004") "000000000000000074657374"
	"3faa9d37687bdbfad19a96dcff9fc0ae148a6d76408fff2e0dc7da0d2a5fdfc2";
static const char ack_hex[] = BODY("02", "0000") "0000000000000011"
	"a21920c750bea1a6141aa8fde07a7b38cdde56f9db0c3bebb0c3f0ab06aff184";
static const char has_log_mac_hex[] = "fba1ca124d6b108b42239014bf17722de58e61c2d597c6461758c8b9bf007a59";

static const char log_hex[] = "005241530104040000000003000000011111111111111111111111111111111122222222"
	"222222222222222222222222000700210000000000000021000000000000000000000000"
	"6375340e27148ae80d7a33a8b7c6edc0bb7c0a86a014894abc0abb5c7c9aa80994"
	"e605dc30d8fdabe8515eb4f5496c5679f99b61e901561ffabb737df4741e39c4";

static const u8 mac[6] = { 2, 0, 0, 0, 0, 1 };
static int passed, failed;

static void check(bool holds, const char *what)
{
	if (!holds)
		printf("FAILED %s\n", what);
	passed += holds;
	failed += !holds;
}

static size_t from_hex(const char *text, u8 *out)
{
	size_t len = 0;

	while (sscanf(text + 2 * len, "%2hhx", out + len) == 1)
		len++;
	return len;
}

static void sha256sum(const u8 *data, unsigned int len, u8 *out)
{
	char digest[65] = "";
	int input[2], output[2];

	if (pipe(input) || pipe(output) || write(input[1], data, len) != len || close(input[1]))
		abort();
	if (!fork()) {
		dup2(input[0], 0);
		dup2(output[1], 1);
		execlp("sha256sum", "sha256sum", NULL);
		_exit(1);
	}
	close(output[1]);
	if (wait(NULL) < 0 || read(output[0], digest, 64) != 64)
		abort();
	close(input[0]);
	close(output[0]);
	from_hex(digest, out);
}

static void test_crypto(void)
{
	static u8 data[CRAS_LOG_MAX];
	u8 key[32], nonce[12], digest[32], expected[32];
	bool same = true;

	/* The hash of `openssl enc -aes-256-ctr` of zeros, with this key, and this nonce and 00000000 as IV. */
	from_hex(key_hex, key);
	memset(nonce, 0x22, sizeof(nonce));
	cras_aes_ctr(key, nonce, data, sizeof(data) - 3);
	cras_sha256(data, sizeof(data) - 3, digest);
	from_hex("54c92dbd5891b3c78c2c2910cbdf8bb4abdd105d9ef4a4e6b3ad7016a98fbcfa", expected);
	check(!memcmp(digest, expected, sizeof(digest)), "AES-256-CTR agrees with OpenSSL");
	check(!cras_get(data + sizeof(data) - 3, 3), "AES-256-CTR ends within a block");

	for (unsigned int len = 0; len <= 130; len++) {
		cras_sha256(data, len, digest);
		sha256sum(data, len, expected);
		same &= !memcmp(digest, expected, sizeof(digest));
	}
	check(same, "SHA-256 agrees with coreutils at every length of padding");
}

static void test_datagrams(void)
{
	struct cras_config config = { .node = 3, .boot_counter = 7 };
	struct cras_event event = { &config, CRAS_PANIC, true, false, { 0 }, 5, 35000, 34900, "test", CRAS_REASON_NONE };
	u8 expected[CRAS_DATAGRAM_MAX], bytes[CRAS_DATAGRAM_MAX], scratch[CRAS_HMAC_SCRATCH(CRAS_LOG_DATAGRAM_MAX)];
	struct cras_ack ack;
	bool taken = false;
	u32 sequence;
	size_t len;

	from_hex(key_hex, config.key);
	memset(config.boot_id, 0x11, sizeof(config.boot_id));
	memset(event.id, 0x22, sizeof(event.id));

	len = cras_wire_write(bytes, &event, CRAS_REPORT, 1);
	check(len == from_hex(report_hex, expected) && !memcmp(bytes, expected, len), "a report has the documented bytes");
	len = cras_wire_write(bytes, &event, CRAS_RECEIPT, 1);
	check(!cras_wire_read_ack(bytes, len, &event, &ack), "the kernel's own datagram, reflected, is no ack");

	from_hex(log_hex, expected);
	len = cras_wire_write_log(bytes, &event, 1, expected + CRAS_HEADER_LEN, 33, 0, scratch);
	check(len == strlen(log_hex) / 2 && !memcmp(bytes, expected, len), "a piece of the log has the documented bytes");

	len = cras_wire_write(bytes, &event, CRAS_PROBE, 1);
	check(!cras_wire_read_probe_answer(bytes, len, &event, &sequence), "a reflected probe is no answer");
	len = cras_wire_write(bytes, &event, CRAS_PROBE_ANSWER, 1);
	check(cras_wire_read_probe_answer(bytes, len, &event, &sequence) && sequence == 5, "a probe's answer is read");
	check(!cras_wire_read_ack(bytes, len, &event, &ack), "a probe's answer is no ack");

	len = from_hex(ack_hex, bytes);
	bytes[7] |= 4;
	from_hex(has_log_mac_hex, bytes + CRAS_HEADER_LEN);
	check(cras_wire_read_ack(bytes, len, &event, &ack) && ack.has_log, "an ack can say that the log has arrived");

	len = from_hex(ack_hex, bytes);
	check(cras_wire_read_ack(bytes, len, &event, &ack) && !ack.has_log, "an ack of release 0.5.0 does not say so");
	check(cras_wire_read_ack(bytes, len, &event, &ack) && ack.witness == 1 && ack.incident == 17, "an ack is read");
	for (size_t at = 0; at < len; at++) {
		taken |= cras_wire_read_ack(bytes, at, &event, &ack);
		bytes[at] ^= 1;
		taken |= cras_wire_read_ack(bytes, len, &event, &ack);
		bytes[at] ^= 1;
	}
	check(!taken, "a truncated or altered ack is refused");
	event.id[0]++;
	check(!cras_wire_read_ack(bytes, len, &event, &ack), "the ack of another event is refused");
	event.id[0]--;
	config.boot_id[0]++;
	check(!cras_wire_read_ack(bytes, len, &event, &ack), "the ack of another boot is refused");
}

/* Each prefix lies in an allocation of its own size, so that the sanitizer sees any read past it. */
static size_t shortest_understood(const struct cras_target *target, u16 type, const u8 *data, size_t len)
{
	for (size_t cut = 1; cut <= len; cut++) {
		u8 *copy = memcpy(malloc(cut), data, cut), reply[CRAS_FRAME_MAX];
		struct cras_packet packet = { mac, type, copy, cut };
		size_t payload;
		bool understood;

		cras_packet_untag(&packet);
		understood = cras_packet_udp(&packet, &payload) || cras_frame_neighbour_reply(reply, mac, target, &packet);
		free(copy);
		if (understood)
			return cut;
	}
	return 0;
}

static void test_frames(u8 version, u16 request_type, const char *request_hex)
{
	struct cras_target target = { .ip_version = version, .local_ip = { 10, 0, 0, 1 } };
	u8 frame[CRAS_FRAME_MAX], payload[CRAS_DATAGRAM_MAX] = { 1 };
	size_t len = cras_frame_udp(frame, mac, &target, payload, sizeof(payload));

	check(shortest_understood(&target, (u16)cras_get(frame + 12, 2), frame + 14, len - 14) == len - 14,
	      "only a whole UDP packet is read");
	check(shortest_understood(&target, 0x8100, frame + 10, len - 10) == len - 10, "a VLAN tag is skipped");

	len = from_hex(request_hex, frame);
	check(shortest_understood(&target, request_type, frame, len) == len, "only a whole neighbour request is answered");
	target.local_ip[3]++;
	check(!shortest_understood(&target, request_type, frame, len), "a request for another address is ignored");
}

int main(void)
{
	test_crypto();
	test_datagrams();
	test_frames(4, 0x0806, "0001080006040001" "0200000000020a000002" "0000000000000a000001");
	test_frames(6, 0x86dd, "6000000000183aff" "fd000000000000000000000000000002" "ff0200000000000000000001ff000000"
			       "8700000000000000" "0a000001000000000000000000000000");
	printf("%d passed, %d failed, 0 skipped\n", passed, failed);
	return failed != 0;
}
