package io.github.skywalker.examples.libpaxos;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.examples.service.shell.Printable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The state machine, which prints each delivered value. */
final class Deliveries implements StateMachine {

  private static final int SHOWN_BYTES = 64;

  /** An upper estimate of the memory that the log needs for a value, in addition to its bytes. */
  private static final int OVERHEAD_BYTES = 200;

  /** Completes with the reason when the process cannot continue. */
  final CompletableFuture<String> failure = new CompletableFuture<>();

  final AtomicBoolean printing = new AtomicBoolean();
  private final AtomicLong logBytes = new AtomicLong();

  @Override
  public @Nullable Object execute(Execution execution) {
    int size = execution.value().remaining();
    logBytes.addAndGet(size + OVERHEAD_BYTES);
    if (printing.get()) {
      byte[] start = new byte[Math.min(size, SHOWN_BYTES)];
      execution.value().duplicate().get(start);
      String text = Printable.show(start).strip().replace("\n", "\\n");
      System.out.println(
          "instance " + execution.instance() + ": [" + text + "] " + size + " bytes");
      if (System.out.checkError()) {
        failure.complete("Standard output is closed.");
      }
    }
    return null;
  }

  /**
   * Whether an in-memory log of the delivered values would exceed a third of the heap. Thread: any.
   */
  boolean fillMemory() {
    return logBytes.get() > Runtime.getRuntime().maxMemory() / 3;
  }
}
