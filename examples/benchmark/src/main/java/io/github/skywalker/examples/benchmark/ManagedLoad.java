package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.Target;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.LocalNode;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Proposes values of 100 bytes through a node or a client, and remembers the first failure. */
final class ManagedLoad implements Target {
  private static final int VALUE_BYTES = 100;

  /** Proposes a value to the group with an index. */
  interface Sender {
    void propose(int group, byte[] value, ProposeCallback callback);
  }

  private final Sender sender;
  private final AtomicReference<@Nullable ProposeResult> firstFailure = new AtomicReference<>();

  ManagedLoad(Sender sender) {
    this.sender = sender;
  }

  /** Begins to keep a number of proposals to the first group in flight. */
  Generator beginWindow(int window) {
    return begin(1, Collections.nCopies(window, List.of(0)), 0);
  }

  /** Begins to propose to all groups in turn, at a fixed total rate. */
  Generator beginRate(int groups, int perSecond) {
    return begin(groups, List.of(IntStream.range(0, groups).boxed().toList()), perSecond);
  }

  private Generator begin(int groups, List<List<Integer>> lanes, int rate) {
    Generator generator =
        new Generator(
            this, new Load(groups, lanes, VALUE_BYTES, 0, Workload.Consistency.LINEARIZABLE, rate));
    generator.begin();
    return generator;
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    sender.propose(
        group,
        value,
        result -> {
          if (result.status() != Status.OK) {
            firstFailure.compareAndSet(null, result);
          }
          done.done(LocalNode.fateOf(result));
        });
  }

  @Override
  public void read(int group, Done done) {
    throw new UnsupportedOperationException("This load has no reads");
  }

  /** Prints the first failure, if there was one. */
  void printFailure(PrintStream out) {
    ProposeResult failure = firstFailure.get();
    if (failure != null) {
      out.println("the first failure: " + failure.status() + ", " + failure.detail());
    }
  }
}
