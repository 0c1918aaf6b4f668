package io.github.skywalker.util;

import java.util.concurrent.Executor;

/** Runs one task at a time. So a task that waits for a later one never ends. Thread: any. */
public interface SerialExecutor extends Executor {

  /** Whether the calling thread is running a task of this executor. */
  boolean inLoop();
}
