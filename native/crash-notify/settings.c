#include <arpa/inet.h>
#include <errno.h>

#include "notify.h"

enum { NODE = 1, BOOT = 2, COUNTER = 4, KEY = 8, WINDOW = 16, PEER = 32, ALL = 63, INVALID = -1 };

static bool parse_hex(const char *text, u8 *out, size_t len)
{
	if (strlen(text) != 2 * len || strspn(text, "0123456789abcdef") != 2 * len)
		return false;
	for (size_t i = 0; i < len; i++)
		sscanf(text + 2 * i, "%2hhx", out + i);
	return true;
}

static bool parse_peer(const char *line, struct cras_config *config)
{
	struct cras_target peer = { 0 };
	char address[64];
	unsigned int port;

	if (sscanf(line, " peer %9u %63s %9u %63s", &peer.node, address, &port, peer.name) != 4 || !port ||
	    port > UINT16_MAX || config->target_count == CRAS_TARGETS_MAX)
		return false;
	peer.remote_port = (u16)port;
	peer.ip_version = strchr(address, ':') ? 6 : 4;
	if (inet_pton(peer.ip_version == 6 ? AF_INET6 : AF_INET, address, peer.remote_ip) != 1)
		return false;
	config->targets[config->target_count++] = peer;
	return true;
}

/* Returns the setting that the line holds. Unknown names are left to newer versions. */
static int parse_line(const char *line, struct cras_config *config)
{
	char name[16] = "", value[80] = "", extra;
	u32 number = 0;
	bool numeric = sscanf(line, "%15s %79s", name, value) == 2 && sscanf(value, "%9u%c", &number, &extra) == 1;

	if (!strcmp(name, "node")) {
		config->node = number;
		return numeric && number <= INT32_MAX ? NODE : INVALID;
	}
	if (!strcmp(name, "counter")) {
		config->boot_counter = (u16)number;
		return numeric && number <= UINT16_MAX ? COUNTER : INVALID;
	}
	if (!strcmp(name, "window_ms")) {
		config->panic_window_ms = number;
		return numeric && number <= CRAS_WINDOW_MS_MAX ? WINDOW : INVALID;
	}
	if (!strcmp(name, "boot"))
		return parse_hex(value, config->boot_id, sizeof(config->boot_id)) ? BOOT : INVALID;
	if (!strcmp(name, "key"))
		return parse_hex(value, config->key, sizeof(config->key)) ? KEY : INVALID;
	if (!strcmp(name, "peer"))
		return parse_peer(line, config) ? PEER : INVALID;
	return 0;
}

bool read_settings(const char *path, struct cras_config *config)
{
	FILE *file = strcmp(path, "-") ? fopen(path, "re") : stdin;
	char line[256];
	int found = 0, number = 0;

	if (!file) {
		say("cannot read %s: %s; rasd writes it if its sources include kdump", path, strerror(errno));
		return false;
	}
	while (found != INVALID && number++ < 1000 && fgets(line, sizeof(line), file))
		found |= parse_line(line, config);
	fclose(file);

	if (found == INVALID)
		say("%s:%d: invalid value; restart rasd to rewrite the file", path, number);
	else if (found == (ALL & ~PEER))
		say("%s names no peer to report to", path);
	else if (found != ALL)
		say("%s is incomplete; restart rasd to rewrite the file", path);
	return found == ALL;
}
