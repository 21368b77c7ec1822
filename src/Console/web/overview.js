import { h } from "./preact.js";
import { badge, dateTime, empty, fact, mark, table, duration } from "./words.js";
import { causeExcerpt, levelOf, sentence } from "./incidents.js";
import { triageFlags } from "./triage.js";
import { label } from "./labels.js";
import { agentSummary } from "./nodes.js";
import { OutOfService } from "./outages.js";
import { problems } from "./problems.js";
import { Reader } from "./reader.js";
import { panicReporting } from "./reporting.js";
import { link } from "./route.js";
import { Site, nodeCard } from "./site.js";
import { isBlind, outage, state, v1 } from "./store.js";

/** @typedef {import("./incident.js").Incident} Incident */
/** @typedef {{ incidents: Incident[] }} IncidentList */

const openShown = 6;
const recentShown = 3;
const recentRead = 10;
const mutesShown = 3;
const failureKinds = ["panic", "silent"];
const urgency = ["Bad", "Weak", "Unknown", "Good"];

/**
 * @template Data
 * @param {string} path
 * @param {(data: Data) => import("preact").ComponentChildren} draw
 * @param {string} [meanwhile]
 */
const section = (path, draw, meanwhile = "Loading…") =>
  h(Reader, {
    path,
    draw: (/** @type {any} */ data, problem) => [problem && h("p", { class: "lead", role: "alert" }, problem), data ? draw(data) : !problem && meanwhile && empty(meanwhile)],
  });

/** @param {Incident} one */
const incidentItem = (one) =>
  h(
    "li",
    { key: one.id },
    mark(levelOf(one)),
    " ",
    h("a", { href: `#/incidents/${one.id}` }, sentence(one)),
    causeExcerpt(one),
    triageFlags(one),
    h("div", { class: "note" }, [dateTime(one.opened_unix_ms), one.downtime_ms && `back after ${duration(one.downtime_ms)}`].filter(Boolean).join(", ")),
  );

/** @param {Incident[]} incidents Some may be there twice. */
function openList(incidents) {
  const distinct = [...new Map(incidents.map((one) => [one.id, one])).values()];
  const shown = distinct.sort((a, b) => urgency.indexOf(levelOf(a)) - urgency.indexOf(levelOf(b)) || b.id - a.id).slice(0, openShown);
  if (!shown.length) return empty(outage() || isBlind() ? "Unknown. None was open when the cluster last answered." : "None.");
  const unlisted = shown.length === openShown ? state.overview.openIncidents - openShown : 0;
  return h("ul", { class: "open" }, shown.map(incidentItem), unlisted > 0 && h("li", null, h("a", { href: link("incidents", { state: "open" }) }, `and ${unlisted} more`)));
}

/** Failures are read on their own, so that many newer shutdowns cannot hide one. */
function openIncidents() {
  const query = { state: "open", count: openShown };
  /** @param {IncidentList} newest */
  const draw = (newest) =>
    newest.incidents.length < openShown
      ? openList(newest.incidents)
      : section(v1("incidents", { ...query, kind: failureKinds }), (/** @type {IncidentList} */ failures) => openList([...failures.incidents, ...newest.incidents]));
  return [h("h2", null, "Open incidents"), section(v1("incidents", query), draw)];
}

/** @param {IncidentList} list */
function recentList({ incidents }) {
  const recent = incidents.filter((one) => !one.drill);
  const more = recent.length > recentShown || incidents.length === recentRead;
  return (
    (recent.length > 0 || more) && [
      h("h2", null, "Earlier failures, last 24 hours"),
      h("ul", { class: "open" }, recent.slice(0, recentShown).map(incidentItem), more && h("li", null, h("a", { href: "#/incidents" }, "All incidents"))),
    ]
  );
}

/** A crashed node is often back before anybody looks. */
const recentFailures = () => section(v1("incidents", { state: "closed", kind: failureKinds, since: "24h", count: recentRead }), recentList, "");

/** @param {{ level: string, fix: string, parts: { text: string, link: string | null }[] }} headline */
const headlineOf = ({ level, fix, parts }) =>
  h(
    "p",
    { class: `headline ${level.toLowerCase()}` },
    mark(level),
    parts.map((part) => [" ", part.link ? h("a", { href: part.link }, part.text) : part.text]),
    fix && h("span", { class: "fix" }, h("strong", null, "What to do: "), fix),
  );

const serversAndAgents = () => [
  h("h2", null, "Servers"),
  section(v1("nodes", { role: "server" }), (/** @type {import("./nodes.js").Page} */ page) => h("ul", { class: "nodes" }, page.nodes.map(nodeCard))),
  h("h2", null, "Agents"),
  section(v1("health"), (/** @type {{ agents?: import("./nodes.js").Agents }} */ { agents }) => agents && agentSummary(agents)),
];

/**
 * @param {{ id: number, subject: string, untilUnixMs: number, by: string, why: string }[]} all
 * @param {number} count Including those that are not listed.
 */
function mutes(all, count = all.length) {
  const items = all
    .slice(0, mutesShown)
    .map((one) =>
      h("li", { key: one.id }, mark("Unknown"), ` Muted: ${one.subject} until ${dateTime(one.untilUnixMs)} (${[one.by, one.why].filter(Boolean).join(": ")})`),
    );
  const more = count > mutesShown && h("li", { class: "note" }, `and ${count - mutesShown} more; see rasctl mute list`);
  return all.length > 0 && h("ul", { class: "problems", "aria-label": "Mutes and maintenance" }, items, more);
}

export function Overview() {
  const o = state.overview;
  const quorum = o.quorum.canLose < 0 ? "Bad" : o.quorum.canLose === 0 ? "Weak" : "Good";
  const voters = `${o.quorum.live} of ${o.quorum.voters} voters available`;
  const notes = [
    problems(o.problems),
    mutes(o.mutes, o.muteCount),
    o.otherVersions && h("p", { class: "versions" }, badge("Weak", o.otherVersions)),
    o.clockDifferences && h("p", { class: "versions" }, badge("Weak", o.clockDifferences)),
  ];
  return [
    h("h1", null, "Overview"),
    !isBlind() && headlineOf(o.headline),
    h(Site, { first: [openIncidents(), notes.some(Boolean) && h("h2", null, "Warnings and mutes"), notes], last: recentFailures() }),
    h(OutOfService, null),
    h("h2", null, "Cluster"),
    h(
      "dl",
      { class: "facts" },
      fact("Master", o.master ?? "none", `term ${o.term}`),
      fact("Quorum", badge(quorum, o.quorum.words), o.quorum.majority ? voters : "any node can be master"),
      fact("Open incidents", o.openIncidents),
      fact(
        "Ledger",
        o.storageTrouble ? badge("Bad", "cannot write") : `entry ${o.commitIndex}`,
        o.outbox ? `pending reports: ${o.outbox}` : "no pending reports",
      ),
    ),
    o.coverage && serversAndAgents(),
    h("h2", null, o.coverage ? "Panic reporting on servers" : "Panic reporting"),
    panicReporting(o.members),
    h("h2", null, "Handlers"),
    o.handlers.length
      ? table(
          "Programs that react to incidents",
          ["Name", "Kinds", "Deadline", "Ack waits for it"],
          o.handlers.map((one) =>
            h(
              "tr",
              { key: one.name, class: "stacking" },
              h("td", null, one.name),
              h("td", null, one.kinds.map((kind) => label(kind)).join(", ")),
              h("td", null, duration(one.deadlineMs)),
              h("td", null, one.required ? "yes" : "no"),
            ),
          ),
        )
      : empty("No handlers are registered. Incidents are acked as soon as they are recorded."),
  ];
}
