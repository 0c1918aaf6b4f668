package io.github.skywalker.examples.journey.server.pubsub;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The commands that subscribe, from their arrival at this server until their confirmation. A later
 * PUBLISH to one of their channels waits for them, because many clients do not wait for a
 * confirmation. Thread: any.
 */
public final class ArrivingSubscriptions {

  /** A subscription that a group does not confirm delays other clients only for this time. */
  private static final long PATIENCE_SECONDS = 10;

  private static final CompletableFuture<?> NONE = CompletableFuture.completedFuture(null);

  /** The confirmations that each channel awaits. Guarded by {@code this}. */
  private final SetMultimap<Topic, CompletableFuture<?>> channels = HashMultimap.create();

  /** The same for patterns, of which a PUBLISH must try each. Guarded by {@code this}. */
  private final SetMultimap<Topic, CompletableFuture<?>> patterns = LinkedHashMultimap.create();

  private volatile boolean isEmpty = true;

  /** Notes a command. Returns the action to run when it is answered, or its client has left. */
  public Runnable add(String command, List<byte[]> names) {
    SubscriptionKind kind = SubscriptionKind.ofCommand(command);
    List<Topic> topics =
        names.stream()
            .filter(name -> kind != SubscriptionKind.PATTERN || !Glob.mayGiveUp(name))
            .map(name -> Topic.of(kind, name))
            .toList();
    var index = kind == SubscriptionKind.PATTERN ? patterns : channels;
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    change(topics, topic -> index.put(topic, confirmed));
    var _ =
        confirmed
            .completeOnTimeout(false, PATIENCE_SECONDS, TimeUnit.SECONDS)
            .thenRun(() -> change(topics, topic -> index.remove(topic, confirmed)));
    return () -> confirmed.complete(true);
  }

  private synchronized void change(List<Topic> topics, Consumer<Topic> step) {
    topics.forEach(step);
    isEmpty = channels.isEmpty() && patterns.isEmpty();
  }

  /** Completes when the commands that have arrived for a channel so far are confirmed. */
  public CompletableFuture<?> confirmed(byte[] channel, boolean isSharded) {
    return isEmpty
        ? NONE
        : CompletableFuture.allOf(
            awaitedBy(channel, isSharded).toArray(CompletableFuture<?>[]::new));
  }

  private synchronized List<CompletableFuture<?>> awaitedBy(byte[] channel, boolean isSharded) {
    SubscriptionKind kind = isSharded ? SubscriptionKind.SHARD : SubscriptionKind.CHANNEL;
    List<CompletableFuture<?>> awaited = new ArrayList<>(channels.get(Topic.of(kind, channel)));
    if (!isSharded) {
      patterns.keySet().stream()
          .filter(pattern -> Glob.matches(pattern.bytes(), channel))
          .forEach(pattern -> awaited.addAll(patterns.get(pattern)));
    }
    return awaited;
  }
}
