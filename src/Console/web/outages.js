// The nodes that are out of service: on the overview, on their own page (#/out), and on a node's page.
import { h } from "./preact.js";
import { ActionButton, mayAct } from "./actions.js";
import { counted, minute, span } from "./figures.js";
import { Polled } from "./polled.js";
import { filters, link } from "./route.js";
import { isBlind, outage as clusterOutage, state, v1 } from "./store.js";
import { noteList } from "./triage.js";
import { badge, empty, nodeLink, table } from "./words.js";

/**
 * The schemas Outage and OutageList in openapi.json.
 * @typedef {{ id: number, node: string, since_unix_ms: number | null, ended_unix_ms: number | null, reason: string,
 *   holds: { kind: string, incident: number, reason: string }[], waits_for: string | null, scheduler_state: string | null,
 *   scheduler_detail: string | null, way_back: string | null, owner: string | null, ticket: string | null, due_unix_ms: number | null,
 *   overdue: boolean, notes: import("./triage.js").Note[] }} Outage
 * @typedef {{ count: number, unowned: number, overdue: number, more: boolean, outages: Outage[] }} OutageList
 * @typedef {import("./actions.js").Action} Action
 */

const onOverview = 10;
const onPage = 100;

/** @type {Record<string, string>} */
const waits = { jobs: "its jobs", reboot: "a reboot", test: "its checks", budget: "the budget", person: "a person" };

/** @param {Outage} one */
function waitsFor(one) {
  const text = waits[one.waits_for ?? ""] ?? one.waits_for ?? "–";
  return one.waits_for === "person" && !one.owner ? badge("Weak", text) : text;
}

/** @param {Outage} one */
const due = (one) => one.due_unix_ms && (one.overdue ? badge("Bad", `overdue since ${minute(one.due_unix_ms)}`) : `due ${minute(one.due_unix_ms)}`);

/** @param {Outage} one */
const why = (one) => h("a", { href: `#/incidents/${one.id}` }, h("bdi", null, one.reason));

/** @param {Outage} one */
const row = (one) =>
  h(
    "tr",
    { key: one.id, class: "stacking" },
    h("td", { class: "short" }, nodeLink(one.node)),
    h("td", { class: "time" }, minute(one.since_unix_ms)),
    h("td", { class: "wide" }, why(one), one.scheduler_detail && !one.reason.includes(one.scheduler_detail) && h("div", { class: "note" }, one.scheduler_detail)),
    h("td", { class: "short" }, one.scheduler_state ?? "–"),
    h("td", { class: "short" }, waitsFor(one)),
    h("td", { class: "owner" }, h("bdi", null, one.owner ?? "–"), one.ticket && h("div", { class: "note ticket" }, one.ticket), due(one) && h("div", { class: "note" }, due(one))),
  );

/** @param {OutageList} list */
const outageTable = ({ outages }) => table("Nodes out of service", ["Node", "Since", "Why", "Scheduler", "Waits for", "Owner"], outages.map(row));

/** @param {OutageList} list */
const totals = ({ count, unowned, overdue }) =>
  [`${counted(count, "node")} out of service`, unowned && `${unowned} waiting for a person without an owner`, overdue && `${overdue} overdue`].filter(Boolean).join("; ");

/**
 * Nothing, while every node is in service.
 * @extends {Polled<{}, OutageList>}
 */
export class OutOfService extends Polled {
  path() {
    return v1("outages", { count: onOverview });
  }

  render() {
    const list = this.state.data;
    return (
      list &&
      list.count > 0 &&
      h(
        "section",
        { class: "outages", "aria-label": "Out of service" },
        h("div", { class: "section-title" }, h("h2", null, totals(list)), list.more && h("a", { href: "#/out" }, `All ${list.count}`)),
        outageTable(list),
      )
    );
  }
}

/** @extends {Polled<{}, OutageList>} */
export class Outages extends Polled {
  path() {
    return v1("outages", { ...filters("after"), count: onPage });
  }

  render() {
    const { data: list, problem } = this.state;
    const { after } = filters("after");
    const none = clusterOutage() || isBlind() ? "Unknown. None was out when the cluster last answered." : after ? "No further nodes." : "Every node is in service.";
    return h(
      "div",
      { class: "outages" },
      h("h1", null, "Out of service"),
      problem && h("p", { class: "headline bad", role: "alert" }, problem),
      list?.outages.length ? [h("p", { class: "lead" }, `${totals(list)}.`), outageTable(list)] : !problem && empty(list ? none : "Loading…"),
      (after || list?.more) &&
        h(
          "nav",
          { class: "pager", "aria-label": "More rows" },
          after && h("a", { href: "#/out" }, "Longest"),
          list?.more && h("a", { href: link("out", { after: `${list.outages.at(-1)?.id}` }) }, "Later ones"),
        ),
    );
  }
}

/** @type {(one: Outage) => Action} */
function takeAction({ node, owner }) {
  const common = { path: "nodes/take", fields: () => h("label", null, "Note, if any", h("input", { name: "why", autocomplete: "off" })) };
  if (owner && owner === state.session?.name) {
    return { ...common, button: "Give up outage", title: `Give up the outage of ${node}`, effect: "It has no owner afterwards, and further faults page again.", values: { hosts: node, off: true } };
  }
  return {
    ...common,
    button: owner ? "Take over outage" : "Take outage",
    title: `Take the outage of ${node}${owner ? ` from ${owner}` : ""}`,
    effect: "Your colleagues see that you are working on it. Until the node is back, its further faults page nobody.",
    values: { hosts: node, force: Boolean(owner) },
  };
}

/** @type {(one: Outage) => Action} */
const noteAction = ({ node }) => ({
  path: "nodes/note",
  button: "Update outage",
  title: `Update the outage of ${node}`,
  effect: "A field that you leave empty stays as it is. To remove the ticket or the due date, enter none.",
  values: { hosts: node },
  fields: () => [
    h("label", null, "Note", h("textarea", { name: "text", rows: 3 })),
    h("label", null, "Ticket", h("input", { name: "ticket", autocomplete: "off" })),
    h("label", null, "Due, such as 14d or 2027-01-20", h("input", { name: "due", autocomplete: "off" })),
  ],
});

/** @param {Outage | undefined} one The node's newest. */
export function outagePanel(one) {
  if (!one || one.ended_unix_ms) return null;
  const details = {
    "Waits for": waitsFor(one),
    Scheduler: one.scheduler_state && [one.scheduler_state, one.scheduler_detail].filter(Boolean).join(": "),
    Owner: one.owner ?? "nobody",
    Ticket: one.ticket,
    Date: due(one),
    "Way back": one.way_back && h("code", null, one.way_back),
  };
  return h(
    "div",
    { class: "panel split triage outages", key: "outage" },
    h(
      "div",
      null,
      h("h2", null, `Out of service since ${minute(one.since_unix_ms)}`),
      h("p", null, why(one)),
      h("dl", { class: "machine" }, Object.entries(details).map(([name, value]) => value && h("div", null, h("dt", null, name), h("dd", null, value)))),
      noteList(one.notes),
    ),
    mayAct() && h("div", { class: "actions" }, h(ActionButton, { key: "note", ...noteAction(one) }), h(ActionButton, { key: "take", ...takeAction(one) })),
  );
}

/** @param {Outage} one It has ended. */
export const pastOutageRow = (one) =>
  h(
    "tr",
    { key: one.id, class: "stacking" },
    h("td", { class: "number" }, minute(one.since_unix_ms)),
    h("td", { class: "number" }, span(one.since_unix_ms && (one.ended_unix_ms ?? 0) - one.since_unix_ms)),
    h("td", { class: "wide" }, why(one)),
    h("td", null, h("bdi", null, [one.owner, one.ticket].filter(Boolean).join(", ") || "–")),
  );
