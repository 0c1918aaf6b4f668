/**
 * The command {@code skywalker}, and its parts for the picocli commands of a service.
 *
 * <p>{@link io.github.skywalker.paxos.tool.OperationRunner} makes a command of each entry in the
 * table of operations, and sends it through a {@link io.github.skywalker.paxos.tool.Transport}. The
 * commands for restores and recoveries work on files; a {@link
 * io.github.skywalker.paxos.tool.DataLayout} adapts them to a service.
 *
 * <p>The artifact brings logback, with a configuration that a {@code logback.xml} overrides. For a
 * server, it also has the options for TLS and the admin port, {@link
 * io.github.skywalker.paxos.tool.OptionFiles} and {@link
 * io.github.skywalker.paxos.tool.ServerLifetime}. Without picocli, offer the operations like this:
 *
 * <pre>{@code
 * Request request = new Request(Operations.named("members"), List.of(), 0); // 0: the default nodes
 * Report report = request.runThrough(node).join();
 * System.out.print(request.show(report));
 * boolean succeeded = request.operation().isSuccess(report);
 * }</pre>
 *
 * <p>A request checks no permissions, so authenticate the user before an operation that is not
 * read-only. Texts can quote the exception of a machine; {@code MachineExceptions.hide} removes its
 * message.
 *
 * <h2>Details of the commands</h2>
 *
 * <ul>
 *   <li>If one group has the name 7 and another one the number 7, {@code move} and the operations
 *       for feeds read a {@code GROUP} of 7 as the name, and all others as the number. Metrics,
 *       directories and stack traces have only the numbers, which {@code placement} and {@code
 *       zones} show beside the names.
 *   <li>In a managed cluster without static groups, {@code add-member}, {@code replace-member} and
 *       {@code remove-member} drain the old node, and end a drain of the new one. The first and the
 *       last also change the numbers of replicas, so that a group on all nodes stays on all nodes,
 *       up to nine. That is refused with a witness, or if the running nodes would be no majority.
 *       Start and add one node after the other, or no group is on all other nodes. All three are
 *       refused while moves are paused.
 *   <li>Stop the program of a consumer before {@code remove-consumer}, because its next commit adds
 *       it again.
 *   <li>{@code rows} shows only the start of a value above 128 KiB. For {@code top}, a node keeps
 *       at most 1,024 keys in each ten seconds.
 *   <li>If {@code restore-key} is killed, the group either completes the restore, or drops it after
 *       15 s. With {@code --as}, it refuses a source without rows.
 *   <li>{@code backup} writes the file {@code backup.manifest} last, so a directory without it is
 *       no backup. It tries each group five times. It includes a static group only if the named
 *       node has its state; otherwise the manifest lists the group as {@code omitted}. It refuses
 *       to replace a backup if the new one has another cluster name or other founders, lacks
 *       groups, or has a group at an earlier instance.
 *   <li>For groups with messages, a backup also copies their logs. The nodes and the backup need
 *       room for the values that these groups write during the copy, and the nodes keep them for
 *       two minutes after a kill of the command. If such a group becomes unreadable after its copy,
 *       the backup is incomplete, and its restore can lose messages.
 *   <li>{@code restore-managed} gives each node equally many groups, whatever their sizes. It skips
 *       1,000,000 ids of groups, so that no new group gets the id of one that was created after the
 *       backup. With fewer nodes than replicas, a group gets its other members when nodes join. For
 *       a witness, it verifies all files of its groups, so create that small directory on a
 *       computer that has the backup.
 *   <li>{@code witness} exits with 1 if it cannot start, 2 for wrong arguments, 3 after an {@code
 *       OutOfMemoryError}, and 4 if a group has halted. {@code SKYWALKER_JAVA_OPTS} has options for
 *       its JVM.
 * </ul>
 *
 * <p>No class of this package is thread-safe.
 */
@NullMarked
package io.github.skywalker.paxos.tool;

import org.jspecify.annotations.NullMarked;
