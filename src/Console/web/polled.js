import { Component } from "./preact.js";
import { get, state } from "./store.js";

const refreshMs = 2000;

/**
 * A component that reads `path()` of the API while it is shown, and at once after an operator action or when the path changes.
 * @template Props, Data
 * @extends {Component<Props, { data: Data | null, problem: string }>}
 */
export class Polled extends Component {
  /** @type {{ data: Data | null, problem: string }} */
  state = { data: null, problem: "" };
  refreshMs = refreshMs;
  timeoutMs = 10_000;
  requests = 0;
  timer = 0;
  text = "";
  pathLoaded = "";
  actionsSeen = state.actionsDone;

  /** @returns {string} */
  path() {
    throw new Error("A subclass gives the path.");
  }

  /** @returns {import("preact").ComponentChildren} */
  render() {
    return null;
  }

  componentDidMount() {
    this.load();
  }

  componentDidUpdate() {
    if (this.actionsSeen !== state.actionsDone || this.pathLoaded !== this.path()) this.load();
  }

  componentWillUnmount() {
    this.requests += 1;
    clearTimeout(this.timer);
  }

  async load() {
    clearTimeout(this.timer);
    this.actionsSeen = state.actionsDone;
    this.pathLoaded = this.path();
    const request = ++this.requests;
    let delay = refreshMs;
    try {
      if (document.hidden && this.state.data) return;
      const answer = await get(state.source, this.path(), this.timeoutMs);
      const text = await answer.text();
      // An answer to an earlier filter may arrive last.
      if (request !== this.requests) return;
      // Unchanged data keeps its identity, so that large views can skip drawing.
      if (answer.ok) this.setState({ data: text === this.text ? this.state.data : JSON.parse(text), problem: "" });
      else this.setState({ data: null, problem: [400, 404].includes(answer.status) && /^\w/.test(text) ? text : `Cannot load the data (HTTP ${answer.status}).` });
      this.text = text;
      if (answer.ok) delay = this.refreshMs;
    } catch {
      if (request === this.requests) this.setState({ problem: "Cannot update the data: rasd is unreachable." });
    } finally {
      if (request === this.requests) this.timer = setTimeout(() => this.load(), delay);
    }
  }
}
