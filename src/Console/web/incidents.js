import { h } from "./preact.js";
import { badge, dateTime, duration, empty, mark, table, time } from "./words.js";
import { attachments, cause } from "./evidence.js";
import { label } from "./labels.js";
import { allIncidents, changed, fetchIncident, fetchOlder, hostOf, incidentTime, state } from "./store.js";

const rowsAtOnce = 200;
const filter = { text: "", kind: "", open: "" };
let rowsShown = rowsAtOnce;
const older = { asking: false, trouble: "" };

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
      searchOlder();
    });
}

// Who looks for something looks through all that the ledger holds, a page of it at a time.
function searchOlder() {
  const isSearch = filter.text.trim() || filter.kind || filter.open;
  const isMore = state.overview.incidentsHeld > allIncidents().length;
  if (isSearch && isMore && !older.asking && !older.trouble) askOlder();
}

const set = (name) => (event) => {
  filter[name] = event.target.value;
  rowsShown = rowsAtOnce;
  older.trouble = "";
  changed();
  searchOlder();
};

function fits(one) {
  if (filter.kind && one.kind !== filter.kind) return false;
  if (filter.open && (filter.open === "open") !== one.open) return false;
  const text = filter.text.trim().toLowerCase();
  return !text || `${one.id} ${one.victim} ${label(one.kind)} ${one.sentence} ${label(one.ending)} ${one.message ?? ""} ${one.cause ?? ""} ${one.signature ?? ""}`.toLowerCase().includes(text);
}

const choice = (title, name, options) =>
  h(
    "label",
    null,
    title,
    h(
      "select",
      { value: filter[name], onchange: set(name) },
      options.map(([value, text]) => h("option", { value }, text)),
    ),
  );

export function Incidents() {
  const all = allIncidents();
  const kinds = [...new Set(all.map((one) => one.kind))].sort();
  const found = all.filter(fits);
  const shown = found.slice(0, rowsShown);
  const held = state.overview.incidentsHeld;
  return [
    h("h1", null, "Incidents"),
    h(
      "form",
      { class: "filter", role: "search", onsubmit: (event) => event.preventDefault() },
      h("label", null, "Search", h("input", { type: "search", value: filter.text, oninput: set("text"), placeholder: "node, kind, ID, cause, signature" })),
      choice("Kind", "kind", [["", "all"], ...kinds.map((kind) => [kind, label(kind)])]),
      choice("State", "open", [["", "all"], ["open", "open"], ["closed", "closed"]]),
    ),
    h(
      "p",
      { class: "lead", "aria-live": "polite" },
      `${found.length} of ${all.length}`,
      held > all.length
        ? `; the ledger holds ${held - all.length} older ones, which are ${older.asking ? "being" : "not"} searched`
        : "",
    ),
    shown.length
      ? table(
          "Incidents, newest first",
          ["ID", "Opened", "Node", "Kind", "State", "Verdict", "Acked", "Cause"],
          shown.map((one) =>
            h(
              "tr",
              { key: one.id },
              h("td", { class: "number" }, h("a", { href: `#/incidents/${one.id}` }, one.id)),
              h("td", { class: "time" }, dateTime(incidentTime(one.openedUnixMs)) || "–"),
              h("td", null, one.victim),
              h("td", null, label(one.kind), one.drill ? " (drill)" : ""),
              h("td", null, one.open ? badge(one.level, "open") : badge("Good", label(one.ending))),
              h("td", null, one.verdict),
              h("td", { class: "number" }, `${one.acked}/${one.reports}`),
              h("td", null, h("code", { class: "excerpt", title: one.cause || one.message }, one.cause || one.message)),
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

const held = { id: 0, revision: -1, whole: null, trouble: "", asking: false };

// Asked again whenever the list says that the ledger has added something.
function whole(id) {
  if (held.id !== id) Object.assign(held, { id, revision: -1, whole: null, trouble: "", asking: false });
  const revision = state.incidents.get(id)?.revision ?? 0;
  if (held.revision !== revision && !held.asking) {
    held.asking = true;
    fetchIncident(id)
      .then((found) => {
        if (held.id !== id) return;
        Object.assign(held, { whole: found, revision, trouble: found ? "" : "No incident has this ID. It may have expired." });
      })
      .catch((error) => {
        // Kept as it was: what is shown stays, and the next change asks again.
        held.trouble = `Cannot load the incident: ${error.message}`;
        return new Promise((retry) => setTimeout(retry, 1000));
      })
      .finally(() => {
        held.asking = false;
        changed();
      });
  }
  return held;
}

function windowBar(window) {
  const part = (ms) => Math.max(0, Math.min(100, (100 * ms) / window.wholeMs));
  const used = 100 - part(window.leftMs);
  const acked = window.ackLeftMs === null ? null : 100 - part(window.ackLeftMs);
  const text =
    `Window of ${duration(window.wholeMs)}: recorded after ${duration(window.wholeMs - window.leftMs)}` +
    (acked === null ? ", not acked" : `, first ack with ${duration(window.ackLeftMs)} left`);
  return h(
    "figure",
    { class: "window" },
    h(
      "svg",
      { viewBox: "0 0 100 6", preserveAspectRatio: "none", role: "img", "aria-label": text },
      h("rect", { class: "whole", x: 0, y: 0, width: 100, height: 6 }),
      h("rect", { class: "used", x: 0, y: 0, width: Math.max(used, 0.6), height: 6 }),
      acked !== null && h("rect", { class: "acked", x: Math.min(acked, 99), y: 0, width: 1, height: 6 }),
    ),
    h("figcaption", null, text),
  );
}

function download(one) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([JSON.stringify(one, null, 2)], { type: "application/json" }));
  link.download = `incident-${one.summary.id}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}

const framesOver = (word, die) => word.frames.find((link) => link.by === word.witness && link.die === die)?.count ?? 0;

const relayed = (word) =>
  word.frames
    .filter((link) => link.by !== word.witness)
    .map((link) => `${link.by} DIE ${link.die}: ${link.count}`)
    .join(", ") || "–";

export function Incident({ id }) {
  const { whole: one, trouble } = whole(id);
  if (!one) return [h("h1", null, `Incident ${id}`), empty(trouble || "Loading…")];
  const s = one.summary;
  return [
    h("p", { class: "back" }, h("a", { href: "#/incidents" }, "All incidents")),
    h("h1", null, `Incident ${s.id}: ${s.victim}, ${label(s.kind)}`),
    h(
      "p",
      { class: `headline ${s.level.toLowerCase()}` },
      mark(s.level),
      " ",
      s.sentence,
      s.drill ? " (drill)" : "",
      s.open ? ". Open." : `. Closed: ${label(s.ending)}.`,
    ),
    s.message && h("pre", { class: "message" }, s.message),
    one.findings && cause(id, one.findings),
    trouble && h("p", { class: "stale", role: "status" }, trouble),
    h(
      "p",
      { class: "actions" },
      h("button", { type: "button", onclick: () => download(one) }, "Export as JSON"),
      h("button", { type: "button", onclick: () => print() }, "Print"),
    ),
    h(
      "dl",
      { class: "facts" },
      h("div", { class: "fact" }, h("dt", null, "Opened"), h("dd", null, time(incidentTime(s.openedUnixMs)) || "not recorded"), h("dd", { class: "note" }, dateTime(incidentTime(s.openedUnixMs)).slice(0, 10))),
      h("div", { class: "fact" }, h("dt", null, "Verdict"), h("dd", null, s.verdict), h("dd", { class: "note" }, `term ${s.term}`)),
      h("div", { class: "fact" }, h("dt", null, "Acked"), h("dd", null, `${s.acked} of ${s.reports}`), h("dd", { class: "note" }, "reports")),
      h("div", { class: "fact" }, h("dt", null, "Boot"), h("dd", { class: "small" }, one.life), h("dd", { class: "note" }, `of ${s.victim}`)),
    ),
    one.window && windowBar(one.window),
    h("h2", null, "Timeline"),
    h(
      "ol",
      { class: "story" },
      one.story.map((step) =>
        h(
          "li",
          { key: `${step.index}/${step.what}` },
          h("span", { class: "when" }, time(incidentTime(step.unixMs)) || "–"),
          h("span", { class: "what" }, label(step.what)),
          h("span", null, step.text),
          step.index !== null && h("span", { class: "index" }, `entry ${step.index}`),
        ),
      ),
    ),
    h("h2", null, "Evidence"),
    h(
      "ul",
      { class: "evidence" },
      one.evidence.map((slot) =>
        h(
          "li",
          { key: slot.name, class: slot.filled ? "filled" : "missing" },
          h("strong", null, label(slot.name)),
          h("span", null, slot.filled ? slot.text : "none"),
        ),
      ),
    ),
    one.findings && attachments(id, one.findings),
    h("h2", null, "Acks"),
    one.answers.length
      ? table(
          "Acks by reporting node",
          ["Witness", "Verdict", "Outcome", "Window left"],
          one.answers.map((answer) =>
            h(
              "tr",
              { key: answer.index },
              h("td", null, answer.witness),
              h("td", null, answer.verdict),
              h("td", null, badge(answer.level, label(answer.outcome))),
              h("td", { class: "number" }, answer.leftMs === null ? "–" : duration(answer.leftMs)),
            ),
          ),
        )
      : empty("No acks recorded."),
    h("h2", null, "Handlers"),
    one.handlers.length
      ? table(
          "Handlers",
          ["Handler", "Outcome", "Result", "Message"],
          one.handlers.map((handler) =>
            h(
              "tr",
              { key: handler.name },
              h("td", null, handler.name),
              h("td", null, badge(handler.level, label(handler.outcome))),
              h("td", { class: "number" }, handler.result),
              h("td", null, handler.message),
            ),
          ),
        )
      : empty("No handler was registered for this kind of incident."),
    h("h2", null, "Notifications"),
    one.told.length
      ? table(
          "Notifications",
          ["Channel", "Event", "Outcome", "Attempt", "By", "Detail"],
          one.told.map((notice) =>
            h(
              "tr",
              { key: `${notice.channel}/${notice.moment}` },
              h("td", null, notice.channel),
              h("td", null, label(notice.moment)),
              h("td", null, badge(notice.level, label(notice.outcome))),
              h("td", { class: "number" }, notice.attempt),
              h("td", null, notice.by),
              h("td", null, notice.detail),
            ),
          ),
        )
      : empty("None sent: no channel matches, or they are still pending."),
    h("h2", null, "Report delivery"),
    one.words.length > 0 &&
      table(
        `Report copies received by ${state.overview.node}`,
        ["Witness", "Kind", "Over DIE 0", "Over DIE 1", "Relayed by"],
        one.words.map((word) =>
          h(
            "tr",
            { key: word.index },
            h("td", null, word.witness),
            h("td", null, word.kind),
            h("td", { class: "number" }, framesOver(word, 0)),
            h("td", { class: "number" }, framesOver(word, 1)),
            h("td", null, relayed(word)),
          ),
        ),
      ),
    one.words.length
      ? h(
          "p",
          { class: "note" },
          `Copies that ${state.overview.node} received since its rasd started, including resends. Its own reports do not cross the network, and most others go only to the master.`,
        )
      : empty("No reports."),
    h("h2", null, "Raw reports"),
    one.words.length
      ? one.words.map((word) =>
          h(
            "details",
            { key: word.index, class: "raw" },
            h("summary", null, `${word.witness}: ${word.kind} (${label(word.door)}), entry ${word.index}`),
            h("pre", null, JSON.stringify(word, null, 2)),
          ),
        )
      : empty("No reports: the master detected the loss of heartbeats."),
  ];
}
