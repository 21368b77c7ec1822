// The overview's nodes: cards for a few, a heat map for many, and beside them what needs attention.
import { h } from "./preact.js";
import { nodeFlags } from "./conditions.js";
import { HeatMap, groupTitle, heats, swatch } from "./heatmap.js";
import { label } from "./labels.js";
import { stateLabel } from "./nodes.js";
import { Polled } from "./polled.js";
import { filters, setFilters } from "./route.js";
import { badge, mark, nodeLink } from "./words.js";

/**
 * @typedef {import("./nodes.js").NodeRow} NodeRow
 * @typedef {{ name: string, level: string, state: string, label: string, master: boolean, voter: boolean, rails: string[] }} Member
 * @typedef {{ by: string, keys: string[], total: number, counts: number[], groups: import("./heatmap.js").Group[], omittedGroups: number,
 *   nodes: NodeRow[], attention: NodeRow[], attentionCount: number }} SiteView
 */

/** @type {Record<string, string>} */
const railMarks = { heard: "Good", itself: "Good", "not heard": "Bad", refused: "Bad" };

const filter = () => filters("search", "by");

/** @param {NodeRow} node */
const impairedReporting = ({ state, panicReporting }) =>
  state === "up" &&
  !["armed", "disabled", "unknown"].includes(panicReporting) &&
  h("span", { class: "flag" }, badge("Weak", `panic reporting: ${stateLabel(panicReporting)}`));

/**
 * A member's state comes from the stream, which is ahead of the polled row.
 * @param {Member | undefined} member
 * @param {NodeRow} [row]
 */
export function nodeCard(member, row) {
  const { name, level, state } = /** @type {Member | NodeRow} */ (member ?? row);
  const reporting = row && impairedReporting(row);
  const levels = [level, reporting && "Weak", ...(row?.conditions ?? []).map((one) => one.level)];
  const worst = ["Bad", "Weak"].find((one) => levels.includes(one)) ?? level;
  return h(
    "li",
    { key: name },
    h(
      "a",
      { class: `node ${worst.toLowerCase()}${member?.master ? " master" : ""}`, href: `#/nodes/${name}` },
      h("span", { class: "name" }, name),
      h("span", { class: `state ${level.toLowerCase()}` }, mark(level), " ", member ? member.label : stateLabel(state)),
      row && nodeFlags(row),
      reporting,
      member && [
        h("span", { class: "roles" }, [member.master && "master", member.voter && "voter"].filter(Boolean).join(" · ") || "\u00a0"),
        h(
          "span",
          { class: "rails" },
          member.rails.map((rail, at) => h("span", { class: "rail", title: `rail ${at}: ${label(rail)}` }, mark(railMarks[rail] ?? "Unknown"), ` rail ${at}`)),
        ),
      ],
    ),
  );
}

/** @param {SiteView} site */
const attention = ({ attention: nodes, attentionCount }) =>
  nodes.length > 0 && [
    h("h2", null, "Other nodes with problems"),
    h(
      "ul",
      { class: "open sick" },
      nodes.map((node) =>
        h(
          "li",
          { key: node.name },
          nodeLink(node.name),
          node.state !== "up" && h("span", { class: "flag" }, badge(node.level, stateLabel(node.state))),
          impairedReporting(node),
          nodeFlags(node),
          node.conditions?.[0] && h("code", { class: "excerpt", title: node.conditions[0].reason }, node.conditions[0].reason),
        ),
      ),
      attentionCount > nodes.length && h("li", { class: "note" }, `${attentionCount - nodes.length} more are marked under Nodes.`),
    ),
  ];

/** @extends {Polled<{ members: Member[], hasAgents: boolean, open: import("preact").ComponentChildren, recent: import("preact").ComponentChildren }, SiteView>} */
export class Site extends Polled {
  path() {
    return `site?${new URLSearchParams(filter())}`;
  }

  /** @param {Record<string, string>} change */
  choose(change) {
    setFilters(change);
    this.forceUpdate();
    this.load();
  }

  /** @param {SiteView | null} site */
  form(site) {
    /** @type {(name: string) => (event: Event) => void} */
    const set = (name) => (event) => this.choose({ [name]: /** @type {HTMLInputElement} */ (event.target).value });
    return h(
      "form",
      { class: "filter", role: "search", onsubmit: (/** @type {Event} */ event) => event.preventDefault() },
      h("label", null, "Find nodes", h("input", { type: "search", value: filter().search, oninput: set("search"), placeholder: "cn[1-64], rack=r12, oops, a kernel" })),
      site && site.keys.length > 1 &&
        h("label", null, "Group by", h("select", { value: filter().by || site.by, onchange: set("by") }, site.keys.map((value) => h("option", { value }, value)))),
    );
  }

  /** @param {SiteView} site */
  legend({ counts, total }) {
    const found = counts.reduce((sum, count) => sum + count);
    return [
      heats.map(
        ({ name }, at) =>
          counts[at] > 0 &&
          h("button", { key: name, type: "button", onclick: () => this.narrow(name) }, swatch(name), ` ${counts[at].toLocaleString("en")} ${name}`),
      ),
      h("span", { role: "status" }, found < total && `${found} of ${total} nodes match.`),
      filter().search && h("button", { type: "button", onclick: () => this.choose({ search: "" }) }, "Show all"),
    ];
  }

  /** @param {string} term */
  narrow = (term) => this.choose({ search: [...new Set([...filter().search.split(" "), term])].join(" ").trim() });

  /** @param {SiteView | null} site Null: still loading. */
  map(site) {
    const { members, hasAgents } = this.props;
    if (site && !site.nodes.length) return site.groups.length > 0 && h(HeatMap, { groups: site.groups, by: site.by, onPick: this.narrow });
    const groups = site?.groups ?? (hasAgents || filter().search ? [] : [{ name: "", nodes: members.map((one) => one.name), cells: "" }]);
    return groups.map((group) => [
      site?.by && h("h3", null, groupTitle(site.by, group)),
      h(
        "ul",
        { class: "nodes" },
        group.nodes.map((name) => nodeCard(members.find((one) => one.name === name), site?.nodes.find((one) => one.name === name))),
      ),
    ]);
  }

  render() {
    const { data: site, problem } = this.state;
    return h(
      "div",
      { class: "site" },
      h("div", null, this.props.open, site && attention(site), this.props.recent),
      h(
        "div",
        null,
        h("h2", null, "Nodes"),
        this.form(site),
        h("div", { class: "heat-legend" }, problem ? h("span", { role: "alert" }, badge("Weak", problem)) : site ? this.legend(site) : "Loading…"),
        this.map(site),
        site && site.omittedGroups > 0 && h("p", { class: "lead" }, `${site.omittedGroups} more groups are not shown. Search to find them.`),
      ),
    );
  }
}
