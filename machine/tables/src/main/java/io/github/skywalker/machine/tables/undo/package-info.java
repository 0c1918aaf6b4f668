/**
 * The formats that a machine with tables shares with the admin port and the tool, for the commands
 * {@code history} and {@code restore-key}. Internal: any release may change these classes.
 *
 * <p>A machine writes {@link io.github.skywalker.machine.tables.undo.Note}s into the history of its
 * node: each call of a key, and the former value of each row that it changes. The first former
 * value after a time is the value at that time. The tool collects these values with a {@link
 * io.github.skywalker.machine.tables.undo.HistoryWalk}, and writes them through the log in the
 * steps of {@link io.github.skywalker.machine.tables.undo.Restore}. So a restore costs as much as
 * the changes that it undoes, and the replicas need not have the same history.
 */
@NullMarked
package io.github.skywalker.machine.tables.undo;

import org.jspecify.annotations.NullMarked;
