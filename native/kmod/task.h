/* SPDX-License-Identifier: MIT OR GPL-2.0-only */
/* Names the task that was running when the kernel failed. rasd's side is RunningTask.cs. */
#ifndef CRAS_TASK_H
#define CRAS_TASK_H

/* Half of the smallest log. */
#define CRAS_TASK_LINE_MAX 512

/* Call in the panic notifier, with the panic's own message. Takes no lock, and survives bad pointers. */
void cras_task_note_panic(const char *message);

/* The last line of the log: the task, or why there is none. */
const char *cras_task_line(void);

#endif
