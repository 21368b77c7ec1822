// One server or agent (#/nodes/NAME).
import { Component, h } from "./preact.js";
import { NodeActions } from "./actions.js";
import { ConditionTable, nodeFlags } from "./conditions.js";
import { mainFacts, minute, span } from "./figures.js";
import { label } from "./labels.js";
import { Nodes, stateLabel, states } from "./nodes.js";
import { Polled } from "./polled.js";
import { nodeFindings } from "./readiness.js";
import { pathParts } from "./route.js";
import { Output } from "./serial.js";
import { badge, dateTime, empty, table } from "./words.js";

/** @typedef {import("preact").ComponentChildren} Children */
/** @typedef {keyof typeof outages} Outage */
/** @typedef {{ startUnixMs: number, upMs: number | null, ending: Outage | null, kernel: string, taint: string, model: string, firmware: string }} Boot */
/** @typedef {{ unixMs: number, what: string, from: string, to: string }} Change */
/**
 * @typedef {{ id: number, unixMs: number | null, kind: string | null, drill: boolean, open: boolean, outage: Outage | null, cause: string,
 *   downtimeMs: number | null, active?: boolean }} Incident
 */
/**
 * NodePageView in src/Node/Stats.
 * @typedef {{ node: import("./nodes.js").NodeRow | null, clearedConditions: import("./conditions.js").Condition[], boots: Boot[], changes: Change[],
 *   incidents: Incident[] }} View
 */

const rowsAtFirst = 6;
const outages = {
  Panic: ["Bad", "panic"],
  Unresponsive: ["Bad", "unresponsive"],
  Planned: ["Unknown", "planned"],
  Interruption: ["Weak", "interruption"],
  FalseAlarm: ["Unknown", "kept running"],
};

/** @param {Outage} kind */
const outageBadge = (kind) => badge(outages[kind][0], outages[kind][1]);

/** @param {Children[]} values */
const cells = (...values) => values.map((value) => h("td", { class: "number" }, value || "–"));

/** @param {Incident} one */
const incidentRow = (one) =>
  h(
    "tr",
    { key: one.id, class: "stacking" },
    cells(
      one.kind ? h("a", { href: `#/incidents/${one.id}` }, one.id) : h("span", { title: "Its details are no longer retained" }, one.id),
      dateTime(one.unixMs),
      one.outage ? outageBadge(one.outage) : `${label(one.kind ?? "")}${one.drill ? " (drill)" : ""}`,
      one.active ? badge("Weak", "active") : one.open && one.outage ? "open" : span(one.downtimeMs),
    ),
    h("td", { class: "wide" }, one.cause || "–"),
  );

/** @param {Change} one */
const changeRow = (one) => h("tr", null, cells(minute(one.unixMs), one.what, one.from, h("strong", null, one.to)));

/** @param {Boot} one */
const bootRow = (one) =>
  h(
    "tr",
    null,
    cells(dateTime(one.startUnixMs), one.upMs === null ? "current" : span(one.upMs), one.ending && outageBadge(one.ending), one.kernel, one.taint, one.firmware),
  );

/** @extends {Component<{ title: string, heads: string[], rows: Children[] }, { isExpanded: boolean }>} */
class Listing extends Component {
  state = { isExpanded: false };

  render() {
    const { title, heads, rows } = this.props;
    const { isExpanded } = this.state;
    const toggle = { type: "button", class: "expand", "aria-expanded": isExpanded, onclick: () => this.setState({ isExpanded: !isExpanded }) };
    return [
      h("h2", null, title),
      rows.length ? table(title, heads, isExpanded ? rows : rows.slice(0, rowsAtFirst)) : empty("None recorded."),
      rows.length > rowsAtFirst && h("button", toggle, `Show ${isExpanded ? "fewer" : `the last ${rows.length}`} ${title.toLowerCase()}`),
    ];
  }
}

/** @extends {Polled<{ name: string }, import("./figures.js").Stats>} */
class Figures extends Polled {
  refreshMs = 30_000;

  path() {
    return `stats?hosts=${this.props.name}`;
  }

  render() {
    const { data: stats, problem } = this.state;
    return [
      h("h2", null, stats && stats.from_unix_ms === stats.history_from_unix_ms ? `Since ${minute(stats.from_unix_ms)}` : "Last 30 days"),
      stats?.warnings.map((warning) => h("p", { class: "headline weak" }, warning)),
      stats ? h("dl", { class: "facts" }, mainFacts(stats)) : empty(problem || "Loading…"),
    ];
  }
}

/** @extends {Polled<{ name: string }, import("./readiness.js").Report>} */
class Checks extends Polled {
  // They reach the dump server, and a node that does not answer takes 15 seconds.
  refreshMs = 120_000;
  timeoutMs = 20_000;

  path() {
    return `readiness?node=${this.props.name}`;
  }

  render() {
    const { data, problem } = this.state;
    const report = data?.nodes.find(({ node }) => node === this.props.name);
    if (report && !problem) return h("div", { class: "readiness" }, nodeFindings(report));
    return empty(problem || (data ? "Not checked: run rasctl doctor on the node." : "Checking…"));
  }
}

/** @param {View} view */
function summary({ node, boots: [boot], incidents }) {
  if (!node) return h("p", { class: "headline unknown" }, "This node was removed from the cluster.");
  const open = incidents.find(({ id }) => id === node.openIncident);
  const level = ["Bad", "Weak"].find((worst) => [node, ...(node.conditions ?? [])].some((one) => one.level === worst)) ?? node.level;
  const details = {
    Kernel: `${node.kernel}${boot?.taint ? ` (tainted: ${boot.taint})` : ""}`,
    Model: boot?.model,
    Firmware: boot?.firmware,
    "Panic reporting": stateLabel(node.panicReporting),
    Role: node.role,
    Addresses: node.addresses.join(", "),
    Labels: node.labels.join(", "),
  };
  return [
    h(
      "p",
      { class: `headline node-state ${level.toLowerCase()}` },
      badge(node.level, stateLabel(node.state)),
      open && h("span", null, `since ${minute(open.unixMs)}: `, h("a", { href: `#/incidents/${open.id}` }, open.cause || `incident ${open.id}`)),
      nodeFlags(node),
    ),
    h("dl", { class: "machine" }, Object.entries(details).map(([name, value]) => value && h("div", null, h("dt", null, name), h("dd", null, value)))),
  ];
}

/** @extends {Polled<{ name: string }, View>} */
class NodePage extends Polled {

  path() {
    return `nodes/${encodeURIComponent(this.props.name)}`;
  }

  /** @param {View} view */
  sections(view) {
    const { name } = this.props;
    const active = view.node?.conditions ?? [];
    const cleared = view.clearedConditions;
    // What is polled rarely starts over when the node fails or reboots.
    const key = `${view.node?.openIncident} ${view.boots[0]?.startUnixMs}`;
    return [
      summary(view),
      active.length > 0 && [h("h2", null, "Conditions"), h(ConditionTable, { conditions: active, node: name })],
      h(Figures, { key, name }),
      h(Listing, { title: "Incidents", heads: ["Id", "Time", "Kind", "Downtime", "Cause"], rows: view.incidents.map(incidentRow) }),
      h(Listing, { title: "Kernel and firmware changes", heads: ["Time", "What", "From", "To"], rows: view.changes.map(changeRow) }),
      h(Listing, { title: "Boots", heads: ["Joined", "Ran for", "Ended", "Kernel", "Taint", "Firmware"], rows: view.boots.map(bootRow) }),
      cleared.length > 0 && [h("h2", null, "Recently cleared conditions"), h(ConditionTable, { conditions: cleared, caption: "Cleared conditions" })],
      view.node && [
        h("h2", null, "Serial console"),
        h(Output, { node: name }),
        h("div", { class: "section-title" }, h("h2", null, "Readiness"), h("a", { href: `#/readiness/${name}` }, "All checks")),
        view.node.openIncident ? empty("Not checked while the node is down.") : h(Checks, { key, name }),
      ],
    ];
  }

  render() {
    const { name } = this.props;
    const { data: view, problem } = this.state;
    return h(
      "div",
      { class: "history" },
      h("p", { class: "back" }, h("a", { href: "#/nodes" }, "All nodes")),
      h("div", { class: "title-row" }, h("h1", null, name), view?.node && h(NodeActions, { name, quarantined: view.node.quarantined })),
      problem && h("p", { class: "headline bad", role: "alert" }, problem),
      view ? this.sections(view) : !problem && empty("Loading…"),
    );
  }
}

/** #/nodes/STATE is the filtered list. */
export function NodeOrList() {
  const name = pathParts()[1];
  return name && !states.includes(name) ? h(NodePage, { key: name, name }) : Nodes();
}
