// The doctor's results for the cluster (#/readiness) or one node (#/readiness/NAME).
import { h } from "./preact.js";
import { changed, get, state } from "./store.js";
import { badge, dateTime, empty, table } from "./words.js";

/** @typedef {"fail" | "unknown" | "warn" | "ok" | "info" | "skip"} Status */
/** @typedef {{ id: string, title: string, status: Status, seen: string, fix: string | null }} Check */
/** @typedef {{ count: number, hosts: string, age_seconds: number }} Group Agents with the same findings. */
/** @typedef {{ node: string, status: Status, error: string | null, checks: Check[], agents?: Group }} NodeReport */
/** @typedef {{ status: Status, nodes: NodeReport[] }} Report */

const levels = { fail: "Bad", unknown: "Unknown", warn: "Weak", ok: "Good", info: "Unknown", skip: "Unknown" };
const worstFirst = Object.keys(levels);
const problems = ["fail", "unknown", "warn"];
/** @type {Record<string, string>} */
const verdicts = { fail: "not ready", unknown: "unknown", warn: "ready", ok: "ready" };

// Checks reach the dump server, so an open page repeats them only rarely.
const refreshMs = 300_000;
const retryMs = 10_000;
const timeoutMs = 20_000;

/** @type {Report | null} */
let report = null;
let checkedAt = 0;
let dueAt = 0;
let isChecking = false;
let failure = "";

/** @type {{ name: string, report: NodeReport | null } | null} The agent that is checked on its own. */
let agent = null;

/** @param {string} name */
async function checkAgent(name) {
  /** @type {NonNullable<typeof agent>} */
  const asked = { name, report: null };
  agent = asked;
  try {
    const answer = await get(state.source, `readiness?node=${encodeURIComponent(name)}`, timeoutMs);
    if (!answer.ok) throw new Error(answer.status === 404 ? "the cluster has no such node" : `HTTP ${answer.status}`);
    asked.report = (await answer.json()).nodes[0];
  } catch (error) {
    asked.report = { node: name, status: "unknown", error: error instanceof Error ? error.message : `${error}`, checks: [] };
  }
  changed();
}

async function check() {
  if (isChecking) return;
  isChecking = true;
  agent = null;
  changed();
  try {
    const answer = await get(state.source, "readiness", timeoutMs);
    if (!answer.ok) throw new Error(`HTTP ${answer.status}`);
    report = await answer.json();
    checkedAt = Date.now();
    failure = "";
  } catch (error) {
    failure = `Cannot run the checks: ${error instanceof Error ? error.message : error}.`;
  }
  dueAt = Date.now() + (failure ? retryMs : refreshMs);
  isChecking = false;
  changed();
}

/** @param {Group} group */
function describe({ count, age_seconds: age }) {
  return `${count} ${count === 1 ? "agent" : "agents"}${age >= 60 ? `, checked ${Math.floor(age / 60)} min ago` : ""}`;
}

/**
 * @param {NodeReport} node
 * @param {boolean} isSelected
 */
function card(node, isSelected) {
  const counts = problems.flatMap((status) => {
    const count = node.checks.filter((one) => one.status === status).length;
    return count ? [`${count} ${status}`] : [];
  });
  return h(
    "li",
    { key: node.node },
    h(
      "a",
      { class: `node ${levels[node.status].toLowerCase()}`, href: `#/readiness/${encodeURIComponent(node.node)}`, "aria-current": isSelected ? "true" : null },
      h("span", { class: "name" }, node.node),
      badge(levels[node.status], verdicts[node.status]),
      h("span", { class: "roles" }, node.error ? "not checked" : counts.join(", ") || "no findings"),
      node.agents && h("span", { class: "roles" }, describe(node.agents)),
    ),
  );
}

/**
 * Nodes with the same finding share a row.
 * @param {NodeReport[]} nodes
 * @param {string[]} statuses Those to list.
 */
function findings(nodes, statuses) {
  /** @type {Map<string, Check & { names: string[] }>} */
  const groups = new Map();
  for (const { node, error, checks } of nodes) {
    /** @type {Check[]} */
    const all = error ? [{ id: "", title: "Not checked", status: "unknown", seen: error, fix: "run rasctl doctor on the node" }] : checks;
    for (const one of all.filter(({ status }) => statuses.includes(status))) {
      const key = JSON.stringify(one);
      groups.set(key, { ...one, names: [...(groups.get(key)?.names ?? []), node] });
    }
  }
  if (!groups.size) return empty("No findings.");
  return table(
    "Check results",
    ["Result", "Check", "Nodes", "Seen", "Fix"],
    [...groups.values()]
      .sort((a, b) => worstFirst.indexOf(a.status) - worstFirst.indexOf(b.status) || a.id.localeCompare(b.id))
      .map((row) =>
        h(
          "tr",
          null,
          h("td", null, badge(levels[row.status], row.status)),
          h("td", null, h("code", null, row.id), " ", row.title),
          h("td", null, nodes.length > 1 && row.names.length === nodes.length ? "all" : row.names.join(", ")),
          h("td", { class: "detail" }, row.seen),
          h("td", { class: "detail" }, row.fix ?? "–"),
        ),
      ),
  );
}

function nodeForm() {
  const onsubmit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const name = `${new FormData(/** @type {HTMLFormElement} */ (event.target)).get("node")}`;
    location.hash = `#/readiness/${encodeURIComponent(name.trim().toLowerCase())}`;
  };
  return h("form", { class: "filter", onsubmit }, h("label", null, "Check one node", h("input", { type: "search", name: "node", placeholder: "name, then Enter" })));
}

/** @param {NodeReport[]} nodes */
const total = (nodes) => nodes.reduce((sum, node) => sum + (node.agents?.count ?? 1), 0);

/** @param {Report} shown */
function results({ status, nodes }) {
  const name = location.hash.split("/")[2] ?? "";
  const listed = nodes.find(({ node }) => encodeURIComponent(node) === name);
  const hasAgents = nodes.some((node) => node.agents);
  const isAgent = listed ? listed.agents?.count === 1 : hasAgents && /^[\w.-]+$/.test(name);
  if (isAgent && agent?.name !== name) checkAgent(name);
  const selected = isAgent ? agent?.report : listed;
  const ready = total(nodes.filter((node) => verdicts[node.status] === "ready"));
  return [
    h("p", { class: `headline ${levels[status].toLowerCase()}` }, `Ready to report and capture a crash: ${ready} of ${total(nodes)} nodes.`),
    h("ul", { class: "nodes" }, nodes.map((node) => card(node, node === listed))),
    hasAgents && nodeForm(),
    h("h2", null, selected ? `All checks of ${selected.node}` : "Findings"),
    h("p", { class: "lead" }, selected ? h("a", { href: "#/readiness" }, "Show the findings of all nodes") : "Select a node to see all its checks."),
    selected ? findings([selected], worstFirst) : isAgent ? empty(`Checking ${name}…`) : findings(nodes, problems),
  ];
}

/** @param {NodeReport} node */
export const nodeFindings = (node) => [h("p", { class: "lead" }, badge(levels[node.status], verdicts[node.status])), findings([node], problems)];

export function Readiness() {
  if (Date.now() >= dueAt && !document.hidden) queueMicrotask(check);
  return h(
    "div",
    { class: "readiness" },
    h("h1", null, "Readiness"),
    h(
      "div",
      { class: "actions" },
      h("button", { type: "button", onclick: check, "aria-disabled": isChecking }, "Check again"),
      h("span", { class: "note", role: "status" }, isChecking ? "Checking…" : report && `Checked ${dateTime(checkedAt)}`),
    ),
    failure && h("p", { class: "headline bad", role: "alert" }, failure, report && " The results below are from an earlier check."),
    report ? results(report) : !failure && empty("Loading… A node that does not answer takes up to 15 seconds."),
  );
}
