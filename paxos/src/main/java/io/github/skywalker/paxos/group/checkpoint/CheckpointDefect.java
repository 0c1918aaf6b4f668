package io.github.skywalker.paxos.group.checkpoint;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if a checkpoint must not replace the log. */
final class CheckpointDefect extends IOException {
  private static final long serialVersionUID = 1L;

  enum Kind {
    /** No trial can show that the checkpoint is complete. */
    UNTRIED,
    /** The checkpoint has failed a check, and the running machine is intact. */
    FAULTY,
    /** The running machine has loaded the checkpoint, and must not be used any more. */
    STATE_UNKNOWN
  }

  final Kind kind;

  /** Does not become the cause: a damaged state in a trial says nothing about the running one. */
  CheckpointDefect(Kind kind, String problem, @Nullable Throwable thrown) {
    super(problem);
    this.kind = kind;
    if (thrown != null) {
      addSuppressed(thrown);
    }
  }
}
