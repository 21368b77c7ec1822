/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* Sends probes as a panic sends its report, and learns whether and on which NIC each target answers. */
#ifndef CRAS_SELFTEST_H
#define CRAS_SELFTEST_H

#include "config.h"

/* These need the RTNL lock. A configuration must live until the next one is set. */
void cras_self_test_configure(const struct cras_config *config);
void cras_self_test_read(struct cras_status *status);
/* Tests a bitmap of targets in the background, for two seconds at most. */
int cras_self_test_start(u32 targets);

void cras_self_test_exit(void);

#endif
