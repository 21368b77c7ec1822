// The folded part of an incident: how it was reported, acked, handled and notified.
import { h } from "./preact.js";
import { label } from "./labels.js";
import { badge, duration, empty, table, time } from "./words.js";

/**
 * @typedef {{ wholeMs: number, leftMs: number, ackLeftMs: number | null }} AckWindow
 * @typedef {{ index: number | null, unixMs: number | null, what: string, text: string, routine?: boolean }} Step
 * @typedef {{ index: number, witness: string, kind: string, door: string, frames: { by: string, die: number, count: number }[] }} Report
 * @typedef {{ level: string, outcome: string }} Result
 * @typedef {{ life: string, window: AckWindow | null, story: Step[], words: Report[],
 *   answers: (Result & { witness: string, verdict: string, leftMs: number | null })[],
 *   handlers: (Result & { name: string, result: string, message: string })[],
 *   told: (Result & { channel: string, moment: string, attempt: number, by: string, detail: string })[] }} Delivery
 */

/** @param {Step[]} steps */
export const timeline = (steps) =>
  h(
    "ol",
    { class: "story" },
    steps.map((step) =>
      h(
        "li",
        { key: `${step.index}/${step.what}` },
        h("span", { class: "when" }, time(step.unixMs) || "–"),
        h("span", { class: "what" }, label(step.what)),
        h("span", null, step.text),
        step.routine && step.index !== null && h("span", { class: "index" }, `entry ${step.index}`),
      ),
    ),
  );

/** @param {AckWindow} window */
function windowBar({ wholeMs, leftMs, ackLeftMs }) {
  /** @param {number} left */
  const used = (left) => 100 - Math.max(0, Math.min(100, (100 * left) / Math.max(1, wholeMs)));
  const text =
    `Window of ${duration(wholeMs)}: recorded after ${duration(wholeMs - leftMs)}, ` +
    (ackLeftMs === null ? "not acked" : `first ack with ${duration(ackLeftMs)} left`);
  return h(
    "figure",
    { class: "window" },
    h(
      "svg",
      { viewBox: "0 0 100 6", preserveAspectRatio: "none", role: "img", "aria-label": text },
      h("rect", { class: "whole", x: 0, y: 0, width: 100, height: 6 }),
      h("rect", { class: "used", x: 0, y: 0, width: Math.max(used(leftMs), 0.6), height: 6 }),
      ackLeftMs !== null && h("rect", { class: "acked", x: Math.min(used(ackLeftMs), 99), y: 0, width: 1, height: 6 }),
    ),
    h("figcaption", null, text),
  );
}

/** @type {(title: string, heads: string[], rows: import("preact").ComponentChild[][], none: string) => import("preact").ComponentChildren} */
const section = (title, heads, rows, none) => [
  h("h2", null, title),
  rows.length ? table(title, heads, rows.map((cells) => h("tr", null, cells.map((cell) => h("td", null, cell))))) : empty(none),
];

/** @param {Result} result */
const outcome = (result) => badge(result.level, label(result.outcome));

/** @param {Report} report */
const copies = ({ witness, kind, frames }) => [
  witness,
  kind,
  ...[0, 1].map((rail) => frames.find((link) => link.by === witness && link.die === rail)?.count ?? 0),
  frames.filter((link) => link.by !== witness).map((link) => `${link.by} rail ${link.die}: ${link.count}`).join(", ") || "–",
];

/**
 * What went wrong in the folded part.
 * @param {Delivery} one
 */
export const deliveryProblems = ({ handlers, told }) => [
  ...handlers.filter((one) => one.level === "Bad").map((one) => `Handler ${one.name}: ${label(one.outcome)}.`),
  ...new Set(told.filter((one) => one.level === "Bad").map((one) => `Notification to ${one.channel}: ${label(one.outcome)}.`)),
];

/** @param {import("./incident.js").Whole} one */
export function delivery(one) {
  const routine = one.story.filter((step) => step.routine);
  return h(
    "details",
    { class: "delivery", key: `delivery ${one.summary.id}` },
    h("summary", null, "Reports, acks and deliveries"),
    h("p", { class: "lead" }, `Verdict: ${one.summary.verdict}. Opened in term ${one.summary.term}. Boot ${one.life}.`),
    routine.length > 0 && timeline(routine),
    one.window && windowBar(one.window),
    section(
      "Acks",
      ["Witness", "Verdict", "Outcome", "Window left"],
      one.answers.map((ack) => [ack.witness, ack.verdict, outcome(ack), ack.leftMs === null ? "–" : duration(ack.leftMs)]),
      "No acks recorded.",
    ),
    section(
      "Handlers",
      ["Handler", "Outcome", "Result", "Message"],
      one.handlers.map((handler) => [handler.name, outcome(handler), handler.result, handler.message]),
      "No handler has started for this incident.",
    ),
    section(
      "Notifications",
      ["Channel", "Event", "Outcome", "Attempt", "By", "Detail"],
      one.told.map((sent) => [sent.channel, label(sent.moment), outcome(sent), sent.attempt, sent.by, sent.detail]),
      "None sent: no channel matches, or they are still pending.",
    ),
    section("Report copies received", ["Witness", "Kind", "Over rail 0", "Over rail 1", "Relayed by"], one.words.map(copies), "No reports."),
    one.words.length > 0 &&
      h("p", { class: "note" }, "Counted by the serving node since its rasd started, with resends. Its own reports do not cross the network, and most others go only to the master."),
    one.words.map((report) =>
      h(
        "details",
        { key: report.index, class: "raw" },
        h("summary", null, `${report.witness}: ${report.kind} (${label(report.door)}), entry ${report.index}`),
        h("pre", null, JSON.stringify(report, null, 2)),
      ),
    ),
  );
}
