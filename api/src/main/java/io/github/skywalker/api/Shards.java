package io.github.skywalker.api;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Several managed groups with one name, over which keys are spread. {@link Node#shards} and {@code
 * Client.shards} both return it.
 *
 * <pre>{@code
 * Shards accounts = client.shards("accounts");
 * accounts.create("ledger", 64, 3).join();
 * accounts.of("tenant-7").propose(command);
 * }</pre>
 *
 * <p>Each {@link Shard} is an ordinary group. The key only selects the group, so the commands and
 * questions must contain it too. {@link Catalog#deleteGroup}, {@link Catalog#setReplicas} and
 * {@link Catalog#preferZone} take the name of the shards for all of them.
 *
 * <p>A call that needs one group, such as {@link GroupHandle#propose}, fails with {@link
 * Status#INVALID_NODE} for the name of shards. {@link Effects#send} to that name gets {@code
 * NO_GROUP}; use {@link Effects#sendToKey}.
 *
 * <p>Thread: any. No method blocks. The futures are completed on the callback thread of the node or
 * client. They fail with {@link NodeException}: with {@link Status#INVALID_NODE} if no shards have
 * this name.
 *
 * <p>Programs do not implement this interface; later versions add methods.
 */
public interface Shards {

  /** The name of the shards. */
  String name();

  /** Returns the same shards with another timeout; see {@link GroupHandle#withTimeout}. */
  Shards withTimeout(Duration timeout);

  /**
   * Creates all shards in one step, or none. The call can be repeated after any failure. It also
   * creates a single shard again that was deleted. A client needs {@link
   * ManagedOptions#clientsMayCreate}, where each shard counts as a group.
   *
   * @param count the number of shards: 1 to {@link Shard#MAX_COUNT}. After a {@linkplain
   *     Catalog#splitShards split}, a former number creates nothing.
   * @return a future that also fails as that of {@link GroupHandle#create} does, and with {@link
   *     Status#CONFLICT} if the shards exist with another number or type, or a group has their name
   * @throws IllegalArgumentException if an argument is invalid
   */
  CompletableFuture<Void> create(String type, int count, int replicas);

  /** Asks the cluster for the number of shards. During a split, it is the former one. */
  CompletableFuture<Integer> count();

  /** Calls {@link #of(byte[])} with the UTF-8 bytes of a key. */
  GroupHandle of(String key);

  /**
   * Returns a handle for the shard of a key; see {@link Shard#indexOf}. The call is cheap, and
   * sends no message. The first requests wait, in their order, until this node or client has
   * learned the number of shards.
   *
   * <p>The handle stays valid if the shards are deleted and created with another number. Requests
   * to the former shards end with {@link Status#INVALID_NODE}, and later ones go to the new shards.
   *
   * <p>{@link GroupHandle#name} returns the {@linkplain Shard#group name of the shard's group}.
   * Until the number is known, it returns the name of the shards; {@link #count} waits for that.
   *
   * <p>A named consumer of the handle's feed belongs to the key. Another key in the same shard
   * cannot use its name, because each commit would skip events of the other key: such a call fails
   * with {@link Status#CONFLICT}, and such a subscription with {@link
   * FeedException.Reason#REFUSED}.
   *
   * <p>A consumer of the whole shard with that name replaces the consumer of the key. If the shards
   * are deleted and created again, either kind gets {@link FeedException.Reason#HISTORY_CHANGED}
   * until its next commit.
   *
   * @param key any bytes; the array is copied
   */
  GroupHandle of(byte[] key);

  /**
   * Returns the handles of all shards, by their indexes. The requests of a handle fail with {@link
   * Status#INVALID_NODE} once its shard is {@linkplain Catalog#splitShards split}.
   */
  CompletableFuture<List<GroupHandle>> all();

  /**
   * Asks all shards the same question. Each one answers at its own moment, so the answers are no
   * common snapshot.
   *
   * @return the answers by the indexes of the shards. The future fails if any query fails.
   */
  CompletableFuture<List<byte[]>> queryAll(byte[] question, ReadConsistency consistency);

  /** Calls {@link #queryAll(byte[], ReadConsistency)} with {@link ReadConsistency#LINEARIZABLE}. */
  default CompletableFuture<List<byte[]>> queryAll(byte[] question) {
    return queryAll(question, ReadConsistency.LINEARIZABLE);
  }
}
