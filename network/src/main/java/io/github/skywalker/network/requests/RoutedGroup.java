package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The handle of a group in a node or a client. It passes each call to a sender. Thread: any. */
public final class RoutedGroup implements GroupHandle {

  /** See {@link Catalog#createGroup}. */
  public interface Creation {
    CompletableFuture<Integer> createGroup(String name, String type, int replicas);
  }

  private final GroupKey key;
  private final RequestSender sender;
  private final Feeds feeds;
  private final Creation creation;
  private final Duration timeout;

  /** Whether the caller has set the timeout, so that it replaces that of the group. */
  private final boolean isTimeoutSet;

  /**
   * Creates a handle, and sends no message.
   *
   * @throws IllegalArgumentException if no group can have this name
   */
  public RoutedGroup(
      String name, RequestSender sender, Feeds feeds, Creation creation, Duration timeout) {
    this(name, sender, feeds, creation, timeout, false);
  }

  private RoutedGroup(
      String name,
      RequestSender sender,
      Feeds feeds,
      Creation creation,
      Duration timeout,
      boolean isTimeoutSet) {
    this.key = GroupKey.of(Catalog.checkName("the name of a group", name));
    this.sender = sender;
    this.feeds = feeds;
    this.creation = creation;
    this.timeout = timeout;
    this.isTimeoutSet = isTimeoutSet;
  }

  /** Throws an {@link IllegalArgumentException} if no cluster can create such a group. */
  public static void checkCreation(String type, int replicas) {
    if (replicas < 1 || replicas > Catalog.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "A group needs 1 to " + Catalog.MAX_REPLICAS + " replicas; got " + replicas);
    }
    Catalog.checkName("the type of a group", type);
  }

  /** Returns the timeout of a handle, or throws an {@link IllegalArgumentException}. */
  public static Duration checkTimeout(Object handle, Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "The timeout of " + handle + " must be between 1 ms and 1 day; got " + time);
    }
    return time;
  }

  @Override
  public String name() {
    return key.name();
  }

  @Override
  public RoutedGroup withTimeout(Duration time) {
    return new RoutedGroup(key.name(), sender, feeds, creation, checkTimeout(key, time), true);
  }

  @Override
  public CompletableFuture<Integer> create(String type, int replicas) {
    return creation.createGroup(key.name(), type, replicas);
  }

  @Override
  public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
    ProposeOptions how =
        isTimeoutSet && options.timeout().isEmpty() ? options.withTimeout(timeout) : options;
    sender.propose(key, value, how, timeout, requireNonNull(callback, "callback"));
  }

  @Override
  public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = sender.newFuture(key);
    propose(value, options, result::complete);
    return result;
  }

  @Override
  public CompletableFuture<ProposeResult> call(byte[] value, ProposeOptions options) {
    return sender.calls().begin(this, value, options, isTimeoutSet ? timeout : null);
  }

  @Override
  public CompletableFuture<NodeInfo> master() {
    return sender.master(key, timeout);
  }

  @Override
  public CompletableFuture<Integer> version(int machineId) {
    return sender.version(key, machineId, timeout);
  }

  @Override
  public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
    return sender.query(key, OptionalInt.empty(), question, consistency, timeout, () -> {});
  }

  @Override
  public CompletableFuture<byte[]> query(
      int machineId, byte[] question, ReadConsistency consistency) {
    return sender.query(key, OptionalInt.of(machineId), question, consistency, timeout, () -> {});
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
    return sender.newFuture(key);
  }

  @Override
  public boolean hasRoom() {
    return sender.hasRoom(key);
  }

  @Override
  public CompletableFuture<Void> awaitRoom() {
    return sender.awaitRoom(key);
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
