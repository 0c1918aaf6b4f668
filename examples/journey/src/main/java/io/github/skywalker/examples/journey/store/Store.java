package io.github.skywalker.examples.journey.store;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of one server, and the thread that does their background work. The master of each
 * group proposes the removal of expired keys, evictions, and the conversion of keys in format 1.
 * The master of group 0 runs the {@link Coordinator}. Thread: any.
 */
public final class Store implements AutoCloseable {

  /** The error for a command while {@link #isLoading}. */
  public static final String LOADING =
      "TRYAGAIN this server is still loading its data, or waits for a majority of a new cluster";

  /** The beginning of the result of {@link #reshard} once the cluster uses slots. */
  public static final String RESHARDED = "The cluster uses hash slots";

  /** A part of the message with which {@link #reshard} fails if it can be repeated. */
  public static final String UNAVAILABLE = "is not available";

  private static final Logger log = LoggerFactory.getLogger(Store.class);

  private static final long START_SECONDS = 5;
  private static final long START_PAUSE_MILLIS = 10;
  private static final long PAUSE_MILLIS = 200;
  private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** If a proposal removes at least this many expired keys, the next follows without a pause. */
  private static final int MANY_KEYS = 100;

  private final Node node;
  private final List<Database> databases;

  /** The databases on this server by the ids of their groups, which may be managed ones. */
  private final Map<Integer, Database> hosted;

  private final IntPredicate leads;
  private final DatabaseDirectory directory;
  private final Coordinator coordinator;

  private final Thread thread = new Thread(this::run, "journey-store");
  private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private boolean hasDeletedOldDatabases;
  private volatile CompletableFuture<Void> started = new CompletableFuture<>();

  /**
   * The progress of the start: 0 at first, 1 once group 0 has a master, 2 once the upgrade is
   * finalized. Guarded by {@code this}.
   */
  private int stage = -1;

  private Store(
      Node node,
      DatabaseDirectory directory,
      List<Database> databases,
      Map<Integer, Database> hosted,
      IntPredicate leads) {
    this.hosted = hosted;
    this.leads = leads;
    this.directory = directory;
    this.node = node;
    this.databases = List.copyOf(databases);
    this.coordinator = new Coordinator(this.databases, this::propose);
  }

  /** Starts the background work for the groups 0, 1, 2, … of a node. */
  public static Store start(Node node, DatabaseDirectory directory, List<Database> databases) {
    Map<Integer, Database> hosted = new TreeMap<>();
    databases.forEach(database -> hosted.put(hosted.size(), database));
    Store store = new Store(node, directory, databases, hosted, node::isMaster);
    store.checkStarted();
    return store.begin();
  }

  /**
   * Starts the background work for the managed groups that a node holds at each moment. All keys
   * then count as keys of group 0.
   *
   * @param started see {@link #started}
   */
  public static Store start(
      Node node,
      DatabaseDirectory directory,
      Map<Integer, Database> hosted,
      IntPredicate leads,
      CompletableFuture<Void> started) {
    Store store = new Store(node, directory, List.of(), hosted, leads);
    store.started = started;
    return store.begin();
  }

  private Store begin() {
    thread.setDaemon(true);
    thread.start();
    return this;
  }

  private boolean isManaged() {
    return databases.isEmpty();
  }

  /** Returns the distribution of the cluster, as far as this server has executed the log. */
  public Distribution distribution() {
    return isManaged() ? Distribution.SLOTS : databases.get(0).summary().distribution();
  }

  /** Returns the group of a key. */
  public int groupOf(byte[] key) {
    return distribution().groupOf(key, isManaged() ? 1 : databases.size());
  }

  /** Returns whether {@link #started} is incomplete. */
  public boolean isStarting() {
    if (distribution() == Distribution.FORMAT_1) {
      checkStarted();
    }
    return !started.isDone();
  }

  /** Returns whether this server is in format 1 only because it has not caught up yet. */
  public boolean isLoading() {
    return distribution() == Distribution.FORMAT_1
        && (awaitsSlots() || (!hasExecuted() && !node.ready().isDone()));
  }

  private boolean hasExecuted() {
    return databases.stream().anyMatch(database -> database.executedUpTo() > 0);
  }

  /**
   * Completes when the distribution of the cluster is known, or after a few seconds. Commands wait
   * for it, because a new cluster switches to slots only if it has no key. The timeout restarts
   * when group 0 gets its first master, and when an upgrade is finalized.
   */
  public CompletableFuture<Void> started() {
    return started;
  }

  /** Begins the move to hash slots if necessary, and returns a sentence on its progress. */
  public CompletableFuture<String> reshard() {
    if (!hasFormat2()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "the upgrade is not finalized; run \"journey shell finalize-upgrade\" first"));
    }
    if (distribution() == Distribution.FORMAT_1
        || databases.stream().anyMatch(database -> database.summary().isConverting())) {
      return CompletableFuture.completedFuture(
          String.format(Locale.ROOT, "Indexing the keys: %,d are done", keyCount()));
    }
    return propose(0, Maintenance.of(Maintenance.BEGIN_MOVE)).thenApply(first -> progress());
  }

  /** Returns whether all servers understand format 3, so that its limits apply. */
  public boolean hasFormat3() {
    return isManaged()
        || databases.get(0).summary().limits() != DataLimits.FORMAT_2
        || node.formats().enabled() >= 3;
  }

  /** Changes an encoded proposal to the newest format that all servers understand. */
  public void raiseFormat(byte[] value) {
    if (hasFormat3()) {
      Proposal.raiseFormat(value);
    }
  }

  /** Returns whether the cluster leaves format 1 without a command of the operator. */
  private boolean awaitsSlots() {
    Formats formats = node.formats();
    return formats.enabled() >= 2 || formats.isFounding();
  }

  private boolean hasFormat2() {
    return node.formats().enabled() >= 2;
  }

  private String progress() {
    long moved = databases.stream().mapToLong(database -> database.summary().movedKeys()).sum();
    long expected = Math.max(moved, keyCount() - keyCount() / databases.size());
    return distribution() == Distribution.SLOTS
        ? String.format(Locale.ROOT, "%s; %,d keys were moved", RESHARDED, moved)
        : String.format(Locale.ROOT, "Moving the keys: %,d of about %,d", moved, expected);
  }

  private long keyCount() {
    return databases.stream().mapToLong(Database::keyCount).sum();
  }

  private synchronized void checkStarted() {
    boolean isKnown =
        switch (distribution()) {
          case FORMAT_1 -> hasExecuted() && !awaitsSlots();
          case MOVING -> keyCount() > 0;
          case CHECKSUM, SLOTS -> true;
        };
    if (isKnown || closed) {
      started.complete(null);
      return;
    }
    int reached = hasFormat2() ? 2 : node.master(0).isPresent() ? 1 : 0;
    if (reached > stage) {
      stage = reached;
      CompletableFuture<Void> earlier = started;
      started =
          new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS);
      var unused = started.thenAccept(earlier::complete);
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    long flushedAt = System.nanoTime();
    long quietSince = flushedAt;
    try {
      while (!closed) {
        boolean hasMore = false;
        long now = System.nanoTime();
        try {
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
        if (!isManaged()) {
          checkStarted();
        }
        if (!hasMore) {
          LockSupport.parkNanos(
              TimeUnit.MILLISECONDS.toNanos(isStarting() ? START_PAUSE_MILLIS : PAUSE_MILLIS));
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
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
    if (distribution() == Distribution.FORMAT_1 && hasFormat2() && node.isMaster(0)) {
      coordinator.upgrade();
    }
    if (distribution() == Distribution.MOVING && node.isMaster(0)) {
      coordinator.move();
      log.info("{}", progress());
    }
    if (!hasDeletedOldDatabases && !isManaged() && node.formats().enabled() >= 3) {
      hasDeletedOldDatabases = true;
      directory.deleteOldDatabases();
    }
    boolean hasMore = false;
    List<CompletableFuture<Boolean>> results = new ArrayList<>();
    for (Map.Entry<Integer, Database> each : hosted.entrySet()) {
      int group = each.getKey();
      Database database = each.getValue();
      Keyspace.Summary summary = database.summary();
      if (summary.isConverting() && leads.test(group)) {
        results.add(
            propose(group, Maintenance.of(Maintenance.CONVERT))
                .thenApply(Keyspace.Summary::isConverting));
      }
      if (summary.limits() == DataLimits.FORMAT_2
          && summary.distribution() != Distribution.FORMAT_1
          && hasFormat3()
          && leads.test(group)) {
        // Any value switches the group to format 3, so that reads and checkpoints use it too.
        results.add(propose(group, Maintenance.of(Maintenance.EXPIRE)).thenApply(after -> false));
      }
      if (summary.expiringKeys() > 0
          && summary.distribution() != Distribution.MOVING
          && database.isUsable()
          && leads.test(group)) {
        expire(group, database, summary, results);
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
  private CompletableFuture<Keyspace.Summary> propose(int group, byte[] value) {
    CompletableFuture<Keyspace.Summary> answer = new CompletableFuture<>();
    waiting.add(answer);
    if (closed) {
      answer.cancel(false);
      return answer;
    }
    raiseFormat(value);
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
                    "group "
                        + group
                        + " "
                        + UNAVAILABLE
                        + ": "
                        + result.status()
                        + " "
                        + result.detail()));
          }
        });
    return answer;
  }

  /** Ends the background work. The databases stay open. */
  @Override
  public void close() {
    hosted.values().forEach(Database::beginStop);
    closed = true;
    waiting.forEach(answer -> answer.cancel(false));
    LockSupport.unpark(thread);
    Uninterruptibles.joinUninterruptibly(thread);
    started.complete(null);
  }
}
