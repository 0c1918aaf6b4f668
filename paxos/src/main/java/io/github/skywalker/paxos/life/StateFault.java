package io.github.skywalker.paxos.life;

import io.github.skywalker.api.RepairCause;
import java.util.Arrays;
import java.util.List;

/**
 * A local fault of the state of a replica.
 *
 * @param detail describes it, without a final period
 * @param mark the content of the file that marks the checkpoints as unusable: the name of a damaged
 *     file, or of the cause. Empty if the checkpoints are not affected.
 * @param sources the only nodes whose state may be fetched; empty for all nodes
 */
public record StateFault(RepairCause cause, String detail, String mark, List<Integer> sources) {

  /** Returns a fault that leaves the checkpoints usable. */
  static StateFault ofMachines(RepairCause cause, String detail) {
    return new StateFault(cause, detail, "", List.of());
  }

  /** Returns a fault that makes the checkpoints unusable. */
  public static StateFault ofCheckpoints(RepairCause cause, String detail) {
    return new StateFault(cause, detail, cause.name(), List.of());
  }

  /** Returns the fault of a checkpoint that is needed, and contains a skipped command. */
  public static StateFault ofSkippedCheckpoint(long instance) {
    return ofCheckpoints(
        RepairCause.SKIPPED_COMMAND,
        "the checkpoint of instance " + instance + " contains a skipped command");
  }

  /** Returns the fault of a file, which has this name in the newest checkpoint. */
  public static StateFault ofFile(String file, String detail) {
    return new StateFault(RepairCause.DAMAGED_FILE, detail, file, List.of());
  }

  /** Returns the fault of a replica whose digest differs from that of a majority. */
  public static StateFault ofDigest(long instance, List<Integer> majority) {
    return new StateFault(
        RepairCause.DIFFERENT_STATE,
        "its state after instance " + instance + " differs from that of the nodes " + majority,
        RepairCause.DIFFERENT_STATE.name(),
        majority);
  }

  /** Returns the fault for which an earlier process has written a {@link #mark}. */
  public static StateFault ofMark(String mark) {
    RepairCause cause =
        Arrays.stream(RepairCause.values())
            .filter(each -> each.name().equals(mark))
            .findFirst()
            .orElse(RepairCause.DAMAGED_FILE);
    return new StateFault(cause, "a repair has begun before the last start", mark, List.of());
  }

  /** Returns whether a bug or the hardware is the cause, and not an operator or a small disk. */
  boolean isDefect() {
    return cause != RepairCause.SKIPPED_COMMAND && cause != RepairCause.NO_ROOM;
  }
}
