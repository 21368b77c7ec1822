// How a node of /api/v1 is shown, on every page. The server decides its state and its facts.
import { h } from "./preact.js";
import { conditionName, severityLevel } from "./conditions.js";
import { label } from "./labels.js";
import { outage } from "./store.js";
import { badge } from "./words.js";

/**
 * The schemas Mute and Node in openapi.json.
 * @typedef {{ id: number, node: string | null, kinds: string[], until_unix_ms: number, maintenance: boolean, by: string | null, why: string | null }} Mute
 * @typedef {{ name: string, role: string, state: string, facts: string[], planned: boolean, unauthenticated_panic: boolean, addresses: string[],
 *   kernel: string | null, version: string | null, problems: string[], capture: string, capture_gives: string, capture_impaired: boolean,
 *   panic_reporting: string, labels: Record<string, string>, open_incident: number | null, quarantined: boolean,
 *   conditions: import("./conditions.js").Condition[], mutes: Mute[] }} Node
 */

/** @type {Record<string, string>} The colour of each state. */
export const stateLevels = {
  up: "Good",
  degraded: "Weak",
  unknown: "Unknown",
  agent_down: "Bad",
  unreachable: "Bad",
  silent: "Bad",
  panicked: "Bad",
  rebooting: "Bad",
  powered_off: "Bad",
  shutting_down: "Weak",
  off: "Weak",
  never_joined: "Weak",
};

/** @type {Record<string, string>} The colour of each fact, in the order of NodeFact.cs. */
export const factLevels = {
  down: "Bad",
  quarantined: "Bad",
  critical: "Bad",
  warning: "Weak",
  unknown: "Unknown",
  never_joined: "Weak",
  maintenance: "Unknown",
  healthy: "Good",
  off: "Unknown",
  out: "Weak",
};

const conditionsShown = 3;

/** @param {string} word */
export const spaced = (word) => word.replaceAll("_", " ");

/** @param {string} state */
export const stateLabel = (state) => spaced(label(state));

/**
 * Without a master, a node's failure cannot be recorded, so "up" says little.
 * @param {string} state
 * @param {boolean} isPlanned
 */
export function stateLook(state, isPlanned) {
  if (state === "up" && outage()) return { level: "Unknown", text: "up (unconfirmed)" };
  return { level: isPlanned ? "Unknown" : (stateLevels[state] ?? "Unknown"), text: stateLabel(state) };
}

/** @param {Node} node */
export function stateBadge(node) {
  const { level, text } = stateLook(node.state, node.planned);
  return badge(level, node.unauthenticated_panic ? "panicked (unauthenticated)" : text);
}

/** @param {Node} node The worst of its state and its faults. */
export function nodeLevel(node) {
  const own = stateLook(node.state, node.planned).level;
  const faults = node.facts.filter((fact) => ["critical", "warning", "out"].includes(fact)).map((fact) => factLevels[fact]);
  return ["Bad", "Weak"].find((level) => [own, ...faults].includes(level)) ?? own;
}

/** @param {Node} node Its quarantine, once for all holds, then the worst first. */
export function worstConditions({ conditions }) {
  /** @param {import("./conditions.js").Condition} one */
  const rank = (one) => (one.type === "quarantine" ? -1 : ["critical", "warning", "info"].indexOf(one.severity));
  const firstHold = conditions.find((one) => one.type === "quarantine");
  return conditions.filter((one) => one.type !== "quarantine" || one === firstHold).sort((a, b) => rank(a) - rank(b));
}

/** @type {(level: string, text: string, title?: string | null) => import("preact").ComponentChild} */
export const flag = (level, text, title) => h("span", { class: "flag", title }, badge(level, text));

/** @param {Mute[]} mutes */
function muteFlag(mutes) {
  const kinds = [...new Set(mutes.flatMap((one) => one.kinds))].map((kind) => label(kind));
  return flag("Unknown", mutes.some((one) => !one.kinds.length) ? "muted" : `muted: ${kinds.join(", ")}`);
}

/** @param {Node} node Its worst conditions, panic reporting, maintenance and mutes, one per line. */
export function nodeFlags(node) {
  const conditions = worstConditions(node);
  const mutes = node.mutes.filter((one) => !one.maintenance);
  return [
    ...conditions.slice(0, conditionsShown).map((one) => flag(severityLevel(one.severity), conditionName(one), one.reason)),
    conditions.length > conditionsShown && h("span", { class: "flag" }, `and ${conditions.length - conditionsShown} more`),
    node.state === "up" && node.facts.includes("out") && !node.facts.includes("critical") && flag("Weak", "out of service"),
    node.state === "up" && node.capture_impaired && flag("Weak", `panic reporting: ${spaced(node.panic_reporting)}`),
    node.facts.includes("maintenance") && flag("Unknown", "maintenance", node.mutes.find((one) => one.maintenance)?.why),
    mutes.length > 0 && muteFlag(mutes),
  ].filter(Boolean);
}

/** @param {Node} node */
export const labelsText = ({ labels }) => Object.entries(labels).map(([key, value]) => `${key}=${value}`).join(", ");
