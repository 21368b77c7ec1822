import { Component, createRef, h } from "./preact.js";
import { get, state } from "./store.js";

const pollMs = 500;
const retryMs = 3000;
const maxLines = 2000;

/** A live, read-only view of one serial console. Its text is only ever rendered as text nodes. */
export class Output extends Component {
  /** @type {{ lines: { id: number, text: string }[], location: string, problem: string }} */
  state = { lines: [], location: "", problem: "" };
  box = createRef();
  cursor = 0;
  nextId = 0;
  isMounted = true;

  componentDidMount() {
    this.poll();
  }

  componentWillUnmount() {
    this.isMounted = false;
  }

  async poll() {
    while (this.isMounted) {
      const problem = await this.read().catch(() => "rasd is unreachable");
      this.setState({ problem });
      await new Promise((resolve) => setTimeout(resolve, problem ? retryMs : pollMs));
    }
  }

  /** @returns {Promise<string>} Why the view is not live, or nothing. */
  async read() {
    const answer = await get(state.source, `serial/${encodeURIComponent(this.props.node)}?cursor=${this.cursor}`);
    if (!answer.ok) return answer.status === 404 ? answer.text() : `the console is unreachable (HTTP ${answer.status})`;
    const reply = await answer.json();
    this.cursor = reply.cursor;
    const added = `${reply.gap ? "[interrupted: lines may be missing or repeated]\n" : ""}${reply.text}`
      .split("\n")
      .slice(0, -1)
      .map((text) => ({ id: this.nextId++, text }));
    const box = this.box.current;
    const isAtEnd = box && box.scrollHeight - box.scrollTop - box.clientHeight < 8;
    this.setState({ lines: [...this.state.lines, ...added].slice(-maxLines), location: reply.location }, () => {
      if (isAtEnd) box.scrollTop = box.scrollHeight;
    });
    return reply.problem;
  }

  render() {
    const { lines, location, problem } = this.state;
    return [
      h(
        "p",
        { class: problem ? "headline weak" : "lead", role: "status" },
        problem ? `Not live: ${problem}` : location ? `Live from ${location}.` : "Connecting…",
      ),
      h(
        "pre",
        { class: "message serial", ref: this.box, hidden: !location, tabindex: 0, role: "region", "aria-label": "Console output" },
        lines.length ? lines.map(({ id, text }) => h("span", { key: id }, `${text}\n`)) : "No output yet.",
      ),
    ];
  }
}

export function Serial() {
  const node = location.hash.split("/")[2];
  const overview = /** @type {{ members: { name: string }[] } | null} */ (state.overview);
  return [
    h("h1", null, node ? `Serial console of ${node}` : "Serial consoles"),
    h("p", { class: "lead" }, "Read-only. Programs on the node can print here too, so a line may not be from the kernel."),
    h(
      "nav",
      { class: "serial-nodes", "aria-label": "Nodes" },
      overview?.members.map(({ name }) =>
        h("a", { key: name, href: `#/serial/${name}`, "aria-current": name === node ? "page" : null }, name),
      ),
    ),
    node ? h(Output, { key: node, node }) : h("p", { class: "empty" }, "Choose a node."),
  ];
}
