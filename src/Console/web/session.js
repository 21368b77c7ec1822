import { h } from "./preact.js";
import { consoles, leave, refusalOf, resume, state } from "./store.js";
import { currentTicket, setTicket } from "./ticket.js";

/**
 * @typedef {{ name: string, role: string, can_sign_out: boolean, proxyPath: string | null }} Session
 * @typedef {{ message: string, proxyPath: string | null }} SignedOut
 */

/**
 * Asks one server after another, so that it works while the page's own is down.
 * @param {"POST" | "DELETE"} method
 * @param {Record<string, string>} headers
 * @returns {Promise<{ status: number, text: string } | null>} Null: none answered.
 */
async function askAny(method, headers) {
  for (const base of consoles()) {
    try {
      const answer = await fetch(`${base}/api/v1/session`, { method, headers, keepalive: true, signal: AbortSignal.timeout(8000) });
      if (answer.status < 500) return { status: answer.status, text: answer.ok ? (await answer.text()).trim() : ((await refusalOf(answer)).message ?? "") };
    } catch {
      // The next one may be up.
    }
  }
  return null;
}

/**
 * Where the login proxy ends its own session, and then returns to this view.
 * @param {string} path
 */
const proxySignOut = (path) => `${path}?rd=${encodeURIComponent(location.pathname + location.hash)}`;

/** @param {SubmitEvent} event */
async function signIn(event) {
  event.preventDefault();
  // A token copied from a terminal may be wrapped.
  const token = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get("token")).replace(/\s/g, "");
  const answer = /^[!-~]+$/.test(token) ? await askAny("POST", { Authorization: `Bearer ${token}` }) : { status: 400, text: "this is not a token" };
  if (answer?.status === 200) {
    setTicket(JSON.parse(answer.text).ticket);
    resume();
  } else {
    leave(`Cannot sign in: ${answer ? answer.text || `HTTP ${answer.status}` : "no server can check the token"}.`);
  }
}

/** @param {string | null} proxyPath */
async function signOut(proxyPath) {
  const ticket = currentTicket();
  if (ticket) setTicket(null);
  leave("Signing out…");
  const mine = state.signedOut;
  const answer = await askAny("DELETE", ticket ? { Authorization: `Session ${ticket}` } : {});
  if (proxyPath) {
    setTicket(null);
    location.assign(proxySignOut(proxyPath));
  } else if (state.signedOut === mine) {
    const isEnded = answer?.status === 204 || answer?.status === 401;
    const reason = answer?.text || "no server answered";
    leave(isEnded ? "You have signed out." : `This browser has signed out, but the cluster has not confirmed the end of the session: ${reason}.`);
  }
}

/**
 * The signed-in user and the sign-out button.
 * @param {Session} session
 */
export function sessionControls({ name, role, can_sign_out, proxyPath }) {
  const user = `${name} (${role})`;
  return h(
    "div",
    { class: "session" },
    h("span", { title: user }, user),
    can_sign_out && h("button", { type: "button", onclick: () => signOut(proxyPath) }, "Sign out"),
  );
}

/**
 * Shown in place of any view, so the address of a shared link stays as it is.
 * @param {SignedOut} why
 */
export function signInPage({ message, proxyPath }) {
  return h(
    "main",
    { key: "sign-in", class: "sign-in" },
    h("h1", null, "ClusterRas"),
    h("p", { role: "status" }, message),
    proxyPath
      ? h("p", null, h("a", { href: proxySignOut(proxyPath) }, "Sign in again"))
      : [
          h(
            "form",
            { method: "post", onsubmit: signIn },
            h("label", null, "Token", h("input", { name: "token", type: "password", autocomplete: "current-password", required: true, autofocus: true })),
            h("button", { type: "submit" }, "Sign in"),
          ),
          h("p", null, "An administrator creates one with ", h("code", null, "rasctl token create NAME --role viewer"), "."),
        ],
  );
}
