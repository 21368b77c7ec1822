// How far the page can be trusted: the banner, and the line that names the serving server.
import { h } from "./preact.js";
import { isOutdated } from "./polled.js";
import { byMaster, home, isBlind, state } from "./store.js";
import { dateTime, duration, mark, time } from "./words.js";

/** @returns {{ level: string, title: string, text: string } | null} Null: the page is current. */
export function warning() {
  if (isBlind()) {
    const shown = state.age ? ` This page shows the state of ${dateTime(byMaster(state.age.unixMs))}.` : "";
    const cause = Object.values(state.refusals).find(Boolean)?.replace(/\.$/, "") ?? "no server answers, so the cluster may be down";
    return { level: "Bad", title: "Unknown", text: `Unknown: ${cause}.${shown}` };
  }
  if (state.age?.outage) return { level: "Bad", ...state.age.outage };
  return isOutdated() ? { level: "Weak", title: "Not current", text: "Not current: part of this page cannot be updated." } : null;
}

/** @param {{ level: string, text: string }} warning */
export const banner = ({ level, text }) => h("p", { id: "banner", class: level.toLowerCase(), role: "alert" }, mark(level), " ", text);

/** @param {import("./store.js").Age} age */
function ageText({ node, unixMs, master, masterHeardMs, aheadOfMasterMs: ahead }) {
  return [
    `as of ${time(byMaster(unixMs))}, ${Math.floor((performance.now() - state.heardAt) / 1000)} s ago, from ${node}`,
    masterHeardMs === null ? "no master" : `master ${master} seen ${duration(masterHeardMs)} earlier`,
    ahead && `times use the master's clock, ${node} is ${duration(Math.abs(ahead))} ${ahead > 0 ? "ahead" : "behind"}`,
    Math.abs(state.skewMs) > 5000 && `this browser's clock is ${duration(Math.abs(state.skewMs))} off`,
    isBlind() && state.trouble && `${state.trouble}, reconnecting`,
  ]
    .filter(Boolean)
    .join("; ");
}

export function ageLine() {
  const { age, source } = state;
  const isStale = !age || isBlind();
  return h(
    "p",
    { id: "age", class: isStale ? "age stale" : "age" },
    age ? ageText(age) : state.trouble || "Connecting…",
    // A reload would go back to the server in the address bar.
    !isStale && source !== home && ["; ", h("a", { href: `${source}/${location.hash}` }, `open this page on ${age?.node}`)],
  );
}
