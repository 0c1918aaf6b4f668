package io.github.skywalker.examples.journey.store;

import io.github.skywalker.api.ClusterControl;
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
      "TRYAGAIN this server is still loading its data, or waits for a majority of its cluster";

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

  /** Thread: that of the upkeep. */
  private boolean hasOnlyNewDatabases;

  private volatile CompletableFuture<Void> started = new CompletableFuture<>();

  /**
   * The progress of the start: 0 at first, 1 once group 0 has a master. Guarded by {@code this}.
   */
  private int stage = -1;

  private final class Upgrades implements Upkeep.Upgrades {
    @Override
    public void proceed(List<CompletableFuture<Boolean>> results)
        throws ExecutionException, InterruptedException, IOException {
      if (isLoading() && LocalReplica.of(node, 0).isMaster()) {
        coordinator.upgrade();
      }
      if (distribution() == Distribution.MOVING && LocalReplica.of(node, 0).isMaster()) {
        coordinator.move();
        log.info("{}", progress());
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
            && LocalReplica.of(node, group).isMaster()) {
          // Any value switches the group to format 3, so that reads have its limits too.
          results.add(
              upkeep.propose(group, Maintenance.of(Maintenance.EXPIRE)).thenApply(after -> false));
        }
      }
      deleteOldDatabases();
    }

    @Override
    public boolean endRound() {
      checkStarted();
      return isStarting();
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
    if (isLoading()) {
      checkStarted();
    }
    return !started.isDone();
  }

  /**
   * Returns whether this server is still in format 1, in which a new group and one of version 0.1.0
   * begin. The master of group 0 ends that format as soon as all groups have a majority.
   */
  public boolean isLoading() {
    return distribution() == Distribution.FORMAT_1;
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

  private void deleteOldDatabases() throws IOException {
    if (!hasOnlyNewDatabases) {
      boolean areAllReplaced = true;
      for (int group = 0; group < databases.size(); group++) {
        areAllReplaced &= directory.deleteOldIfReplaced(group, databases.get(group));
      }
      hasOnlyNewDatabases = areAllReplaced;
    }
  }

  /**
   * Completes when the distribution of the cluster is known, or after a few seconds. Commands wait
   * for it, because a new cluster switches to slots only if it has no key. The timeout restarts
   * when group 0 gets its first master.
   */
  public CompletableFuture<Void> started() {
    return started;
  }

  /** Begins the move to hash slots if necessary, and returns a sentence on its progress. */
  public CompletableFuture<String> reshard() {
    if (isLoading() || databases.stream().anyMatch(database -> database.summary().isConverting())) {
      return CompletableFuture.completedFuture(
          String.format(Locale.ROOT, "Indexing the keys: %,d are done", keyCount()));
    }
    return upkeep.propose(0, Maintenance.of(Maintenance.BEGIN_MOVE)).thenApply(first -> progress());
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
          case FORMAT_1 -> false;
          case MOVING -> keyCount() > 0;
          case CHECKSUM, SLOTS -> true;
        };
    if (isKnown || upkeep.isClosed()) {
      started.complete(null);
      return;
    }
    int reached = LocalReplica.of(node, 0).master().isPresent() ? 1 : 0;
    if (reached > stage) {
      stage = reached;
      CompletableFuture<Void> earlier = started;
      started =
          new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS);
      var _ = started.thenAccept(earlier::complete);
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
