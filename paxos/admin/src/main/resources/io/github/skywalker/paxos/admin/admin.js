"use strict";

const PERIOD = 2000;
const KEPT = 15 * 60_000;
const $ = id => document.getElementById(id);

/* Numbers with units. */

const plain = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const precise = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const number = value => value < 100 ? precise.format(value) : plain.format(value);

/** Returns a round number that is a little higher than a value. */
function round(highest, least, base = 10) {
  const value = highest * 1.05;
  if (value <= least) return least;
  const power = base ** Math.floor(Math.log(value) / Math.log(base));
  return (base === 10 ? [1, 1.5, 2, 3, 4, 5, 6, 8, 10] : [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024]).find(each => each * power >= value) * power;
}

function duration(millis) {
  return millis < 1000 ? `${number(millis)} ms` : `${precise.format(millis / 1000)} s`;
}

function bytes(value) {
  const units = ["bytes", "KiB", "MiB", "GiB", "TiB"];
  const unit = Math.min(units.length - 1, value < 1 ? 0 : Math.floor(Math.log(value) / Math.log(1024)));
  return `${number(value / 1024 ** unit)} ${units[unit]}`;
}

function uptime(seconds) {
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 2 * 86_400 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** Returns a time of day, with its date unless that is today. */
function clock(millis) {
  const time = new Date(millis);
  return time.toDateString() === new Date().toDateString() ? time.toLocaleTimeString() : time.toLocaleString();
}

const byName = new Intl.Collator("en", { numeric: true }).compare;
const rate = value => `${number(value)}/s`;
const count = value => plain.format(value);
rate.top = value => round(value, 10);
duration.top = value => round(value, 1);
count.top = value => round(value, 10);
bytes.top = value => round(value, 1 << 20, 1024);

/* Elements. All text from the server is set as text, never as HTML. */

function text(element, value) {
  if (element.textContent !== value) element.textContent = value;
}

function element(name, className, value, ...children) {
  const made = document.createElement(name);
  if (className) made.className = className;
  if (value) made.textContent = value;
  made.append(...children);
  return made;
}

/** Makes the children of an element match a list. Existing ones stay, so they keep the focus. */
function match(parent, items, key, create, update) {
  const present = new Map([...parent.children].map(child => [child.dataset.key, child]));
  items.forEach((item, i) => {
    const name = String(key(item));
    let child = present.get(name);
    if (!child) {
      child = create(item);
      child.dataset.key = name;
    }
    present.delete(name);
    if (parent.children[i] !== child) {
      const focused = document.activeElement;
      parent.insertBefore(child, parent.children[i] ?? null);
      if (child.contains(focused)) focused.focus({ preventScroll: true }); // A moved element loses the focus.
    }
    update(child, item);
  });
  present.forEach(child => child.remove());
}

/** Creates a row of a table. The names of the columns are shown beside the cells on narrow screens. */
function row(table, cells) {
  const labels = [...table.tHead.rows[0].cells];
  return element("tr", "", "", ...labels.slice(0, cells).map((label, i) => {
    const cell = element(i ? "td" : "th", label.className);
    if (i) cell.dataset.label = label.textContent;
    else cell.scope = "row";
    return cell;
  }));
}

function fill(cell, value, detail = "") {
  if (!cell.firstElementChild) cell.append(element("span", "", "", element("span"), element("small")));
  text(cell.firstElementChild.firstElementChild, value);
  text(cell.firstElementChild.lastElementChild, detail);
}

/* The state of the cluster. */

let samples = [];
let start = 0;
let nodes = [];
let isManaged = false;
let mayAct = false;

/** The time of the newest sample on the server's clock, and of its arrival on that of the browser. */
let sampledAt = 0;
let freshAt = 0;

/** Returns the name of a node. The ids in a managed cluster are random, so it uses the addresses. */
const nodeName = (id, prefix = "") => (isManaged && nodes.find(node => node.id === id)?.address) || `${prefix}${id}`;
const charts = [
  new Chart($("charts"), "Writes", 0, rate),
  new Chart($("charts"), "Latency, 99% below", 2, duration),
  new Chart($("charts"), "Lag in instances", 3, count),
  new Chart($("charts"), "Size of the log", 4, bytes),
];

async function load() {
  const answer = await fetch(`/state?since=${samples.at(-1)?.number ?? 0}`, reading());
  if (answer.status === 401) askForToken();
  if (!answer.ok) throw new Error(await answer.text());
  const state = await answer.json();
  if (!state.nodes) return;
  if (state.at !== sampledAt) [sampledAt, freshAt] = [state.at, Date.now()];
  if (state.start !== start) { // The server was restarted, and numbers its samples anew.
    const isFirst = start === 0;
    start = state.start;
    samples = [];
    if (!isFirst) return load();
  }
  const last = samples.at(-1)?.number ?? 0; // Another answer may have arrived meanwhile.
  samples = [...samples, ...state.samples.filter(sample => sample.number > last)].filter(sample => sample.at > state.at - KEPT);
  show(state);
}

function show(state) {
  document.querySelector("main").hidden = false;
  isManaged = state.managed;
  mayAct = state.mayAct;
  nodes = state.nodes.sort((a, b) => (isManaged && byName(a.address, b.address)) || a.id - b.id);
  showView();
  text($("groups-title"), isManaged ? "Groups of one node" : "Groups");
  const errors = state.problems.filter(problem => problem.level === "ERROR").length;
  document.title = `${errors ? `(${errors}) ` : ""}${state.cluster || "Skywalker"}`;
  text($("cluster"), state.cluster || "Skywalker cluster");
  text($("seen"), `Page of ${nodeName(state.self, "node ")}, at ${new Date(state.at).toLocaleTimeString()}`);
  showSummary(state, errors);
  $("well").hidden = state.problems.length > 0;
  match($("problems"), state.problems, problem => problem.title + problem.reason, createProblem,
    (item, problem) => showAbsences(item, problem, state.at));
  const names = new Map(nodes.map(node => [node.id, nodeName(node.id, "Node ")]));
  charts.forEach(chart => chart.update(samples, names));
  match($("nodes").tBodies[0], nodes, node => node.id, () => row($("nodes"), 9), showNode);
  showAttributes();
  showBackgrounds();
  showBacklogs($("consumers"), state.feeds?.consumers);
  showBacklogs($("targets"), state.feeds?.targets);
  match($("source"), nodes, node => node.id, node => new Option(nodeName(node.id, "node "), node.id), () => {});
  if (!$("source").dataset.isSet) {
    $("source").value = state.self;
    $("source").dataset.isSet = true;
  }
  $("off").hidden = state.actions;
  $("unlock").hidden = !state.actions || mayAct;
  $("on").hidden = !mayAct;
  $("group-actions").hidden = $("on").hidden;
}

function showSummary(state, errors) {
  const reporting = nodes.filter(node => node.figures);
  const worst = errors ? "bad-text" : state.problems.some(problem => problem.level === "WARNING") ? "warn-text" : "good-text";
  text($("health"), errors ? `${errors} ${errors === 1 ? "problem" : "problems"}` : worst === "warn-text" ? "Attention" : "Good");
  $("health").className = worst;
  text($("answering"), `${nodes.filter(node => node.state !== "MISSING").length} of ${nodes.length}`);
  text($("rate"), number(reporting.reduce((sum, node) => sum + (node.figures[0] ?? 0), 0)));
  const slowest = reporting.map(node => node.figures[2]).filter(value => value !== null);
  text($("slow"), slowest.length ? duration(Math.max(...slowest)) : "–");
}

function createProblem(problem) {
  const level = problem.level.toLowerCase();
  return element("li", level, "",
    element("span", "level", { error: "Error", warning: "Warning", note: "Note" }[level]),
    element("span", "title", problem.title),
    element("p", "reason", problem.reason),
    element("p", "absences"),
    element("p", "advice", problem.advice));
}

function downSince(id) {
  const node = nodes.find(each => each.id === id);
  return node?.downSince ? `down since ${timeOfAbsence(node, node.downSince)}` : "";
}

function timeOfAbsence(node, time) {
  return clock(time) + (node.mayBeOlder ? " or earlier" : "");
}

/** Adds a line for each node that a problem reports as down. The lines replace the list in its reason, unless that has more nodes. */
function showAbsences(item, problem, now) {
  const down = nodes.filter(node => node.downSince && problem.downNodes.includes(node.id));
  text(item.querySelector(".absences"), down.map(node => `${node.address} has been ${downSince(node.id)}. ${replacement(node, now)}`.trim()).join("\n"));
  item.querySelector(".reason").hidden = down.length > 0 && "replicas" in down[0] && down.length === problem.downNodes.length && !problem.reason.endsWith("…");
}

function replacement(node, now) {
  if (!("replicas" in node)) return "";
  if (!node.replicas) return "It has no replicas.";
  const some = number => number === node.replicas ? "Its replicas" : `${count(number)} of its ${count(node.replicas)} replicas`;
  const obstacles = Object.entries(node.notReplaced);
  const replaced = obstacles.reduce((rest, [, number]) => rest - number, node.replicas);
  const sentences = obstacles.map(([reason, number]) => `${some(number)} cannot be replaced, because ${reason}.`);
  const when = node.replacedAt > now ? `at ${timeOfAbsence(node, node.replacedAt)}` : "as soon as possible";
  return (replaced ? [`${some(replaced)} will be replaced ${when}.`, ...sentences] : sentences).join(" ");
}

const STATES = {
  READY: ["Ready", "good-text"],
  PROBLEM: ["Problem", "bad-text"],
  CLOSING: ["Closing", ""],
  MISSING: ["No answer", "bad-text"],
  STOPPED: ["Stopped", ""],
  STARTING: ["Starting", ""],
};

function showNode(line, node) {
  const [id, state, leads, writes, latency, lag, log, disk, since] = line.cells;
  const kind = `${node.witness ? "Witness" : "Node"} ${node.id}`;
  fill(id, isManaged ? node.address : kind, isManaged ? kind : node.address);
  const [word, colour] = STATES[node.isRestart ? "STOPPED" : node.isStarting ? "STARTING" : node.state];
  fill(state, word, node.version ?? downSince(node.id));
  state.firstElementChild.firstElementChild.className = colour;
  const figures = node.figures;
  if (!figures) {
    [leads, writes, latency, lag, log, disk, since].forEach(cell => fill(cell, "–"));
    return;
  }
  fill(leads, node.witness ? "–" : count(node.masters), `${node.witness ? "votes in" : "of"} ${counted(node.groups, "group")}`);
  fill(writes, figures[0] === null ? "–" : rate(figures[0]));
  fill(latency, figures[2] === null ? "–" : duration(figures[2]), figures[1] === null ? "" : `median ${duration(figures[1])}`);
  fill(lag, count(figures[3]));
  fill(log, bytes(figures[4]), node.checkpointBytes ? `checkpoints ${bytes(node.checkpointBytes)}` : "");
  fill(disk, node.diskBytes ? bytes(node.freeDiskBytes) : "–", node.diskBytes ? `of ${bytes(node.diskBytes)}` : "");
  fill(since, uptime(node.uptime));
}

/** Returns the attributes of a node, one in each line. */
const attributesOf = id => Object.entries(nodes.find(node => node.id === id)?.attributes ?? {})
  .map(([name, value]) => `${name}: ${value}`).join("\n");

function showAttributes() {
  const stating = nodes.filter(node => attributesOf(node.id));
  $("attributes").parentElement.hidden = stating.length === 0;
  match($("attributes").tBodies[0], stating, node => node.id, () => row($("attributes"), 2), (line, node) => {
    fill(line.cells[0], nodeName(node.id, "Node "));
    fill(line.cells[1], attributesOf(node.id));
  });
}

const JOBS = ["CATCH_UP", "TRANSFER", "CHECKPOINT", "BACKUP", "COMPACTION", "DIGEST", "VERIFICATION"];

const MAX_BACKGROUND_ROWS = 12;

/** Shows the nodes whose background work takes the most time, in the order of all nodes. */
function showBackgrounds() {
  const known = nodes.filter(node => node.background?.DIGEST);
  const used = node => JOBS.reduce((sum, job) => sum + node.background[job][0], 0);
  const busiest = new Set([...known].sort((a, b) => used(b) - used(a)).slice(0, MAX_BACKGROUND_ROWS));
  text($("background-title"), `Background work${busiest.size < known.length ? `, highest ${busiest.size} of ${known.length} nodes` : ""}`);
  match($("background").tBodies[0], known.filter(node => busiest.has(node)), node => node.id, () => row($("background"), 8), showBackground);
}

function showBackground(line, node) {
  fill(line.cells[0], nodeName(node.id, "Node "));
  JOBS.forEach((job, i) => {
    const cell = line.cells[i + 1];
    const [used, share] = node.background[job].map(part => 100 * Math.min(1, part));
    fill(cell, `${count(used)} of ${count(share)} %`);
    const content = cell.firstElementChild;
    if (!content.querySelector(".bar")) content.lastElementChild.before(element("div", "bar", "", element("i", "used"), element("i")));
    const [allowed, taken] = content.querySelector(".bar").children;
    allowed.style.width = `${share}%`;
    taken.style.width = `${used}%`;
  });
}

/** Fills the table of consumers or of targets. An empty table is hidden. */
function showBacklogs(table, entries = []) {
  table.parentElement.hidden = entries.length === 0;
  match(table.tBodies[0], entries, entry => entry.name, () => row(table, 3), (line, entry) => {
    const [name, group, size] = line.cells;
    fill(name, entry.name);
    fill(group, entry.group);
    fill(size, count(entry.count), entry.deleted ? `${count(entry.deleted)} already deleted` : "");
    size.classList.toggle("bad-text", entry.deleted > 0);
  });
}

/* The groups. */

let first = 0;
let request = 0;

async function loadGroups() {
  const present = ++request;
  const query = new URLSearchParams({ node: $("source").value, search: $("search").value, first });
  const answer = await fetch(`/groups?${query}`, reading());
  if (!answer.ok) throw new Error(await answer.text());
  const page = await answer.json();
  if (present !== request) return; // The user has asked for something else meanwhile.
  const groups = page.groups ?? [];
  if (page.node) $("source").value = page.node; // Another node answers if only that one has the group.
  if (!groups.length && first > 0 && !page.refusal) {
    first = 0;
    return loadGroups();
  }
  match($("groups").tBodies[0], groups, group => group.group, () => row($("groups"), 6), showGroup);
  text($("range"), page.refusal ?? (groups.length
    ? `${count(first + 1)} to ${count(first + groups.length)} of ${count(page.found)}` : "No group matches."));
  $("previous").disabled = first === 0;
  $("next").disabled = !groups.length || first + groups.length >= page.found;
  $("next").dataset.page = page.page ?? 0;
}

function showGroup(line, group) {
  const [id, members, chosen, lag, waiting, checkpoint] = line.cells;
  fill(id, group.groupName ?? `Group ${group.group}`);
  if (!members.firstElementChild) members.append(element("div", "", "", element("div", "members"), element("small", "problem")));
  const [list, problem] = members.firstElementChild.children;
  const focused = [...list.children].indexOf(document.activeElement);
  const ordered = [...group.members].sort((a, b) => byName(nodeName(a), nodeName(b)));
  match(list, ordered, member => `${member}${member === group.master}${mayAct}${isDown(member)}${isStopped(member)}${isWitness(member)}`,
    member => createMember(group, member),
    (item, member) => { if (member === group.master) item.title = attributesOf(member); });
  // The button of a new master was replaced. Without this, the next tab key would begin at the top.
  if (focused >= 0 && !list.contains(document.activeElement)) list.children[focused]?.focus();
  text(problem, group.problem || (group.master ? "" : "no master"));
  fill(chosen, count(group.chosenUpTo));
  const [slowest, behind] = Object.entries(group.lags ?? {}).reduce((worst, each) => each[1] > worst[1] ? each : worst, [0, group.lag]);
  fill(lag, count(behind), slowest ? `on ${nodeName(Number(slowest), "node ")}` : "");
  fill(waiting, count(group.pending));
  fill(checkpoint, group.checkpoint ? count(group.checkpoint) : "none");
  showCheckpointButton(checkpoint, group);
}

const isDown = member => nodes.some(node => node.id === member && node.state === "MISSING");
const isStopped = member => nodes.some(node => node.id === member && node.isRestart);
const isWitness = member => nodes.some(node => node.id === member && node.witness);

function createMember(group, member) {
  if (isDown(member)) {
    const down = element("span", isStopped(member) ? "stopped" : "down",
      `${nodeName(member)} ${isWitness(member) ? "witness, " : ""}${isStopped(member) ? "stopped" : "no answer"}`);
    down.tabIndex = -1;
    return down;
  }
  if (member === group.master) {
    const master = element("span", "master", `${nodeName(member)} master`);
    master.tabIndex = -1;
    return master;
  }
  if (isWitness(member)) return element("span", "", `${nodeName(member)} witness`);
  if (!mayAct) return element("span", "", nodeName(member));
  const button = element("button", "", nodeName(member));
  button.type = "button";
  button.title = `Make node ${nodeName(member)} master of group ${group.groupName ?? group.group}`;
  button.setAttribute("aria-label", button.title);
  button.addEventListener("click", () => act("move-master", { group: group.group, id: member }));
  return button;
}

function showCheckpointButton(cell, group) {
  const present = cell.querySelector("button");
  if (!mayAct) {
    present?.remove();
  } else if (!present) {
    const button = element("button", "", "Take now");
    button.type = "button";
    button.setAttribute("aria-label", `Take a checkpoint of group ${group.groupName ?? group.group} on the selected node`);
    button.addEventListener("click", () => act("checkpoint", { group: group.group, node: $("source").value },
      `Node ${nodeName(Number($("source").value))} has written a checkpoint of group ${group.groupName ?? group.group}.`));
    cell.append(button);
  }
}

/* Tokens and actions. The token is kept until the tab is closed. */

const token = () => sessionStorage.getItem("token") ?? "";

/** Returns the options of a request that only reads. With the token for actions, its answer has the messages of exceptions. */
const reading = () => ({ signal: AbortSignal.timeout(5000), headers: token() === "" ? {} : { Authorization: `Bearer ${token()}` } });
let messageTimer = 0;

function tell(message) {
  text($("message"), message);
  clearTimeout(messageTimer);
  messageTimer = setTimeout(() => text($("message"), ""), 8000);
}

/** Runs an operation of the server's table, and returns its text. */
async function operate(name, parameters, method = "POST") {
  try {
    const answer = await fetch(`/operations/${name}?${new URLSearchParams(parameters)}`,
      { method, headers: { Authorization: `Bearer ${token()}` } });
    const result = await answer.json();
    if (answer.status === 401) return { ok: false, message: 'This operation needs the token. Enter it under "Token for actions".' };
    return { ok: result.ok, message: (result.text ?? result.error).trimEnd() };
  } catch (failure) {
    return { ok: false, message: `This node does not answer: ${failure.message}` };
  }
}

async function act(name, parameters = {}, success = "") {
  tell("Working …");
  const answer = await operate(name, parameters);
  tell(answer.ok && success ? success : answer.message);
  await refresh();
}

/** Shows only the form for a token. A reload removes the data that an earlier token has fetched. */
function askForToken() {
  sessionStorage.removeItem("token");
  if (start !== 0) return location.reload();
  $("sign-in").hidden = false;
  $("any-token").focus();
  text($("seen"), "This admin port needs a token: the one that can only read, or the one for actions.");
}

/** Makes a form keep its token, if the server accepts a request with it. */
function acceptToken(form, method, address, afterwards) {
  form.addEventListener("submit", async event => {
    event.preventDefault();
    try {
      const input = form.querySelector("input");
      const secret = input.value.trim();
      // A browser refuses other characters in a header. The server explains a question mark like any wrong token.
      const answer = await fetch(address, { method, headers: { Authorization: `Bearer ${/^[ -~]*$/.test(secret) ? secret : "?"}` } });
      $("token-error").hidden = answer.ok;
      if (!answer.ok) return text($("token-error"), (await answer.text()).trim());
      sessionStorage.setItem("token", secret);
      input.value = "";
      $("sign-in").hidden = true;
      await refresh();
      afterwards.focus();
    } catch (failure) {
      tell(`This node does not answer: ${failure.message}`);
    }
  });
}

acceptToken($("sign-in"), "GET", "/state?since=0", $("menu").firstElementChild);
acceptToken($("unlock"), "POST", "/actions/check", $("lock"));
$("lock").addEventListener("click", async () => {
  sessionStorage.removeItem("token");
  await refresh();
  $("token").focus();
});
$("balance").addEventListener("click", () => act("share-masters"));

/* The form for all operations. The server describes them. */

let operations = [];
const selected = () => operations.find(each => each.name === $("operation").value);

async function loadOperations() {
  operations = await (await fetch("/operations", { signal: AbortSignal.timeout(5000) })).json();
  const tasks = Map.groupBy(operations.filter(each => !each.renamedTo), each => each.task);
  $("operation").replaceChildren(...[...tasks].map(([label, own]) =>
    Object.assign(element("optgroup", "", "", ...own.map(each => new Option(each.name))), { label })));
  showOperation();
}

/** The last result of each operation, by its name. */
const results = new Map();

function showResult() {
  const result = results.get($("operation").value);
  $("result").hidden = !result;
  text($("result"), result?.message ?? "");
  $("result").className = result?.ok === false ? "bad-text" : "";
}

/** Creates the input of a parameter. Its label and its help stay with it at each width. */
function createField({ name, kind, optional, help }) {
  const input = Object.assign(element("input"), { id: `argument-${name}`, name, required: !optional });
  if (kind === "FLAG") Object.assign(input, { type: "checkbox", value: "true" });
  return element("label", "field", optional ? `${name} (optional)` : name, input, element("small", "", help));
}

function showOperation() {
  const { parameters, scope, help, method } = selected();
  const node = { name: "node", optional: scope !== "NAMED_NODE",
    help: `id or address of the node that runs it${{ ANY_NODE: "; default: this one", EACH_NODE: "; default: each one" }[scope] ?? ""}` };
  $("arguments").replaceChildren(...[...parameters, node].map(createField));
  showResult();
  text($("effect"), method === "POST" ? `${help} Needs unlocked actions.` : help);
}

$("operation").addEventListener("change", showOperation);
$("operate").addEventListener("submit", async event => {
  event.preventDefault();
  const { name, warning, method } = selected();
  const given = Object.fromEntries([...new FormData(event.target)].filter(([, value]) => value !== ""));
  if (warning && !confirm(warning.replace(/\{(\w+)\}/g, (_, key) => given[key] ?? "all"))) return;
  const running = { message: "Working …" };
  results.set(name, running);
  showResult();
  Object.assign(running, await operate(name, given, method));
  showResult();
  await refresh();
});

/* The menu. The address names the view, so that links and the browser's history work. */

let view = "overview";

function showView() {
  document.querySelectorAll(".managed").forEach(part => { part.hidden = !isManaged; });
  const links = [...$("menu").children];
  const current = links.find(link => link.hash === location.hash && !link.hidden) ?? links[0];
  view = current.hash.slice("#/".length);
  links.forEach(link => link === current ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current"));
  document.querySelectorAll(".view").forEach(part => { part.hidden = part.id !== `${view}-view`; });
}

/** Loads the data that only the present view shows. */
const loadView = () => Promise.all([
  view === "groups" && loadGroups(),
  isManaged && (view === "groups" || view === "zones") && loadLayout(),
  isManaged && view === "activity" && loadHolders(),
  loadData(),
]);

window.addEventListener("hashchange", () => {
  showView();
  scrollTo(0, 0);
  refresh();
});

/* Updates. */

/** A sample takes up to three seconds while a node does not answer. */
const LONGEST_SAMPLE = 15_000;

async function refresh() {
  if (!$("sign-in").hidden) return;
  try {
    await load();
    if (freshAt && Date.now() - freshAt > LONGEST_SAMPLE) throw new Error("It has taken no new sample");
  } catch (failure) {
    return showAge(failure);
  }
  showAge();
  try {
    if (nodes.length) await loadView();
    if (!operations.length) await loadOperations();
  } catch (failure) {
    tell(`A part of the page could not be loaded: ${failure.message}`);
  }
}

/** Shows whether the page has the present state. After a failure, its data must not look current. */
function showAge(failure) {
  const isOld = Boolean(failure) && freshAt > 0;
  $("live").className = failure ? "badge bad" : "badge good";
  $("live").title = failure?.message ?? "";
  text($("live"), !failure ? "Live" : !$("sign-in").hidden ? "No token" : isOld ? `No answer since ${clock(freshAt)}` : "No answer");
  document.querySelector("main").classList.toggle("stale", isOld);
  $("stale").hidden = !isOld;
  if (!isOld) return;
  text($("stale"), `The node of this page does not answer. The data below is from ${clock(freshAt)}. Open the page of another node to see the present state.`);
  text($("health"), "Unknown");
  $("health").className = "";
  document.title = `(no answer) ${$("cluster").textContent}`;
}

async function refreshRepeatedly() {
  if (!document.hidden) await refresh();
  setTimeout(refreshRepeatedly, PERIOD);
}

function showFrom(position) {
  first = Math.max(0, position);
  refresh();
}

$("filter").addEventListener("submit", event => event.preventDefault());
$("search").addEventListener("input", () => showFrom(0));
$("source").addEventListener("change", () => showFrom(0));
$("previous").addEventListener("click", () => showFrom(first - Number($("next").dataset.page)));
$("next").addEventListener("click", () => showFrom(first + Number($("next").dataset.page)));
listenToLayout();
document.addEventListener("visibilitychange", () => document.hidden || refresh());
refreshRepeatedly();
