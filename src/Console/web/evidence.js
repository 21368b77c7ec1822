import { h } from "./preact.js";
import { label } from "./labels.js";
import { changed, readText, state, v1 } from "./store.js";
import { badge, table } from "./words.js";

/**
 * @typedef {{ type: string, source: string, name: string | null, summary: string, state: string | null, size: number, sha256: string | null,
 *   location: string | null, unauthenticated: boolean, collector: string, unix_ms: number, cause: string | null }} Attachment
 * @typedef {import("./incident.js").Whole} Whole
 * @typedef {{ open: boolean, sha256: string | null, text: string, error: string, source: string }} Pane
 */

/** @type {Record<string, string>} */
const dumpLevels = { complete: "Good", incomplete: "Weak", stalled: "Bad", failed: "Bad" };

/** @param {Attachment} dump */
export const dumpBadge = (dump) => badge(dumpLevels[dump.state ?? ""] ?? "Unknown", dump.state);

/**
 * The texts of the incident on screen, by attachment key.
 * @type {Map<string, Pane>}
 */
const panes = new Map();
let panesOf = 0;

/**
 * @param {string} source
 * @param {boolean} unauthenticated
 */
export const origin = (source, unauthenticated) => `from ${source.replace("kernel_module", "the kernel module")}${unauthenticated ? " (unauthenticated)" : ""}`;

/** @param {number} size */
export function bytes(size) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${(size / 1024 ** power).toFixed(power ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/**
 * The stack trace that gave the cause, else any.
 * @param {Whole} incident
 */
export function bestTrace({ attachments: all, cause_source: source }) {
  const traces = all.filter((one) => one.sha256 && one.type === "stack-trace");
  return traces.find((one) => one.source === source) ?? traces.at(0);
}

/**
 * @param {Pane} pane
 * @param {string | null} sha256
 */
async function load(pane, sha256) {
  Object.assign(pane, { sha256, error: "", source: state.source });
  try {
    const text = await readText(v1(`attachments/${sha256}`));
    if (pane.sha256 === sha256) pane.text = text.replace(/(?![\t\n\r])[\p{Cc}\p{Cf}]/gu, "\ufffd");
  } catch (error) {
    if (pane.sha256 === sha256) pane.error = error instanceof Error ? error.message : "unknown error";
  }
  changed();
}

/**
 * A text, loaded when it is opened and again when it grows. If that fails, a failover tries again.
 * @param {Attachment} one
 * @param {boolean} open
 */
function textPane(one, open) {
  const key = `${one.type}/${one.source}/${one.name}`;
  const pane = panes.get(key) ?? { open, sha256: "", text: "", error: "", source: "" };
  panes.set(key, pane);
  if (pane.open && (pane.sha256 !== one.sha256 || (pane.error && pane.source !== state.source))) load(pane, one.sha256);
  /** @param {{ currentTarget: HTMLDetailsElement }} event */
  const ontoggle = (event) => {
    pane.open = event.currentTarget.open;
    changed();
  };
  const title = `${label(one.type)}${one.name ? ` “${one.name}”` : ""} ${origin(one.source, one.unauthenticated)}`;
  return h(
    "details",
    { key, class: "attachment", open: pane.open, ontoggle },
    h("summary", null, `${title}, ${bytes(one.size)}`),
    one.location && h("p", { class: "note" }, `Collected by ${one.collector} from ${one.location}`),
    pane.error
      ? h("p", { role: "status" }, `Cannot load it: ${pane.error} `, h("button", { type: "button", onclick: () => load(pane, one.sha256) }, "Retry"))
      : h("pre", { tabindex: 0 }, pane.text || "Loading…"),
  );
}

/**
 * Dumps, texts, and what is missing.
 * @param {Whole} incident
 */
export function attachments(incident) {
  const { id, missing_hints: missing } = incident;
  if (panesOf !== id) panes.clear();
  panesOf = id;
  const dumps = incident.attachments.filter((one) => one.type === "dump");
  // A collector's files are an archive, which only the export unpacks.
  const texts = incident.attachments.filter((one) => one.sha256 && one.type !== "collector-files");
  const traces = texts.filter((one) => one.type === "stack-trace");
  const best = bestTrace(incident);
  return h(
    "div",
    { class: "attachments" },
    missing.length > 0 &&
      h("ul", { class: "lacking" }, missing.map((one) => h("li", null, h("strong", null, `No ${label(one.type)}: `), one.hint))),
    dumps.length > 1 &&
      table(
        "Crash dumps",
        ["Crash dump", "Size", "Path", "Seen by"],
        dumps.map((dump) =>
          h(
            "tr",
            null,
            h("td", null, dumpBadge(dump)),
            h("td", { class: "number" }, bytes(dump.size)),
            h("td", null, h("code", null, dump.location)),
            h("td", null, dump.collector),
          ),
        ),
      ),
    [...new Set([...(best ? [best] : []), ...traces, ...texts])].map((one) => textPane(one, one === best)),
    incident.attachments.some((one) => one.sha256) && h("p", { class: "note" }, "Bundle for a vendor: ", h("code", null, `rasctl events export ${id}`)),
  );
}
