// One server or agent (#/nodes/NAME).
import { h } from "./preact.js";
import { NodeActions } from "./actions.js";
import { ConditionTable } from "./conditions.js";
import { Configuration } from "./configuration.js";
import { mainFacts, minute, span } from "./figures.js";
import { label } from "./labels.js";
import { Nodes } from "./nodes.js";
import { flag, labelsText, nodeFlags, nodeLevel, spaced, stateBadge, worstConditions } from "./nodestate.js";
import { outagePanel, pastOutageRow } from "./outages.js";
import { Polled } from "./polled.js";
import { NodeReadiness } from "./readiness.js";
import { filters, link, pathParts, setFilters } from "./route.js";
import { Output } from "./serial.js";
import { serverNamed } from "./site.js";
import { outage, v1 } from "./store.js";
import { badge, dateTime, empty, table } from "./words.js";

/** @typedef {import("preact").ComponentChildren} Children */
/** @typedef {keyof typeof outages} Outage */
/**
 * The schema NodeHistory in openapi.json.
 * @typedef {{ start_unix_ms: number, up_ms: number | null, ending: Outage | null, kernel: string | null, taint: string | null,
 *   model: string | null, firmware: string | null }} Boot
 * @typedef {{ unix_ms: number, what: string, from: string, to: string }} Change
 * @typedef {{ id: number, opened_unix_ms: number | null, kind: string | null, drill: boolean, open: boolean, active: boolean,
 *   outage: Outage | null, cause: string | null, downtime_ms: number | null }} Incident
 * @typedef {{ node: import("./nodestate.js").Node | null, cleared_conditions: import("./conditions.js").Condition[], boots: Boot[],
 *   changes: Change[], incidents: Incident[], warnings: string[], outages?: import("./outages.js").Outage[] }} View
 */

const rowsAtFirst = 6;
const outages = {
  panic: ["Bad", "panic"],
  unresponsive: ["Bad", "unresponsive"],
  planned: ["Unknown", "planned"],
  interruption: ["Weak", "interruption"],
  false_alarm: ["Unknown", "kept running"],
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
      dateTime(one.opened_unix_ms),
      one.outage ? outageBadge(one.outage) : `${label(one.kind ?? "")}${one.drill ? " (drill)" : ""}`,
      one.active ? badge("Weak", "active") : one.open && one.outage ? "open" : span(one.downtime_ms),
    ),
    h("td", { class: "wide" }, one.cause || "–"),
  );

/** @param {Change} one */
const changeRow = (one) => h("tr", { class: "stacking" }, cells(minute(one.unix_ms), one.what, one.from, h("strong", null, one.to)));

/** @param {Boot} one */
const bootRow = (one) =>
  h(
    "tr",
    { class: "stacking" },
    cells(dateTime(one.start_unix_ms), one.up_ms === null ? "current" : span(one.up_ms), one.ending && outageBadge(one.ending), one.kernel, one.taint, one.firmware),
  );

/**
 * @param {string} name In the page's address, while all rows are shown.
 * @param {string} title
 * @param {string[]} heads
 * @param {Children[]} rows
 */
function listing(name, title, heads, rows) {
  const isExpanded = filters(name)[name] === "all";
  const toggle = { type: "button", class: "expand", "aria-expanded": isExpanded, onclick: () => setFilters({ [name]: isExpanded ? "" : "all" }) };
  return [
    h("h2", null, title),
    rows.length ? table(title, heads, isExpanded ? rows : rows.slice(0, rowsAtFirst)) : empty("None recorded."),
    rows.length > rowsAtFirst && h("button", toggle, `Show ${isExpanded ? "fewer" : `the last ${rows.length}`} ${title.toLowerCase()}`),
  ];
}

/** @typedef {{ name: string }} FiguresProps */

/** @extends {Polled<FiguresProps, import("./figures.js").Stats>} */
class Figures extends Polled {
  refreshMs = 30_000;

  path() {
    return v1("stats", { hosts: this.props.name, count: 10 });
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

/** @param {View} view */
function summary({ node, boots: [boot], incidents }) {
  if (!node) return h("p", { class: "headline unknown" }, "This node was removed from the cluster.");
  const open = incidents.find(({ id }) => id === node.open_incident);
  const drain = serverNamed(node.name)?.drain;
  const details = {
    Kernel: node.kernel && `${node.kernel}${boot?.taint ? ` (tainted: ${boot.taint})` : ""}`,
    Model: boot?.model,
    Firmware: boot?.firmware,
    Capture: `${node.capture}: ${node.capture_gives}`,
    Module: spaced(node.panic_reporting),
    Role: node.role,
    rasd: node.version,
    Problems: node.problems.join(", "),
    Addresses: node.addresses.join(", "),
    Labels: labelsText(node),
  };
  return [
    h(
      "p",
      { class: `headline node-state ${nodeLevel(node).toLowerCase()}` },
      stateBadge(node),
      open && h("span", null, `since ${minute(open.opened_unix_ms)}: `, h("a", { href: `#/incidents/${open.id}` }, open.cause || `incident ${open.id}`)),
      drain && flag("Weak", drain),
      nodeFlags(node),
    ),
    h("dl", { class: "machine" }, Object.entries(details).map(([name, value]) => value && h("div", null, h("dt", null, name), h("dd", null, value)))),
  ];
}

/** @typedef {{ name: string }} NodePageProps */

/** @extends {Polled<NodePageProps, View>} */
class NodePage extends Polled {
  path() {
    return v1(`nodes/${encodeURIComponent(this.props.name)}/history`);
  }

  /** @param {View} view */
  sections(view) {
    const { name } = this.props;
    const { node, cleared_conditions: cleared } = view;
    const past = view.outages?.filter((one) => one.ended_unix_ms) ?? [];
    // What is polled rarely starts over when the node fails or reboots.
    const key = `${node?.open_incident} ${view.boots[0]?.start_unix_ms}`;
    return [
      summary(view),
      view.warnings.map((warning) => h("p", { class: "headline weak" }, warning)),
      outagePanel(view.outages?.[0]),
      node && node.conditions.length > 0 && [h("h2", null, "Conditions"), h(ConditionTable, { conditions: worstConditions(node), node: name })],
      h(Figures, { key, name }),
      past.length > 0 && listing("outages", "Earlier outages", ["Since", "Lasted", "Why", "Owner and ticket"], past.map(pastOutageRow)),
      listing("incidents", "Incidents", ["Id", "Time", "Kind", "Downtime", "Cause"], view.incidents.map(incidentRow)),
      listing("changes", "Kernel and firmware changes", ["Time", "What", "From", "To"], view.changes.map(changeRow)),
      listing("boots", "Boots", ["Joined", "Ran for", "Ended", "Kernel", "Taint", "Firmware"], view.boots.map(bootRow)),
      cleared.length > 0 && [h("h2", null, "Recently cleared conditions"), h(ConditionTable, { conditions: cleared, caption: "Cleared conditions" })],
      node && [
        h(Configuration, { key, name, isServer: node.role === "server" }),
        h("h2", null, "Serial console"),
        h(Output, { node: name }),
        h("div", { class: "section-title" }, h("h2", null, "Readiness"), h("a", { href: link("readiness", { node: name }) }, "All checks")),
        node.open_incident ? empty("Not checked while the node is down.") : h(NodeReadiness, { key: `${key} ${outage() !== ""}`, name }),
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
      h("div", { class: "title-row" }, h("h1", null, name), view?.node && h(NodeActions, { name })),
      problem && h("p", { class: "headline bad", role: "alert" }, problem),
      view ? this.sections(view) : !problem && empty("Loading…"),
    );
  }
}

export function NodeOrList() {
  const name = pathParts()[1];
  return name ? h(NodePage, { key: name, name }) : Nodes();
}
