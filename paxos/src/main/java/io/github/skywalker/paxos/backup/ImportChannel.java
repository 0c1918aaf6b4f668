package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Node;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the steps of an import to a node, and waits in the time of that node.
 *
 * @param window the number of steps with data that may be on their way
 */
record ImportChannel(Sender sender, Waits waits, int window) {
  /** The preferred size of the data in one step. */
  static final int PIECE_BYTES = 1 << 20;

  private static final Duration STEP_TIME = Duration.ofHours(1);
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Starts a step. The node gets the steps in their order. */
  interface Sender {
    CompletableFuture<byte[]> send(byte[] step) throws IOException;
  }

  /** Several pieces on their way keep all nodes busy. */
  static ImportChannel to(Node node) {
    return new ImportChannel(node.control()::importStep, Waits.of(node.control(), "import"), 16);
  }

  static ImportChannel through(ImportTarget target) {
    Sender sender = step -> CompletableFuture.completedFuture(target.run(step));
    return new ImportChannel(sender, Waits.of(target, "import"), 1);
  }

  ImportResult await(CompletableFuture<byte[]> result) throws IOException {
    return ImportResult.parseFrom(waits.await(result, STEP_TIME));
  }

  ImportResult run(ImportStep.Builder step) throws IOException {
    return await(start(step));
  }

  CompletableFuture<byte[]> start(ImportStep.Builder step) throws IOException {
    return sender.send(step.build().toByteArray());
  }

  long deadlineAfter(Duration time) {
    return waits.clock().nanos() + time.toNanos();
  }

  /** Waits for a moment. Returns false if the deadline has passed. */
  boolean pauseBefore(long deadline) throws InterruptedIOException {
    waits.sleep(PAUSE.toNanos());
    return waits.clock().nanos() - deadline < 0;
  }
}
