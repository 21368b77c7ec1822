/* The crash-kernel notifier; see docs/guides/kdump.md. */
#ifndef CRAS_NOTIFY_H
#define CRAS_NOTIFY_H

#include <stdio.h>
#include <time.h>

#include "wire.h"

#define say(format, ...) fprintf(stderr, "clusterras crash-notify: " format "\n", ##__VA_ARGS__)

static inline int64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Reads the file that CrashNotifierConfig.cs writes; "-" is standard input. Prints the reason if it returns false. */
bool read_settings(const char *path, struct cras_config *config);

/* Replaces the message with the reason in the crashed kernel's log, if it finds one before the deadline. */
void read_panic_message(const char *vmcore, int64_t deadline_ms, char message[CRAS_MESSAGE_MAX + 1]);

#endif
