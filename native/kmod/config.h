/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/*
 * The interface of /dev/clusterras, in host byte order. One write() of a
 * struct cras_config replaces the configuration; read() returns a struct
 * cras_status. rasd's side is ModuleConfig.cs.
 */
#ifndef CRAS_CONFIG_H
#define CRAS_CONFIG_H

#include "bytes.h"

#define CRAS_ABI 1
#define CRAS_TARGETS_MAX 16
#define CRAS_WINDOW_MS_MAX 3600000
#define CRAS_KEY_LEN 32

#define CRAS_ON_PANIC 1
#define CRAS_ON_REBOOT 2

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
	char name[64];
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
};

enum cras_link_state {
	CRAS_LINK_DETACHED, /* write the configuration again */
	CRAS_LINK_READY,
	CRAS_LINK_SEND_ONLY,
	CRAS_LINK_DOWN,
	CRAS_LINK_NO_NETPOLL,
};

struct cras_status {
	u32 abi;
	u32 target_count;
	u64 cookie;
	u8 links[CRAS_TARGETS_MAX]; /* enum cras_link_state, by target */
};

_Static_assert(sizeof(struct cras_config) == 80 + 120 * CRAS_TARGETS_MAX, "ABI");
_Static_assert(sizeof(struct cras_status) == 32, "ABI");

#endif
