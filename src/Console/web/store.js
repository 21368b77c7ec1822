// What the page knows: the newest form of every part, from whichever node answers. No drawing here.

const incidentsKept = 2000; // The newest; older ones are asked for, and so many of them are kept:
const olderKept = 20_000;
const quietMax = 4000; // The stream tells its age every second: silence for this long is a dead node or a cut.
const answerWithin = 1500;

const sessionEvery = 60_000;

// The page's own directory, which a reverse proxy may put under any path.
const home = location.origin + location.pathname.replace(/\/[^/]*$/, "");

export const state = {
  session: null, // { name, role, ticket } on a secured cluster
  overview: null,
  links: null,
  elections: null,
  topology: null,
  /** @type {{ acts: import("./audit.js").Act[] } | null} */
  audit: null,
  incidents: new Map(),
  older: new Map(), // from before those; never updated
  incidentsChanged: 0, // counts changes of the two
  actionsDone: 0, // counts the operator actions of this page
  age: null, // { node, unixMs, master, masterHeardMs, aheadOfMasterMs }
  heardAt: 0, // performance.now() of the last word of any node
  connected: false,
  source: home,
  trouble: "",
  skewMs: 0, // this browser's clock minus the master's, or the node's where no master is known
};

const listeners = new Set();
let scheduled = false;

export function onChange(listener) {
  listeners.add(listener);
}

export function changed() {
  // Many parts come together: one drawing for all of them. A tab that nobody sees is given no frame.
  if (scheduled) return;
  scheduled = true;
  const draw = () => {
    scheduled = false;
    for (const listener of listeners) listener();
  };
  if (document.hidden) setTimeout(draw, 200);
  else requestAnimationFrame(draw);
}

let addresses = [home];
let at = 0;
let stream = null;
let watchdog = 0;
let round = 0;
let openIncidents = 0;
// The stream has only the working set, which can lack incidents of any age. So paging starts from the newest.
let pagedFrom = Number.MAX_SAFE_INTEGER;

function forgetOlder() {
  state.older.clear();
  pagedFrom = Number.MAX_SAFE_INTEGER;
  state.incidentsChanged += 1;
}

/** The stream carries every open incident of a server. All others are paged. */
const isPaged = (incident) => !incident.open || (state.overview?.agents && !state.overview.members.some((one) => one.name === incident.victim));

// After a node falls silent the next address of the last list is tried at once; after a whole round, each second.
function next(why) {
  if (stream) stream.close();
  stream = null;
  state.connected = false;
  state.trouble = why;
  at = (at + 1) % addresses.length;
  round += 1;
  changed();
  setTimeout(connect, round % addresses.length === 0 ? 1000 : 0);
}

function guard(limit, why) {
  clearTimeout(watchdog);
  watchdog = setTimeout(() => next(why), limit);
}

/**
 * The session cookie does not go to other nodes, so they get the session's ticket.
 * @param {string} base
 * @param {string} path
 */
function apiUrl(base, path) {
  const url = new URL(`${base}/api/${path}`);
  if (base !== home && state.session?.ticket) url.searchParams.set("ticket", state.session.ticket);
  return url;
}

let isSigningIn = false;

/**
 * @param {string} base
 * @param {string} path
 * @param {number} [timeoutMs]
 */
export async function get(base, path, timeoutMs = 10_000) {
  const answer = await fetch(apiUrl(base, path), { cache: "no-store", signal: AbortSignal.timeout(timeoutMs) });
  if (answer.status === 401 && !isSigningIn) {
    isSigningIn = true;
    location.replace(`${base}/login`);
  }
  return answer;
}

/**
 * Sends an operator action to the node that the stream comes from.
 * @param {string} action
 * @param {Record<string, unknown>} values
 * @returns {Promise<string>} Why it failed or changed nothing; empty: it is committed.
 */
export async function act(action, values) {
  const unknown = "No confirmation arrived. Check the Audit page before you try again.";
  try {
    const answer = await fetch(apiUrl(state.source, `actions/${action}`), {
      method: "POST",
      // Another site cannot set this header. On another node, the ticket shows that the request is ours.
      headers: state.source === home ? { "X-Requested-With": "console" } : {},
      body: new URLSearchParams(values),
      signal: AbortSignal.timeout(30_000),
    });
    if (answer.ok) return await answer.text();
    const text = answer.headers.get("Content-Type")?.startsWith("text/plain") ? await answer.text() : "";
    return answer.status < 500 ? `Refused: ${text || `HTTP ${answer.status}`}` : text || unknown;
  } catch {
    return unknown;
  } finally {
    state.actionsDone += 1;
    changed();
  }
}

async function checkSession() {
  try {
    const answer = await get(home, "session");
    if (answer.ok) state.session = await answer.json();
    changed();
  } catch {
    // The node is unreachable, which the stream reports.
  }
}

export function watchSession() {
  checkSession();
  setInterval(() => state.session && checkSession(), sessionEvery);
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

export function connect() {
  const origin = addresses[at];
  const opened = new EventSource(apiUrl(origin, "stream"));
  stream = opened;
  // With nowhere else to go, give a proxy time to try its other upstreams.
  guard(addresses.length > 1 ? answerWithin : 10_000, `${hostOf(origin)} is unreachable`);
  const mine = (handler) => (event) => {
    if (stream !== opened) return;
    round = 0;
    state.source = origin;
    state.connected = true;
    state.trouble = "";
    state.heardAt = performance.now();
    guard(quietMax, `${hostOf(origin)} stopped responding`);
    handler(event.data);
    changed();
  };
  const part = (name, then) =>
    opened.addEventListener(
      name,
      mine((data) => {
        state[name] = JSON.parse(data);
        then?.(state[name]);
      }),
    );
  opened.addEventListener(
    "reset",
    mine(() => {
      state.incidents.clear();
      forgetOlder();
    }),
  );
  part("overview", (overview) => {
    // The list is the serving node's, its own addresses first; this tab stays where it is in it.
    addresses = [...new Set([home, ...failoverAddresses(overview.addresses), origin])];
    at = addresses.indexOf(origin);
    // The stream would not say that one of the older incidents has closed.
    if (overview.openIncidents < openIncidents && [...state.older.values()].some((one) => one.open && !state.incidents.has(one.id))) {
      forgetOlder();
    }
    openIncidents = overview.openIncidents;
  });
  for (const name of ["links", "elections", "topology", "audit"]) part(name);
  opened.addEventListener(
    "incident",
    mine((data) => {
      const incident = JSON.parse(data);
      state.incidents.set(incident.id, incident);
      state.incidentsChanged += 1;
      if (state.incidents.size > incidentsKept) {
        for (const [id, old] of state.incidents) {
          if (isPaged(old)) {
            state.incidents.delete(id);
            if (id >= pagedFrom && state.older.size < olderKept) state.older.set(id, old);
            break;
          }
        }
      }
    }),
  );
  part("age", (age) => {
    state.skewMs = Date.now() - byMaster(age.unixMs);
  });
  opened.onerror = () => {
    if (stream !== opened) return;
    // An EventSource hides the HTTP status, which may have been 401.
    if (origin === home) checkSession();
    next(`${hostOf(origin)} is unreachable`);
  };
}

// A time of the node that tells it, by the master's clock: so that all pages of a cluster show one time.
export function byMaster(unixMs) {
  return unixMs ? unixMs - (state.age?.aheadOfMasterMs ?? 0) : unixMs;
}

export function hostOf(origin) {
  return origin.replace(/^https?:\/\//, "");
}

// One incident, from the node that the stream comes from.
export async function fetchIncident(id) {
  const answer = await get(state.source, `incidents/${id}`);
  if (answer.status === 404) return null;
  if (!answer.ok) throw new Error(`${hostOf(state.source)} returned HTTP ${answer.status}`);
  return answer.json();
}

/** @returns {string[]} Why the list of all incidents may be incomplete. */
export const incidentWarnings = () => state.overview?.incidentWarnings ?? [];

// Everything that the page holds, newest first.
let sorted = [];
let sortedAt = -1;
export function allIncidents() {
  if (sortedAt !== state.incidentsChanged) {
    sortedAt = state.incidentsChanged;
    const all = new Map([...state.older, ...state.incidents]);
    sorted = [...all.values()].sort((left, right) => right.id - left.id);
  }
  return sorted;
}

// The next page that has incidents which are not here yet. True: there are more than before.
export async function fetchOlder() {
  const size = state.older.size;
  while (state.older.size === size && size < olderKept) {
    const answer = await get(state.source, `incidents?before=${pagedFrom}`);
    if (!answer.ok) throw new Error(`${hostOf(state.source)} returned HTTP ${answer.status}`);
    const found = await answer.json();
    if (found.length === 0) break;
    pagedFrom = found[0].id;
    for (const one of found.reverse()) {
      if (state.older.size < olderKept && !state.incidents.has(one.id)) state.older.set(one.id, one);
    }
  }
  state.incidentsChanged += 1;
  changed();
  return state.older.size > size;
}
