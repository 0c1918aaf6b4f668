package io.github.skywalker.paxos;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.util.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A machine that records its calls, and blocks in one kind of call until it is released. */
final class GatedMachine implements CloseableMachine, QueryMachine, Checkpoint {

  /** The calls that have returned. */
  final List<String> calls = new CopyOnWriteArrayList<>();

  volatile boolean releasesBeforeClose;

  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch gate = new CountDownLatch(1);
  private final String blocksIn;

  GatedMachine(String blocksIn) {
    this.blocksIn = blocksIn;
  }

  void call(String name) {
    if (name.equals(blocksIn)) {
      entered.countDown();
      if (!Uninterruptibles.awaitUninterruptibly(gate, 60, TimeUnit.SECONDS)) {
        throw new IllegalStateException(name + " was never released");
      }
    }
    calls.add(name);
  }

  void awaitBlocked() {
    Await.seconds(20).alias(blocksIn).until(() -> entered.getCount() == 0);
  }

  void release() {
    gate.countDown();
  }

  @Override
  public void beforeClose() {
    if (releasesBeforeClose) {
      release();
    }
  }

  /** Returns the calls from the first {@code close} on. */
  List<String> sinceClose() {
    return calls.stream().dropWhile(call -> !call.equals("close")).toList();
  }

  @Override
  public byte[] execute(Execution execution) {
    call("execute");
    return new byte[0];
  }

  @Override
  public byte[] query(byte[] question) {
    call("query");
    return question;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    call("capture");
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) {
        call("writeTo");
      }

      @Override
      public void close() {
        call("close snapshot");
      }
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The tests block each call on its usual thread.
  }

  @Override
  public void restore(long instance, Path directory) {
    call("restore");
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    if (!calls.contains("execute") && !calls.contains("restore")) {
      return Optional.empty(); // The node asks a new object for its digest while it opens.
    }
    return Optional.of(
        new StateDigest() {
          @Override
          public byte[] compute() {
            call("compute");
            return new byte[1];
          }

          @Override
          public void close() {
            call("close digest");
          }
        });
  }

  @Override
  public void close() {
    call("close");
  }
}
