package io.github.skywalker.paxos.group.reads;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A read of the library that needs no future. {@link #call} runs between two executions. */
public interface LibraryQuery extends Callable<DeferredRead<Object>> {

  /**
   * Takes the outcome, once. Thread: group loop; a refusal comes on the thread of the caller.
   *
   * @param result null after a failure. The receiver must release held bytes.
   */
  void done(@Nullable Object result, @Nullable Throwable failure);

  /** Called after {@link #done}, when the reads that have ended together have their outcomes. */
  void afterBatch();
}
