/**
 * The command {@code skywalker}, and its parts for the picocli commands of a service.
 *
 * <p>{@link io.github.skywalker.paxos.tool.OperationRunner} makes a command of each entry in the
 * table of operations, and sends it through a {@link io.github.skywalker.paxos.tool.Transport}. The
 * commands for restores and recoveries work on files; a {@link
 * io.github.skywalker.paxos.tool.DataLayout} adapts them to a service.
 *
 * <p>No class of this package is thread-safe.
 */
@NullMarked
package io.github.skywalker.paxos.tool;

import org.jspecify.annotations.NullMarked;
