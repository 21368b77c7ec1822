// SPDX-License-Identifier: MIT OR GPL-2.0-only
/* cgroup_path() and cgroup_name() take a lock that a stopped CPU may hold, so this reads the names itself. */
#include <linux/cgroup.h>
#include <linux/cred.h>
#include <linux/hardirq.h>
#include <linux/sched.h>
#include <linux/uaccess.h>

#include "task.h"

/* Jobs and pods are named near the root, so a longer path loses its end. */
#define LEVELS_KEPT 16
#define LEVELS_MAX 256

#define PEEK(to, from) (!copy_from_kernel_nofault(&(to), (const void *)&(from), sizeof(to)))

static const char line_end[] = " **\n";
static char line[CRAS_TASK_LINE_MAX];
static size_t len;

/* These panics run in whichever task happens to notice. */
static const struct {
	const char *text;
	const char *why;
} bystanders[] = {
	{ "sysrq triggered crash", "SysRq" },
	{ "Out of memory", "out of memory" },
	{ "System is deadlocked on memory", "out of memory" },
	{ "panic forced after error", "a file system error" },
	{ "achine check", "a hardware error" },
	{ "Timeout: ", "a hardware error" }, /* CPUs failed to meet in the machine check handler */
	{ "MCE", "a hardware error" },
	{ "MCA ", "a hardware error" },
	{ "ardware error", "a hardware error" },
	{ "Memory failure", "a hardware error" },
	{ "SError", "a hardware error" },
};

/* A lockup detector interrupts the stuck CPU. Its task is stuck too, unless another interrupt was running. */
static bool is_stuck_task(const char *message)
{
	if (in_serving_softirq() || hardirq_count() != HARDIRQ_OFFSET)
		return false;
	/* Outside an NMI, a hard lockup was found by another CPU. */
	return str_has_prefix(message, in_nmi() ? "Hard LOCKUP" : "softlockup: ");
}

static const char *why_bystander(const char *message)
{
	for (size_t i = 0; i < ARRAY_SIZE(bystanders); i++)
		if (strstr(message, bystanders[i].text))
			return bystanders[i].why;
	if (!in_task() && !is_stuck_task(message))
		return "an interrupt";
	return current->flags & PF_KTHREAD ? "a kernel thread" : NULL;
}

/* Appends the prefix and the name, with %XX for unusual bytes; or nothing, because a cut name could be another job's. */
static bool append(const char *prefix, const char *name, size_t name_max)
{
	const size_t end = sizeof(line) - sizeof(line_end);
	size_t at = len + strlen(prefix);
	char byte;

	if (at > end)
		return false;
	memcpy(line + len, prefix, at - len);
	for (size_t i = 0; i < name_max; i++) {
		if (!PEEK(byte, name[i]))
			return false;
		if (!byte)
			break;
		if (at + 3 > end)
			return false;
		if (byte > ' ' && byte <= '~' && byte != '%')
			line[at++] = byte;
		else
			at += snprintf(line + at, 4, "%%%02X", (u8)byte);
	}
	len = at;
	return true;
}

#ifdef CONFIG_CGROUPS
/* Slurm and the kubelet use the first ones on version 1, where systemd uses only the last ones. */
static const int controllers[] = {
#ifdef CONFIG_CGROUP_FREEZER
	freezer_cgrp_id,
#endif
#ifdef CONFIG_CPUSETS
	cpuset_cgrp_id,
#endif
#ifdef CONFIG_MEMCG
	memory_cgrp_id,
#endif
#ifdef CONFIG_CGROUP_PIDS
	pids_cgrp_id,
#endif
	-1,
};

/* The first cgroup of version 1 that is not a root, else the one of version 2. */
static struct cgroup *find_cgroup(void)
{
	struct cgroup_root *unified_root, *root;
	struct cgroup_subsys_state *state;
	struct cgroup *unified, *cgroup;
	struct css_set *set;
	int level;

	if (!PEEK(set, current->cgroups) || !PEEK(unified, set->dfl_cgrp) || !PEEK(unified_root, unified->root))
		return NULL;
	for (const int *id = controllers; *id >= 0; id++)
		if (PEEK(state, set->subsys[*id]) && PEEK(cgroup, state->cgroup) && PEEK(root, cgroup->root) &&
		    root != unified_root && PEEK(level, cgroup->level) && level > 0)
			return cgroup;
	return unified;
}

static void append_cgroup(void)
{
	static const char *names[LEVELS_KEPT];
	struct cgroup *cgroup = find_cgroup();
	struct cgroup_subsys_state *parent;
	struct kernfs_node *node;
	int depth;

	if (!cgroup || !PEEK(depth, cgroup->level) || depth > LEVELS_MAX)
		return;
	for (int i = depth - 1; i >= 0; i--) {
		if (i < LEVELS_KEPT && !(PEEK(node, cgroup->kn) && PEEK(names[i], node->name)))
			return;
		if (!PEEK(parent, cgroup->self.parent))
			return;
		cgroup = container_of(parent, struct cgroup, self);
	}
	for (int i = 0; i < min(depth, LEVELS_KEPT); i++)
		if (!append("/", names[i], NAME_MAX))
			return;
}
#else
static void append_cgroup(void)
{
}
#endif

void cras_task_note_panic(const char *message)
{
	const char *why = why_bystander(message);
	const struct cred *cred;
	kuid_t uid;

	if (why || !PEEK(cred, current->real_cred) || !PEEK(uid, cred->uid)) {
		len = scnprintf(line, sizeof(line), "** no running task is named: %s", why ?: "it cannot be read");
	} else {
		len = scnprintf(line, sizeof(line), "** running task: pid=%d uid=%u", current->tgid, __kuid_val(uid));
		append(" comm=", current->comm, TASK_COMM_LEN - 1);
		append(" cgroup=", "", 0);
		append_cgroup();
	}
	memcpy(line + len, line_end, sizeof(line_end));
}

const char *cras_task_line(void)
{
	return line;
}
