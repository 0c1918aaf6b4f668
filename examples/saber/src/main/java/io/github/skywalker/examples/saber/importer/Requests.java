package io.github.skywalker.examples.saber.importer;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous requests of one step of an import. Limits their number, keeps the first failure,
 * and prints the progress.
 */
final class Requests {

  private static final long PRINT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final String step;
  private final int window;
  private final PrintWriter out;
  private final Semaphore free;
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private long nodes;
  private long printedAt = System.nanoTime();

  Requests(String step, int window, PrintWriter out) {
    this.step = step;
    this.window = window;
    this.out = out;
    this.free = new Semaphore(window);
  }

  /** Waits until one more request may be sent, and adds {@code count} nodes to the progress. */
  void begin(int count) throws IOException, InterruptedException {
    free.acquire();
    check();
    nodes += count;
    if (System.nanoTime() - printedAt > PRINT_NANOS) {
      printedAt = System.nanoTime();
      out.printf("%s: %,d nodes ...%n", step, nodes).flush();
    }
  }

  /** Ends a request. Thread: the event thread of the client. */
  void end(Code code, String path) {
    if (code != Code.OK) {
      failure.compareAndSet(
          null,
          step
              + " failed at "
              + path
              + ": "
              + switch (code) {
                case NOAUTH ->
                    "permission denied. Give credentials with --from-auth-file or --to-auth-file.";
                case CONNECTIONLOSS ->
                    "the connection was lost, or the node is larger than jute.maxbuffer.";
                default -> code + ".";
              });
    }
    free.release();
  }

  /** Waits until all requests have ended. */
  void await() throws IOException, InterruptedException {
    free.acquire(window);
    free.release(window);
    check();
  }

  private void check() throws IOException {
    String first = failure.get();
    if (first != null) {
      throw new IOException(first);
    }
  }
}
