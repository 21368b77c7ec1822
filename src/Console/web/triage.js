// What the team knows about an incident: its known issue, its owner and the notes.
import { h } from "./preact.js";
import { ActionButton, mayAct } from "./actions.js";
import { link } from "./route.js";
import { state } from "./store.js";
import { badge, dateTime } from "./words.js";

/**
 * @typedef {{ signature: string, note: string, link: string, pages: string, standing: string, order: number }} Issue
 * @typedef {{ kind: string, by: string, text: string | null, unix_ms: number }} Note
 * @typedef {{ notes: Note[], owner: string | null, known_issue: string | null, known_issue_link: string | null, known_issue_state: string | null,
 *   issue?: { signature: string, pages: string, standing: string, order: number } }} Triage
 * @typedef {import("./actions.js").Action} Action
 */

const notesShown = 4;
/** The API's order for a signature that has no issue yet. */
const noIssue = 1;
const issueRefusals = { replaced: "this issue has been changed since you opened this form. Close it to see the change" };

/** @type {Record<string, string>} */
export const pagings = { normal: "As usual", lowered: "Lowered to a warning", muted: "Muted" };

/** @type {Record<string, string>} */
const ownerChanges = { take: " took it", untake: " left it without an owner", ticket: " changed the ticket", due: " changed the due date" };

/** @param {string} signature */
export const signatureLink = (signature) => h("a", { href: link("incidents", { signature }), title: "All incidents with this signature" }, h("code", null, signature));

/** @type {(text: string, url: string | null | undefined) => import("preact").ComponentChild} */
export const webLink = (text, url) => (url && /^https?:\/\//.test(url) ? h("a", { href: url, rel: "noreferrer noopener", target: "_blank" }, text) : text);

/** @param {string | null | undefined} issueState */
export const issueBadge = (issueState) => issueState && badge(issueState === "regression" ? "Bad" : "Unknown", issueState === "known" ? "known issue" : issueState);

/** @param {Triage} one For its row in a list. */
export function triageFlags({ owner, notes, known_issue_state: issueState }) {
  const noteCount = notes.filter((note) => note.kind === "note").length;
  const texts = [owner && `taken by ${owner}`, noteCount && `${noteCount} ${noteCount === 1 ? "note" : "notes"}`].filter(Boolean);
  return (issueState || texts.length > 0) && h("div", { class: "note" }, issueBadge(issueState), " ", texts.join(", "));
}

/** @type {(id: number) => Action} */
const noteAction = (id) => ({
  path: `incidents/${id}/notes`,
  button: "Add note",
  title: `Add a note to incident ${id}`,
  effect: "Everyone who can read the incident sees it. It cannot be changed or deleted.",
  values: {},
  fields: () => h("label", null, "Note", h("textarea", { name: "text", required: true, rows: 4 })),
});

/** @type {(id: number, owner: string) => Action} */
function takeAction(id, owner) {
  const path = `incidents/${id}/take`;
  const fields = () => h("label", null, "Note, if any", h("input", { name: "why", autocomplete: "off" }));
  if (owner && owner === /** @type {{ name: string } | null} */ (state.session)?.name) {
    return { path, fields, button: "Give up", title: `Give up incident ${id}`, effect: "It has no owner afterwards.", values: { off: true } };
  }
  return {
    path,
    fields,
    button: owner ? "Take over" : "Take",
    title: `Take incident ${id}${owner ? ` from ${owner}` : ""}`,
    effect: "Your colleagues see that you are working on it. While the node is out of service, its further faults page nobody. Automatic recovery goes on.",
    values: { from: owner },
  };
}

/** @type {(signature: string, issue: Issue | null | undefined, isOpen: boolean) => Action} */
const knownAction = (signature, issue, isOpen) => ({
  path: `issues/${signature}`,
  ifEmpty: { link: "none" },
  button: !issue ? "Mark as known" : isOpen ? "Edit issue" : "Reopen issue",
  title: `Known issue ${signature}`,
  effect: "This applies to every crash with this signature, also to earlier ones. Each is still acked, handled and counted.",
  values: { order: issue?.order ?? noIssue },
  refusals: issueRefusals,
  fields: () => [
    h("label", null, "Note", h("input", { name: "note", required: true, autocomplete: "off", defaultValue: issue?.note })),
    h("label", null, "Link", h("input", { name: "link", type: "url", pattern: "https?://.+", autocomplete: "off", defaultValue: issue?.link })),
    h("label", null, "Pages", h("select", { name: "pages" }, Object.entries(pagings).map(([value, text]) => h("option", { value, defaultSelected: value === issue?.pages }, text)))),
  ],
});

/** @type {(issue: Issue) => Action} */
const fixedAction = ({ signature, order }) => ({
  path: `issues/${signature}/fixed`,
  button: "Mark as fixed",
  title: `Mark ${signature} as fixed`,
  effect: "A further crash with this signature pages as a regression. Do this once every node has the fix.",
  values: { order },
  refusals: issueRefusals,
});

/** @type {(issueState: string | null, issue: Issue | undefined, ruleNote: string | null) => import("preact").ComponentChild} */
const knownIssue = (issueState, issue, ruleNote) =>
  issue
    ? [
        h("p", null, issueBadge(issueState), " ", issue.note, issue.link && [" ", webLink(issue.link, issue.link)]),
        h("p", { class: "note" }, issue.standing),
      ]
    : ruleNote && h("p", null, h("span", { class: "note" }, "Known issue: "), ruleNote);

/** @param {Note[]} notes */
export function noteList(notes) {
  /** @param {Note} note */
  const item = ({ kind, by, text, unix_ms: at }) =>
    h("li", null, h("span", { class: "note" }, `${dateTime(at)} `), h("bdi", null, `${by}${ownerChanges[kind] ?? ""}${text ? `: ${text}` : ""}`));
  /** @param {Note[]} some */
  const list = (some) => h("ul", { class: "notes" }, some.map(item));
  const earlier = notes.slice(0, -notesShown);
  return [earlier.length > 0 && h("details", null, h("summary", null, `${earlier.length} earlier`), list(earlier)), notes.length > 0 && list(notes.slice(-notesShown))];
}

/** @param {import("./incident.js").Incident} incident */
export function triagePanel(incident) {
  const { id, notes, known_issue: note, known_issue_state: issueState } = incident;
  const owner = incident.owner ?? "";
  const issue = incident.issue && { ...incident.issue, note: note ?? "", link: incident.known_issue_link ?? "" };
  const signature = issue?.signature ?? incident.signature ?? "";
  if (!mayAct() && !issueState && notes.length === 0) return null;
  return h(
    "div",
    { class: "panel split triage", key: "triage" },
    h("div", null, h("h2", null, owner ? `Notes; taken by ${owner}` : "Notes; nobody has taken it"), knownIssue(issueState, issue, note), noteList(notes)),
    mayAct() &&
      h(
        "div",
        { class: "actions" },
        h(ActionButton, { key: "note", ...noteAction(id) }),
        h(ActionButton, { key: "take", ...takeAction(id, owner) }),
        signature && h(ActionButton, { key: "known", ...knownAction(signature, issue, issueState === "known") }),
        issue && issueState !== "fixed" && h(ActionButton, { key: "fixed", ...fixedAction(issue) }),
      ),
  );
}
