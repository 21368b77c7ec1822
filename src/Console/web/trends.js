// Failure statistics (#/trends or #/trends/DAYS).
import { h } from "./preact.js";
import { FailureChart, intervalName } from "./chart.js";
import { Download } from "./download.js";
import { counted, mainFacts, minute, nodeDays, number, percent, span } from "./figures.js";
import { Polled } from "./polled.js";
import { filters, pathParts } from "./route.js";
import { choice, filterForm } from "./search.js";
import { v1 } from "./store.js";
import { issueBadge, signatureLink, webLink } from "./triage.js";
import { badge, empty, nodeLink, table } from "./words.js";

/** @typedef {import("./figures.js").Stats} Stats */
/** @typedef {import("./figures.js").Group} Group */
/** @typedef {import("preact").ComponentChildren} Children */

const periods = { 1: "1 day", 7: "7 days", 30: "30 days", 90: "90 days", 365: "1 year", 36500: "All" };
const top = 10;
const findingsOfEachKind = 3;

/** @param {Children[]} values */
const cells = (...values) => values.map((value) => h("td", { class: "number" }, value));

/** @type {(name: Children, isOutlier: boolean) => Children} */
const nameCell = (name, isOutlier) => h("td", { class: "subject" }, name, isOutlier && [" ", badge("Bad", "outlier")]);

/** @type {(row: import("./figures.js").Rated & { outlier: boolean }, all: import("./figures.js").Rated[]) => Children} */
function rate(row, all) {
  const share = (row.failures_per_node_day ?? 0) / (Math.max(...all.map((one) => one.failures_per_node_day ?? 0)) || 1);
  const bar = h("svg", { class: `rate ${row.outlier ? "bad" : "unknown"}`, "aria-hidden": "true" }, h("rect", { width: `${100 * share}%`, height: "100%" }));
  return [bar, number(row.failures_per_node_day)];
}

/** @param {Stats} stats */
function findings(stats) {
  /** @param {import("./figures.js").Rated} row */
  const compared = (row) =>
    `${number(row.failures_per_node_day)} per node-day, against ${number((stats.failures - row.failures) / (stats.node_days - row.node_days))} elsewhere`;
  /** @type {<Row extends { outlier: boolean }>(rows: Row[]) => Row[]} */
  const outliers = (rows) => rows.filter((row) => row.outlier).slice(0, findingsOfEachKind);
  /** @type {(kind: string) => (row: Group) => Children} */
  const group = (kind) => (row) => [
    h("strong", null, `${kind} ${row.name}`),
    ` failed ${number(row.failures)} times, on ${number(row.failed_nodes)} of its ${number(row.nodes)} nodes: ${compared(row)}.`,
  ];
  const found = [
    ...outliers(stats.kernels).map(group("Kernel")),
    ...outliers(stats.models).map(group("Model")),
    ...outliers(stats.nodes).map((row) => [h("strong", null, "Node ", nodeLink(row.name)), ` failed ${number(row.failures)} times: ${compared(row)}.`]),
  ];
  if ([...stats.kernels, ...stats.models, ...stats.nodes].filter((row) => row.outlier).length > found.length) found.push("The tables show more outliers.");
  if (found.length) return h("ul", { class: "headline bad findings", "aria-label": "Outliers" }, found.map((one) => h("li", null, one)));
  return stats.failures
    ? h("p", { class: "headline unknown" }, `${counted(stats.failures, "failure")} on ${counted(stats.failed_nodes, "node")}. No node, kernel or model is a clear outlier.`)
    : h("p", { class: `headline ${stats.downtime_ms ? "weak" : "good"}` }, `No ${stats.downtime_ms ? "new " : ""}failures in this period.`);
}

/** @param {Stats} stats */
const nodeTable = ({ nodes }) =>
  table(
    "Worst nodes",
    ["Node", "Failures", "Per node-day", "Downtime", "Kernel uptime", "Last failure"],
    nodes.map((row) =>
      h(
        "tr",
        null,
        nameCell(nodeLink(row.name), row.outlier),
        cells(number(row.failures), rate(row, nodes), span(row.downtime_ms), percent(row.availability), minute(row.last_failure_unix_ms)),
      ),
    ),
  );

/** @param {Group} row */
const isOneNode = (row) => !row.outlier && row.failures >= 3 && row.worst_node_failures > row.failures / 2;

/** @type {(kind: string, rows: Group[], stats: Stats) => Children} */
const groupTable = (kind, rows, stats) =>
  table(
    `${kind}s`,
    [kind, "Failures", "Per node-day", "Node-days", "Nodes that failed", "Worst node", "In use since"],
    rows.map((row) =>
      h(
        "tr",
        null,
        nameCell([row.name ?? "unknown", isOneNode(row) && h("span", { class: "note" }, " mostly one node")], row.outlier),
        cells(
          number(row.failures),
          rate(row, rows),
          nodeDays(row),
          `${number(row.failed_nodes)} of ${number(row.nodes)}`,
          row.worst_node ? [nodeLink(row.worst_node), ` (${number(row.worst_node_failures)})`] : "–",
          row.first_seen_unix_ms > stats.from_unix_ms ? minute(row.first_seen_unix_ms) : "start of period",
        ),
      ),
    ),
  );

/** @param {Stats} stats */
const signatureTable = ({ signatures }) =>
  table(
    "Top signatures",
    ["Cause", "Failures", "Nodes", "First seen", "Last seen", "Signature"],
    signatures.map((row) =>
      h(
        "tr",
        null,
        h(
          "td",
          { class: "wide" },
          row.last_incident ? h("a", { href: `#/incidents/${row.last_incident}` }, row.cause ?? "unknown") : row.cause,
          row.known_issue && h("div", null, issueBadge(row.known_issue_state), " ", webLink(row.known_issue, row.known_issue_link)),
        ),
        cells(number(row.failures), number(row.nodes), minute(row.first_seen_unix_ms), minute(row.last_seen_unix_ms), signatureLink(row.signature)),
      ),
    ),
  );

/** @param {Stats} stats */
const outageTable = ({ outages = [], outages_by: by }) =>
  table(
    "Outages",
    [by === "cause" ? "Cause" : by === "node" ? "Node" : by, "Outages", "Node-hours lost", "In service", "Median time to repair", "Hours for jobs", "Reboot", "Test", "Budget", "A person"],
    outages.map((row) =>
      h(
        "tr",
        null,
        nameCell(by === "node" && row.name ? nodeLink(row.name) : (row.name ?? "none"), false),
        cells(
          number(row.outages),
          number(row.lost_node_hours),
          percent(row.in_service),
          span(row.repair_median_ms),
          ...[row.jobs_hours, row.reboot_hours, row.test_hours, row.budget_hours, row.person_hours].map((hours) => number(hours)),
        ),
      ),
    ),
  );

/**
 * @typedef {{ by: string }} GroupingProps
 * @typedef {{ keys: string[] }} LabelKeys
 */

/**
 * The labels to group by are those that the heat map offers.
 * @extends {Polled<GroupingProps, LabelKeys>}
 */
class OutageGrouping extends Polled {
  refreshMs = 60_000;

  path() {
    return v1("heat-map", { is: "out" });
  }

  render() {
    const keys = new Set(["cause", "node", ...(this.state.data?.keys ?? []), this.props.by]);
    return filterForm(choice("Group by", "by", [...keys].map((key) => [key, key]), this.props.by));
  }
}

/** @typedef {{ days: string }} ReportProps */

/** @extends {Polled<ReportProps, Stats>} */
class Report extends Polled {
  refreshMs = 30_000;

  path() {
    return v1("stats", { since: `${this.props.days}d`, count: top, ...filters("by") });
  }

  /**
   * @param {string} title
   * @param {"intervals" | "nodes" | "kernels" | "models" | "signatures" | "outages"} name
   */
  heading(title, name) {
    const text = name !== "intervals" && this.state.data?.[name]?.length === top ? "All rows as CSV" : "CSV";
    const path = v1("stats", { since: `${this.props.days}d`, csv: name, ...filters("by") });
    return h("div", { class: "section-title" }, h("h2", null, title), h(Download, { path, name: `clusterras-${name}.csv`, label: `${title}: ${text}` }, text));
  }

  /** @param {Stats} stats */
  figures(stats) {
    const isCut = stats.history_from_unix_ms === stats.from_unix_ms;
    return [
      h(
        "p",
        { class: "lead" },
        `${counted(stats.node_count, "node")}, from ${minute(stats.from_unix_ms)}${isCut ? `, where the history of ${stats.server} begins,` : ""} to ${minute(stats.until_unix_ms)}. `,
        `Not counted as failures: drills, ${counted(stats.planned, "planned reboot")} and ${counted(stats.interruptions, "interruption")} without a reboot.`,
      ),
      findings(stats),
      h("dl", { class: "facts" }, mainFacts(stats)),
      stats.outage_count > 0 && [this.heading("Outages", "outages"), h(OutageGrouping, { by: stats.outages_by ?? "cause" }), outageTable(stats)],
      stats.failures > 0 && [this.heading(`Failures per ${intervalName(stats)}, by kernel`, "intervals"), h(FailureChart, { stats })],
      this.heading("Kernels", "kernels"),
      groupTable("Kernel", stats.kernels, stats),
      stats.failures > 0 && [this.heading("Worst nodes", "nodes"), nodeTable(stats)],
      this.heading("Machine models", "models"),
      groupTable("Model", stats.models, stats),
      stats.signatures.length > 0 && [this.heading("Top signatures", "signatures"), signatureTable(stats)],
      h(
        "p",
        { class: "note" },
        "A failure is a panic, or a node that stayed unresponsive until it rebooted. An outlier fails at least twice as often as the others, and more than chance explains. Outlier nodes do not make their kernel or model one.",
      ),
    ];
  }

  render() {
    const { data: stats, problem } = this.state;
    return [
      problem && h("p", { class: "headline bad", role: "alert" }, problem),
      stats?.warnings.map((warning) => h("p", { class: "headline weak" }, warning)),
      stats?.node_count ? this.figures(stats) : !problem && empty(stats ? `${stats.server} has no history for this period.` : "Loading…"),
    ];
  }
}

export function Trends() {
  const days = Object.keys(periods).find((one) => pathParts()[1] === one) ?? "30";
  const links = Object.entries(periods).map(([one, text]) => h("a", { href: `#/trends/${one}`, "aria-current": one === days ? "true" : null }, text));
  return h(
    "div",
    { class: "history" },
    h("div", { class: "title-row" }, h("h1", null, "Trends"), h("nav", { class: "periods", "aria-label": "Period" }, links)),
    h(Report, { key: days, days }),
  );
}
