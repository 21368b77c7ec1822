// The first screen of an incident: cause, top frames, kernel, downtime, dump, recurrence and the next step.
import { h } from "./preact.js";
import { CloseIncident, NodeActions } from "./actions.js";
import { bestTrace, bytes, dumpLevels, origin } from "./evidence.js";
import { changed, get, state } from "./store.js";
import { badge, dateTime, duration, fact } from "./words.js";

/** @typedef {import("./evidence.js").Findings} Findings */
/** @typedef {import("./incident.js").Summary} Summary */

const crashKinds = ["panic", "silence"];
const retryMs = 5000;
const listed = 4;

/**
 * Attachments whose summary belongs beside the cause, by type.
 * @type {Record<string, string>}
 */
const highlights = { analysis: "vmcore analysis", power: "BMC", action: "Last action" };

/** @type {Record<string, string>} */
const workloadLabels = { running: "Was running", killed: "Killed", repeat: "Repeat suspect", lost: "Lost" };

const top = { sha256: "", frames: /** @type {string[]} */ ([]), retryAt: 0 };

/** @param {string} sha256 Of a stack trace. */
async function loadFrames(sha256) {
  Object.assign(top, { sha256, frames: [], retryAt: Infinity });
  const frames = await get(state.source, `attachments/${sha256}/frames`)
    .then((answer) => (answer.ok ? answer.json() : null))
    .catch(() => null);
  // The trace's own pane says why it cannot be loaded.
  if (top.sha256 === sha256) Object.assign(top, frames ? { frames } : { retryAt: performance.now() + retryMs });
  changed();
}

/** @param {Findings} findings */
function topFrames(findings) {
  const trace = bestTrace(findings);
  if (!trace) return null;
  if (top.sha256 !== trace.sha256 || performance.now() > top.retryAt) loadFrames(trace.sha256);
  return (
    top.frames.length > 0 &&
    h(
      "div",
      null,
      h("h2", null, "Top frames", trace.source !== findings.diagnosis.causeSource && `, ${origin(trace.source, trace.unauthenticated)}`),
      h("ol", { class: "frames" }, top.frames.map((frame) => h("li", null, h("code", null, frame)))),
    )
  );
}

/** @type {(...parts: (string | false | undefined | 0)[]) => string} */
const list = (...parts) => parts.filter(Boolean).join(", ");

/** @type {(summary: Summary, findings: Findings) => import("preact").ComponentChild} */
function cause({ message }, { diagnosis, attachments, workloads }) {
  /** @type {(name: string, text: string) => import("preact").ComponentChild} */
  const line = (name, text) => h("p", null, h("span", { class: "note" }, `${name}: `), text);
  const others = new Map(attachments.map((one) => [one.cause ?? "", one]));
  const newestLast = attachments.toSorted((a, b) => (a.unixMs ?? 0) - (b.unixMs ?? 0));
  return h(
    "div",
    null,
    h("h2", null, "Cause", diagnosis.cause && `, ${origin(diagnosis.causeSource, diagnosis.isUnauthenticated)}`),
    h("p", null, diagnosis.cause ? h("code", { class: "cause" }, diagnosis.cause) : h("span", { class: "cause" }, "Unknown")),
    message && !diagnosis.cause.includes(message) && line("Message", message),
    [...others].map(([text, one]) => !diagnosis.cause.includes(text) && line(`Also, ${origin(one.source, one.unauthenticated)}`, text)),
    diagnosis.note && line("Known issue", diagnosis.note),
    Object.entries(workloads ?? {}).map(([label, text]) => line(workloadLabels[label] ?? label, text)),
    Object.entries(highlights).map(([type, name]) => {
      const newest = newestLast.findLast((one) => one.type === type);
      return newest && line(name, newest.summary);
    }),
  );
}

/** @param {Findings} findings */
const kernel = ({ boot }) =>
  fact(
    "Kernel",
    boot?.kernel || "not recorded",
    boot &&
      list(boot.taint && `tainted ${boot.taint}`, typeof boot.uptimeMs === "number" && `up ${duration(boot.uptimeMs)}`, boot.model, boot.firmware && `firmware ${boot.firmware}`),
  );

/** @param {Summary} summary */
function downtime({ open, openedUnixMs: opened, downtimeText }) {
  if (!downtimeText || !opened) return fact("Time", dateTime(opened) || "not recorded");
  if (!open) return fact("Downtime", downtimeText, `from ${dateTime(opened)}`);
  return fact("Downtime", badge("Bad", `${duration(Math.max(0, Date.now() - state.skewMs - opened))} so far`), `since ${dateTime(opened)}, ${downtimeText}`);
}

/** @param {Findings} findings */
function dump({ attachments, diagnosis, missing }) {
  const dumps = attachments.filter((one) => one.type === "dump");
  const best = dumps.findLast((one) => one.state === "complete") ?? dumps.at(-1);
  if (best) {
    return fact("Dump", [badge(dumpLevels[best.state] ?? "Unknown", best.state), ` ${bytes(best.size)}`], [
      h("code", null, best.location),
      ` on ${list(best.collector, best.unixMs && `written ${dateTime(best.unixMs)}`)}`,
    ]);
  }
  if (diagnosis.isDumping) return fact("Dump", badge("Weak", "in progress"), "the node runs its crash kernel");
  return missing.some((one) => one.type === "dump") && fact("Dump", "none found", "rasctl doctor checks kdump");
}

/** @type {(id: number, findings: Findings) => import("preact").ComponentChild} */
function recurrence(id, { sameCrash: same, diagnosis }) {
  if (!same) return null;
  const signature = h("div", null, "signature ", h("code", null, diagnosis.signature));
  if (same.count < 2) return fact("Recurrence", "first time", signature);
  const { nodes } = same;
  const where = nodes.length > 1 ? `${nodes.length} nodes (${list(...nodes.slice(0, listed), nodes.length > listed && "…")})` : "this node only";
  const others = same.incidents.filter((other) => other !== id).slice(0, listed);
  return fact("Recurrence", `${same.count} times`, [
    `Same crash on ${where}: `,
    others.map((other, at) => [at > 0 && ", ", h("a", { href: `#/incidents/${other}` }, `incident\u00a0${other}`)]),
    same.count > others.length + 1 && ", …",
    same.shared && h("div", null, h("strong", null, same.shared)),
    signature,
  ]);
}

/** @type {(summary: Summary, findings: Findings) => import("preact").ComponentChild} */
export function firstScreen(summary, findings) {
  const { id, victim, open, kind, drill } = summary;
  const step = findings.nextStep;
  return h(
    "div",
    { class: "diagnosis", key: id },
    (findings.diagnosis.cause || findings.workloads?.lost || (crashKinds.includes(kind) && !drill)) && h("div", { class: "panel split" }, cause(summary, findings), topFrames(findings)),
    h("dl", { class: "facts" }, kernel(findings), downtime(summary), dump(findings), recurrence(id, findings)),
    h(
      "div",
      { class: "panel split next-step", key: "next" },
      step && h("div", null, h("h2", null, "Next step"), h("p", null, step.text), step.command && h("p", null, h("code", { class: "command" }, step.command))),
      h(NodeActions, { name: victim }, open && h(CloseIncident, { id })),
    ),
  );
}
