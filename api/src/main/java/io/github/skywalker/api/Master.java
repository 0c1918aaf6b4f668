package io.github.skywalker.api;

/**
 * The master of a group, as recorded in its log.
 *
 * @param member the master
 * @param version the instance of the master entry, plus a constant in a group that was restored,
 *     recovered or imported. Every new mastership has a higher version. {@link
 *     LocalReplica#fencingToken} returns that of the node's own mastership.
 */
public record Master(Member member, long version) {}
