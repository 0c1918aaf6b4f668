package io.github.skywalker.paxos.protocol.space;

import java.util.List;

/**
 * The limits of the log, and the steps that keep it within them.
 *
 * @param earlyBytes the disk is nearly full when the log approaches this free space. Rule C13.
 * @param keptBytes the log takes no values that would leave less free space; 0 for no such limit.
 *     Rule C16.
 * @param lendsReserve whether the next segment of the log may use a part of the reserve
 * @param isSettled whether the limits stay right until the log grows
 */
public record Division(
    long earlyBytes, long keptBytes, boolean lendsReserve, boolean isSettled, List<Order> orders) {}
