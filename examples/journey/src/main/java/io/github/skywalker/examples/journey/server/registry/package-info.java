/**
 * Registers the subscribers and the blocked moves of this server in the groups, so that commands in
 * the log see them.
 *
 * <p>A server opens a session in each group when it first has such a client. {@code GroupSession}
 * sends the changes, and repeats all of them if the group has lost the session. There are no
 * renewals, so an idle group stays idle. {@code SessionExpiry} on the master ends the session of a
 * dead server.
 */
@NullMarked
package io.github.skywalker.examples.journey.server.registry;

import org.jspecify.annotations.NullMarked;
