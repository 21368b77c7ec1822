import { h } from "./preact.js";
import { mark } from "./words.js";

/** @typedef {{ severity: string, code: string, message: string, fix: string }} Problem */

/** The headline, the node cards and the lists beside them show these. */
const nodeStates = new Set(["open_incident", "agent_down", "degraded", "unreachable", "quarantined", "condition_warning", "condition_critical", "agents_failed", "out_of_service", "outage_overdue"]);

/**
 * The health problems that the headline does not name.
 * @param {Problem[]} all Critical ones first.
 */
export function problems(all) {
  const shown = all.filter((one, at) => !nodeStates.has(one.code) && (at > 0 || one.severity !== "critical"));
  return (
    shown.length > 0 &&
    h(
      "ul",
      { class: "problems", "aria-label": "Problems" },
      shown.map((one) =>
        h(
          "li",
          null,
          mark(one.severity === "critical" ? "Bad" : "Weak"),
          " ",
          one.message,
          one.fix && h("span", { class: "fix" }, h("strong", null, "What to do: "), one.fix),
        ),
      ),
    )
  );
}
