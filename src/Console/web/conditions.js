import { h } from "./preact.js";
import { ClearCondition } from "./actions.js";
import { badge, dateTime, empty, table } from "./words.js";

/**
 * ConditionRow in View/ConditionRow.cs.
 * @typedef {{ type: string, subject: string, severity: string, level: string, reason: string, count: number, sinceUnixMs: number | null,
 *   clears: string, incident: number | null, active: boolean, clearedUnixMs: number | null, clearedBy: string, location: string }} Condition
 */

/** @type {Record<string, string>} */
const clearing = { reboot: "a reboot", quiet_time: "it stops recurring", check: "the check passes", operator: "an operator clears it" };

/** @param {Condition} one */
export const conditionName = (one) => (one.type === "quarantine" ? "quarantined" : `${one.type} ${one.subject}`.trim());

/** @param {Condition} one */
const standing = (one) =>
  one.active
    ? `active until ${clearing[one.clears] ?? one.clears}`
    : `cleared ${dateTime(one.clearedUnixMs)}${one.clearedBy && ` by ${one.clearedBy}`}`;

/**
 * Two tables on one page need different captions. With `node`, operators can clear the active conditions.
 * @param {{ conditions: Condition[], caption?: string, node?: string }} props
 */
export function ConditionTable({ conditions, caption = "Conditions", node }) {
  if (!conditions.length) return empty("No conditions.");
  return table(
    caption,
    ["Condition", "Severity", "Since", "Count", "Reason", "State"],
    conditions.map((one) =>
      h(
        "tr",
        { key: one.incident, class: "stacking" },
        h("td", { class: "short" }, one.incident ? h("a", { href: `#/incidents/${one.incident}` }, conditionName(one)) : conditionName(one)),
        h("td", { class: "short" }, badge(one.level, one.severity)),
        h("td", { class: "time" }, dateTime(one.sinceUnixMs) || "–"),
        h("td", { class: "number" }, `${one.count.toLocaleString("en")}×`),
        h("td", { class: "wide" }, one.reason, one.location && h("div", null, h("code", null, one.location))),
        h(
          "td",
          { class: "short" },
          h("span", { class: "standing" }, standing(one)),
          node && one.active && one.type !== "quarantine" && h(ClearCondition, { node, type: one.type, subject: one.subject }),
        ),
      ),
    ),
  );
}

/**
 * The quarantine, worst conditions, maintenance and mutes of a node, one per line.
 * @param {import("./nodes.js").NodeRow} node
 */
export function nodeFlags({ conditions = [], maintenance, muted }) {
  const shown = 3;
  return [
    ...conditions.slice(0, shown).map((one) => h("span", { class: "flag", title: one.reason }, badge(one.level, conditionName(one)))),
    conditions.length > shown && h("span", { class: "flag" }, `and ${conditions.length - shown} more`),
    maintenance && h("span", { class: "flag", title: maintenance.why }, badge("Unknown", "maintenance")),
    muted && h("span", { class: "flag" }, badge("Unknown", muted === "all" ? "muted" : `muted: ${muted}`)),
  ].filter(Boolean);
}
