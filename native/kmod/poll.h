/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* Driving NICs in a panic, with interrupts off and the other CPUs stopped wherever they were. */
#ifndef CRAS_POLL_H
#define CRAS_POLL_H

#include "link.h"

/* Takes over the NICs below the targets. False: none can receive safely. The receiver must not free the buffer. */
bool cras_poll_begin(const struct cras_config *config, void (*receiver)(const struct sk_buff *skb));

/* Passes waiting frames to the receiver. The work is bounded. */
void cras_poll(void);

/* Call before each send, so that a frame that could not leave does not block the next. */
void cras_poll_clear_backlog(struct netpoll *link);

/* Hands the NICs back, for netconsole. */
void cras_poll_end(void);

#endif
