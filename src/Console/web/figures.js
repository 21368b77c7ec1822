// The statistics of /api/v1/stats, as the Trends and node pages show them.
import { dateTime, duration, fact } from "./words.js";

/** @typedef {{ failures: number, node_days: number, failures_per_node_day: number | null }} Rated */
/** @typedef {Rated & { downtime_ms: number, availability: number | null }} Timed */
/**
 * @typedef {Rated & { name: string | null, nodes: number, failed_nodes: number, worst_node: string | null, worst_node_failures: number,
 *   first_seen_unix_ms: number, outlier: boolean, interval_failures: number[] }} Group
 */
/**
 * @typedef {{ signature: string, cause: string | null, failures: number, nodes: number, first_seen_unix_ms: number,
 *   last_seen_unix_ms: number, last_incident: number | null, known_issue: string | null, known_issue_link: string | null,
 *   known_issue_state: string | null }} Signature
 */
/**
 * @typedef {Timed & { server: string, from_unix_ms: number, until_unix_ms: number, history_from_unix_ms: number | null, warnings: string[],
 *   node_count: number, failed_nodes: number, panics: number, lost_jobs?: number, planned: number, interruptions: number, recovered: number,
 *   recovery_median_ms: number | null, recovery_p90_ms: number | null, interval_ms: number, intervals: (Timed & { start_unix_ms: number })[],
 *   nodes: (Timed & { name: string, last_failure_unix_ms: number, outlier: boolean })[], kernels: Group[], models: Group[],
 *   signatures: Signature[], in_service?: number | null, outage_count: number, lost_node_hours: number, repair_median_ms: number | null,
 *   outages_by: string | null, outages?: OutageRow[] }} Stats
 */

/**
 * @typedef {{ name: string | null, outages: number, lost_node_hours: number, in_service: number | null, repair_median_ms: number | null,
 *   jobs_hours: number, reboot_hours: number, test_hours: number, budget_hours: number, person_hours: number }} OutageRow
 */

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const small = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** @param {number | null} value */
export const number = (value) => (value === null ? "–" : (value >= 100 ? whole : small).format(value));

/** @type {(count: number, noun: string) => string} */
export const counted = (count, noun) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;

/** @param {number | null} share Rounded down, so that only no downtime at all shows as 100%. */
export const percent = (share) => (share === null ? "–" : `${Math.floor(share * 100_000) / 1000}%`);

/** @param {number | null} unixMs */
export const minute = (unixMs) => dateTime(unixMs).slice(0, -3) || "–";

/** @param {number | null} ms */
export function span(ms) {
  if (ms === null) return "–";
  const hours = ms / 3_600_000;
  return hours < 1 ? duration(ms) : hours < 48 ? `${hours.toFixed(1)} h` : counted(hours / 24, "day");
}

/** @param {Rated} row */
export const nodeDays = ({ node_days: days }) => (days > 0 && days < 0.01 ? "< 0.01" : number(days));

/** @param {Stats} stats */
export const mainFacts = (stats) => [
  stats.in_service !== undefined && fact("In service", percent(stats.in_service), `${counted(stats.outage_count, "outage")}, ${counted(stats.lost_node_hours, "node-hour")} lost`),
  fact("Failures", number(stats.failures), `${counted(stats.panics, "panic")}, ${number(stats.failures - stats.panics)} unresponsive`),
  stats.node_days < 1
    ? fact("Failures per node-day", "–", "under one node-day so far")
    : fact("Failures per node-day", number(stats.failures_per_node_day), `in ${counted(stats.node_days, "node-day")}`),
  fact("Kernel uptime", percent(stats.availability), stats.downtime_ms ? `${span(stats.downtime_ms)} of downtime` : "no downtime"),
  fact(
    "Median time to recover",
    span(stats.recovery_median_ms),
    stats.failures > 0 &&
      `${stats.recovered ? `p90 ${span(stats.recovery_p90_ms)}; ` : ""}${number(stats.recovered)} of ${number(stats.failures)} recovered`,
  ),
  ...(stats.lost_jobs ? [fact("Lost jobs", number(stats.lost_jobs), "jobs or pods that were on the failed nodes")] : []),
];
