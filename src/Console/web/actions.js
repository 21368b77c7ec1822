// Operator actions. The server checks the role; the page only hides what it would refuse.
import { Component, createRef, h } from "./preact.js";
import { Polled } from "./polled.js";
import { act, state } from "./store.js";
import { dateTime } from "./words.js";

/**
 * @typedef {{ action: string, button: string, title: string, effect: string, values: Record<string, string | number>,
 *   fields?: () => import("preact").ComponentChildren }} Action
 */

const session = () => /** @type {{ role: string } | null} */ (state.session);
const mayAct = () => ["operator", "admin"].includes(session()?.role ?? "");

const reason = (required = true) => h("label", null, "Reason, for the audit log", h("input", { name: "why", required, maxlength: 200, autocomplete: "off" }));

const periods = { 60: "1 hour", 240: "4 hours", 720: "12 hours", 1440: "1 day", 10080: "7 days" };
const period = () =>
  h("label", null, "Duration", h("select", { name: "minutes" }, Object.entries(periods).map(([value, text]) => h("option", { value }, text))));

/**
 * A button with its confirmation dialog. The dialog keeps the action that it was opened for, whatever happens to the node meanwhile.
 * @extends {Component<Action, { asked: Action | null, isBusy: boolean, problem: string }>}
 */
class ActionButton extends Component {
  /** @type {{ asked: Action | null, isBusy: boolean, problem: string }} */
  state = { asked: null, isBusy: false, problem: "" };
  dialog = createRef();

  /**
   * @param {Event} event
   * @param {Action} asked
   */
  async submit(event, asked) {
    event.preventDefault();
    if (this.state.isBusy) return;
    const entered = Object.fromEntries(new FormData(/** @type {HTMLFormElement} */ (event.currentTarget)));
    this.setState({ isBusy: true, problem: "" });
    const problem = await act(asked.action, { ...entered, ...asked.values });
    if (problem) {
      // Also if the dialog was dismissed during the wait: a failure must be seen.
      this.open(asked, problem);
    } else {
      this.dialog.current?.close();
    }
    this.setState({ isBusy: false });
  }

  /** @param {Action} asked */
  open(asked, problem = "") {
    this.setState({ asked, problem }, () => this.dialog.current.open || this.dialog.current.showModal());
  }

  render() {
    const { asked, isBusy, problem } = this.state;
    return [
      h("button", { type: "button", "aria-haspopup": "dialog", onclick: () => this.open(this.props) }, `${this.props.button}…`),
      asked &&
        h(
          "dialog",
          { ref: this.dialog, "aria-label": asked.title, onclose: () => this.setState({ asked: null }) },
          h(
            "form",
            { onsubmit: (/** @type {Event} */ event) => this.submit(event, asked) },
            h("h2", null, asked.title),
            h("p", null, asked.effect),
            asked.fields?.(),
            problem && h("p", { class: "headline bad", role: "alert" }, problem),
            h(
              "div",
              { class: "actions" },
              h("button", { type: "button", onclick: () => this.dialog.current.close() }, isBusy ? "Hide" : "Cancel"),
              h("button", { type: "submit", class: "primary", "aria-disabled": isBusy }, isBusy ? "Waiting for the cluster…" : asked.button),
            ),
          ),
        ),
    ];
  }
}

/** @type {(node: string, maintenance: import("./nodes.js").NodeRow["maintenance"]) => Action} */
const maintenanceAction = (node, maintenance) =>
  maintenance
    ? {
        action: "end-maintenance",
        button: "End maintenance",
        title: `End the maintenance of ${maintenance.hosts || "all nodes"}`,
        effect: "Notifications and automatic recovery resume.",
        values: { id: maintenance.id },
        fields: reason,
      }
    : {
        action: "maintenance",
        button: "Start maintenance",
        title: `Start maintenance of ${node}`,
        effect: "Incidents are still recorded and handlers still run. Nobody is notified, and there is no automatic recovery.",
        values: { node },
        fields: () => [reason(), period()],
      };

/** @type {(node: string, id: number) => Action} */
const leaveMaintenanceAction = (node, id) => ({
  action: "end-maintenance",
  button: "End for this node",
  title: `End the maintenance of ${node}`,
  effect: "Notifications and automatic recovery resume. The window's other nodes stay in maintenance.",
  values: { id, node },
  fields: reason,
});

/** @type {(node: string, quarantined: boolean) => Action} */
const quarantineAction = (node, quarantined) => ({
  values: { node },
  fields: reason,
  ...(quarantined
    ? { action: "release", button: "Release", title: `Release ${node} from quarantine`, effect: "Connected schedulers may give it work again." }
    : {
        action: "quarantine",
        button: "Quarantine",
        title: `Quarantine ${node}`,
        effect: "The node keeps running. Connected schedulers give it no new work until it is released, also after a reboot.",
      }),
});

/** @typedef {{ name: string, quarantined?: boolean, children?: import("preact").ComponentChildren }} NodeProps */

/** @extends {Polled<NodeProps, import("./nodes.js").Page>} */
class NodeButtons extends Polled {
  path() {
    return `nodes?hosts=${encodeURIComponent(this.props.name)}`;
  }

  render() {
    const { name, children } = this.props;
    const node = this.state.data?.nodes[0];
    const quarantined = node?.quarantined ?? this.props.quarantined ?? false;
    const maintenance = node?.maintenance;
    const shared = maintenance?.hosts && maintenance.hosts !== name ? maintenance : null;
    return h(
      "div",
      { class: "node-actions" },
      h(
        "p",
        { role: "status" },
        quarantined && `${name} is quarantined. `,
        maintenance && `${name} is in maintenance until ${dateTime(maintenance.untilUnixMs)} (${[maintenance.by, maintenance.why].filter(Boolean).join(": ")}).`,
      ),
      mayAct()
        ? h(
            "div",
            { class: "actions" },
            children,
            node && [
              h(ActionButton, maintenanceAction(name, maintenance)),
              shared && h(ActionButton, leaveMaintenanceAction(name, shared.id)),
              h(ActionButton, quarantineAction(name, quarantined)),
            ],
          )
        : h("p", { class: "note" }, session() ? "Read-only: actions need the operator role." : "Read-only: actions need TLS and a login."),
    );
  }
}

/**
 * Maintenance, quarantine and release of one node. `state.actionsDone` grows after each, so that a page can reload its data.
 * @param {NodeProps} props
 */
export const NodeActions = (props) => h(NodeButtons, { key: props.name, ...props });

/** @param {{ id: number }} props */
export const CloseIncident = ({ id }) =>
  h(ActionButton, {
    action: "close",
    button: "Close incident",
    title: `Close incident ${id}`,
    effect: "No further handlers start for it, and it cannot be reopened. An incident closes by itself when its node rejoins.",
    values: { id },
    fields: () => reason(false),
  });

/** @param {{ node: string, type: string, subject: string }} props */
export const ClearCondition = ({ node, type, subject }) =>
  mayAct()
    ? h(ActionButton, {
        action: "clear",
        button: "Clear",
        title: `Clear ${subject ? `${type} ${subject}` : `every ${type}`} on ${node}`,
        effect: "Connected schedulers may give the node work again. A fault that recurs sets the condition again.",
        values: { node, type, subject },
        fields: reason,
      })
    : null;
