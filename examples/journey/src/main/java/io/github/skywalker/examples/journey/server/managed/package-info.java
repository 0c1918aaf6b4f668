/**
 * Runs journey on managed groups, for {@code journey server --join}.
 *
 * <p>The library places the groups on the servers. Each group records in its own log which slots it
 * owns, and refuses commands for all others. {@code GroupWatch} follows the feed of each group, and
 * asks for that state when the log has grown. {@code SlotMap} combines the states to a routing
 * table, which may be old.
 *
 * <p>The master of group 0 runs {@code Resharder}, which creates and deletes groups and gives each
 * the plan. The master of a group with surplus slots runs {@code SlotMover}. Both keep their
 * progress in the logs, so another master continues after a crash.
 */
@NullMarked
package io.github.skywalker.examples.journey.server.managed;

import org.jspecify.annotations.NullMarked;
