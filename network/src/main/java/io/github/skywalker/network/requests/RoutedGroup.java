package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The handle of a group in a node or a client. It passes each call to a router. Thread: any. */
public final class RoutedGroup implements GroupHandle {

  /** See {@link Catalog#createGroup}. */
  public interface Creation {
    CompletableFuture<Integer> createGroup(String name, String type, int replicas);
  }

  private final GroupKey key;
  private final RequestRouter<?> router;
  private final Feeds feeds;
  private final Creation creation;
  private final Duration timeout;

  /**
   * Creates a handle, and sends no message.
   *
   * @throws IllegalArgumentException if no group can have this name
   */
  public RoutedGroup(
      String name, RequestRouter<?> router, Feeds feeds, Creation creation, Duration timeout) {
    this.key = GroupKey.of(Catalog.checkName("the name of a group", name));
    this.router = router;
    this.feeds = feeds;
    this.creation = creation;
    this.timeout = timeout;
  }

  /** Returns the handle of a client, which also creates its group through the router. */
  public static RoutedGroup ofClient(
      String name, RequestRouter<?> router, Feeds feeds, Duration timeout) {
    return new RoutedGroup(
        name,
        router,
        feeds,
        (group, type, replicas) -> {
          if (replicas < 1 || replicas > Catalog.MAX_REPLICAS) {
            throw new IllegalArgumentException(
                "A group needs 1 to " + Catalog.MAX_REPLICAS + " replicas; got " + replicas);
          }
          return router.createGroup(
              group, Catalog.checkName("the type of a group", type), replicas, timeout);
        },
        timeout);
  }

  @Override
  public String name() {
    return key.name();
  }

  @Override
  public RoutedGroup withTimeout(Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "The timeout of " + key + " must be between 1 ms and 1 day; got " + time);
    }
    return new RoutedGroup(key.name(), router, feeds, creation, time);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    return creation.createGroup(key.name(), type, replicas);
  }

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    router.propose(key, value, options, timeout, requireNonNull(callback, "callback"));
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = router.newFuture(key);
    propose(value, options, result::complete);
    return result;
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return router.query(key, OptionalInt.empty(), question, consistency, timeout);
  }

  @Override
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return router.query(key, OptionalInt.of(machineId), question, consistency, timeout);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return router.newFuture(key);
  }

  @Override
  public GroupFeed feed() {
    return feeds.group(key.name());
  }

  @Override
  public String toString() {
    return key.toString();
  }
}
