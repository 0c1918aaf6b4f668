/**
 * Leader election, locks and a small map, in one managed group. Begin with {@link
 * io.github.skywalker.coordination.Coordination}.
 *
 * <p>The group runs a {@code CoordinationMachine}. It has a lease for each process, a queue of
 * claims for each lock and each election, and the rows of the map. The first claim of a queue is
 * granted, and an event of the group's feed tells its process.
 *
 * <p>A process runs a {@code ProcessSession}, which renews its lease. The reply to each renewal
 * lists the claims of the lease, and {@code Claims} corrects every difference. That is the only
 * remedy for lost commands, replies and events, and for a group that was restored.
 *
 * <p>The time of a group can jump, so it never ends a lease. It only makes a lease suspect. The
 * {@code Sweeper} of each process then asks a replica for how long that lease has been silent by
 * the replica's monotonic clock, and proposes the end when a whole lease has passed. The holder
 * counts a shorter time, from the moment when it has sent the renewal.
 */
@NullMarked
package io.github.skywalker.coordination;

import org.jspecify.annotations.NullMarked;
