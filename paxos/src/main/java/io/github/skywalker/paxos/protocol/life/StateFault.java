package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.RepairCause;
import io.github.skywalker.util.Labels;
import java.util.Arrays;

/**
 * A local fault of the state of a replica.
 *
 * @param detail describes it, without a final period
 * @param mark the content of the file that marks the checkpoints as unusable: the name of a damaged
 *     file, or of the cause. Empty if the checkpoints are not affected.
 */
public record StateFault(RepairCause cause, String detail, String mark) {
  /** The mark with which version 0.5.0 has begun to replace an outvoted state, without proof. */
  public static final String OUTVOTED_MARK = RepairCause.DIFFERENT_STATE.name();

  /** The mark of checkpoints against which only a decision speaks. */
  public static final String OVERRULED_MARK = "OVERRULED";

  /** Returns a fault that leaves the checkpoints usable. */
  static StateFault ofMachines(RepairCause cause, String detail) {
    return new StateFault(cause, detail, "");
  }

  /** Returns a fault that makes the checkpoints unusable. */
  public static StateFault ofCheckpoints(RepairCause cause, String detail) {
    return new StateFault(cause, detail, cause.name());
  }

  /** Returns the fault of a checkpoint that is needed, and contains a skipped command. */
  public static StateFault ofSkippedCheckpoint(long instance) {
    return ofCheckpoints(
        RepairCause.SKIPPED_COMMAND,
        "the checkpoint of instance " + instance + " contains a skipped command");
  }

  /** Returns the fault of a file, which has this name in the newest checkpoint. */
  public static StateFault ofFile(String file, String detail) {
    return new StateFault(RepairCause.DAMAGED_FILE, detail, file);
  }

  /** Returns the fault of a replica against which an operator has decided. Rule H10. */
  static StateFault ofDecision(Decision decision, boolean hasFailed, Labels labels) {
    return new StateFault(
        hasFailed ? RepairCause.FAILED_MACHINE : RepairCause.DIFFERENT_STATE,
        "an operator has named the state of node "
            + labels.ofNode(decision.node())
            + " as the right one",
        OVERRULED_MARK);
  }

  /** Returns the fault for which an earlier process has written a {@link #mark}. */
  public static StateFault ofMark(String mark) {
    RepairCause cause =
        Arrays.stream(RepairCause.values())
            .filter(each -> each.name().equals(mark))
            .findFirst()
            .orElse(
                mark.equals(OVERRULED_MARK)
                    ? RepairCause.DIFFERENT_STATE
                    : RepairCause.DAMAGED_FILE);
    return new StateFault(cause, "a repair has begun before the last start", mark);
  }

  /** Returns whether a bug or the hardware is the cause, and not an operator or a small disk. */
  boolean isDefect() {
    return cause != RepairCause.SKIPPED_COMMAND && cause != RepairCause.NO_ROOM;
  }
}
