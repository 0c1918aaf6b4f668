package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Lets commands wait behind a long command while their group has a majority. The timeout of the
 * library cannot tell such a delay from an outage. An object has the undecided proposals of one
 * event loop for one group. Thread: that event loop.
 */
public final class Patience {
  /** Ends the wait if a replica hangs. After half of it, the library tries another replica. */
  private static final Duration WITH_MAJORITY = Duration.ofMinutes(2);

  private static final Duration WITHOUT_MAJORITY = Duration.ofSeconds(10);

  private final class Undecided {
    final long sinceNanos = System.nanoTime();
    final Consumer<ProposeResult> receiver;
    volatile boolean hasEnded;

    Undecided(Consumer<ProposeResult> receiver) {
      this.receiver = receiver;
    }

    /** Thread: any. */
    void end(ProposeResult result) {
      hasEnded = true;
      loop.execute(() -> {
        if (undecided.remove(this)) {
          receiver.accept(result);
        }
      });
    }
  }

  private final Node node;
  private final int id;
  private final Executor loop;
  private final Stay stay;
  private final Set<Undecided> undecided = new LinkedHashSet<>();
  private final ProposeOptions options = ProposeOptions.DEFAULT.withTimeout(WITH_MAJORITY);

  public Patience(Node node, int id, Executor loop, Stay stay) {
    this.node = node;
    this.id = id;
    this.loop = loop;
    this.stay = stay;
  }

  /**
   * Whether a further value should be proposed. If not, a result follows. Commands that are held
   * back fill the pipelines of their connections, which are then read more slowly.
   */
  public boolean hasRoom() {
    return undecided.isEmpty() || LocalReplica.of(node, id).hasRoom();
  }

  /** Proposes a value while the stay allows it. The receiver is called once, in a later task. */
  public void propose(byte[] value, Consumer<ProposeResult> receiver) {
    Undecided added = new Undecided(receiver);
    undecided.add(added);
    node.propose(
        id, value, options.withCondition(() -> !added.hasEnded && stay.admits(id)), added::end);
  }

  /** Gives up the old proposals. Call it periodically while the group has no majority. */
  public void giveUp() {
    for (Undecided each : undecided) {
      if (System.nanoTime() - each.sinceNanos > WITHOUT_MAJORITY.toNanos()) {
        each.end(ProposeResult.of(Status.TIMEOUT, "no majority of the members has answered"));
      }
    }
  }

  /**
   * Runs a cheap read, and repeats it after each timeout while there is a majority. Thread: any.
   */
  public static <T> CompletableFuture<T> read(
      Supplier<CompletableFuture<T>> read, BooleanSupplier hasMajority) {
    long start = System.nanoTime();
    return repeat(
        read,
        () -> hasMajority.getAsBoolean() && System.nanoTime() - start < WITH_MAJORITY.toNanos());
  }

  private static <T> CompletableFuture<T> repeat(
      Supplier<CompletableFuture<T>> read, BooleanSupplier isWanted) {
    return read.get()
        .exceptionallyCompose(failure ->
            isTimeout(failure) && isWanted.getAsBoolean()
                ? repeat(read, isWanted)
                : CompletableFuture.failedFuture(failure));
  }

  /** Thread: any. */
  public static boolean isTimeout(Throwable failure) {
    return GroupErrors.cause(failure) instanceof NodeException known
        && known.status() == Status.TIMEOUT;
  }
}
