package io.github.skywalker.paxos.managed.placement;

/**
 * The numbers of moves in which a node takes part at once.
 *
 * @param ordinary the limit for all moves except the repairs of tiny groups
 * @param total the limit for all moves; at least {@code ordinary}
 */
public record MoveLimits(int ordinary, int total) {}
