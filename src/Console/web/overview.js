import { h } from "./preact.js";
import { badge, dateTime, empty, fact, mark, table, duration } from "./words.js";
import { causeExcerpt, levelOf } from "./incidents.js";
import { label } from "./labels.js";
import { agentSummary } from "./nodes.js";
import { problems } from "./problems.js";
import { panicReporting } from "./reporting.js";
import { Site, nodeCard } from "./site.js";
import { allIncidents, state } from "./store.js";

const openShown = 6;
const recentShown = 3;
const mutesShown = 3;
const recentMs = 86_400_000;
const urgency = ["Bad", "Weak", "Unknown"];

/** @param {import("./incident.js").Summary} one */
const incidentItem = (one) =>
  h(
    "li",
    { key: one.id },
    mark(levelOf(one)),
    " ",
    h("a", { href: `#/incidents/${one.id}` }, one.sentence),
    causeExcerpt(one),
    h("div", { class: "note" }, [dateTime(one.openedUnixMs), one.downtimeMs && `back after ${duration(one.downtimeMs)}`].filter(Boolean).join(", ")),
  );

function openIncidents() {
  const open = allIncidents().filter((one) => one.open);
  const shown = open.sort((a, b) => urgency.indexOf(levelOf(a)) - urgency.indexOf(levelOf(b))).slice(0, openShown);
  // The page holds only the newest incidents of agents.
  const unlisted = (state.overview.agents ? state.overview.openIncidents : open.length) - shown.length;
  return [
    h("h2", null, "Open incidents"),
    shown.length || unlisted > 0
      ? h("ul", { class: "open" }, shown.map(incidentItem), unlisted > 0 && h("li", null, h("a", { href: "#/incidents" }, `and ${unlisted} more`)))
      : empty("None."),
  ];
}

/** A crashed node is often back before anybody looks. */
function recentFailures() {
  const since = Date.now() - state.skewMs - recentMs;
  const recent = allIncidents().filter((one) => !one.open && !one.drill && ["panic", "silence"].includes(one.kind) && one.openedUnixMs > since);
  return (
    recent.length > 0 && [
      h("h2", null, "Earlier failures, last 24 hours"),
      h(
        "ul",
        { class: "open" },
        recent.slice(0, recentShown).map(incidentItem),
        recent.length > recentShown && h("li", null, h("a", { href: "#/incidents" }, "and more")),
      ),
    ]
  );
}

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
  return [
    h("h1", null, "Overview"),
    h(
      "p",
      { class: `headline ${o.headline.level.toLowerCase()}` },
      mark(o.headline.level),
      " ",
      o.headline.text,
      o.headline.fix && h("span", { class: "fix" }, h("strong", null, "What to do: "), o.headline.fix),
    ),
    o.agents?.coverage && h("p", { class: "lead coverage" }, h("strong", null, "Coverage: "), o.agents.coverage),
    problems(o.problems),
    mutes(o.mutes, o.muteCount),
    o.otherVersions && h("p", { class: "versions" }, badge("Weak", o.otherVersions)),
    o.clockDifferences && h("p", { class: "versions" }, badge("Weak", o.clockDifferences)),
    h(Site, { members: o.members, hasAgents: Boolean(o.agents), open: openIncidents(), recent: recentFailures() }),
    h("h2", null, "Cluster"),
    h(
      "dl",
      { class: "facts" },
      fact("Master", o.master ?? "none", `term ${o.term}`),
      fact("Quorum", badge(quorum, o.quorum.words), o.quorum.majority ? voters : "any node can be master"),
      fact("Open incidents", o.openIncidents, `${o.incidentsHeld} in the archive`),
      fact(
        "Ledger",
        o.storageTrouble ? badge("Bad", "cannot write") : `entry ${o.commitIndex}`,
        o.outbox ? `pending reports: ${o.outbox}` : "no pending reports",
      ),
    ),
    o.agents && [
      h("h2", null, "Servers"),
      h("ul", { class: "nodes" }, o.members.map((one) => nodeCard(one))),
      h("h2", null, "Agents"),
      agentSummary(o.agents),
    ],
    h("h2", null, o.agents ? "Panic reporting on servers" : "Panic reporting"),
    panicReporting(o.members),
    h("h2", null, "Handlers"),
    o.handlers.length
      ? table(
          "Programs that react to incidents",
          ["Name", "Kinds", "Deadline", "Ack waits for it"],
          o.handlers.map((one) =>
            h(
              "tr",
              { key: one.name },
              h("td", null, one.name),
              h("td", null, one.kinds.map(label).join(", ")),
              h("td", null, duration(one.deadlineMs)),
              h("td", null, one.required ? "yes" : "no"),
            ),
          ),
        )
      : empty("No handlers are registered. Incidents are acked as soon as they are recorded."),
  ];
}
