"use strict";

/*
 * The views "Load" and "Data". Uses the functions of admin.js. All names, keys and values are set as text. Keys and
 * values arrive as texts that contain JSON, and are never parsed, so large numbers keep their digits.
 */

/** Runs an operation of the address /data. */
async function askData(operation, parameters) {
  const body = new URLSearchParams(parameters);
  const answer = await fetch(`/data/${operation}`,
    { method: "POST", body, headers: { Authorization: `Bearer ${token()}` }, signal: AbortSignal.timeout(60_000) });
  const result = await answer.json();
  if (!answer.ok) throw new Error(result.error);
  return result;
}

const withId = (id, made) => Object.assign(made, { id });
const named = (label, id, properties = {}) => element("label", "field", label, Object.assign(element("input"), { id, ...properties }));
const section = (title, ...parts) => element("section", "", "", element("h2", "", title), ...parts);
const notice = id => Object.assign(element("p", "notice"), { id, role: "status" });

/** Creates a table without rows. A heading that begins with # is that of numbers. */
function dataTable(id, ...headings) {
  const cells = headings.map(each => Object.assign(element("th", each.startsWith("#") ? "number" : "", each.replace("#", "")), { scope: "col" }));
  return Object.assign(element("table", "data", "", element("thead", "", "", element("tr", "", "", ...cells)), element("tbody")), { id, hidden: true });
}

/** Appends a row for each item. */
function appendRows(table, items, show) {
  for (const item of items) {
    const line = row(table, table.tHead.rows[0].cells.length);
    show([...line.cells], item);
    table.tBodies[0].append(line);
  }
  table.hidden = table.tBodies[0].rows.length === 0;
}

function clearRows(table) {
  table.tBodies[0].replaceChildren();
  table.hidden = true;
}

function report(id, lines, isBad = false) {
  text($(id), lines.filter(Boolean).join(" "));
  $(id).classList.toggle("bad-text", isBad);
}

function action(label, listener, className = "") {
  const button = Object.assign(element("button", className, label), { type: "button" });
  button.addEventListener("click", listener);
  return button;
}

function form(id, listener, ...fields) {
  const made = withId(id, element("form", "fields", "", ...fields));
  made.addEventListener("submit", event => {
    event.preventDefault();
    listener();
  });
  return made;
}

/* Locking. Without the token, the views have no elements with data. */

let hasDataViews = false;
let runningTop = null;

/** Counts the requests of each part, so that a late answer is dropped. */
const turns = { top: 0, tables: 0, rows: 0, history: 0 };

/** Called at each update of the page. */
function loadData() {
  if (mayAct !== hasDataViews || !$("data-view").firstChild) {
    hasDataViews = mayAct;
    Object.keys(turns).forEach(part => turns[part]++);
    const locked = () => [element("p", "empty locked", 'This view shows data of users. Enter the token under "Token for actions".')];
    $("load-view").replaceChildren(...mayAct ? loadParts() : locked());
    $("data-view").replaceChildren(...mayAct ? dataParts() : locked());
  }
  // The page does not wait for the answer, which is late while a node is silent.
  if (mayAct && view === "load") runningTop ??= showTop().finally(() => { runningTop = null; });
}

/* The busiest groups, keys and requests. */

const TOP_LISTS = { keys: "Key", groups: "Group", commands: "Request" };
const TOP_FIGURES = { rate: "rate", time: "millis", refusals: "refused" };

function loadParts() {
  const order = withId("top-by", element("select", "", "", ...Object.keys(TOP_FIGURES).map(each => new Option(each))));
  order.addEventListener("change", showTop);
  return [
    section("Busiest of the last minute",
      element("p", "quiet hint", "Commands and queries, with their times in the machine. The bars compare the figure of the order, and their red part shows the refusals. Select a key to see its data."),
      form("top-form", showTop, element("label", "field", "Order by", order)), notice("top-note")),
    ...Object.entries(TOP_LISTS).map(([list, heading]) =>
      Object.assign(section(`${heading}s`, dataTable(`top-${list}`, heading, "Share", "#Rate", "#Refused", "#Mean time", "#Longest")), { hidden: true })),
  ];
}

async function showTop() {
  const turn = ++turns.top;
  const by = $("top-by").value;
  const top = await askData("top", { by }).catch(failure => ({ failure }));
  if (turn !== turns.top) return;
  report("top-note", top.failure ? [top.failure.message] : [
    ...top.missing, !top.groups.length && `No machine has served a request in the last ${top.seconds} s.`,
    top.groups.length && !top.keys.length && "No request has a key; see Service.withKey.",
  ], Boolean(top.failure || top.missing.length));
  for (const list of Object.keys(TOP_LISTS)) {
    const table = $(`top-${list}`);
    const items = top[list] ?? [];
    const highest = Math.max(Number.MIN_VALUE, ...items.map(each => each[TOP_FIGURES[by]]));
    table.hidden = table.parentElement.hidden = items.length === 0;
    match(table.tBodies[0], items, each => JSON.stringify([each.service, each.name, each.group, each.kind]),
      item => createTopRow(table, item), (line, item) => showTopRow(line, item, by, highest));
  }
}

function createTopRow(table, item) {
  const line = row(table, 6);
  const name = item.group ? action(item.name || '""', () => openKey(item.service, item.name), "link") : element("span", "", item.name);
  line.cells[0].append(name, element("small", "", item.group ?? (item.kind ? `${item.kind} of ${item.service}` : "")));
  line.cells[1].append(Object.assign(element("div", "bar", "", element("i"), element("i", "refused")), { role: "img" }));
  return line;
}

function showTopRow(line, item, by, highest) {
  const [, share, perSecond, refused, mean, longest] = line.cells;
  const [all, ofRefusals] = share.firstChild.children;
  const percent = 100 * item[TOP_FIGURES[by]] / highest;
  share.firstChild.ariaLabel = `${count(percent)}% of the first one`;
  all.style.width = `${percent}%`;
  ofRefusals.style.width = `${by === "refusals" ? percent : percent * item.refused / item.requests}%`;
  fill(perSecond, rate(item.rate));
  fill(refused, count(item.refused));
  fill(mean, duration(item.millis / item.requests));
  fill(longest, duration(item.longestMillis));
}

/** The key from the view "Load", until its field is edited. A field drops line breaks, and an empty one means no key. */
let selectedKey = null;

function openKey(name, key) {
  selectedKey = key;
  for (const input of $("data-view").querySelectorAll("input")) input.value = "";
  $("data-name").value = name;
  $("data-key").value = key;
  location.hash = "#/data";
  showRows();
  showHistory();
}

/* Tables, rows and the history of a key. */

function dataParts() {
  const names = withId("data-names", element("datalist"));
  const name = named("Group or shards", "data-name", { required: true, autocomplete: "off" });
  name.lastChild.setAttribute("list", names.id);
  name.lastChild.addEventListener("focus", () => askData("names", {}).then(
    found => names.replaceChildren(...found.names.map(each => new Option(each))),
    failure => tell(failure.message)));
  const key = named("Key, such as a tenant (optional)", "data-key");
  selectedKey = null;
  key.addEventListener("input", () => { selectedKey = null; });
  for (const field of [name, key]) field.addEventListener("input", () => forget(field === name ? ["tables", "rows", "history"] : ["rows", "history"]));
  const more = id => Object.assign(action("More", event => event.target.next()), { id, hidden: true });
  return [
    section("Data", form("data-form", () => showRows(), name, key, names, Object.assign(element("button"), { hidden: true }))),
    section("Tables", form("tables-form", showTables, element("button", "", "Count rows")), notice("tables-note"),
      dataTable("tables", "Name", "Types", "#Rows", "#Size")),
    section("Rows",
      form("rows-form", () => showRows(), named("Table (optional)", "rows-table"), named("Start of the next field (optional)", "rows-start"), element("button", "", "Show rows")),
      notice("rows-note"), dataTable("rows", "Table", "Key", "Value"), more("rows-more")),
    section("History of the key",
      form("history-form", () => showHistory(), named("Command (optional)", "history-command"), named("Contains (optional)", "history-contains"), element("button", "", "Show history")),
      notice("history-note"), dataTable("history", "Time", "Caller", "Effect", "Command"), more("history-more")),
  ];
}

/** Removes results, so that none stands under another name or key. */
function forget(parts) {
  for (const part of parts) {
    turns[part]++;
    clearRows($(part));
    report(`${part}-note`, []);
    $(`${part}-more`)?.toggleAttribute("hidden", true);
  }
}

/** Returns the name, and the parameters whose inputs are not empty. */
const entered = inputs => ({
  ...Object.fromEntries(
    Object.entries({ name: "data-name", ...inputs }).map(([parameter, id]) => [parameter, $(id).value]).filter(([, value]) => value !== "")),
  ...inputs.key && selectedKey !== null && { key: selectedKey },
});

/** Returns an answer for a part; nothing if it has failed, or if the part has other content by now. */
async function askFor(part, parameters) {
  const turn = turns[part];
  try {
    const answer = await askData(part, parameters);
    if (turn === turns[part]) return answer;
  } catch (failure) {
    if (turn === turns[part]) report(`${part}-note`, [failure.message], true);
  }
}

async function showTables() {
  if (!$("data-form").reportValidity()) return;
  forget(["tables"]);
  report("tables-note", ["Counting …"]);
  const sums = new Map();
  for (let parameters = entered({}), part; parameters && (part = await askFor("tables", parameters)); ) {
    for (const each of part.tables) {
      const before = sums.get(each.name) ?? { rows: 0, bytes: 0 };
      sums.set(each.name, { ...each, rows: before.rows + each.rows, bytes: before.bytes + each.bytes });
    }
    clearRows($("tables"));
    appendRows($("tables"), sums.values(), showTable);
    report("tables-note", [part.next && `Counting … ${part.done} of ${part.groups} groups are done.`]);
    parameters = part.next && { ...parameters, after: part.next };
  }
}

function showTable([name, types, rows, size], table) {
  const open = () => {
    $("rows-table").value = table.name;
    showRows();
  };
  name.append(table.value ? action(table.name, open, "link") : table.name, element("small", "", table.kind));
  types.append(element("code", "", table.value ? `${table.key} → ${table.value}` : table.key));
  fill(rows, count(table.rows));
  fill(size, bytes(table.bytes));
}

/** Appends a page to the table of a part, and lets its button load the next one. */
async function showPage(part, parameters, showRow, notesOf) {
  if (!$("data-form").reportValidity()) return;
  if (!parameters.after) forget([part]);
  const more = $(`${part}-more`);
  more.disabled = true;
  report(`${part}-note`, ["Reading …"]);
  const page = await askFor(part, parameters);
  more.disabled = false;
  if (!page) return;
  appendRows($(part), page.rows, showRow);
  report(`${part}-note`, [...notesOf(page), $(part).hidden && !page.next && "Nothing was found."]);
  more.hidden = !page.next;
  more.next = () => showPage(part, { ...parameters, after: page.next }, showRow, notesOf);
}

const showRows = () => showPage("rows", entered({ key: "data-key", table: "rows-table", startsWith: "rows-start" }),
  ([table, key, value], found) => {
    fill(table, found.table, found.group);
    key.append(element("code", "", found.key));
    value.append(element("code", "", found.value ?? `${found.start}…`), element("small", "problem", found.problem));
  },
  page => [page.shard && `The key is in ${page.shard}.`, page.note]);

function showHistory() {
  if ($("data-key").value === "" && selectedKey === null) return report("history-note", ["Enter a key above."], true);
  return showPage("history", entered({ key: "data-key", command: "history-command", contains: "history-contains" }), showCall,
    page => [page.earliest ? `The earliest time for restore-key is ${page.earliest}${page.mayBeEarlier ? ", or an earlier one" : ""}.` : `No node has a history of ${page.group}.`,
      ...page.missing.map(reason => `A node may have more: ${reason}`)]);
}

function showCall([time, caller, effect, command], call) {
  fill(time, call.time);
  fill(caller, call.caller, call.cause === "command" ? "" : call.cause);
  const changes = [call.written && `${count(call.written)} written`, call.deleted && `${count(call.deleted)} deleted`, call.deletedRanges && "many deleted"];
  fill(effect, "refusal" in call ? "refused" : changes.filter(Boolean).join(", ") || (call.cause === "restore" ? "restored" : "none"), call.refusal);
  command.append(element("code", "", call.record ?? `${call.command} (${bytes(call.bytes)})`));
}
