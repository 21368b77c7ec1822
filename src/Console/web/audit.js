import { Component, h } from "./preact.js";
import { dateTime, empty, table } from "./words.js";
import { get, hostOf, state } from "./store.js";

/** @typedef {{ index: number, term: number, what: string, by: string, why: string, saidUnixMs: number | null }} Act */

/** @param {Act} act */
const row = (act) =>
  h(
    "tr",
    { key: act.index },
    h("td", { class: "number" }, act.index),
    h("td", { class: "number" }, act.term),
    h("td", { class: "time" }, dateTime(act.saidUnixMs) || "–"),
    h("td", null, act.by || "–"),
    h("td", null, act.what),
    h("td", null, act.why || "–"),
  );

/** The stream has the newest actions. The archive has all, a page at a time. */
class AuditLog extends Component {
  /** @type {Map<number, Act>} */
  acts = new Map();
  /** @type {string[]} */
  warnings = [];
  before = Number.MAX_SAFE_INTEGER;
  hasMore = false;
  isLoading = false;

  componentDidMount() {
    this.load();
  }

  async load() {
    this.isLoading = true;
    this.forceUpdate();
    try {
      const answer = await get(state.source, `audit?before=${this.before}`);
      if (!answer.ok) throw new Error(`${hostOf(state.source)} returned HTTP ${answer.status}`);
      const page = await answer.json();
      for (const act of page.acts) this.acts.set(act.index, act);
      Object.assign(this, { before: page.acts.at(-1)?.index ?? this.before, hasMore: page.more, warnings: page.warnings });
    } catch (error) {
      Object.assign(this, { hasMore: true, warnings: [`Older actions are not loaded: ${error instanceof Error ? error.message : error}`] });
    }
    this.isLoading = false;
    this.forceUpdate();
  }

  render() {
    for (const act of state.audit?.acts ?? []) this.acts.set(act.index, act);
    const acts = [...this.acts.values()].sort((left, right) => right.index - left.index);
    return [
      h("h1", null, "Audit"),
      h("p", { class: "lead" }, "Operator actions recorded in the archive."),
      this.warnings.map((text) => h("p", { class: "lead", role: "status" }, text)),
      acts.length ? table("Actions, newest first", ["Entry", "Term", "Time", "Operator", "Action", "Reason"], acts.map(row)) : empty("No operator actions."),
      this.hasMore &&
        h("p", { class: "actions more" }, h("button", { type: "button", disabled: this.isLoading, onclick: () => this.load() }, this.isLoading ? "Loading…" : "Load older ones")),
    ];
  }
}

export const Audit = () => h(AuditLog, null);
