import { h } from "./preact.js";
import { badge, table } from "./words.js";
import { state } from "./store.js";

// Shape and letter tell what colour tells.
const kinds = {
  Self: ["self", "", "itself"],
  Heard: ["good", "●", "up"],
  Late: ["weak", "▲", "heartbeats late"],
  Silent: ["bad", "✖", "heartbeats timed out"],
  Refused: ["bad", "R", "connection refused: rasd is not running"],
  Never: ["unknown", "–", "no contact yet"],
  Unknown: ["unknown", "?", "unknown: the row's node is unreachable"],
};

let picked = "";

function cell(links, die, by, to, sight) {
  const [kind, sign, words] = kinds[sight];
  const own = links.own.find((link) => link.die === die && link.peer === to && by === links.node);
  const more = own
    ? ` over ${own.transport}, ${own.roundTripMs ?? "?"} ms round trip, ${own.lossPercent} % loss`
    : "";
  const text = by === to ? `${by}` : `${by} sees ${to} on rail ${die}: ${words}${more}`;
  return h(
    "td",
    { key: to, class: `cell ${kind}` },
    h(
      "button",
      {
        type: "button",
        title: text,
        "aria-label": text,
        tabindex: by === links.names[0] && to === links.names[0] ? 0 : -1,
        onfocus: () => pick(text),
        onclick: () => pick(text),
        onkeydown: move,
      },
      sign,
    ),
  );
}

function pick(text) {
  picked = text;
  const line = document.getElementById("picked");
  if (line) line.textContent = text;
}

// Arrow keys walk the matrix; only one of its cells is in the order of Tab.
function move(event) {
  const step = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] }[event.key];
  if (!step) return;
  const own = event.currentTarget.closest("td");
  const row = own.parentElement;
  const rows = [...row.parentElement.children];
  const target = rows[rows.indexOf(row) + step[0]]?.children[[...row.children].indexOf(own) + step[1]];
  const button = target?.querySelector("button");
  if (button) {
    event.preventDefault();
    button.focus();
  }
}

export function Links() {
  const links = state.links;
  return [
    h("h1", null, "Links"),
    h("p", { class: "lead" }, "Each row shows the heartbeats that one node receives from the others. Each rail is a separate network."),
    h(
      "ul",
      { class: "legend" },
      Object.entries(kinds)
        .filter(([name]) => name !== "Self")
        .map(([name, [kind, sign, words]]) =>
          h("li", { key: name }, h("span", { class: `cell ${kind}` }, sign), " ", words),
        ),
    ),
    h("p", { id: "picked", class: "picked", "aria-live": "polite" }, picked || "Select a cell for details. The arrow keys move between cells."),
    h(
      "div",
      { class: "matrices" },
      links.matrices.map((matrix) =>
        h(
          "section",
          { key: matrix.die },
          h("h2", null, `Rail ${matrix.die}`),
          h(
            "div",
            { class: "scroll" },
            h(
              "table",
              { class: "matrix" },
              h(
                "thead",
                null,
                h("tr", null, h("td"), links.names.map((name) => h("th", { scope: "col" }, h("span", null, name)))),
              ),
              h(
                "tbody",
                null,
                matrix.rows.map((row) =>
                  h(
                    "tr",
                    { key: row.by },
                    h("th", { scope: "row" }, row.by),
                    row.cells.map((sight, at) => cell(links, matrix.die, row.by, links.names[at], sight)),
                  ),
                ),
              ),
            ),
          ),
        ),
      ),
    ),
    h("h2", null, `Measured by ${links.node}`),
    h("p", { class: "lead" }, "For another node's measurements, open its console."),
    table(
      `Links of ${links.node}`,
      ["Peer", "Rail", "Transport", "State", "Round trip", "Jitter", "Loss"],
      links.own.map((link) =>
        h(
          "tr",
          { key: `${link.peer}/${link.die}` },
          h("td", null, link.peer),
          h("td", null, link.die),
          h("td", null, link.transport),
          h("td", null, badge(link.level, link.state), link.why && ` ${link.why}`),
          h("td", { class: "number" }, link.roundTripMs === null ? "–" : `${link.roundTripMs.toFixed(2)} ms`),
          h("td", { class: "number" }, link.jitterMs === null ? "–" : `${link.jitterMs.toFixed(2)} ms`),
          h("td", { class: "number" }, `${link.lossPercent.toFixed(1)} %`),
        ),
      ),
    ),
  ];
}
