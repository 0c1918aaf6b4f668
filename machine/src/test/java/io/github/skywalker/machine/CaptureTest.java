package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that each captured state is closed once, even if machines throw exceptions. */
class CaptureTest {

  private final List<Integer> closed = new ArrayList<>();

  @Test
  void allSnapshotsAreClosedEvenIfSomeOfThemThrow() throws IOException {
    Error first = new AssertionError("first");
    RuntimeException second = new IllegalStateException("second");
    Capture capture =
        Capture.of(
            1,
            List.of(machine(1, first), machine(2, second), machine(3, null)),
            null,
            new FeedState(() -> null).capture(),
            id -> {});

    assertSame(first, assertThrows(AssertionError.class, capture::close));
    assertArrayEquals(new Throwable[] {second}, first.getSuppressed());
    assertEquals(List.of(1, 2, 3), closed);
    capture.close();
    assertEquals(List.of(1, 2, 3), closed);
  }

  @Test
  void aFailedCaptureIsReportedEvenIfASnapshotCannotBeClosed() {
    RuntimeException atClosing = new IllegalStateException("at closing");
    IOException failure = new IOException("at capturing");
    List<StateMachine> machines =
        List.of(machine(1, atClosing), machine(2, null), machine(3, failure));

    assertSame(
        failure,
        assertThrows(
            IOException.class,
            () -> Capture.of(1, machines, null, new FeedState(() -> null).capture(), id -> {})));
    assertArrayEquals(new Throwable[] {atClosing}, failure.getSuppressed());
    assertEquals(List.of(1, 2), closed);
  }

  /**
   * Returns a machine that throws an exception: an {@link IOException} when it is captured, any
   * other when its snapshot is closed.
   */
  private StateMachine machine(int id, @Nullable Throwable fault) {
    Checkpoint checkpoint =
        new Checkpoint() {
          @Override
          public Snapshot capture() throws IOException {
            if (fault instanceof IOException failure) {
              throw failure;
            }
            return snapshot(id, fault);
          }

          @Override
          public void restore(long instance, Path directory) {}
        };
    return new StateMachine() {
      @Override
      public int machineId() {
        return id;
      }

      @Override
      public Optional<Checkpoint> checkpoint() {
        return Optional.of(checkpoint);
      }

      @Override
      public Object execute(Execution execution) {
        return "";
      }
    };
  }

  private Checkpoint.Snapshot snapshot(int id, @Nullable Throwable fault) {
    return new Checkpoint.Snapshot() {
      @Override
      public void writeTo(Path directory) {}

      @Override
      public void close() {
        closed.add(id);
        if (fault instanceof Error error) {
          throw error;
        }
        if (fault instanceof RuntimeException exception) {
          throw exception;
        }
      }
    };
  }
}
