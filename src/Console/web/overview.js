import { h } from "./preact.js";
import { badge, empty, mark, table, duration } from "./words.js";
import { label } from "./labels.js";
import { agentSummary } from "./nodes.js";
import { problems } from "./problems.js";
import { panicReporting } from "./reporting.js";
import { state } from "./store.js";

const railMarks = { heard: "Good", itself: "Good", "not heard": "Bad", refused: "Bad", never: "Unknown" };

function member(one) {
  const roles = [one.master && "master", one.voter && "voter"].filter(Boolean);
  const inside = [
    h("span", { class: "name" }, one.name),
    h("span", { class: "state" }, mark(one.level), " ", one.label ?? label(one.state)),
    h("span", { class: "roles" }, roles.join(" · ") || "\u00a0"),
    h(
      "span",
      { class: "rails" },
      one.rails.map((rail, die) =>
        h("span", { class: "rail", title: `DIE ${die}: ${label(rail)}` }, mark(railMarks[rail] ?? "Unknown"), ` DIE ${die}`),
      ),
    ),
  ];
  const kind = `node ${one.level.toLowerCase()}${one.master ? " master" : ""}`;
  return h(
    "li",
    { key: one.id },
    one.openIncident
      ? h("a", { class: kind, href: `#/incidents/${one.openIncident}` }, inside)
      : h("div", { class: kind }, inside),
  );
}

const fact = (name, value, note) =>
  h("div", { class: "fact" }, h("dt", null, name), h("dd", null, value), h("dd", { class: "note" }, note || "\u00a0"));

export function Overview() {
  const o = state.overview;
  const open = [...state.incidents.values()].filter((one) => one.open).reverse();
  // The page holds only the newest incidents of agents.
  const unlisted = (o.agents ? o.openIncidents : open.length) - Math.min(open.length, 12);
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
    problems(o.problems),
    o.otherVersions && h("p", { class: "versions" }, badge("Weak", o.otherVersions)),
    o.clockDifferences && h("p", { class: "versions" }, badge("Weak", o.clockDifferences)),
    h(
      "dl",
      { class: "facts" },
      fact("Master", o.master ?? "none", `term ${o.term}`),
      fact("Quorum", badge(quorum, o.quorum.words), o.quorum.majority ? voters : "any node can be master"),
      fact("Open incidents", o.openIncidents, `${o.incidentsHeld} in the ledger`),
      fact(
        "Ledger",
        o.storageTrouble ? badge("Bad", "cannot write") : `entry ${o.commitIndex}`,
        o.outbox ? `pending reports: ${o.outbox}` : "no pending reports",
      ),
    ),
    h("h2", null, o.agents ? "Servers" : "Nodes"),
    h("ul", { class: "nodes" }, o.members.map(member)),
    o.agents && [h("h2", null, "Agents"), agentSummary(o.agents)],
    h("h2", null, "Open incidents"),
    open.length || unlisted > 0
      ? h(
          "ul",
          { class: "open" },
          open.slice(0, 12).map((one) =>
            h(
              "li",
              { key: one.id },
              mark(one.level),
              " ",
              h("a", { href: `#/incidents/${one.id}` }, one.sentence),
              one.drill ? " (drill)" : "",
              one.message && h("code", { class: "excerpt", title: one.message }, one.message),
            ),
          ),
          unlisted > 0 && h("li", null, h("a", { href: "#/incidents" }, `and ${unlisted} more`)),
        )
      : empty("None."),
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
