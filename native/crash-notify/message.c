#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "notify.h"

#define PANIC "Kernel panic - not syncing: "

/* An oops enters the crash kernel without printing a panic line. */
static const char *const oopses[] = {
	"BUG: ", "kernel BUG at ", "Unable to handle kernel ", "general protection fault",
	"Oops: general protection fault", "divide error", "Oops: divide error",
};

static bool starts_with(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

/* The last panic line wins, or without one the last oops. */
static void take_line(const char *line, bool *panicked, char *message)
{
	bool matches = false;

	while (*line == '[' && strchr(line, ']')) /* timestamp and caller id */
		line = strchr(line, ']') + 1;
	line += strspn(line, " ");
	if (starts_with(line, PANIC)) {
		line += strlen(PANIC);
		matches = *panicked = true;
	}
	for (size_t i = 0; !*panicked && i < sizeof(oopses) / sizeof(*oopses); i++)
		matches |= starts_with(line, oopses[i]);
	if (matches)
		snprintf(message, CRAS_MESSAGE_MAX + 1, "%.*s", CRAS_MESSAGE_MAX, line);
}

/* True if it reached the end: a match in part of the log may be days older than the crash. */
static bool scan(int log, int64_t deadline_ms, char *message)
{
	struct pollfd input = { .fd = log, .events = POLLIN };
	char chunk[16384], line[512];
	bool panicked = false;
	size_t used = 0;
	int64_t left;

	while ((left = deadline_ms - now_ms()) > 0 && poll(&input, 1, (int)left) > 0) {
		ssize_t len = read(log, chunk, sizeof(chunk));

		if (len <= 0)
			return len == 0;
		for (ssize_t i = 0; i < len; i++) {
			if (chunk[i] == '\n') {
				line[used] = 0;
				used = 0;
				take_line(line, &panicked, message);
			} else if (used < sizeof(line) - 1) {
				line[used++] = chunk[i];
			}
		}
	}
	return false;
}

void read_panic_message(const char *vmcore, int64_t deadline_ms, char message[CRAS_MESSAGE_MAX + 1])
{
	char found[CRAS_MESSAGE_MAX + 1] = "";
	int ends[2];
	pid_t reader;

	if (pipe2(ends, O_CLOEXEC))
		return;
	reader = fork();
	if (!reader) {
		dup2(ends[1], STDOUT_FILENO);
		execlp("vmcore-dmesg", "vmcore-dmesg", vmcore, NULL);
		_exit(127);
	}
	close(ends[1]);
	if (scan(ends[0], deadline_ms, found) && *found)
		strcpy(message, found);
	close(ends[0]);
	/* Not waited for: it may be stuck reading faulty memory. */
	if (reader > 0)
		kill(reader, SIGKILL);
}
