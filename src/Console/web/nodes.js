// The node list (#/nodes?FILTERS or #/nodes/STATE), and the overview's summary of the agents. The server filters and pages.
import { h } from "./preact.js";
import { nodeFlags } from "./conditions.js";
import { label } from "./labels.js";
import { Polled } from "./polled.js";
import { filters, pathParts, setFilters } from "./route.js";
import { badge, empty, nodeLink, table } from "./words.js";

/** @typedef {{ state: string, level: string, count: number, hosts: string }} Group */
/**
 * @typedef {{ name: string, role: string, level: string, state: string, addresses: string[], kernel: string,
 *   panicReporting: string, labels: string[], openIncident?: number, quarantined?: boolean, conditions?: import("./conditions.js").Condition[],
 *   maintenance?: { id: number, hosts: string, untilUnixMs: number, by: string, why: string } | null, muted?: string }} NodeRow
 */
/** @typedef {{ nodes: NodeRow[], states: Group[], more: boolean }} Page */

export const states = ["up", "degraded", "unknown", "agent_down", "unreachable", "silent", "panicked", "rebooting", "powered_off", "shutting_down", "off", "never_joined"];

/** @param {string} name */
export const stateLabel = (name) => label(name).replaceAll("_", " ");

/** @param {{ count: number, states: Group[], panicReporting: Group[] }} agents */
export function agentSummary(agents) {
  if (!agents.count) return empty("No agent has joined.");
  /** @type {(key: string, name: import("preact").ComponentChild, group: Group) => import("preact").ComponentChild} */
  const row = (key, name, group) =>
    h("tr", { key }, h("td", null, name), h("td", { class: "number" }, group.count), h("td", null, group.hosts || "–"));
  return table(
    `${agents.count} in all`,
    ["State", "Count", "Nodes"],
    [
      ...agents.states.map((group) =>
        row(group.state, h("a", { href: `#/nodes/${group.state}` }, badge(group.level, stateLabel(group.state))), group),
      ),
      ...agents.panicReporting.map((group) =>
        row(`reporting ${group.state}`, badge(group.level, `panic reporting: ${stateLabel(group.state)}`), group),
      ),
    ],
  );
}

/** @param {import("preact").ComponentChildren} content A phone leaves an empty cell out. */
const optionalCell = (content) => h("td", { class: content ? null : "none" }, content || "–");

/** @param {NodeRow} node */
const nodeRow = (node) =>
  h(
    "tr",
    { key: node.name, class: "stacking" },
    h("td", { class: "short" }, nodeLink(node.name)),
    h("td", null, node.role),
    h("td", null, badge(node.level, stateLabel(node.state))),
    optionalCell(nodeFlags(node).length > 0 && nodeFlags(node)),
    h("td", null, node.addresses.join(", ")),
    optionalCell(node.kernel),
    h("td", null, stateLabel(node.panicReporting)),
    optionalCell(node.labels.join(", ")),
    optionalCell(node.openIncident && h("a", { href: `#/incidents/${node.openIncident}` }, node.openIncident)),
  );

/** @extends {Polled<{}, Page>} */
class NodeList extends Polled {
  /** The last name of each earlier page, and the address whose pages these are. */
  paging = { hash: "", cursors: /** @type {string[]} */ ([]) };

  /** @returns {Record<string, string>} */
  get filter() {
    const filter = filters("hosts", "label", "role", "severity", "state");
    return { ...filter, state: filter.state || (pathParts()[1] ?? "") };
  }

  get cursors() {
    return this.paging.hash === location.hash ? this.paging.cursors : [];
  }

  path() {
    const trimmed = Object.entries(this.filter).map(([name, value]) => [name, value.trim()]);
    return `nodes?${new URLSearchParams([...trimmed, ["after", this.cursors.at(-1) ?? ""]])}`;
  }

  /** @param {string[]} cursors */
  turn(cursors) {
    this.paging = { hash: location.hash, cursors };
    this.load();
  }

  form() {
    /** @type {(name: string) => (event: Event) => void} */
    const set = (name) => (event) => {
      setFilters({ ...this.filter, [name]: /** @type {HTMLInputElement} */ (event.target).value }, "#/nodes");
      this.turn([]);
    };
    /** @type {(title: string, name: string, placeholder: string) => import("preact").ComponentChild} */
    const input = (title, name, placeholder) => h("label", null, title, h("input", { type: "search", value: this.filter[name], placeholder, oninput: set(name) }));
    /** @type {(title: string, name: string, values: string[]) => import("preact").ComponentChild} */
    const choice = (title, name, values) =>
      h(
        "label",
        null,
        title,
        h("select", { value: this.filter[name], onchange: set(name) }, ["", ...values].map((value) => h("option", { value }, stateLabel(value) || "all"))),
      );
    return h(
      "form",
      { class: "filter", role: "search", onsubmit: (/** @type {Event} */ event) => event.preventDefault() },
      input("Names", "hosts", "cn[001-100],login"),
      input("Label", "label", "rack=r12"),
      choice("State", "state", states),
      choice("Condition, at least", "severity", ["info", "warning", "critical"]),
      choice("Role", "role", ["server", "agent"]),
    );
  }

  render() {
    const { data: page, problem } = this.state;
    /** @type {(text: string, disabled: boolean, cursors: () => string[]) => import("preact").ComponentChild} */
    const button = (text, disabled, cursors) => h("button", { type: "button", disabled, onclick: () => this.turn(cursors()) }, text);
    const counts = page?.states.map((group) => `${group.count} ${stateLabel(group.state)}`).join(", ");
    return [
      h("h1", null, "Nodes"),
      this.form(),
      h("p", { class: "lead", "aria-live": "polite" }, problem || (page ? counts || "No matching nodes." : "Loading…")),
      page && page.nodes.length > 0 &&
        table("Nodes by name", ["Name", "Role", "State", "Conditions", "Addresses", "Kernel", "Panic reporting", "Labels", "Incident"], page.nodes.map(nodeRow)),
      (page?.more || this.cursors.length > 0) &&
        h(
          "p",
          { class: "actions more" },
          button("Previous", !this.cursors.length, () => this.cursors.slice(0, -1)),
          `Page ${this.cursors.length + 1}`,
          button("Next", !page?.more, () => [...new Set([...this.cursors, page?.nodes.at(-1)?.name ?? ""])]),
        ),
    ];
  }
}

export const Nodes = () => h(NodeList, null);
