package io.github.skywalker.paxos.controllers.health;

/**
 * Three reports of a peer's {@code chosenUpTo}, which show how far it had come a lease ago.
 *
 * @param old a report that had that age when {@code middle} arrived
 * @param middle a report that stays until it has that age
 */
public record ReportedProgress(long old, long middle, long middleAt, long last, long lastAt) {

  static ReportedProgress none(long now) {
    return new ReportedProgress(0, 0, now, 0, now);
  }

  ReportedProgress with(long upTo, long now, long ageNanos) {
    return middle == 0 || now - middleAt >= ageNanos
        ? new ReportedProgress(upToAt(now - ageNanos), upTo, now, upTo, now)
        : new ReportedProgress(old, middle, middleAt, upTo, now);
  }

  /** Returns the newest of the reports that had arrived at a time, which is a lease ago. */
  long upToAt(long nanos) {
    if (nanos - lastAt >= 0) {
      return last;
    }
    return nanos - middleAt >= 0 ? middle : old;
  }
}
