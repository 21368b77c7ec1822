import { h, render } from "./preact.js";
import { byMaster, changed, connect, onChange, state, watchSession } from "./store.js";
import { Overview } from "./overview.js";
import { Fleet, hasFleet } from "./fleet.js";
import { Links } from "./links.js";
import { Incident } from "./incident.js";
import { Incidents } from "./incidents.js";
import { NodeOrList } from "./node.js";
import { Readiness } from "./readiness.js";
import { Audit } from "./audit.js";
import { Elections, Topology } from "./records.js";
import { pathParts } from "./route.js";
import { Serial } from "./serial.js";
import { sessionControls } from "./session.js";
import { Trends } from "./trends.js";
import { time, duration } from "./words.js";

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
  ["audit", "Audit", Audit, "audit"],
  ["fleet", "Fleet", Fleet, "overview"],
];

// Older than this is said loudly: the stream tells its age every second.
const staleAfter = 3000;

const root = document.getElementById("page");

function place() {
  const [page = "", number] = pathParts();
  return { page, id: Number.parseInt(number, 10) };
}

function age() {
  if (!state.age) return { stale: true, text: state.trouble || "Connecting…" };
  const ago = performance.now() - state.heardAt;
  const stale = ago > staleAfter;
  const master =
    state.age.masterHeardMs === null
      ? "no master"
      : `master ${state.age.master} seen ${duration(state.age.masterHeardMs)} earlier`;
  const skew = Math.abs(state.skewMs) > 5000 ? `; this browser's clock is ${duration(Math.abs(state.skewMs))} off` : "";
  const ahead = state.age.aheadOfMasterMs ?? 0;
  const clock = ahead
    ? `; times use the master's clock, ${state.age.node} is ${duration(Math.abs(ahead))} ${ahead > 0 ? "ahead" : "behind"}`
    : "";
  return {
    stale,
    text:
      `as of ${time(byMaster(state.age.unixMs))}, ${Math.floor(ago / 1000)} s ago, from ${state.age.node}; ${master}${clock}${skew}` +
      (stale && state.trouble ? `; ${state.trouble}, reconnecting` : ""),
  };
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

function Page() {
  const { page, id } = place();
  const found = pages.find(([path]) => path === page) ?? pages[0];
  const { stale, text } = age();
  const open = state.overview?.openIncidents ?? 0;
  const name = state.overview?.cluster ?? "ClusterRas";
  document.title = `${open ? `(${open}) ` : ""}${found[1]} · ${name}`;
  const isThere = state[found[3]];
  return [
    h("a", { class: "skip", href: "#main" , onclick: (event) => { event.preventDefault(); document.getElementById("main").focus(); } }, "Skip to content"),
    h(
      "header",
      null,
      h("span", { class: "cluster" }, h("img", { src: "icon.svg", alt: "", width: 22, height: 22 }), name),
      h(
        "nav",
        { "aria-label": "Pages" },
        pages.filter(([path]) => path !== "fleet" || hasFleet()).map(([path, title]) =>
          h(
            "a",
            { key: path, href: `#/${path}`, "aria-current": path === found[0] ? "page" : null },
            title,
            path === "incidents" && open > 0 && h("span", { class: "count" }, open),
          ),
        ),
      ),
      state.session && sessionControls(state.session),
      h("button", { type: "button", class: "theme", onclick: toggleTheme, "aria-label": "Toggle dark mode" }, "◐"),
    ),
    h(
      "section",
      { "aria-label": "Connection status" },
      h("p", { class: stale ? "age stale" : "age", id: "age", role: stale ? "alert" : null }, text),
    ),
    h(
      "main",
      { id: "main", tabindex: -1 },
      !isThere
        ? h("p", { class: "wait" }, "Loading…")
        : found[0] === "incidents" && id > 0
          ? Incident({ id })
          : found[2](),
    ),
  ];
}

function draw() {
  render(Page(), root);
}

root.replaceChildren();
onChange(draw);
addEventListener("hashchange", () => {
  changed();
  scrollTo(0, 0);
});
// The age grows also when nothing comes.
setInterval(draw, 500);
draw();
watchSession();
connect();
