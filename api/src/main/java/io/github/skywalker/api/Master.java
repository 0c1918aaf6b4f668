package io.github.skywalker.api;

/**
 * The master of a group, as recorded in its log.
 *
 * @param member the master
 * @param version the instance of the master entry, plus the time of the group's first master in
 *     microseconds; a group from before format 9 lacks that constant. Every new mastership has a
 *     higher version, also in a group that is created again or restored. {@link
 *     LocalReplica#fencingToken} returns that of the node's own mastership.
 */
public record Master(Member member, long version) {}
