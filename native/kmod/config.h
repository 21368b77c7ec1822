/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/*
 * The interface of /dev/clusterras, in host byte order. One write() of a
 * struct cras_config replaces the configuration; read() returns a struct
 * cras_status. rasd's side is ModuleConfig.cs. Writing a u32, a bitmap of
 * targets, starts a self-test of these.
 */
#ifndef CRAS_CONFIG_H
#define CRAS_CONFIG_H

#include "bytes.h"

#define CRAS_ABI 2
#define CRAS_STATUS_ABI 1
#define CRAS_TARGETS_MAX 16
#define CRAS_WINDOW_MS_MAX 3600000
#define CRAS_KEY_LEN 32
#define CRAS_NAME_LEN 64

#define CRAS_ON_PANIC 1
#define CRAS_ON_REBOOT 2

#define CRAS_LOG_MAX 65536

/* Wait in any context. */
#define CRAS_ALWAYS_WAIT 1
/* A running hardware watchdog would end a hang. The panic window ends before it fires. */
#define CRAS_WATCHDOG 2
/* The crash kernel reports the panic too, and waits for the ack. */
#define CRAS_CRASH_NOTIFIER 4

/* Why the kernel does not wait for the ack. Reports carry it; rasd's side is NoWaitReason.cs. */
enum cras_reason {
	CRAS_REASON_NONE,
	CRAS_REASON_CONFIGURED,
	CRAS_REASON_CRASH_KERNEL,
	CRAS_REASON_NMI,
	CRAS_REASON_OWN_LOCK,
	CRAS_REASON_OTHER_LOCK,
	CRAS_REASON_NO_RECEIVE,
	CRAS_REASON_WATCHDOG,
	CRAS_REASON_LOGIND,
	CRAS_REASON_PEERS_DOWN,
	CRAS_REASON_COUNT,
};

/* One peer on one rail. An IPv4 address fills the first four bytes. */
struct cras_target {
	u32 node;
	u32 ifindex;
	u16 local_port;
	u16 remote_port;
	u8 ip_version;
	u8 reserved[5];
	u8 next_hop[6];
	u8 local_ip[16];
	u8 remote_ip[16];
	char name[CRAS_NAME_LEN];
};

struct cras_config {
	u32 abi;
	u32 node;
	u64 cookie; /* chosen by the writer, returned in the status */
	u32 panic_window_ms;
	u32 reboot_window_ms;
	u16 boot_counter;
	u16 events; /* CRAS_ON_* */
	u32 target_count; /* 0 disarms */
	u8 boot_id[16];
	u8 key[CRAS_KEY_LEN];
	struct cras_target targets[CRAS_TARGETS_MAX]; /* best first */
	u32 log_bytes; /* of the kernel log to send after a panic */
	u8 flags; /* CRAS_ALWAYS_WAIT and so on */
	u8 panic_reason; /* why the window is 0 */
	u8 reboot_reason;
	u8 reserved;
};

enum cras_link_state {
	CRAS_LINK_DETACHED, /* write the configuration again */
	CRAS_LINK_READY,
	CRAS_LINK_SEND_ONLY,
	CRAS_LINK_DOWN,
	CRAS_LINK_NO_NETPOLL,
};

enum cras_test_outcome {
	CRAS_TEST_NONE,
	CRAS_TEST_PASSED,
	CRAS_TEST_UNANSWERED,
	CRAS_TEST_NOT_POLLED, /* the answer came on an interface that cannot receive in a panic */
};

/* The last self-test of one target. It is kept while the target and the key stay the same. */
struct cras_test {
	u32 outcome; /* enum cras_test_outcome */
	u32 ifindex; /* on which the answer came */
	u32 age_s; /* all ones if there was no test, or a NIC has changed since */
};

/* Names a target for a reader that did not write the configuration. */
struct cras_label {
	u32 ifindex;
	char name[CRAS_NAME_LEN];
};

struct cras_status {
	u32 abi;
	u32 target_count;
	u64 cookie;
	u8 links[CRAS_TARGETS_MAX]; /* enum cras_link_state, by target */
	u32 config_abi; /* the version that the module takes */
	u32 is_testing;
	u64 passed_at; /* when a self-test last passed, in seconds since 1970; 0: never */
	struct cras_test tests[CRAS_TARGETS_MAX];
	struct cras_label labels[CRAS_TARGETS_MAX];
};

_Static_assert(sizeof(struct cras_config) == 88 + 120 * CRAS_TARGETS_MAX, "ABI");
_Static_assert(sizeof(struct cras_status) == 48 + 80 * CRAS_TARGETS_MAX, "ABI");

#endif
