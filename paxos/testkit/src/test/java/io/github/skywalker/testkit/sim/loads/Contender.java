package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.CoordinationOptions;
import io.github.skywalker.coordination.Expiry;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.coordination.Leader;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.testkit.sim.checks.Holds;
import io.github.skywalker.testkit.sim.world.ApplicationProcess;
import io.github.skywalker.testkit.sim.world.Fabric;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * An application that stands in an election, takes a lock, increments a counter in the map, and
 * keeps a key while it lives. It checks the results of the map.
 */
@NullMarked
public final class Contender {
  public static final String ELECTION = "election";
  public static final String LOCK = "lock";
  public static final String LIVING = "living/";
  private static final String COUNTER = "counter";

  /** The counter of one history of the group. */
  public static final class Counter {
    /** The highest value that any call has returned or has written. */
    private long known;

    private final Set<Long> written = new HashSet<>();

    public long known() {
      return known;
    }
  }

  public final String name;
  public final ApplicationProcess process;
  public final Coordination coordination;

  private final Fabric fabric;
  private final Holds holds;
  private final Counter counter;
  private final SplittableRandom random;
  private final long leaseNanos;
  private Candidacy candidacy;
  private Optional<Leader> watchedLeader = Optional.empty();
  private long watchedCount;
  private int runningLoads;
  private boolean isBusy;

  /** Opens the coordination, and stands in the election. */
  public Contender(
      Fabric fabric,
      ApplicationProcess process,
      String name,
      Duration lease,
      Holds holds,
      Counter counter) {
    this.fabric = fabric;
    this.process = process;
    this.name = name;
    this.holds = holds;
    this.counter = counter;
    this.random = process.random();
    this.leaseNanos = lease.toNanos();
    this.coordination =
        Coordination.open(
            process.group(),
            name,
            CoordinationOptions.DEFAULT.withLease(lease).withEnvironment(process));
    this.candidacy = coordination.campaign(ELECTION, hold -> holds.told(process, hold));
    coordination.watchLeader(ELECTION, leader -> watchedLeader = leader);
    coordination.map().watch(COUNTER, (key, entry) -> watched(valueOf(entry)));
    coordination.onNewLease(this::announce);
    announce();
  }

  private void announce() {
    var _ =
        coordination
            .map()
            .put(LIVING + name, "", Expiry.WITH_LEASE)
            .exceptionally(failure -> {
              process.schedule(leaseNanos / 4, this::announce);
              return 0L;
            });
  }

  public Optional<Hold> leadership() {
    return candidacy.leadership();
  }

  public Optional<Leader> watchedLeader() {
    return watchedLeader;
  }

  public long watchedCount() {
    return watchedCount;
  }

  /** Begins the random calls. */
  public void work() {
    isBusy = true;
    repeat(leaseNanos / 4, this::takeLock);
    repeat(leaseNanos / 4, this::increment);
    repeat(4 * leaseNanos, this::resign);
  }

  /** Ends the random calls, and returns whether the last ones are over. */
  public boolean rest() {
    isBusy = false;
    return runningLoads == 0;
  }

  private void repeat(long maxPauseNanos, Supplier<CompletableFuture<?>> load) {
    process.schedule(
        random.nextLong(maxPauseNanos),
        () -> {
          if (isBusy) {
            runningLoads++;
            var _ =
                load.get()
                    .whenComplete((none, failure) -> {
                      runningLoads--;
                      if (failure != null) {
                        failed(failure);
                      }
                      repeat(maxPauseNanos, load);
                    });
          }
        });
  }

  private void failed(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof TimeoutException || cause instanceof CancellationException) {
      fabric.figures().count("waits given up");
    } else if (!(cause instanceof NodeException)) {
      fabric.judge().fail("calls fail as documented", "%s: %s", name, cause);
    }
  }

  private CompletableFuture<?> resign() {
    if (random.nextBoolean()) {
      candidacy.leadership().ifPresent(Hold::close);
    } else {
      candidacy.close();
      candidacy = coordination.campaign(ELECTION, hold -> holds.told(process, hold));
    }
    return CompletableFuture.completedFuture(true);
  }

  /** Most waits end by a timeout or a cancellation, about when their grant comes. */
  private CompletableFuture<?> takeLock() {
    CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
    Consumer<Hold> use =
        hold -> {
          Holds.Term term = holds.told(process, hold);
          long time = random.nextLong(random.nextInt(12) == 0 ? leaseNanos : leaseNanos / 50);
          process.schedule(
              time,
              () -> {
                term.unlock();
                unlocked.complete(true);
              });
        };
    long patience = 1 + random.nextLong(leaseNanos >> random.nextInt(9));
    int kind = random.nextInt(4);
    if (kind == 0) {
      return coordination
          .tryLockAsync(LOCK)
          .thenAccept(taken -> taken.ifPresentOrElse(use, () -> unlocked.complete(false)))
          .thenCompose(none -> unlocked);
    }
    CompletableFuture<Hold> wait =
        coordination.lockAsync(LOCK, Duration.ofNanos(kind == 1 ? patience : 3 * leaseNanos));
    if (kind == 2) {
      process.schedule(patience, () -> wait.cancel(false));
    }
    return wait.thenAccept(use).thenCompose(none -> unlocked);
  }

  private static long valueOf(Optional<SharedMap.Entry> entry) {
    return entry.map(present -> Long.parseLong(present.value())).orElse(0L);
  }

  private CompletableFuture<?> increment() {
    SharedMap map = coordination.map();
    long before = counter.known;
    return map.get(COUNTER)
        .thenCompose(entry -> {
          long value = valueOf(entry);
          if (value < before) {
            fabric.judge().fail("linearizable map", "%s reads %d after %d", name, value, before);
          }
          counter.known = Math.max(counter.known, value);
          long version = entry.map(SharedMap.Entry::version).orElse(SharedMap.ABSENT);
          return map.compareAndSet(COUNTER, version, Long.toString(value + 1))
              .thenAccept(isSet -> incremented(isSet, value + 1));
        });
  }

  private void incremented(boolean isSet, long value) {
    fabric.figures().count(isSet ? "comparisons that hold" : "comparisons that fail");
    if (isSet && !counter.written.add(value)) {
      fabric.judge().fail("linearizable map", "two comparisons have written %d", value);
    }
    counter.known = Math.max(counter.known, value); // After a failure, another one has written it.
  }

  private void watched(long value) {
    if (value <= watchedCount) {
      fabric.judge().fail("a watch keeps the order", "%d follows %d", value, watchedCount);
    }
    watchedCount = value;
  }
}
