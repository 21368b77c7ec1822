// Operator actions. The server checks the role; the page only hides what it would refuse.
import { h } from "./preact.js";
import { ask } from "./dialog.js";
import { Polled } from "./polled.js";
import { state, v1 } from "./store.js";
import { dateTime } from "./words.js";

/**
 * `path` is below /api/v1. `ifEmpty` has the values of fields that are left blank.
 * `refusals` replaces the API's message for an error such as "replaced".
 * @typedef {{ path: string, button: string, title: string, effect: string, values: Record<string, string | number | boolean | undefined>,
 *   fields?: () => import("preact").ComponentChildren, ifEmpty?: Record<string, string>, refusals?: Record<string, string> }} Action
 */
/** @typedef {{ id: number, node: string | null, until_unix_ms: number, maintenance: boolean, by: string | null, why: string | null }} Mute */
/** @typedef {{ type: string, incident: number, reason: string }} Condition */

export const mayAct = () => ["operator", "admin"].includes(state.session?.role ?? "");

const reason = (required = true) => h("label", null, "Reason, for the audit log", h("input", { name: "why", required, autocomplete: "off" }));

const periods = { "1h": "1 hour", "4h": "4 hours", "12h": "12 hours", "1d": "1 day", "7d": "7 days" };
const period = () =>
  h("label", null, "Duration", h("select", { name: "for" }, Object.entries(periods).map(([value, text]) => h("option", { value }, text))));

const drainChoice = () => h("fieldset", null, h("legend", null, "Scheduler"), h("label", null, h("input", { type: "checkbox", name: "drain", value: "true" }), "Drain the node for this window"));

/** @param {Action} action */
export const ActionButton = (action) => h("button", { type: "button", "aria-haspopup": "dialog", onclick: () => ask(action) }, `${action.button}…`);

/** @param {Mute} mute */
const isOwn = (mute) => mute.by === state.session?.name;

/** @param {Mute} mute */
const terms = (mute) => `until ${dateTime(mute.until_unix_ms)} (${[mute.by, mute.why].filter(Boolean).join(": ")})`;

/** @param {Mute[]} windows With several, none is chosen for the operator. */
const windowChoice = (windows) =>
  h(
    "fieldset",
    null,
    h("legend", null, "Window"),
    windows.map((one) =>
      h("label", null, h("input", { type: "radio", name: "id", value: one.id, required: true, defaultChecked: windows.length === 1 }), `${one.node || "All nodes"} ${terms(one)}`),
    ),
  );

/** @type {(node: string) => Action} */
const startMaintenance = (node) => ({
  path: "maintenance",
  button: "Start maintenance",
  title: `Start maintenance of ${node}`,
  effect: "Incidents are still recorded and handlers still run. Only a real panic is notified, as a warning. There is no automatic recovery.",
  values: { hosts: node },
  fields: () => [reason(), period(), drainChoice()],
});

/** @type {(node: string, windows: Mute[]) => Action} */
const endMaintenance = (node, windows) => ({
  path: "mutes/{id}/end",
  button: "End maintenance",
  title: `End a maintenance window of ${node}`,
  effect: "The window ends for all its nodes. Notifications and automatic recovery resume where no other window is left.",
  values: {},
  fields: () => [windowChoice(windows), reason()],
});

/** @type {(node: string, windows: Mute[]) => Action} */
const leaveMaintenance = (node, windows) => ({
  ...endMaintenance(node, windows),
  button: "End for this node",
  title: `Take ${node} out of a maintenance window`,
  effect: `The window's other nodes stay in maintenance. Notifications and automatic recovery resume if ${node} is in no other window.`,
  values: { hosts: node },
});

/** @type {(node: string) => Action} */
const quarantine = (node) => ({
  path: "nodes/quarantine",
  button: "Quarantine",
  title: `Quarantine ${node}`,
  effect: "The node keeps running. Connected schedulers give it no new work until it is released, also after a reboot.",
  values: { hosts: node },
  fields: reason,
});

/** @type {(node: string) => Action} */
const addHold = (node) => ({
  ...quarantine(node),
  button: "Add hold",
  title: `Add a hold on ${node}`,
  effect: "The node stays out of service until your hold is released too.",
});

/** @type {(node: string, held: Condition, isOnly: boolean) => Action} */
const release = (node, held, isOnly) => ({
  path: "nodes/release",
  button: isOnly ? "Release" : `Release hold ${held.incident}`,
  title: isOnly ? `Release ${node} from quarantine` : `Release one hold on ${node}`,
  effect: `${isOnly ? "Connected schedulers may give it work again" : "Its other holds keep it out of service"}. It was quarantined ${held.reason}`,
  values: { hosts: node, order: held.incident },
  fields: reason,
  refusals: { replaced: `this hold has ended, and ${node} has another one. Close this form to see by whom and why` },
});

/** @typedef {{ name: string, children?: import("preact").ComponentChildren }} NodeProps */

/** @typedef {{ nodes: { conditions: Condition[], mutes: Mute[] }[] }} NodeButtonsData */

/** @extends {Polled<NodeProps, NodeButtonsData>} */
class NodeButtons extends Polled {
  path() {
    return v1("nodes", { hosts: this.props.name });
  }

  render() {
    const { name, children } = this.props;
    const node = this.state.data?.nodes[0];
    const holds = node?.conditions.filter((one) => one.type === "quarantine") ?? [];
    const [first, ...further] = holds;
    const reasons = holds.map((one) => (further.length > 0 ? `hold ${one.incident}, ${one.reason}` : one.reason));
    const windows = node?.mutes.filter((one) => one.maintenance) ?? [];
    const shared = windows.filter((one) => one.node && one.node !== name);
    return h(
      "div",
      { class: "node-actions" },
      h(
        "p",
        { role: "status" },
        first && `${name} is quarantined (${reasons.join("; ")}). `,
        windows.length > 0 && `${name} is in maintenance ${windows.map(terms).join(", and ")}.`,
      ),
      mayAct()
        ? h(
            "div",
            { class: "actions" },
            children,
            node && [
              !windows.some(isOwn) && h(ActionButton, { key: "start", ...startMaintenance(name) }),
              windows.length > 0 && h(ActionButton, { key: "end", ...endMaintenance(name, windows) }),
              shared.length > 0 && h(ActionButton, { key: "leave", ...leaveMaintenance(name, shared) }),
              h(ActionButton, { key: "quarantine", ...(first ? release(name, first, further.length === 0) : quarantine(name)) }),
              ...further.map((one) => h(ActionButton, { key: one.incident, ...release(name, one, false) })),
              first && h(ActionButton, { key: "hold", ...addHold(name) }),
            ],
          )
        : h("p", { class: "note" }, state.session ? "Read-only: actions need the operator role." : "Read-only: actions need TLS and a login."),
    );
  }
}

/**
 * Maintenance, quarantine and release of one node.
 * @param {NodeProps} props
 */
export const NodeActions = (props) => h(NodeButtons, { key: props.name, ...props });

/** @param {{ id: number }} props */
export const CloseIncident = ({ id }) =>
  h(ActionButton, {
    path: `incidents/${id}/close`,
    button: "Close incident",
    title: `Close incident ${id}`,
    effect: "No further handlers start for it, and it cannot be reopened. Pagers may show it as resolved, also while the node is down. An incident closes by itself when its node rejoins.",
    values: {},
    fields: () => reason(false),
  });

/** @param {{ node: string, type: string, subject: string, order?: number }} props `order` is the condition's incident. */
export const ClearCondition = ({ node, type, subject, order }) =>
  mayAct()
    ? h(ActionButton, {
        path: "conditions/clear",
        button: "Clear",
        title: `Clear ${`${type} ${subject}`.trim()} on ${node}`,
        effect: "Connected schedulers may give the node work again. A fault that recurs sets the condition again.",
        values: { hosts: node, type, subject, order },
        fields: reason,
        refusals: { replaced: "this condition has been cleared and set again since you opened this form. Close it to see the new one" },
      })
    : null;
