// Display text for the API's enumerated values, which stay stable for scripts.
const labels = new Map([
  // Nodes and rails
  ["told", "reported down"],
  ["silent", "unresponsive"],
  ["unheard", "unreachable"],
  ["heard", "up"],
  ["not heard", "down"],
  ["never", "no contact yet"],
  ["itself", "this node"],
  // Kinds, sources, timeline steps and evidence
  ["silence", "unresponsive"],
  ["said by a program", "API"],
  ["word", "report"],
  ["end", "closed"],
  ["stack-trace", "stack trace"],
  ["kernel-log", "kernel log"],
  ["analysis", "vmcore analysis"],
  ["crash-kernel", "crash kernel"],
  ["bmc-log", "BMC event log"],
  ["sysrq", "SysRq"],
  ["boot", "reboot"],
  // Close reasons
  ["rejoined with a new life", "rebooted"],
  ["taken back by the node itself", "cancelled"],
  ["contradicted: the same life goes on", "node kept running"],
  ["closed by an operator", "resolved by an operator"],
  ["noted, nothing more to come", "informational"],
  ["heard again in the same life", "responding again"],
  // Acks, handlers and notifications
  ["late: its window was over", "too late: the window had ended"],
  ["its kernel knew the message no more", "the kernel no longer had the message"],
  ["overtaken by another event", "superseded by a newer event"],
  ["nobody waited", "no ack requested"],
  ["unknown: its master is gone, and it may not start twice", "unknown: the master changed and the handler is not idempotent"],
  ["that it began", "opened"],
  ["that it is over", "closed"],
  ["given up", "failed"],
  ["hidden by a graver one", "inhibited by a more severe incident"],
  // Topology files
  ["the map in force", "up to date"],
  ["an earlier map; the node runs with the newer one of its ledger", "outdated; the node uses the newer topology from its ledger"],
  ["not known to the ledger", "never applied to the cluster"],
  ["this node is not in the ledger's map", "outdated; the node was removed from the cluster"],
  ["this node is on its way out of the map", "outdated; the node was removed but is still a voter"],
]);

/** @param {string} value */
export const label = (value) => labels.get(value) ?? value;
