// The first screen of an incident: cause, top frames, kernel, downtime, dump, recurrence and the next step.
import { h } from "./preact.js";
import { CloseIncident, NodeActions } from "./actions.js";
import { bestTrace, bytes, dumpBadge, origin } from "./evidence.js";
import { link } from "./route.js";
import { changed, read, state, v1 } from "./store.js";
import { signatureLink, triagePanel } from "./triage.js";
import { badge, dateTime, duration, fact } from "./words.js";

/**
 * @typedef {import("./incident.js").Whole} Whole
 * @typedef {{ count: number, nodes: string[], incidents: number[], kernel: string | null, model: string | null }} SameCrash
 * @typedef {{ kernel: string | null, taint_flags: string | null, model: string | null, firmware: string | null, uptime_ms?: number }} Boot
 */

const crashKinds = ["panic", "silent"];
const retryMs = 5000;
const listed = 4;

/**
 * Attachments whose summary belongs beside the cause, by type.
 * @type {Record<string, string>}
 */
const highlights = { analysis: "vmcore analysis", power: "BMC", action: "Last action" };

/** @type {Record<string, string>} */
const workloadLabels = { running: "Was running", killed: "Killed", repeat: "Repeat suspect", lost: "Lost", "on node": "On the node" };

const top = { sha256: "", frames: /** @type {string[]} */ ([]), retryAt: 0 };

/** @param {string} sha256 Of a stack trace. */
async function loadFrames(sha256) {
  Object.assign(top, { sha256, frames: [], retryAt: Infinity });
  const frames = await read(v1(`attachments/${sha256}/frames`)).then((reply) => reply.frames, () => null);
  // The trace's own pane says why it cannot be loaded.
  if (top.sha256 === sha256) Object.assign(top, frames ? { frames } : { retryAt: performance.now() + retryMs });
  changed();
}

/** @param {Whole} incident */
function topFrames(incident) {
  const trace = bestTrace(incident);
  if (!trace?.sha256) return null;
  if (top.sha256 !== trace.sha256 || performance.now() > top.retryAt) loadFrames(trace.sha256);
  return (
    top.frames.length > 0 &&
    h(
      "div",
      null,
      h("h2", null, "Top frames", trace.source !== incident.cause_source && `, ${origin(trace.source, trace.unauthenticated)}`),
      h("ol", { class: "frames" }, top.frames.map((frame) => h("li", null, h("code", null, frame)))),
    )
  );
}

/** @type {(...parts: (string | false | null | undefined | 0)[]) => string} */
const list = (...parts) => parts.filter(Boolean).join(", ");

/** @param {Whole} incident */
function cause(incident) {
  const { message, attachments } = incident;
  const best = incident.cause ?? "";
  /** @type {(name: string, text: string) => import("preact").ComponentChild} */
  const line = (name, text) => h("p", null, h("span", { class: "note" }, `${name}: `), text);
  const others = new Map(attachments.map((one) => [one.cause ?? "", one]));
  return h(
    "div",
    null,
    h("h2", null, "Cause", best && `, ${origin(incident.cause_source ?? "", incident.cause_unauthenticated)}`),
    h("p", null, best ? h("code", { class: "cause" }, best) : h("span", { class: "cause" }, "Unknown")),
    message && !best.includes(message) && line("Message", message),
    [...others].map(([text, one]) => !best.includes(text) && line(`Also, ${origin(one.source, one.unauthenticated)}`, text)),
    incident.workload_lines.map(({ label, text }) => line(workloadLabels[label] ?? label, text)),
    Object.entries(highlights).map(([type, name]) => {
      const newest = attachments.findLast((one) => one.type === type);
      return newest && line(name, newest.summary);
    }),
  );
}

/** @param {Whole} incident */
const kernel = ({ boot_details: boot }) =>
  fact(
    "Kernel",
    boot?.kernel || "not recorded",
    boot &&
      list(
        boot.taint_flags && `tainted ${boot.taint_flags}`,
        boot.uptime_ms !== undefined && `up ${duration(boot.uptime_ms)}`,
        boot.model,
        boot.firmware && `firmware ${boot.firmware}`,
      ),
  );

/** @param {Whole} incident */
function downtime({ state: standing, opened_unix_ms: opened, downtime_text: text }) {
  if (!text || !opened) return fact("Time", dateTime(opened) || "not recorded");
  if (standing !== "open") return fact("Downtime", text, `from ${dateTime(opened)}`);
  return fact("Downtime", badge("Bad", `${duration(Math.max(0, Date.now() - state.skewMs - opened))} so far`), `since ${dateTime(opened)}, ${text}`);
}

/** @param {Whole} incident */
function dump({ attachments, dumping, missing_hints: missing }) {
  const dumps = attachments.filter((one) => one.type === "dump");
  const best = dumps.findLast((one) => one.state === "complete") ?? dumps.at(-1);
  if (best) {
    return fact("Dump", [dumpBadge(best), ` ${bytes(best.size)}`], [
      h("code", null, best.location),
      ` on ${list(best.collector, best.unix_ms && `written ${dateTime(best.unix_ms)}`)}`,
    ]);
  }
  if (dumping) return fact("Dump", badge("Weak", "in progress"), "the node runs its crash kernel");
  return missing.some((one) => one.type === "dump") && fact("Dump", "none found", "rasctl doctor checks kdump");
}

/** @param {Whole} incident */
function recurrence({ id, same_crash: same, signature }) {
  if (!signature) return null;
  const signatureLine = h("div", null, "signature ", signatureLink(signature));
  if (!same) return fact("Signature", signatureLink(signature));
  if (same.count < 2) return fact("Recurrence", "first time", signatureLine);
  const { nodes } = same;
  const where = nodes.length > 1 ? `${nodes.length} nodes (${list(...nodes.slice(0, listed), nodes.length > listed && "…")})` : "this node only";
  const others = same.incidents.filter((other) => other !== id).slice(0, listed);
  const shared = [same.kernel && `kernel ${same.kernel}`, same.model && `model ${same.model}`].filter(Boolean).join(" and ");
  return fact("Recurrence", h("a", { href: link("incidents", { signature }) }, `${same.count} times`), [
    `Same crash on ${where}: `,
    others.map((other, at) => [at > 0 && ", ", h("a", { href: `#/incidents/${other}` }, `incident\u00a0${other}`)]),
    same.count > others.length + 1 && ", …",
    shared && h("div", null, h("strong", null, `all on ${shared}`)),
    signatureLine,
  ]);
}

/** @param {Whole} incident */
export function firstScreen(incident) {
  const { id, victim, kind, drill, next_step: step, next_command: command } = incident;
  const hasJobs = incident.workload_lines.some(({ label }) => label === "lost" || label === "on node");
  return h(
    "div",
    { class: "diagnosis", key: id },
    (incident.cause || hasJobs || (crashKinds.includes(kind) && !drill)) && h("div", { class: "panel split" }, cause(incident), topFrames(incident)),
    h("dl", { class: "facts" }, kernel(incident), downtime(incident), dump(incident), recurrence(incident)),
    h(
      "div",
      { class: "panel split next-step", key: "next" },
      h("div", null, h("h2", null, "Next step"), h("p", null, step), command && h("p", null, h("code", { class: "command" }, command))),
      h(NodeActions, { name: victim }, incident.state === "open" && h(CloseIncident, { id })),
    ),
    triagePanel(incident),
  );
}
