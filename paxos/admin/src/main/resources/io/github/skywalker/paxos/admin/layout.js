"use strict";

/* The zones, round trips, moves and placement of a managed cluster. Uses the functions of admin.js. Names are set as text. */

const CATALOG = 1_000_000;

/** With more zones, the replicas of a group are not arranged in a column for each zone. */
const MOST_ZONE_COLUMNS = 5;

/** With more nodes, their boxes are smaller. */
const MOST_LARGE_NODES = 24;

const placement = { first: 0, page: 0, node: 0, request: 0 };
const groupName = group => group.group === CATALOG ? "(catalog)" : group.name;
const counted = (number, word) => `${count(number)} ${word}${number === 1 ? "" : "s"}`;

async function loadLayout() {
  const present = ++placement.request;
  const query = new URLSearchParams(
    { search: $("name").value, lacking: $("lacking").checked, node: placement.node, first: placement.first });
  const answer = await fetch(`/layout?${query}`, reading());
  if (!answer.ok) throw new Error(await answer.text());
  const layout = await answer.json();
  if (present !== placement.request) return; // The user has asked for something else meanwhile.
  if (!layout.groups.length && placement.first > 0) {
    placement.first = 0;
    return loadLayout();
  }
  const zones = [...new Set(layout.nodes.map(node => node.zone))];
  showZones(zones, layout.nodes);
  showRoundTrips(zones, layout.roundTrips);
  showMoves(layout);
  showPlacement(zones, layout);
}

/* Zones. */

function showZones(zones, hosts) {
  const most = Math.max(1, ...hosts.map(host => host.replicas));
  $("zones").className = hosts.length > MOST_LARGE_NODES ? "dense" : "";
  match($("zones"), zones, zone => zone,
    zone => element("div", "zone", "", element("h3", "", zone), element("p", "quiet"), element("div", "hosts")),
    (box, zone) => {
      const own = hosts.filter(host => host.zone === zone).sort((a, b) => byName(a.address, b.address));
      const replicas = own.reduce((sum, host) => sum + host.replicas, 0);
      text(box.children[1], `${own.filter(host => host.up).length} of ${counted(own.length, "node")} up, ${counted(replicas, "replica")}`);
      match(box.children[2], own, host => host.node, createHost, (button, host) => showHost(button, host, most));
    });
}

function createHost(host) {
  const button = element("button", "", "",
    element("b"), element("span", "bar", "", element("i", "replicas"), element("i", "masters")), element("small"),
    element("span", "bar disk", "", element("i", "used"), element("i")), element("small"), element("small", "state"));
  button.type = "button";
  button.addEventListener("click", () => selectHost(placement.node === host.node ? 0 : host.node));
  return button;
}

function showHost(button, host, most) {
  const [address, bar, numbers, disk, space, state] = button.children;
  const leaving = { DRAINING: host.replicas ? "draining" : "drained", LOST: "lost" }[host.state];
  button.className = `host${host.up ? "" : " down"}${leaving ? " leaving" : ""}`;
  button.setAttribute("aria-pressed", placement.node === host.node);
  text(address, host.address);
  bar.children[0].style.width = `${100 * host.replicas / most}%`;
  bar.children[1].style.width = `${100 * host.masters / most}%`;
  text(numbers, `${counted(host.replicas, "replica")}, ${counted(host.masters, "master")}`);
  disk.hidden = !host.capacityBytes;
  disk.classList.toggle("filling", Boolean(host.fillingUp));
  if (host.capacityBytes) {
    disk.children[0].style.width = `${100 - 100 * host.freeBytes / host.capacityBytes}%`;
    disk.children[1].style.width = `${100 * host.groupBytes / host.capacityBytes}%`;
  }
  text(space, [host.capacityBytes && `${bytes(host.freeBytes)} of ${bytes(host.capacityBytes)} free`,
    host.groupBytes && `groups ${bytes(host.groupBytes)}`].filter(Boolean).join("\n"));
  text(state, [host.witness && "witness", !host.up && (downSince(host.node) || "down"), leaving, host.fillingUp && "filling up", host.arriving && `${host.arriving} in`, host.leaving && `${host.leaving} out`,
    ...host.obstacle ?? []].filter(Boolean).join(", "));
  button.title = `Node ${host.node} at ${host.address}: ${numbers.textContent}\n${space.textContent}`.trim();
}

function selectHost(node) {
  placement.node = node;
  if (node) location.hash = "#/groups";
  showPlacementFrom(0);
}

/* Round trips. */

function showRoundTrips(allZones, { zones, times }) {
  $("distances").hidden = zones.length < 2;
  text($("further-zones"), zones.length < allZones.length ? `These are the first ${zones.length} of ${allZones.length} zones.` : "");
  const table = $("round-trips");
  match(table.tHead.rows[0], ["", ...zones], zone => zone,
    zone => Object.assign(element("th", zone && "number", zone || "Zone"), { scope: "col" }), () => {});
  // The key includes the columns, so that a new zone replaces all rows.
  match(table.tBodies[0], zones, zone => JSON.stringify([zone, zones]), () => row(table, 1 + zones.length), (line, zone) => {
    text(line.cells[0], zone);
    zones.forEach((other, i) => {
      const trip = times.find(each => (each.zone === zone && each.otherZone === other) || (each.zone === other && each.otherZone === zone));
      text(line.cells[1 + i], trip ? duration(trip.micros / 1000) : "–");
    });
  });
}

/* Moves. */

function showMoves(layout) {
  const shown = layout.moves.length < layout.moving ? `; these are the first ${layout.moves.length}` : "";
  text($("moving"), [layout.moving ? `${counted(layout.moving, "move")} in progress${shown}.` : "No move is in progress.", ...layout.notes].join(" "));
  match($("moves"), layout.moves, move => move.group,
    () => element("li", "", "", element("b"), element("span"), Object.assign(element("progress"), { max: 100 }), element("small")),
    (item, move) => {
      const [name, ends, bar, step] = item.children;
      text(name, groupName(move));
      text(ends, move.from && move.to ? `${move.fromAddress} → ${move.toAddress}` : move.to ? `new on ${move.toAddress}` : `leaves ${move.fromAddress}`);
      bar.value = move.percent;
      bar.setAttribute("aria-label", `Move of ${groupName(move)}`);
      text(step, move.step === "CHECKPOINT" ? `${move.percent}% of a checkpoint of ${bytes(move.totalBytes)}`
        : move.step === "LOG" ? `${move.percent}% of ${counted(move.chosenUpTo, "instance")}` : "changing the members");
    });
}

/* Placement. */

function showPlacement(zones, layout) {
  const { first, node } = placement;
  const hosts = new Map(layout.nodes.map(host => [host.node, host]));
  text($("lacking-label"), `Only those that lack replicas (${count(layout.lacking)} of ${count(layout.all)})`);
  $("all-nodes").hidden = !node;
  text($("all-nodes"), `Only on ${hosts.get(node)?.address ?? node}; show all`);
  match($("placement").tBodies[0], layout.groups, group => group.group, () => row($("placement"), 4),
    (line, group) => showPlacedGroup(line, group, zones, hosts));
  text($("placement-range"), layout.groups.length
    ? `${count(first + 1)} to ${count(first + layout.groups.length)} of ${count(layout.found)}` : "No group matches.");
  $("placement-previous").disabled = first === 0;
  $("placement-next").disabled = first + layout.groups.length >= layout.found;
  placement.page = layout.page;
}

function showPlacedGroup(line, group, zones, hosts) {
  const [name, size, replicas, places] = line.cells;
  fill(name, groupName(group), [group.type, group.group, group.preferredZone && `prefers ${group.preferredZone}`].filter(Boolean).join(", "));
  fill(size, group.bytes ? bytes(group.bytes) : "–", group.pinned ? "pinned" : "");
  const lacking = Math.max(0, group.wanted - group.voting);
  const dots = element("span", "dots", "", ...Array.from({ length: group.voting + lacking }, (_, i) => element("i", i < group.voting ? "" : "missing")));
  const state = !group.majority ? ", no majority" : lacking ? `, lacks ${lacking}` : "";
  replicas.replaceChildren(dots, element("small", state && "problem", `${group.voting} of ${group.wanted}${state}`));

  const chips = group.members.map((member, i) => {
    const role = group.absent.includes(member) ? "absent" : group.majority && Number(member) === group.master ? "master" : "";
    return { zone: group.zones[i], address: group.addresses[i], marks: [group.witnesses.includes(member) && "witness", role, Number(member) === group.from && "leaving"].filter(Boolean) };
  });
  if (group.to) chips.push({ zone: hosts.get(group.to)?.zone, address: group.toAddress, marks: ["arriving"] });
  const hasColumns = zones.length <= MOST_ZONE_COLUMNS && chips.every(chip => zones.includes(chip.zone));
  const columns = hasColumns ? zones.map(zone => chips.filter(chip => chip.zone === zone)) : [chips];
  places.replaceChildren(element("div", "places", "", ...columns.map(own => element("div", "members", "",
    ...own.map(chip => element("span", chip.marks.join(" "), chip.address,
      element("small", "", [chip.zone, ...chip.marks].filter(Boolean).join(", "))))))));
}

function showPlacementFrom(position) {
  placement.first = Math.max(0, position);
  refresh();
}

function listenToLayout() {
  $("placement-filter").addEventListener("submit", event => event.preventDefault());
  $("placement-filter").addEventListener("input", () => showPlacementFrom(0));
  $("all-nodes").addEventListener("click", () => {
    $("name").focus();
    selectHost(0);
  });
  $("placement-previous").addEventListener("click", () => showPlacementFrom(placement.first - placement.page));
  $("placement-next").addEventListener("click", () => showPlacementFrom(placement.first + placement.page));
}
