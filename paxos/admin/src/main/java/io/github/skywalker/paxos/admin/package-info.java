/**
 * A web page that shows and controls a whole cluster, with metrics for Prometheus and probes.
 *
 * <p>{@link io.github.skywalker.paxos.admin.AdminServer} is the entry point.
 *
 * <p>A caller sends its token in the header {@code Authorization: Bearer TOKEN}. If the token is
 * replaced during a request, the request gets no result, although its change may take effect. The
 * empty page and the list of operations need no token. Wrong tokens cause at most one line of the
 * audit log in ten seconds. With an expired certificate, the port also refuses probes. A proxy in
 * front of the port must pass the parts of an answer on as they arrive.
 *
 * <h2>Probes</h2>
 *
 * <p>{@code /health/live}, {@code /health/ready} and {@code /health/stoppable} answer with 200 or
 * 503, and give their reasons to a caller that may read. {@code /health/fit} answers by {@link
 * io.github.skywalker.api.Health#isFit}, which keeps a static node in service while one group is
 * broken. {@code /health/disputes} always succeeds, under any host name, and returns the number of
 * this node's replicas whose machines run in a dispute.
 *
 * <h2>Operations</h2>
 *
 * <p>{@code GET /operations} lists all operations with their aliases, methods, parameters, help
 * texts and warnings; a former name has the field {@code renamedTo}. Each one has the address
 * {@code /operations/NAME}. Its parameters are {@code node} and those of the command, in lower
 * case; {@code --lacking} is {@code lacking=true}.
 *
 * <p>In the answer, {@code ok} says whether the operation has succeeded, {@code rows} has its
 * result, {@code missing} has a sentence for each node without a result, and {@code text} is the
 * result for a person. A request that is refused as a whole gets only {@code ok} and {@code error}.
 * The status is 200 if {@code ok} is true, and otherwise 409. It is 400, 404, 405 or 421 for a
 * wrong request, and 401 for a missing or wrong token. It is 403 if the port has no token for the
 * operation, or a page of another site has sent the request.
 *
 * <ul>
 *   <li>A field without a value is left out, and so is {@code witness} for a node that is none.
 *   <li>Members, followers, witnesses, obstacles, problems and warnings are lists of texts.
 *   <li>The number of a managed group or node has its name or address in the same row, in fields
 *       such as {@code groupName}, {@code nodeAddress} and {@code membersAddress}.
 *   <li>The rows of {@code masters} and {@code placement} are ordered by the numbers of the groups.
 *   <li>A row with the field {@code note} holds only a sentence on the whole result.
 *   <li>An operation that runs for each shard adds the field {@code shard}.
 *   <li>Repeat a change of the members while a row has {@code NOT_CAUGHT_UP}; its field {@code
 *       awaits} is {@code node} or {@code moves}.
 * </ul>
 *
 * <p>Rows have the fields {@code group}, {@code status} and {@code detail}, except for these
 * operations. The word "also" adds fields to these three, and a semicolon separates kinds of rows.
 *
 * <ul>
 *   <li><b>status</b>: {@code node, address, witness, state, version, groups, masters, problem,
 *       warning}
 *   <li><b>health</b>: {@code node, witness, ready, problem, warning}
 *   <li><b>report</b>: {@code group, node, state, phase, isMember, isMaster, witness, master,
 *       chosenUpTo, appliedUpTo, checkpoint, log, pending, libraryVersion, halted, fetchingFrom,
 *       fetchedBytes, totalBytes}
 *   <li><b>groups</b>: {@code group, master, members, chosenUpTo, checkpoint, problem}
 *   <li><b>members</b>: {@code group, version, member, follower, witnesses}
 *   <li><b>masters</b>: {@code group, master, address, version}
 *   <li><b>fetches</b>: {@code group, node, fetchingFrom, fetchedBytes, totalBytes}
 *   <li><b>formats</b>: {@code node, format, newest, finalized}
 *   <li><b>versions</b>: {@code group, machine, node, nodeVersion, groupVersion, obstacle,
 *       conversion}
 *   <li><b>check-stop</b>: {@code node, safe, obstacle}
 *   <li><b>check-backup</b>: {@code stamp}
 *   <li><b>zones</b>: {@code zone, node, address, state, up, witness, replicas, masters, arriving,
 *       leaving, stuck, obstacle, groupBytes, freeBytes, capacityBytes, fillingUp}
 *   <li><b>disks</b>: those of {@code zones}
 *   <li><b>placement</b>: {@code group, name, type, bytes, pinned, preferredZone, wanted, voting,
 *       majority, master, members, addresses, zones, witnesses, absent, from, fromAddress, to,
 *       toAddress}
 *   <li><b>moves</b>: {@code group, name, from, fromAddress, to, toAddress, step, percent,
 *       learnedUpTo, chosenUpTo, fetchedBytes, totalBytes}
 *   <li><b>init</b>: {@code cluster}
 *   <li><b>create-group</b>: {@code name, group}
 *   <li><b>create-shards</b>: {@code name, count}
 *   <li><b>delete-group</b>: {@code name}
 *   <li><b>delete-lost-group</b>: {@code name}
 *   <li><b>split-shards</b>: {@code name, count, serving, awaits}
 *   <li><b>delete-shards</b>: {@code name}
 *   <li><b>set-replicas</b>: {@code name, wanted}
 *   <li><b>prefer-zone</b>: {@code name, preferredZone}
 *   <li><b>drain</b>: {@code node, address, replicas}
 *   <li><b>undrain</b>: {@code node, address}
 *   <li><b>move</b>: {@code name, from, fromAddress, to, toAddress}
 *   <li><b>pause-moves</b>: {@code paused}
 *   <li><b>resume-moves</b>: {@code paused}
 *   <li><b>adopt-group</b>: {@code name, group}
 *   <li><b>share-masters</b>: {@code status, detail}
 *   <li><b>checkpoint</b>: {@code group, node, checkpoint, failed}
 *   <li><b>pause-log-cleaner</b>: also {@code node}
 *   <li><b>resume-log-cleaner</b>: also {@code node}
 *   <li><b>raise-versions</b>: also {@code node}
 *   <li><b>finalize-upgrade</b>: those of {@code formats}
 *   <li><b>failed-command</b>: {@code group, instance, machine, exception}; {@code command, origin,
 *       bytes}; {@code node, state, detail}
 *   <li><b>save-command</b>: {@code command, origin, bytes, file, base64}
 *   <li><b>dispute</b>: {@code group, instance, machine}; {@code node, digest, minority,
 *       loadedCheckpoint, release}
 *   <li><b>feed</b>: {@code oldest, newest, events, bytes}; {@code consumer, position, lag,
 *       deleted}; {@code target, unanswered}
 *   <li><b>remove-consumer</b>: {@code consumer, position}
 *   <li><b>trim-feed</b>: {@code deleted}, and the first row of {@code feed}
 *   <li><b>add-member</b>: also {@code version}
 *   <li><b>replace-member</b>: also {@code version}
 *   <li><b>remove-member</b>: also {@code version}
 *   <li><b>update-addresses</b>: also {@code node} and {@code version}
 * </ul>
 *
 * <p>In {@code zones}, the {@code state} of a node is {@code ACTIVE}, {@code DRAINING}, or {@code
 * LOST} if a new node runs at its address. In {@code placement}, {@code members}, {@code addresses}
 * and {@code zones} have the same order, {@code absent} has the members that do not vote, and
 * {@code bytes} is 0 until a size is reported, as is usual below 1 MiB. The catalog is group
 * 1000000, with an empty {@code name}. The {@code step} of a move is {@code CHECKPOINT}, {@code
 * LOG} or {@code MEMBERS}, and {@code percent} refers to that step.
 *
 * <h2>Further addresses</h2>
 *
 * <p>{@code GET /leaders?group=} returns the same as {@code skywalker leaders --json}, with up to
 * 1,000 holders in each of 20 groups. The others need POST and the token for actions:
 *
 * <ul>
 *   <li>{@code /holders?group=} also has the locks, whose names may be data of users.
 *   <li>{@code /data/tables}, {@code /data/rows} and {@code /data/top} take {@code name} and the
 *       options of their commands, such as {@code key}, {@code table}, {@code field} and {@code
 *       startsWith}. While an answer has {@code next}, pass it as {@code after}. Keys and values
 *       are strings that contain JSON.
 *   <li>{@code /feed/events?group=&after=&prefix=} returns the next {@code events}, or none after 5
 *       s, and the {@code position} for the next request. Without {@code after}, it returns only
 *       the newest position. {@code prefix} is optional and hexadecimal. Repeat the request after
 *       503; 409 has a {@code FeedException.Reason} as {@code reason}. The port serves 16 such
 *       callers at a time, and further ones wait.
 *   <li>{@code /backup/content} returns {@code cluster}, {@code managed}, {@code groups}, the
 *       {@code otherGroups} of other nodes, and the guard's {@code stamp}. The status is 409 from a
 *       static witness, or if the guard refuses.
 *   <li>{@code /backup/checkpoint?group=} returns the {@code instance} of a new checkpoint, the
 *       {@code stamp}, and in a managed cluster the {@code node} that the request of a piece must
 *       name.
 *   <li>{@code /backup/piece?group=&instance=&file=&offset=&length=} returns up to 1 MiB, as {@code
 *       ClusterControl.readCheckpoint} does.
 *   <li>{@code /backup/outages} returns the {@code outages} of {@code Catalog.outages}, each with
 *       {@code isShard}. {@code /backup/lost-messages} returns {@code ranges} and {@code
 *       uncheckedGroups}.
 *   <li>{@code /backup/recover?group=&stopped=} returns the new {@code group}.
 *   <li>{@code /import/step} has a step of {@code ClusterControl.importStep} in its body, with up
 *       to 2 MiB.
 *   <li>{@code /actions/transfer?group=&node=}, {@code /actions/checkpoint?group=&node=}, {@code
 *       /actions/balance} and {@code /actions/reset-time} return the text of the same operation.
 * </ul>
 */
@NullMarked
package io.github.skywalker.paxos.admin;

import org.jspecify.annotations.NullMarked;
