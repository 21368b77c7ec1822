// What the page knows of the cluster, and its requests, which go to whichever server answers. No drawing here.
import { readEvents, shareStream } from "./stream.js";
import { currentTicket, onTicketChange, setTicket } from "./ticket.js";

// The stream tells its age every second.
const blindAfter = 3000;
const quietMax = 4000;
const answerWithin = 1500;
const answerWithinMax = 10_000;
const lookEvery = 1000;
const sessionEvery = 60_000;

/** The page's own directory, which a reverse proxy may put under any path. */
export const home = location.origin + location.pathname.replace(/\/[^/]*$/, "");

/**
 * AgeView in View/Models.cs.
 * @typedef {{ node: string, unixMs: number, master: string | null, masterHeardMs: number | null, aheadOfMasterMs: number | null,
 *   outage: { title: string, text: string } | null }} Age
 */

export const state = {
  /** @type {import("./session.js").Session | null} On a secured cluster. */
  session: null,
  /** @type {import("./session.js").SignedOut | null} Set while the page asks for a sign-in. */
  signedOut: null,
  /** @type {any} */
  overview: null,
  /** @type {any} */
  links: null,
  /** @type {any} */
  elections: null,
  /** @type {any} */
  topology: null,
  /** @type {Age | null} */
  age: null,
  actionsDone: 0, // counts the operator actions of this page
  heardAt: 0, // performance.now() of the last age
  connected: false,
  source: home,
  trouble: "",
  /** @type {Record<string, string>} By origin: why a server that runs has refused the last request for the stream. */
  refusals: {},
  skewMs: 0, // this browser's clock minus the master's, or the node's where no master is known
};

/** No server answers. A hidden tab's timers are slowed, so only a failure counts there. */
export function isBlind() {
  if (!state.age) return state.trouble !== "";
  return performance.now() - state.heardAt > blindAfter && !(document.hidden && state.connected);
}

/** Why the serving server's ledger may be out of date; empty: it is current. */
export const outage = () => state.age?.outage?.text ?? "";

/** @type {Set<() => void>} */
const listeners = new Set();
let scheduled = false;

/** @param {() => void} listener */
export function onChange(listener) {
  listeners.add(listener);
}

export function changed() {
  // Many parts come together: one drawing for all of them. A tab that nobody sees is given no frame.
  if (scheduled) return;
  scheduled = true;
  const draw = () => {
    if (!scheduled) return;
    scheduled = false;
    for (const listener of listeners) listener();
  };
  setTimeout(draw, 200);
  if (!document.hidden) requestAnimationFrame(draw);
}

let addresses = [home];
let at = 0;
/** @type {AbortController | null} */
let stream = null;
let isStreaming = true;
let lastEventId = "";
let watchdog = 0;
let retry = 0;
/** @type {string | null} Where a login proxy ends its session. Its own refusals do not say. */
let proxyPath = null;
let signIns = 0; // Counts changes of the user, so that late answers to an earlier one are ignored.
let round = 0;
let failover = new AbortController(); // Ends the requests to a server that the page has left.

function disconnect() {
  stream?.abort();
  stream = null;
  clearTimeout(watchdog);
  clearTimeout(retry);
}

// After a node falls silent the next address of the last list is tried at once; after a whole round, each second.
function next(why, isRefusal = false) {
  disconnect();
  state.refusals[addresses[at]] = isRefusal ? why : "";
  state.connected = false;
  state.trouble = why;
  at = (at + 1) % addresses.length;
  round += 1;
  changed();
  retry = setTimeout(connect, round % addresses.length === 0 ? 1000 : 0);
}

function guard(limit, why) {
  clearTimeout(watchdog);
  watchdog = setTimeout(() => next(why), limit);
}

/** @returns {string[]} The consoles to ask, the one that answered last first. */
export const consoles = () => [...new Set([state.source, ...addresses])];

/**
 * Drops all that the page knows of the cluster, and asks for a sign-in.
 * @param {string} message
 */
export function leave(message) {
  signIns += 1;
  disconnect();
  lastEventId = "";
  Object.assign(state, { session: null, overview: null, links: null, elections: null, topology: null, age: null, connected: false, trouble: "", refusals: {} });
  state.signedOut = { message, proxyPath };
  changed();
}

/** Starts again, as whoever is signed in now. */
export function resume() {
  leave("");
  state.signedOut = null;
  connect();
}

/** A request that has failed. */
export class ApiError extends Error {
  /**
   * @param {string} message
   * @param {number} status 0: no answer arrived.
   * @param {string} [code] The API's word for it, such as "replaced".
   * @param {string} [result] Of a command, such as "refused".
   */
  constructor(message, status, code = "", result = "") {
    super(message);
    this.status = status;
    this.code = code;
    this.result = result;
  }
}

/**
 * What a refusal says. A proxy's page of HTML says nothing.
 * @param {Response} answer
 * @returns {Promise<{ error?: string, message?: string }>}
 */
export async function refusalOf(answer) {
  const type = answer.headers.get("Content-Type") ?? "";
  if (type.startsWith("application/json")) return answer.json().catch(() => ({}));
  return type.startsWith("text/plain") ? { message: (await answer.text()).trim() } : {};
}

/**
 * A request to the API as the signed-in user. Status 401 leads to the sign-in form.
 * @param {string} base
 * @param {string} path
 * @param {RequestInit} init
 */
async function send(base, path, init) {
  const [ticket, signIn] = [currentTicket(), signIns];
  const headers = { ...init.headers, ...(ticket && { Authorization: `Session ${ticket}` }) };
  // The server refuses to act under another name than the one that this tab shows.
  if (init.method === "POST") headers["Clusterras-As"] = encodeURIComponent(state.session?.name ?? "");
  const answer = await fetch(`${base}/api/${path}`, { cache: "no-store", ...init, headers });
  proxyPath = answer.headers.get("Clusterras-Sign-Out") ?? proxyPath;
  if (answer.status === 403 && init.method === "POST") checkSession();
  if (answer.status === 401) {
    const { message } = await refusalOf(answer.clone());
    if (signIn === signIns && !state.signedOut) {
      if (ticket) setTicket(null);
      leave(ticket || proxyPath ? `You are not signed in: ${message || "the session has ended"}.` : "");
    }
  }
  return answer;
}

/** @type {(timeoutMs: number, stop?: AbortSignal) => AbortSignal} */
const within = (timeoutMs, stop) => AbortSignal.any([AbortSignal.timeout(timeoutMs), failover.signal, ...(stop ? [stop] : [])]);

/**
 * Asks the serving server, and asks again if the page fails over meanwhile.
 * @param {string} path Below /api.
 * @param {number} [timeoutMs]
 * @param {AbortSignal} [stop]
 * @returns {Promise<Response>}
 */
export async function get(path, timeoutMs = 10_000, stop = undefined) {
  for (;;) {
    const source = state.source;
    try {
      return await send(source, path, { signal: within(timeoutMs, stop) });
    } catch (error) {
      if (source === state.source || stop?.aborted) throw error;
    }
  }
}

/**
 * @param {Promise<Response>} request
 * @returns {Promise<string>}
 * @throws {ApiError}
 */
async function textOf(request) {
  try {
    const answer = await request;
    if (answer.ok) return await answer.text();
    const { error, message } = await refusalOf(answer);
    throw new ApiError(message || `${hostOf(state.source)} returned HTTP ${answer.status}`, answer.status, error, answer.headers.get("Command-Result") ?? "");
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(`${hostOf(state.source)} does not answer`, 0);
  }
}

/** @type {(path: string, timeoutMs?: number, stop?: AbortSignal) => Promise<string>} Throws an ApiError. */
export const readText = (path, timeoutMs, stop) => textOf(get(path, timeoutMs, stop));

/** @type {(path: string, timeoutMs?: number) => Promise<any>} Throws an ApiError. */
export const read = async (path, timeoutMs) => JSON.parse(await readText(path, timeoutMs));

/** @typedef {string | number | boolean | null | undefined} Value */

/**
 * A path with a query. Empty values are left out, and an array repeats its name.
 * @param {string} path
 * @param {Record<string, Value | Value[]>} [query]
 */
export function withQuery(path, query = {}) {
  const pairs = Object.entries(query).flatMap(([name, values]) => [values].flat().map((value) => [name, value === false ? "" : String(value ?? "").trim()]));
  const text = new URLSearchParams(pairs.filter(([, value]) => value)).toString();
  return text ? `${path}?${text}` : path;
}

/** @type {typeof withQuery} A path of the HTTP API. */
export const v1 = (path, query) => withQuery(`v1/${path}`, query);

/**
 * Sends a command to the serving server, once.
 * @param {string} path Below /api/v1.
 * @param {Record<string, unknown>} values Those that are empty are left out.
 * @param {{ id: string, deadline: string }} command
 * @returns {Promise<string>} Its result: "done" or "unchanged".
 * @throws {ApiError}
 */
export async function post(path, values, { id, deadline }) {
  const body = JSON.stringify(Object.fromEntries(Object.entries(values).filter(([, value]) => String(value ?? "").trim())));
  const headers = { "Content-Type": "application/json", "Idempotency-Key": id, "Command-Deadline": deadline };
  // The server gives up after 30 s.
  const request = send(state.source, `v1/${path}`, { method: "POST", headers, body, signal: within(35_000) });
  await textOf(request);
  return (await request).headers.get("Command-Result") ?? "done";
}

async function checkSession() {
  const signIn = signIns;
  try {
    const answer = await get(v1("session"));
    const session = answer.ok && { ...(await answer.json()), proxyPath };
    if (session && signIn === signIns) state.session = session;
    changed();
  } catch {
    // The node is unreachable, which the stream reports.
  }
}

/** Connects, and keeps the session and this tab's turn at the stream up to date. */
export function start() {
  const recheck = () => state.session && checkSession();
  setInterval(recheck, sessionEvery);
  addEventListener("focus", recheck);
  onTicketChange(resume);
  shareStream((isMine) => {
    if (isMine === isStreaming) return;
    isStreaming = isMine;
    if (!state.signedOut) connect();
  });
  connect();
}

/**
 * The consoles to fail over to. A page under a path or on another port is behind a proxy, which does the failover.
 * @param {string[]} advertised
 */
function failoverAddresses(advertised) {
  const peers = advertised.map((address) => address.replace(/^https?:/, location.protocol));
  const port = location.port || (location.protocol === "https:" ? "443" : "80");
  return home === location.origin && peers.some((peer) => peer.endsWith(`:${port}`)) ? peers : [];
}

/** Takes in one event of the stream that comes from this origin. */
function take(origin, name, data) {
  if (origin !== state.source) {
    state.source = origin;
    const left = failover;
    failover = new AbortController();
    left.abort();
  }
  if (name === "reset") checkSession();
  if (["overview", "links", "elections", "topology", "age"].includes(name)) state[name] = JSON.parse(data);
  if (name === "overview") {
    // The list is the serving node's, its own addresses first; this tab stays where it is in it.
    addresses = [...new Set([home, ...failoverAddresses(state.overview.addresses), origin])];
    at = addresses.indexOf(origin);
  }
  if (name === "age") {
    round = 0;
    Object.assign(state, { connected: true, trouble: "", refusals: {}, heardAt: performance.now(), skewMs: Date.now() - byMaster(state.age.unixMs) });
  }
  changed();
}

/** How long a server has for its first answer. It doubles with each round of failures, or overloaded servers would never be reached. */
function patience() {
  // With nowhere else to go, give a proxy time to try its other upstreams.
  if (addresses.length === 1) return answerWithinMax;
  return state.connected ? quietMax : Math.min(answerWithin * 2 ** Math.floor(round / addresses.length), answerWithinMax);
}

function connect() {
  disconnect();
  const origin = addresses[at];
  const once = !isStreaming;
  const opened = new AbortController();
  stream = opened;
  guard(patience(), `${hostOf(origin)} is unreachable`);
  let isWhole = false;
  const onEvent = (name, data, id) => {
    if (stream !== opened) return;
    guard(quietMax, `${hostOf(origin)} stopped responding`);
    lastEventId = id || lastEventId;
    isWhole ||= name === "age";
    take(origin, name, data);
  };
  const listen = async () => {
    const answer = await send(origin, v1("stream", { once, last: once && origin === state.source && lastEventId }), { signal: opened.signal });
    return answer.status === 503 ? (await refusalOf(answer)).message : readEvents(answer, onEvent);
  };
  const ended = (why) => {
    if (stream !== opened) return;
    if (once && isWhole) {
      disconnect();
      retry = setTimeout(connect, lookEvery);
    } else {
      next(why || `${hostOf(origin)} is unreachable`, Boolean(why));
    }
  };
  listen().then(ended, () => ended());
}

/**
 * A time of the node that tells it, by the master's clock: so that all pages of a cluster show one time.
 * @param {number} unixMs
 */
export function byMaster(unixMs) {
  return unixMs ? unixMs - (state.age?.aheadOfMasterMs ?? 0) : unixMs;
}

/** @param {string} origin */
export function hostOf(origin) {
  return origin.replace(/^https?:\/\//, "");
}
