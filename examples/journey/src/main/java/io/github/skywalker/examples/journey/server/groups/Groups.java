package io.github.skywalker.examples.journey.server.groups;

import com.google.common.base.Ascii;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.paxos.operations.Operation;
import io.netty.util.concurrent.EventExecutor;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a cluster, as the connections of one server use them. The server chooses the
 * implementation at its start.
 *
 * <p>A connection keeps its commands for one group in order, and numbers the groups from 0. A
 * managed cluster counts as one such group, because the real group of a key can change while a
 * connection has commands in progress. Thread: any.
 */
public abstract class Groups implements AutoCloseable {
  private final Node node;
  private final boolean wantsRedirect;
  private final boolean wasConverted;

  /**
   * Sets the parts that all kinds have.
   *
   * @param wasConverted whether the data directory is from a version that always reported cluster
   *     mode
   */
  protected Groups(Node node, boolean wantsRedirect, boolean wasConverted) {
    this.node = node;

    this.wantsRedirect = wantsRedirect;
    this.wasConverted = wasConverted;
  }

  /** The number of groups that a connection distinguishes. */
  public abstract int count();

  /** Returns the rule that assigns keys to the groups. */
  public abstract Distribution distribution();

  /** Returns the group of a key. */
  public abstract int groupOf(byte[] key);

  /** Whether {@link #started} is incomplete. */
  public abstract boolean isStarting();

  /** Completes when this server knows how keys are assigned, or after some seconds. */
  public abstract CompletableFuture<Void> started();

  /** See {@link Store#isLoading}. */
  public abstract boolean isLoading();

  /** Whether several groups share the keys. */
  public abstract boolean isDivided();

  /** Returns the replicated settings. */
  public abstract Settings settings();

  /** Returns the amount of data in each group. */
  public abstract List<Usage> usages();

  public abstract SlotPlacement placement();

  /** Creates the access for the connections that an event loop has in a stay. */
  public abstract GroupAccess access(EventExecutor loop, Stay stay);

  /**
   * Whether the other servers may have executed writes without this one for some seconds. Call it
   * periodically, from one thread.
   */
  public abstract boolean mayMissWrites();

  /** Creates the state for the backups of one connection. */
  public abstract BackupSource backups();

  /**
   * Begins a move of keys if it is necessary, and returns a sentence on its progress.
   *
   * @param groups the wanted number of groups; empty for the move to hash slots
   * @throws IllegalArgumentException if this kind of cluster has no such move
   */
  public abstract CompletableFuture<String> reshard(OptionalInt groups);

  /** Returns the error for an operation of the library that does not suit the cluster, or null. */
  public abstract @Nullable String refusal(Operation operation);

  /** Returns the ids in the library of the groups that a connection distinguishes as these. */
  public abstract Collection<Integer> idsOf(BitSet groups);

  /** Returns the node ids of the members of a group, with its witnesses; empty while unknown. */
  public abstract Collection<Integer> voters(int id);

  /** Returns the nodes that keep the log of a group, by their ids. */
  public abstract Collection<Integer> holders(int id);

  /** Returns an instance of a group at or after each write that this server has acknowledged. */
  public abstract CompletableFuture<Long> acknowledgedUpTo(int id);

  /** Ends the background work. Call it before the node is closed. */
  @Override
  public abstract void close();

  public Node node() {
    return node;
  }

  /** Whether the server was started with {@code --redirect}. */
  public boolean wantsRedirect() {
    return wantsRedirect;
  }

  /** Returns the ids of all groups. */
  public List<Integer> all() {
    return IntStream.range(0, count()).boxed().toList();
  }

  /** Whether keys are assigned to groups by their hash slots, which cluster mode requires. */
  public boolean hasSlots() {
    return distribution() == Distribution.SLOTS;
  }

  /** Whether the server acts as a node of Redis Cluster, and not as a single Redis. */
  public boolean isSharded() {
    return isDivided() || wantsRedirect;
  }

  /** Returns the error for a command that the cluster cannot execute at present; otherwise null. */
  public @Nullable String refusal(CommandSpec spec) {
    return switch (spec.name()) {
      case "move", "swapdb" -> refusalOfDatabases(Ascii.toUpperCase(spec.name()));
      default -> null;
    };
  }

  /** Returns the error for a command that uses a database other than 0; null if it may. */
  public @Nullable String refusalOfDatabases(String command) {
    return isSharded() ? "ERR " + command + " is not allowed in cluster mode" : null;
  }

  /** Whether the server tells clients that it is in cluster mode. */
  public boolean reportsCluster() {
    return (isSharded() || wasConverted) && hasSlots();
  }
}
