package io.github.skywalker.paxos.life;

/**
 * Counts the failed attempts to repair a replica. An attempt has failed if one of its steps has, or
 * if the replica has a further defect within an hour. Rule H7.
 */
final class RepairAttempts {

  private static final int MAX_FAILED = 2;
  private static final long MEMORY_NANOS = 3_600_000_000_000L;

  private int failed;

  /** Whether a defect was repaired, so that the next one counts as a failure of that repair. */
  private boolean isOnProbation;

  private long changedAt;

  /** Notes the fault with which a rebuild begins. */
  void begin(StateFault fault, long nanos) {
    if (nanos - changedAt > MEMORY_NANOS) {
      failed = 0;
      isOnProbation = false;
    }
    if (fault.isDefect()) {
      failed += isOnProbation ? 1 : 0;
      isOnProbation = true;
    }
  }

  /** Notes the end of a rebuild. */
  void complete(StateFault fault, long nanos) {
    if (fault.isDefect()) {
      changedAt = nanos;
    }
  }

  /** Notes a step that has failed. */
  void fail(long nanos) {
    failed++;
    changedAt = nanos;
  }

  boolean areUsedUp() {
    return failed >= MAX_FAILED;
  }
}
