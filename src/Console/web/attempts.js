// Sends operator actions as commands, and follows each by its id until the cluster has its result, whatever page is open by then.
import { inFormTerms } from "./form.js";
import { ApiError, changed, post, read, state, v1 } from "./store.js";

/**
 * @typedef {{ title: string, path: string, values: Record<string, unknown>, labels: Record<string, string>, refusals?: Record<string, string> }} Wanted
 * @typedef {Wanted & { id: string, deadline: string, by: string, state: "waiting" | "unknown" | "done" | "failed", text: string,
 *   wasUnknown?: boolean }} Attempt
 */

const storageKey = "commands";
const lifetimeMs = 20_000;
const followEveryMs = 1000;
const unknownText = "No confirmation arrived, so it may still take effect. The outcome appears here once the cluster has a master.";

/** @type {Set<Attempt>} */
const attempts = new Set();
/** @type {Set<Attempt>} Those for which a request is under way. */
const asking = new Set();

const clusterTime = () => Date.now() - state.skewMs;

/** @param {Attempt} attempt */
const isOpen = (attempt) => attempt.state === "waiting" || attempt.state === "unknown";

/** Those of the user who is signed in, oldest first. */
export const ownAttempts = () => [...attempts].filter((one) => one.by === state.session?.name);

/** @param {Attempt} attempt */
export function dismiss(attempt) {
  attempts.delete(attempt);
  store();
}

/** @type {(attempt: Attempt, state: Attempt["state"], text: string) => void} */
function settle(attempt, next, text) {
  if (attempt.state === next) return;
  Object.assign(attempt, { state: next, text, wasUnknown: attempt.wasUnknown || next === "unknown" });
  state.actionsDone += 1;
  store();
}

function store() {
  changed();
  try {
    sessionStorage.setItem(storageKey, JSON.stringify([...attempts].filter(isOpen)));
  } catch {
    // Without storage, a reload forgets them.
  }
}

/** @type {(attempt: Attempt, result: string, message: string) => void} */
function show(attempt, result, message) {
  const reason = inFormTerms(message, attempt.labels).replace(/\.$/, "");
  if (result === "done") settle(attempt, "done", "Done.");
  else if (result === "unchanged") settle(attempt, "failed", "Nothing changed, because this is so already.");
  else if (result === "refused" || result === "never") settle(attempt, "failed", `Not done: ${reason}.`);
  else if (result === "unknown" || result === "incomplete") settle(attempt, "failed", `Not known: ${reason}.`);
  else settle(attempt, "unknown", unknownText);
}

/** @param {Attempt} attempt Every request for it has the same id, so the cluster does it once. */
async function send(attempt) {
  try {
    show(attempt, await post(attempt.path, attempt.values, attempt), "");
  } catch (error) {
    const { status, code, message, result } = /** @type {ApiError} */ (error);
    // A request that a server or proxy rejects outright has no result. That is final only if no earlier one can have passed.
    const isRefused = status >= 400 && status < 500 && !attempt.wasUnknown;
    show(attempt, result || (isRefused ? "refused" : ""), attempt.refusals?.[code] ?? message);
  }
}

/** @param {Attempt} attempt */
async function follow(attempt) {
  asking.add(attempt);
  try {
    if (attempt.state === "waiting" || clusterTime() < Date.parse(attempt.deadline)) return await send(attempt);
    const { result, message } = await read(v1(`commands/${attempt.id}`, { deadline: attempt.deadline }));
    show(attempt, result, message);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
  } finally {
    asking.delete(attempt);
  }
}

export function followAttempts() {
  try {
    for (const one of JSON.parse(sessionStorage.getItem(storageKey) ?? "[]")) {
      attempts.add({ ...one, state: "unknown", text: unknownText, wasUnknown: true });
    }
  } catch {
    // As in store().
  }
  setInterval(() => ownAttempts().filter((one) => isOpen(one) && !asking.has(one)).forEach(follow), followEveryMs);
}

/**
 * @param {Wanted} request
 * @returns {Attempt | null} Null: the same action still has no result, so this one was not sent.
 */
export function attempt(request) {
  const identity = (/** @type {Wanted} */ one) => JSON.stringify([one.path, one.values]);
  if (ownAttempts().some((one) => isOpen(one) && identity(one) === identity(request))) return null;

  const deadline = new Date(clusterTime() + lifetimeMs).toISOString();
  /** @type {Attempt} */
  const sent = { ...request, id: crypto.randomUUID(), deadline, by: state.session?.name ?? "", state: "waiting", text: "Waiting for the cluster…" };
  attempts.add(sent);
  store();
  follow(sent);
  return sent;
}
