// One incident (#/incidents/ID): the answer first, the protocol last.
import { h } from "./preact.js";
import { ConditionTable } from "./conditions.js";
import { delivery, deliveryProblems, timeline } from "./delivery.js";
import { firstScreen } from "./diagnosis.js";
import { attachments } from "./evidence.js";
import { levelOf } from "./incidents.js";
import { label } from "./labels.js";
import { changed, fetchIncident, incidentWarnings, state } from "./store.js";
import { badge, empty, mark, nodeLink } from "./words.js";

/**
 * @typedef {{ id: number, victim: string, kind: string, level: string, open: boolean, drill: boolean, verdict: string, term: number,
 *   openedUnixMs: number, ending: string, sentence: string, message?: string, cause?: string, causeUnauthenticated?: boolean,
 *   downtimeMs?: number | null, downtimeText?: string, endingText: string, active: boolean }} Summary
 * @typedef {import("./delivery.js").Delivery & { summary: Summary, findings?: import("./evidence.js").Findings }} Whole
 */

// Recurrence, conditions and the next step also change with entries that are not the incident's own.
const otherEntriesMs = 5000;
const retryMs = 1000;

/** @param {number} id */
const unloaded = (id) => ({ id, version: "", commitIndex: 0, loadedAt: 0, whole: /** @type {Whole | null} */ (null), trouble: "", isLoading: false });
let shown = unloaded(0);

/** @param {typeof shown} held */
async function refresh(held) {
  const version = `${state.incidents.get(held.id)?.revision}/${state.actionsDone}`;
  const commitIndex = /** @type {{ commitIndex: number } | null} */ (state.overview)?.commitIndex ?? 0;
  const isOld = commitIndex !== held.commitIndex && !document.hidden && performance.now() - held.loadedAt > otherEntriesMs;
  if (held.isLoading || (version === held.version && !isOld)) return;
  held.isLoading = true;
  try {
    const whole = await fetchIncident(held.id);
    Object.assign(held, { whole, version, commitIndex, loadedAt: performance.now(), trouble: whole ? "" : ["No incident has this ID.", ...incidentWarnings()].join(" ") });
  } catch (error) {
    held.trouble = `Cannot load the incident: ${error instanceof Error ? error.message : error}`;
    await new Promise((retry) => setTimeout(retry, retryMs));
  }
  held.isLoading = false;
  changed();
}

/** @param {Whole} one */
function download(one) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([JSON.stringify(one, null, 2)], { type: "application/json" }));
  link.download = `incident-${one.summary.id}.json`;
  link.click();
  URL.revokeObjectURL(link.href);
}

/** @param {Whole} one */
function headline(one) {
  const { summary } = one;
  const ending = summary.kind === "condition" ? ` The condition is ${summary.endingText}.` : ` Closed: ${summary.endingText}.`;
  const standing = summary.open ? " Open." : ending;
  return h(
    "p",
    { class: `headline ${levelOf(summary).toLowerCase()}` },
    mark(levelOf(summary)),
    ` ${summary.sentence}.${standing}`,
    deliveryProblems(one).map((text) => [" ", badge("Weak", text)]),
  );
}

/** @param {{ id: number }} props */
export function Incident({ id }) {
  if (shown.id !== id) shown = unloaded(id);
  refresh(shown);
  const { whole: one, trouble } = shown;
  if (!one) return [h("h1", null, `Incident ${id}`), empty(trouble || "Loading…")];
  const { summary, findings } = one;
  const conditions = findings?.conditions ?? [];
  const steps = one.story.filter((step) => !step.routine);
  return [
    h("p", { class: "back" }, h("a", { href: "#/incidents" }, "All incidents")),
    h("h1", null, `Incident ${id}: `, nodeLink(summary.victim), `, ${label(summary.kind)}${summary.drill ? " (drill)" : ""}`),
    headline(one),
    trouble && h("p", { class: "stale", role: "status" }, trouble),
    findings ? firstScreen(summary, findings) : summary.message && h("pre", { class: "message" }, summary.message),
    conditions.length > 0 && [h("h2", null, summary.kind === "condition" ? "Condition" : "Conditions before the failure"), h(ConditionTable, { conditions, node: summary.victim })],
    steps.length > 0 && [h("h2", null, "Timeline"), timeline(steps)],
    findings && (findings.missing.length > 0 || findings.attachments.some((text) => text.sha256)) && [h("h2", null, "Evidence"), attachments(id, findings)],
    delivery(one),
    h(
      "div",
      { class: "actions more" },
      h("button", { type: "button", onclick: () => download(one) }, "Export as JSON"),
      h("button", { type: "button", onclick: () => print() }, "Print"),
    ),
  ];
}
