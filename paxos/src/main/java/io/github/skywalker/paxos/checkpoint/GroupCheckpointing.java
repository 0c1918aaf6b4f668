package io.github.skywalker.paxos.checkpoint;

/**
 * The parts of one group that deal with checkpoints. A group that is kept in memory only has none.
 *
 * @param checkpoints takes checkpoints
 * @param loading makes the machines load checkpoints
 * @param cleaner deletes the part of the log that checkpoints cover
 * @param sending sends checkpoints to other nodes
 * @param fetching fetches checkpoints from other nodes
 */
public record GroupCheckpointing(
    CheckpointScheduler checkpoints,
    CheckpointLoader loading,
    LogCleaner cleaner,
    CheckpointSender sending,
    CheckpointFetcher fetching) {}
