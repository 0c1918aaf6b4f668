package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the steps of an import to a node, and waits in the time of that node.
 *
 * @param pieceBytes the preferred size of the data in one step
 * @param window the number of steps with data that may be on their way
 */
record ImportChannel(Sender sender, CallClock clock, int pieceBytes, int window) {
  private static final Duration STEP_TIME = Duration.ofHours(1);
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** Starts a step. The node gets the steps in their order. */
  interface Sender {
    CompletableFuture<byte[]> send(byte[] step) throws IOException;
  }

  /** Several pieces on their way keep all nodes busy. */
  static ImportChannel to(Node node) {
    return new ImportChannel(node.control()::importStep, CallClock.of(node.control()), 1 << 20, 16);
  }

  static ImportChannel through(ImportTarget target) {
    return new ImportChannel(
        step -> CompletableFuture.completedFuture(target.run(step)),
        CallClock.of(target),
        1 << 20,
        1);
  }

  private Waits waits() {
    return new Waits(clock, "import");
  }

  ImportResult await(CompletableFuture<byte[]> result) throws IOException {
    return ImportResult.parseFrom(waits().await(result, STEP_TIME));
  }

  ImportResult run(ImportStep.Builder step) throws IOException {
    return await(start(step));
  }

  CompletableFuture<byte[]> start(ImportStep.Builder step) throws IOException {
    return sender.send(step.build().toByteArray());
  }

  long deadlineAfter(Duration time) {
    return clock.nanos() + time.toNanos();
  }

  /** Waits for a moment. Returns false if the deadline has passed. */
  boolean pauseBefore(long deadline) throws InterruptedIOException {
    waits().sleep(PAUSE.toNanos());
    return clock.nanos() - deadline < 0;
  }
}
