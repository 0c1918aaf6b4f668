"use strict";

/* The leaders and the holders of locks. Uses the functions of admin.js. Names are set as text. */

const MOST_HOLDERS = 50;
let holdersRequest = 0;

async function loadHolders() {
  const present = ++holdersRequest;
  const signal = AbortSignal.timeout(5000);
  let answer = mayAct && await fetch("/holders", { method: "POST", headers: { Authorization: `Bearer ${token()}` }, signal });
  const hasLocks = answer && answer.ok; // The token may have changed since it was entered.
  if (!hasLocks) answer = await fetch("/leaders", reading());
  if (!answer.ok) throw new Error(await answer.text());
  const { groups, holders, missing, notes } = await answer.json();
  if (present !== holdersRequest) return;
  const table = $("holders");
  table.parentElement.hidden = groups === 0;
  table.hidden = holders.length === 0;
  text($("holders-note"), [
    !holders.length && !missing.length && (hasLocks ? "Nobody leads or holds a lock." : "Nobody leads."),
    holders.length > MOST_HOLDERS && `These are the first ${MOST_HOLDERS}; "skywalker leaders" lists more.`,
    ...notes, !hasLocks && "Unlock the actions to see the locks, too.",
  ].filter(Boolean).join(" "));
  text($("holders-missing"), missing.join(" "));
  match(table.tBodies[0], holders.slice(0, MOST_HOLDERS), each => JSON.stringify([each.group, each.kind, each.name]),
    () => row(table, 4), showHolder);
}

function showHolder(line, holder) {
  const [name, process, fence, waiting] = line.cells;
  fill(name, holder.name, `${holder.kind} in ${holder.group}`);
  fill(process, holder.process, holder.expired ? "lease expired" : "");
  process.classList.toggle("bad-text", holder.expired);
  fill(fence, holder.token);
  fill(waiting, count(holder.waiting));
}
