package io.github.skywalker.examples.torture.cluster;

import java.util.List;

/**
 * The status of one group on one node.
 *
 * @param group the id of the group
 * @param version a number that is higher on a node that knows a newer membership
 * @param members the ids of the members
 * @param master the master according to the log; 0 if there is none
 * @param isMaster whether this node is the master
 * @param appliedUpTo the highest applied instance
 * @param pending the number of unanswered proposals
 * @param halted why the group has halted or does not vote; empty if it works
 */
public record GroupStatus(
    int group,
    long version,
    List<Integer> members,
    int master,
    boolean isMaster,
    long appliedUpTo,
    int pending,
    String halted) {}
