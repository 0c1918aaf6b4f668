package io.github.skywalker.paxos.protocol.life;

import java.util.List;

/**
 * The facts about a replica at the time of an event.
 *
 * @param nanos the time by the monotonic clock
 * @param fullMembers the members that are no witnesses, with this node if it is one of them
 * @param neededFullMembers the other full members that a majority needs beside the running
 *     witnesses; 0 if this node is no member
 * @param chosenUpTo the last instance that this node knows to be chosen
 * @param heldUpTo the last instance in the machines or the checkpoints, or deleted from the log
 * @param deletedUpTo the last instance that the log no longer holds
 * @param newestCheckpoint the instance of the newest checkpoint; 0 if there is none
 * @param checksum that of this checkpoint
 * @param leads whether this node is master
 * @param isArriving whether a checkpoint of another node is arriving
 * @param storedUpTo the last instance that the machines have not executed themselves, because their
 *     files or a checkpoint held it
 * @param predecessor the closing ephemeral node whose place this replica takes; 0 if there is none
 */
public record Situation(
    long nanos,
    List<Integer> fullMembers,
    int neededFullMembers,
    long chosenUpTo,
    long heldUpTo,
    long deletedUpTo,
    long newestCheckpoint,
    int checksum,
    boolean leads,
    boolean isArriving,
    long storedUpTo,
    int predecessor) {}
