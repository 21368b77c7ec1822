import { Fragment, h, render } from "./preact.js";
import { changed, isBlind, onChange, outage, start, state } from "./store.js";
import { followAttempts } from "./attempts.js";
import { actionDialog, outcomes } from "./dialog.js";
import { Overview } from "./overview.js";
import { Fleet, hasFleet } from "./fleet.js";
import { Links } from "./links.js";
import { Incident } from "./incident.js";
import { Incidents } from "./incidents.js";
import { Issues } from "./issues.js";
import { NodeOrList } from "./node.js";
import { Outages } from "./outages.js";
import { Pending } from "./pending.js";
import { afterDraw, beforeDraw, keepPositions } from "./position.js";
import { Readiness } from "./readiness.js";
import { Audit } from "./audit.js";
import { Elections, Topology } from "./records.js";
import { pathParts } from "./route.js";
import { Serial } from "./serial.js";
import { sessionControls, signInPage } from "./session.js";
import { ageLine, banner, warning } from "./status.js";
import { Trends } from "./trends.js";

const pages = [
  ["", "Overview", Overview, "overview"],
  ["incidents", "Incidents", Incidents, "overview"],
  ["nodes", "Nodes", NodeOrList, "overview"],
  ["trends", "Trends", Trends, "overview"],
  ["readiness", "Readiness", Readiness, "overview"],
  ["links", "Links", Links, "links"],
  ["serial", "Serial", Serial, "overview"],
  ["elections", "Elections", Elections, "elections"],
  ["topology", "Topology", Topology, "topology"],
  ["audit", "Audit", Audit, "overview"],
  ["fleet", "Fleet", Fleet, "overview"],
];

const root = document.getElementById("page");

/** The entry of `pages` that the address names, and what draws it. */
function place() {
  const [path = "", number] = pathParts();
  const [section, title, draw, part] = pages.find(([one]) => one === (path === "issues" ? "incidents" : path === "out" ? "nodes" : path)) ?? pages[0];
  const id = Number.parseInt(number, 10);
  if (path === "out") return { section, part, title: "Out of service", draw: () => h(Outages, null) };
  if (path === "issues") return { section, part, title: "Known issues", draw: () => h(Issues, null) };
  if (path === "incidents" && id > 0) return { section, part, title, draw: () => h(Incident, { key: id, id }) };
  return { section, part, title, draw };
}

function toggleTheme() {
  const now = document.documentElement.dataset.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  const other = now === "dark" ? "light" : "dark";
  document.documentElement.dataset.theme = other;
  try {
    localStorage.setItem("theme", other);
  } catch {
    // Not remembered, then.
  }
}

function header(name, section, open) {
  return h(
    "header",
    null,
    h("span", { class: "cluster" }, h("img", { src: "icon.svg", alt: "", width: 22, height: 22 }), name),
    h(
      "nav",
      { "aria-label": "Pages" },
      pages.filter(([path]) => path !== "fleet" || hasFleet()).map(([path, title]) =>
        h(
          "a",
          { key: path, href: `#/${path}`, "aria-current": path === section ? "page" : null },
          title,
          path === "incidents" && open > 0 && h("span", { class: "count" }, open),
        ),
      ),
    ),
    state.session && sessionControls(state.session),
    h("button", { type: "button", class: "theme", onclick: toggleTheme, "aria-label": "Toggle dark mode" }, "◐"),
  );
}

/** @param {string} key Another key draws the page afresh. */
function frame(key) {
  if (state.signedOut) {
    document.title = "Sign in · ClusterRas";
    return signInPage(state.signedOut);
  }
  const { section, title, draw, part } = place();
  const warned = warning();
  const open = state.overview?.openIncidents ?? 0;
  const name = state.overview?.cluster ?? "ClusterRas";
  document.title = `${warned ? `${warned.title} · ` : ""}${open && !isBlind() ? `(${open}) ` : ""}${title} · ${name}`;
  return [
    h("a", { class: "skip", href: "#main" , onclick: (event) => { event.preventDefault(); document.getElementById("main").focus(); } }, "Skip to content"),
    h("div", { class: "top" }, header(name, section, open), h("section", { class: "notices", "aria-label": "Notices" }, warned && banner(warned), outcomes())),
    h("section", { "aria-label": "Connection status" }, ageLine()),
    h(
      "main",
      { id: "main", tabindex: -1, class: isBlind() ? "blind" : null },
      outage() && h(Pending, null),
      state[part] ? h(Fragment, { key }, draw()) : h("p", { class: "wait" }, "Loading…"),
    ),
    actionDialog(),
  ];
}

function draw() {
  render(frame(beforeDraw()), root);
  afterDraw(state[place().part] !== null);
}

root.replaceChildren();
keepPositions();
onChange(draw);
addEventListener("hashchange", draw);
addEventListener("popstate", changed);
document.addEventListener("visibilitychange", changed);
// The age grows also when nothing comes.
setInterval(draw, 500);
draw();
followAttempts();
start();
