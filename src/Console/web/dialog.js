// The dialog that confirms an action, and the outcomes of actions whose dialog is closed. Both belong to the frame, so a redrawn page does not end them.
import { Component, createRef, h } from "./preact.js";
import { attempt, dismiss, ownAttempts } from "./attempts.js";
import { firstInvalid, labelsOf } from "./form.js";
import { changed } from "./store.js";
import { mark } from "./words.js";

/** @typedef {{ action: import("./actions.js").Action, sent: import("./attempts.js").Attempt | null, problem: string }} Asked */

const levels = { waiting: "Unknown", done: "Good", failed: "Bad", unknown: "Weak" };

/** @type {Asked | null} */
let asked = null;

/** @param {import("./actions.js").Action} action The dialog keeps it as it is now, whatever happens to the node meanwhile. */
export function ask(action) {
  asked = { action, sent: null, problem: "" };
  changed();
}

/** @typedef {{ asked: Asked }} DialogProps */

/** @extends {Component<DialogProps>} */
class Dialog extends Component {
  dialog = createRef();
  close = () => this.dialog.current.close();

  componentDidMount() {
    this.dialog.current.showModal();
    addEventListener("hashchange", this.close);
  }

  componentDidUpdate() {
    if (this.props.asked.sent?.state === "done") this.close();
  }

  componentWillUnmount() {
    removeEventListener("hashchange", this.close);
    if (asked === this.props.asked) asked = null;
  }

  closed() {
    const { sent } = this.props.asked;
    const isSeen = sent?.state === "failed" || (sent?.state === "done" && !sent.wasUnknown);
    if (sent && isSeen) dismiss(sent);
    if (asked === this.props.asked) asked = null;
    changed();
  }

  /** @param {Event} event */
  submit(event) {
    event.preventDefault();
    const mine = this.props.asked;
    if (mine.sent?.state === "waiting") return;
    const form = /** @type {HTMLFormElement} */ (event.currentTarget);
    const [labels, invalid] = [labelsOf(form), firstInvalid(form)];
    changed();
    if (invalid) {
      mine.problem = `${labels[invalid.field.name]} ${invalid.problem}.`;
      invalid.field.focus();
      return;
    }

    // A field named "id" completes the path.
    const { id, ...entered } = Object.fromEntries(new FormData(form));
    const { path, ifEmpty = {}, values, title, refusals } = mine.action;
    const blanks = Object.fromEntries(Object.entries(ifEmpty).filter(([name]) => !entered[name]));
    if (mine.sent?.state === "failed") dismiss(mine.sent);
    const sent = attempt({ title, path: path.replace("{id}", String(id)), values: { ...entered, ...blanks, ...values }, labels, refusals });
    mine.sent = sent ?? mine.sent;
    mine.problem = sent ? "" : "The same action is still waiting for the cluster. Its outcome will appear at the top of the page.";
  }

  render() {
    const { action, sent, problem } = this.props.asked;
    const isBusy = sent?.state === "waiting";
    const text = problem || (sent && !isBusy && sent.state !== "done" && sent.text);
    return h(
      "dialog",
      { ref: this.dialog, "aria-label": action.title, onclose: () => this.closed() },
      h(
        "form",
        { onsubmit: (/** @type {Event} */ event) => this.submit(event) },
        h("h2", null, action.title),
        h("p", null, action.effect),
        action.fields?.(),
        text && h("p", { class: !problem && sent?.state === "unknown" ? "headline weak" : "headline bad", role: "alert" }, text),
        h(
          "div",
          { class: "actions" },
          h("button", { type: "button", onclick: this.close }, isBusy || sent?.state === "unknown" ? "Hide" : "Cancel"),
          h("button", { type: "submit", class: "primary", "aria-disabled": isBusy }, isBusy ? "Waiting for the cluster…" : action.button),
        ),
      ),
    );
  }
}

export const actionDialog = () => asked && h(Dialog, { key: asked, asked });

export function outcomes() {
  const shown = ownAttempts().filter((one) => one !== asked?.sent);
  return h(
    "div",
    { class: "outcomes", role: "status" },
    shown.map((one) =>
      h(
        "p",
        { key: one, class: `outcome ${levels[one.state].toLowerCase()}` },
        h("span", null, mark(levels[one.state]), " ", h("strong", null, `${one.title}: `), one.text),
        one.state !== "waiting" && h("button", { type: "button", onclick: () => dismiss(one) }, "Dismiss"),
      ),
    ),
  );
}
