package io.github.skywalker.examples.journey.store;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.StoredScripts;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that does the background work for the databases of one server. It flushes them, and
 * the master of each group proposes the removal of expired keys, evictions, and the limit of {@link
 * ScriptMemory}. Thread: any.
 */
public final class Upkeep implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Upkeep.class);

  private static final long SHORT_PAUSE_MILLIS = 10;

  /** The usual time between two rounds, in which a master removes expired keys. */
  private static final long PAUSE_MILLIS = 200;

  /**
   * The time after which changes reach the files of RocksDB at the latest. A checkpoint and a stop
   * write them too.
   */
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If a proposal removes at least this many expired keys, the next follows without a pause. */
  private static final int MANY_KEYS = 100;

  /** The work for the formats of earlier versions, which only static groups can have. */
  interface Upgrades {
    Upgrades NONE = new Upgrades() {};

    /** Does one round of work, and adds its proposals. Each tells whether more work is waiting. */
    default void proceed(List<CompletableFuture<Boolean>> results)
        throws ExecutionException, InterruptedException, IOException {}

    /** Called after each round, also a failed one. Returns whether clients wait for the next. */
    default boolean endRound() {
      return false;
    }
  }

  private final Node node;

  /** The databases on this server, by the ids of their groups. */
  private final Map<Integer, Database> hosted;

  private final IntPredicate leads;
  private final IntFunction<String> describe;
  private final Upgrades upgrades;

  /** The memory that all servers offer to scripts; empty while it is unknown. */
  private final Supplier<OptionalLong> scriptBytes;

  private final Thread thread = new Thread(this::run, "journey-store");
  private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  Upkeep(
      Node node,
      Map<Integer, Database> hosted,
      IntPredicate leads,
      IntFunction<String> describe,
      Upgrades upgrades,
      Supplier<OptionalLong> scriptBytes) {
    this.scriptBytes = scriptBytes;
    this.node = node;
    this.hosted = hosted;
    this.leads = leads;
    this.describe = describe;
    this.upgrades = upgrades;
  }

  /** Starts the work for the managed groups that a node holds at each moment. */
  public static Upkeep start(
      Node node,
      Map<Integer, Database> hosted,
      IntPredicate leads,
      IntFunction<String> describe,
      Supplier<OptionalLong> scriptBytes) {
    Upkeep upkeep = new Upkeep(node, hosted, leads, describe, Upgrades.NONE, scriptBytes);
    upkeep.start();
    return upkeep;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /** Ends the present pause. */
  void wake() {
    LockSupport.unpark(thread);
  }

  boolean isClosed() {
    return closed;
  }

  private void run() {
    long flushedAt = System.nanoTime();
    long quietSince = flushedAt;
    try {
      while (!closed) {
        boolean hasMore = false;
        long now = System.nanoTime();
        try {
          hosted.forEach(this::reportFailure);
          if (now - flushedAt > FLUSH_NANOS) {
            flushedAt = now;
            flush();
          }
          hasMore = work();
          quietSince = System.nanoTime();
        } catch (ExecutionException | IOException | RuntimeException failure) {
          // A single failure is normal while a master changes.
          if (now - quietSince > WARNING_NANOS) {
            quietSince = now;
            log.warn(
                "The background work on the keys fails, and is repeated: {}", failure.toString());
          }
        }
        boolean isAwaited = upgrades.endRound();
        if (!hasMore) {
          LockSupport.parkNanos(
              TimeUnit.MILLISECONDS.toNanos(isAwaited ? SHORT_PAUSE_MILLIS : PAUSE_MILLIS));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Reads of clients bypass the node, so it would learn of a failed database only at the next
   * write. The exception of this read makes it repair or reopen the replica.
   */
  private void reportFailure(int group, Database database) {
    if (!database.isUsable()) {
      var _ =
          LocalReplica.of(node, group)
              .read(ReadConsistency.LOCAL, Executors.callable(database::requireUsable));
    }
  }

  private void flush() throws IOException {
    for (Database database : hosted.values()) {
      if (database.isUsable()) {
        database.flush();
      }
    }
  }

  /** Does one round of work. Returns whether more is waiting. */
  private boolean work() throws ExecutionException, InterruptedException, IOException {
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    upgrades.proceed(results);
    OptionalLong offered = scriptBytes.get();
    String limit = offered.isPresent() ? Long.toString(offered.getAsLong()) : null;
    boolean hasMore = false;
    for (Map.Entry<Integer, Database> each : hosted.entrySet()) {
      int group = each.getKey();
      Database database = each.getValue();
      Keyspace.Summary summary = database.summary();
      if (summary.expiringKeys() > 0
          && summary.distribution() != Distribution.MOVING
          && database.isUsable()
          && leads.test(group)) {
        expire(group, database, summary, results);
      }
      if (limit != null
          && summary.limits() != DataLimits.FORMAT_2
          && !limit.equals(summary.notes().get(ScriptMemory.LIMIT_NOTE))
          && database.isUsable()
          && leads.test(group)) {
        byte[] note = Maintenance.note(ScriptMemory.LIMIT_NOTE, limit);
        results.add(propose(group, note).thenApply(after -> false));
      }
      if (summary.limits() != DataLimits.FORMAT_2
          && !summary.notes().containsKey(StoredScripts.NOTE)
          && database.isUsable()
          && leads.test(group)) {
        byte[] note = Maintenance.note(StoredScripts.NOTE, StoredScripts.FROM_NOW_ON);
        results.add(propose(group, note).thenApply(after -> false));
      }
      if (summary.usage().needsEviction() && leads.test(group)) {
        results.add(
            propose(group, Maintenance.of(Maintenance.EVICT))
                .thenApply(after -> after.usage().needsEviction()));
      }
    }
    for (CompletableFuture<Boolean> result : results) {
      hasMore |= result.get();
    }
    return hasMore;
  }

  /** Proposes the removal of a batch of expired keys in each database. */
  private void expire(
      int group,
      Database database,
      Keyspace.Summary summary,
      List<CompletableFuture<Boolean>> results)
      throws IOException {
    // If the group is ahead of the clock, only proposals show how its time advances.
    // The time of the last proposal can be ahead of the local clock.
    boolean isAhead = database.withKeys(keys -> keys.now() - System.currentTimeMillis() > 1_000);
    for (Usage.Count used : summary.usage().databases()) {
      List<byte[]> expired = database.expiredKeys(used.database());
      if (!expired.isEmpty() || isAhead) {
        results.add(
            propose(group, Maintenance.expire(used.database(), expired))
                .thenApply(after -> summary.expiringKeys() - after.expiringKeys() >= MANY_KEYS));
      }
    }
  }

  @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
  CompletableFuture<Keyspace.Summary> propose(int group, byte[] value) {
    CompletableFuture<Keyspace.Summary> answer = new CompletableFuture<>();
    waiting.add(answer);
    if (closed) {
      answer.cancel(false);
      return answer;
    }
    node.propose(
        group,
        value,
        result -> {
          waiting.remove(answer);
          if (result.output() instanceof Keyspace.Summary summary) {
            answer.complete(summary);
          } else {
            answer.completeExceptionally(
                new IllegalStateException(
                    describe.apply(group)
                        + " "
                        + Store.UNAVAILABLE
                        + ": "
                        + result.status()
                        + " "
                        + result.detail()));
          }
        });
    return answer;
  }

  /** Ends the work. The databases stay open. */
  @Override
  public void close() {
    hosted.values().forEach(Database::beginStop);
    closed = true;
    waiting.forEach(answer -> answer.cancel(false));
    wake();
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
