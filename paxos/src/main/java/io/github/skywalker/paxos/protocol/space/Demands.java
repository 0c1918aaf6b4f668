package io.github.skywalker.paxos.protocol.space;

import java.util.List;
import java.util.Set;

/**
 * The present demands for the space of a volume.
 *
 * @param nanos the time by the monotonic clock
 * @param isNearlyFull whether the disk was nearly full when the log last looked
 * @param logLacksSpace whether a batch of the log waits for space
 * @param toClean the groups whose values keep the oldest segments in use, if the log must shrink
 * @param arrivingBytes the size that checkpoints of other nodes will still write
 * @param lacksRoomForState whether the checkpoint of another node was just refused for its size
 * @param sums the sums over all groups
 * @param groups all groups while the disk is short of space; otherwise at least those to clean
 */
public record Demands(
    long nanos,
    boolean isNearlyFull,
    boolean logLacksSpace,
    Set<Integer> toClean,
    long arrivingBytes,
    boolean lacksRoomForState,
    UsageSums sums,
    List<GroupUsage> groups) {}
