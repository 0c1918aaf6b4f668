"use strict";

/**
 * A line chart with one line for each node. It shows the values of all nodes as text too: the newest ones, or those at
 * the position of the pointer or the arrow keys. Of many nodes, it shows those with the highest values.
 */
class Chart {
  static HEIGHT = 150;
  static LEFT = 58;
  static BOTTOM = 18;
  static MOST_LINES = 12;
  static LONGEST_GAP = 25_000; // While nobody looks at the page, samples are ten seconds apart.

  constructor(parent, title, index, format) {
    this.index = index;
    this.format = format;
    this.samples = [];
    this.nodes = [];
    this.chosen = null;
    const box = parent.appendChild(document.createElement("div"));
    box.className = "chart";
    const heading = box.appendChild(document.createElement("h3"));
    heading.append(title);
    this.time = heading.appendChild(document.createElement("span"));
    this.legend = box.appendChild(document.createElement("ul"));
    this.svg = box.appendChild(Chart.svg("svg", { tabindex: 0, role: "img" }));
    this.title = title;
    this.svg.addEventListener("pointermove", event => this.point(event));
    this.svg.addEventListener("pointerleave", () => this.choose(null));
    this.svg.addEventListener("blur", () => this.choose(null));
    this.svg.addEventListener("keydown", event => this.key(event));
    new ResizeObserver(() => this.draw()).observe(this.svg);
  }

  static svg(name, attributes, text) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
    if (text !== undefined) element.textContent = text;
    return element;
  }

  /** Shows new samples. The names of the nodes are a map by id. */
  update(samples, names) {
    this.samples = samples;
    this.names = names;
    const peak = node => samples.reduce((most, sample) => Math.max(most, this.value(sample, node) ?? 0), 0);
    const highest = [...names.keys()].map(node => [node, peak(node)]).sort((a, b) => b[1] - a[1]).slice(0, Chart.MOST_LINES);
    this.nodes = [...names.keys()].filter(node => highest.some(([shown]) => shown === node));
    this.draw();
  }

  value(sample, node) {
    const figures = sample?.nodes[node];
    return figures ? figures[this.index] : null;
  }

  /* The position at which the values are read. */

  choose(at) {
    this.chosen = at;
    this.draw();
  }

  point(event) {
    const box = this.svg.getBoundingClientRect();
    const part = (event.clientX - box.left - Chart.LEFT) / (box.width - Chart.LEFT);
    const at = this.from + part * (this.to - this.from);
    this.choose(this.nearest(at)?.at ?? null);
  }

  nearest(at) {
    return this.samples.reduce((best, each) => !best || Math.abs(each.at - at) < Math.abs(best.at - at) ? each : best, null);
  }

  key(event) {
    const last = this.samples.length - 1;
    const now = this.chosen === null ? last : this.samples.indexOf(this.nearest(this.chosen));
    const next = { ArrowLeft: now - 1, ArrowRight: now + 1, Home: 0, End: last }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    this.choose(this.samples[Math.max(0, Math.min(last, next))]?.at ?? null);
  }

  /* Drawing. */

  draw() {
    const width = this.svg.clientWidth;
    if (!width || !this.samples.length) return;
    const newest = this.samples.at(-1);
    this.to = newest.at;
    this.from = Math.min(this.samples[0].at, this.to - 60_000);
    const x = at => Chart.LEFT + (at - this.from) / (this.to - this.from) * (width - Chart.LEFT - 2);
    const highest = Math.max(0, ...this.samples.flatMap(each => this.nodes.map(node => this.value(each, node) ?? 0)));
    const top = this.format.top(highest);
    const bottom = Chart.HEIGHT - Chart.BOTTOM;
    const y = value => bottom - value / top * (bottom - 8);
    const parts = [];
    for (const part of [0, 0.5, 1]) {
      const level = y(part * top);
      parts.push(Chart.svg("line", { class: "grid", x1: Chart.LEFT, x2: width, y1: level, y2: level }));
      parts.push(Chart.svg("text", { x: Chart.LEFT - 8, y: level + 4, "text-anchor": "end" }, this.format(part * top)));
    }
    const minutes = (this.to - this.from) / 60_000;
    const step = minutes > 9 ? 5 : minutes > 3 ? 2 : 1;
    for (let ago = 0; ago <= minutes; ago += step) {
      const at = x(this.to - ago * 60_000);
      const anchor = ago === 0 ? "end" : at < Chart.LEFT + 30 ? "start" : "middle";
      parts.push(Chart.svg("text", { x: at, y: Chart.HEIGHT - 3, "text-anchor": anchor }, ago ? `${ago} min ago` : "now"));
    }
    this.nodes.forEach((node, i) => parts.push(Chart.svg("path", { class: Chart.style(i), d: this.line(node, x, y) })));
    const shown = this.chosen === null ? newest : this.nearest(this.chosen);
    if (this.chosen !== null)
      parts.push(Chart.svg("line", { class: "cursor", x1: x(shown.at), x2: x(shown.at), y1: 8, y2: bottom }));
    this.svg.replaceChildren(...parts);
    this.read(shown);
  }

  static style(i) {
    return `s${i % 8}${i >= 8 ? " dashed" : ""}`;
  }

  /** Returns the path of a line. It has a gap where a node has not answered. */
  line(node, x, y) {
    let path = "";
    let before = null;
    for (const sample of this.samples) {
      const value = this.value(sample, node);
      if (value !== null) {
        const joined = before !== null && sample.at - before < Chart.LONGEST_GAP;
        const place = `${x(sample.at).toFixed(1)} ${y(value).toFixed(1)}`;
        path += joined ? `L${place}` : `M${place}h.1`;
      }
      before = value === null ? null : sample.at;
    }
    return path;
  }

  /** Writes the values at one time. */
  read(sample) {
    this.time.textContent = this.chosen !== null ? new Date(sample.at).toLocaleTimeString()
      : this.nodes.length < this.names.size ? `highest ${this.nodes.length} of ${this.names.size} nodes` : "";
    const texts = this.nodes.map(node => {
      const value = this.value(sample, node);
      return `${this.names.get(node)}: ${value === null ? "–" : this.format(value)}`;
    });
    this.legend.replaceChildren(...texts.map((text, i) => {
      const item = document.createElement("li");
      item.className = Chart.style(i);
      item.textContent = text;
      return item;
    }));
    this.svg.setAttribute("aria-label", `${this.title}. ${texts.join(", ")}`);
  }
}
