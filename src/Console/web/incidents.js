import { h } from "./preact.js";
import { badge, dateTime, duration, empty, nodeLink, table } from "./words.js";
import { label } from "./labels.js";
import { filters, setFilters } from "./route.js";
import { allIncidents, changed, fetchOlder, hostOf, incidentWarnings, state } from "./store.js";

const rowsAtOnce = 200;
const currentFilter = () => filters("search", "kind", "state");
let rowsShown = rowsAtOnce;
const older = { asking: false, trouble: "" };

/** @typedef {import("./incident.js").Summary} Summary */

/** @param {Summary} one An open drill is no alarm. */
export const levelOf = (one) => (one.drill && one.open ? "Unknown" : one.level);

/** @param {Summary} one */
export function causeExcerpt(one) {
  const text = one.cause || one.message;
  return text && [h("code", { class: "excerpt", title: text }, text), one.causeUnauthenticated && h("span", { class: "note" }, "unauthenticated source")];
}

function askOlder() {
  older.asking = true;
  changed();
  fetchOlder()
    .then((some) => {
      older.trouble = some ? "" : `${hostOf(state.source)} has no older incidents, or the page's limit of 20,000 is reached`;
    })
    .catch((error) => {
      older.trouble = error.message;
    })
    .finally(() => {
      older.asking = false;
      changed();
    });
}

// Who looks for something looks through all that the archive holds, a page of it at a time.
function searchOlder() {
  const isSearch = Object.values(currentFilter()).some((value) => value.trim());
  const isMore = state.overview.incidentsHeld > allIncidents().length;
  if (isSearch && isMore && !older.asking && !older.trouble) askOlder();
}

const set = (name) => (event) => {
  setFilters({ [name]: event.target.value });
  rowsShown = rowsAtOnce;
  older.trouble = "";
  changed();
};

function fits(filter, one) {
  if (filter.kind && one.kind !== filter.kind) return false;
  if (filter.state && (filter.state === "open") !== Boolean(one.open || one.active)) return false;
  const text = filter.search.trim().toLowerCase();
  return !text || `${one.id} ${one.victim} ${label(one.kind)} ${one.sentence} ${one.endingText} ${one.message ?? ""} ${one.cause ?? ""} ${one.signature ?? ""}`.toLowerCase().includes(text);
}

const choice = (title, name, options) =>
  h(
    "label",
    null,
    title,
    h(
      "select",
      { value: currentFilter()[name], onchange: set(name) },
      options.map(([value, text]) => h("option", { value }, text)),
    ),
  );

export function Incidents() {
  searchOlder();
  const all = allIncidents();
  const filter = currentFilter();
  const kinds = [...new Set([filter.kind, ...all.map((one) => one.kind)])].filter(Boolean).sort();
  const found = all.filter((one) => fits(filter, one));
  const shown = found.slice(0, rowsShown);
  const held = state.overview.incidentsHeld;
  return [
    h("h1", null, "Incidents"),
    h(
      "form",
      { class: "filter", role: "search", onsubmit: (event) => event.preventDefault() },
      h("label", null, "Search", h("input", { type: "search", value: filter.search, oninput: set("search"), placeholder: "node, kind, ID, cause, signature" })),
      choice("Kind", "kind", [["", "all"], ...kinds.map((kind) => [kind, label(kind)])]),
      choice("State", "state", [["", "all"], ["open", "open or active"], ["closed", "closed"]]),
    ),
    h(
      "p",
      { class: "lead", "aria-live": "polite" },
      `${found.length} of ${all.length}`,
      held > all.length
        ? `; the archive holds ${held - all.length} older ones, which are ${older.asking ? "being" : "not"} searched`
        : "",
    ),
    incidentWarnings().map((text) => h("p", { class: "lead" }, text)),
    shown.length
      ? table(
          "Incidents, newest first",
          ["ID", "Opened", "Node", "Kind", "State", "Downtime", "Cause"],
          shown.map((one) =>
            h(
              "tr",
              { key: one.id, class: "stacking" },
              h("td", { class: "number" }, h("a", { href: `#/incidents/${one.id}` }, one.id)),
              h("td", { class: "time" }, dateTime(one.openedUnixMs) || "–"),
              h("td", { class: "short" }, nodeLink(one.victim)),
              h("td", { class: "short" }, label(one.kind), one.drill ? " (drill)" : ""),
              h("td", { class: "short" }, badge(levelOf(one), one.endingText), one.verdict === "failed" && h("span", { class: "flag" }, badge("Weak", "handler failed"))),
              h("td", { class: one.downtimeMs ? "number" : "none" }, one.downtimeMs ? duration(one.downtimeMs) : "–"),
              h("td", { class: "wide" }, causeExcerpt(one)),
            ),
          ),
        )
      : empty(all.length ? "No matching incidents." : "No incidents."),
    h(
      "p",
      { class: "actions more" },
      found.length > shown.length &&
        h(
          "button",
          {
            type: "button",
            onclick: () => {
              rowsShown += rowsAtOnce;
              changed();
            },
          },
          `Show ${Math.min(rowsAtOnce, found.length - shown.length)} more`,
        ),
      held > all.length &&
        h("button", { type: "button", disabled: older.asking, onclick: askOlder }, older.asking ? "Loading…" : "Load older ones"),
      older.trouble && h("span", { role: "status" }, `Not loaded: ${older.trouble}`),
    ),
  ];
}
