package io.github.skywalker.paxos.group.checkpoint;

/** The hint of a group's log (Rule D6). Thread: group loop. */
public interface LogHint {
  /** Returns the highest hint on disk. */
  long storedUpTo();

  /** Makes the replica write its hint soon. A step of the replica follows the sync. */
  void writeSoon();
}
