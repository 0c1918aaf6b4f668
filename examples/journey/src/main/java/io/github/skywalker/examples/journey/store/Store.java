package io.github.skywalker.examples.journey.store;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of a server with static groups, and their way from the formats of earlier versions
 * to hash slots. The master of each group proposes the conversion of its keys. The master of group
 * 0 runs the {@link Coordinator}. Thread: any.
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

  private final Node node;
  private final List<Database> databases;

  private final DatabaseDirectory directory;
  private final Coordinator coordinator;

  private final Upkeep upkeep;
  private boolean hasDeletedOldDatabases;
  private volatile CompletableFuture<Void> started = new CompletableFuture<>();

  /**
   * The progress of the start: 0 at first, 1 once group 0 has a master, 2 once the upgrade is
   * finalized. Guarded by {@code this}.
   */
  private int stage = -1;

  private final class Upgrades implements Upkeep.Upgrades {
    @Override
    public void proceed(List<CompletableFuture<Boolean>> results)
        throws ExecutionException, InterruptedException, IOException {
      if (distribution() == Distribution.FORMAT_1
          && hasFormat2()
          && LocalReplica.of(node, 0).isMaster()) {
        coordinator.upgrade();
      }
      if (distribution() == Distribution.MOVING && LocalReplica.of(node, 0).isMaster()) {
        coordinator.move();
        log.info("{}", progress());
      }
      if (!hasDeletedOldDatabases && node.formats().enabled() >= 3) {
        hasDeletedOldDatabases = true;
        directory.deleteOldDatabases();
      }
      for (int group = 0; group < databases.size(); group++) {
        Keyspace.Summary summary = databases.get(group).summary();
        if (summary.isConverting() && LocalReplica.of(node, group).isMaster()) {
          results.add(
              upkeep
                  .propose(group, Maintenance.of(Maintenance.CONVERT))
                  .thenApply(Keyspace.Summary::isConverting));
        }
        if (summary.limits() == DataLimits.FORMAT_2
            && summary.distribution() != Distribution.FORMAT_1
            && hasFormat3()
            && LocalReplica.of(node, group).isMaster()) {
          // Any value switches the group to format 3, so that reads and checkpoints use it too.
          results.add(
              upkeep.propose(group, Maintenance.of(Maintenance.EXPIRE)).thenApply(after -> false));
        }
      }
    }

    @Override
    public boolean endRound() {
      checkStarted();
      return isStarting();
    }

    @Override
    public boolean hasFormat3() {
      return Store.this.hasFormat3();
    }
  }

  private Store(Node node, DatabaseDirectory directory, List<Database> databases) {
    Map<Integer, Database> hosted = new TreeMap<>();
    databases.forEach(database -> hosted.put(hosted.size(), database));
    this.directory = directory;
    this.node = node;
    this.databases = List.copyOf(databases);
    this.upkeep =
        new Upkeep(
            node,
            hosted,
            its -> LocalReplica.of(node, its).isMaster(),
            group -> "group " + group,
            new Upgrades(),
            this::scriptBytes);
    this.coordinator = new Coordinator(this.databases, upkeep::propose);
  }

  /** Starts the background work for the groups 0, 1, 2, … of a node. */
  public static Store start(Node node, DatabaseDirectory directory, List<Database> databases) {
    Store store = new Store(node, directory, databases);
    store.checkStarted();
    store.upkeep.start();
    return store;
  }

  /** Returns the distribution of the cluster, as far as this server has executed the log. */
  public Distribution distribution() {
    return databases.get(0).summary().distribution();
  }

  /** Returns the group of a key. */
  public int groupOf(byte[] key) {
    return distribution().groupOf(key, databases.size());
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

  private OptionalLong scriptBytes() {
    ClusterControl control = node.control();
    return OptionalLong.of(
        ScriptMemory.smallestOffer(
            databases.get(0).notes(),
            control.nodes().stream()
                .mapToInt(Member::nodeId)
                .filter(id -> !control.isWitness(id))));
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
    return upkeep.propose(0, Maintenance.of(Maintenance.BEGIN_MOVE)).thenApply(first -> progress());
  }

  /** Returns whether all servers understand format 3, so that its limits apply. */
  public boolean hasFormat3() {
    return databases.get(0).summary().limits() != DataLimits.FORMAT_2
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
    return formats.enabled() >= 2;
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
    if (isKnown || upkeep.isClosed()) {
      started.complete(null);
      return;
    }
    int reached = hasFormat2() ? 2 : LocalReplica.of(node, 0).master().isPresent() ? 1 : 0;
    if (reached > stage) {
      stage = reached;
      CompletableFuture<Void> earlier = started;
      started =
          new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS);
      var unused = started.thenAccept(earlier::complete);
      upkeep.wake();
    }
  }

  /** Ends the background work. The databases stay open. */
  @Override
  public void close() {
    upkeep.close();
    started.complete(null);
  }
}
