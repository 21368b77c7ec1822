import { h } from "./preact.js";

/**
 * The signed-in user and the sign-out button.
 * @param {{ name: string, role: string }} session
 */
export function sessionControls({ name, role }) {
  const user = `${name} (${role})`;
  return h(
    "form",
    { class: "session", method: "post", action: "logout" },
    h("span", { title: user }, user),
    h("button", { type: "submit" }, "Sign out"),
  );
}
