package io.github.skywalker.paxos.protocol.space;

/**
 * A step by which one group frees space.
 *
 * @param bytes for {@link Action#TRIM_EVENTS}, the size that may remain. For an action that takes a
 *     checkpoint, the room that it needs.
 */
public record Order(int group, Action action, long bytes) {

  /** The kinds of steps. */
  public enum Action {
    /** Deletes all checkpoints except the newest one, and the log that it covers. */
    DROP_OLD,
    /** Deletes the log that the newest checkpoint covers, or else takes a checkpoint. */
    CLEAN_LOG,
    /** Takes a checkpoint, and keeps only that one. */
    CHECKPOINT,
    /** Takes a checkpoint if the state has changed, to learn whether it has shrunk. */
    MEASURE_STATE,
    /** Deletes the oldest events that no consumer needs. */
    TRIM_EVENTS,
    /** Deletes the state that is kept for an inspection. */
    DROP_SUSPECT,
    /** Asks another node for a checkpoint. */
    ASK_FOR_STATE
  }

  static Order of(GroupUsage group, Action action) {
    return new Order(group.id(), action, group.checkpoints().roomBytes());
  }
}
