package io.github.skywalker.examples.journey.server.pubsub;

import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.commands.PubSubCommand;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.SubscriberCounts;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscribers on this server. A message is a command in the log of a group, so every server
 * executes it, and delivers it to its own subscribers. Thread: any.
 */
public final class Subscriptions implements SubscriberCounts {
  /** The most memory of the patterns of a server. Each group that publishes keeps a copy. */
  private static final long MAX_PATTERN_BYTES = 4 << 20;

  /** The memory of a pattern besides its bytes. */
  private static final int PATTERN_BYTES = 100;

  private final Map<Topic, Set<Subscriber>> channels = new ConcurrentHashMap<>();
  private final Map<Topic, Set<Subscriber>> patterns = new ConcurrentHashMap<>();

  private final Consumer<Topic> onChange;

  /** Guarded by {@code this}. */
  private long patternBytes;

  /** Creates an empty set, with the receiver of the topics whose subscribers have changed. */
  public Subscriptions(Consumer<Topic> onChange) {
    this.onChange = onChange;
  }

  /** Returns the error for a command that subscribes to some names; null if it may. */
  public synchronized @Nullable String refusal(String command, List<byte[]> names) {
    boolean isPattern = SubscriptionKind.ofCommand(command) == SubscriptionKind.PATTERN;
    long bytes = patternBytes;
    for (byte[] name : names) {
      if (name.length > DataLimits.KEY_BYTES) {
        return "ERR a channel or pattern can have at most " + DataLimits.KEY_BYTES + " bytes";
      } else if (isPattern && Glob.mayGiveUp(name)) {
        return Glob.TOO_COMPLEX;
      } else if (isPattern && !patterns.containsKey(Topic.of(SubscriptionKind.PATTERN, name))) {
        bytes += PATTERN_BYTES + name.length;
      }
    }
    return bytes > patternBytes && bytes > MAX_PATTERN_BYTES
        ? "ERR the patterns on this server would exceed " + MAX_PATTERN_BYTES + " bytes"
        : null;
  }

  private Map<Topic, Set<Subscriber>> mapOf(Topic topic) {
    return topic.kind() == SubscriptionKind.PATTERN ? patterns : channels;
  }

  synchronized void add(Topic topic, Subscriber subscriber) {
    patternBytes += mapOf(topic).containsKey(topic) ? 0 : patternBytes(topic);
    mapOf(topic).computeIfAbsent(topic, each -> ConcurrentHashMap.newKeySet(1)).add(subscriber);
    onChange.accept(topic);
  }

  synchronized void remove(Topic topic, Subscriber subscriber) {
    Set<Subscriber> all = mapOf(topic).get(topic);
    if (all != null && all.remove(subscriber) && all.isEmpty()) {
      mapOf(topic).remove(topic);
      patternBytes -= patternBytes(topic);
    }
    onChange.accept(topic);
  }

  private static int patternBytes(Topic topic) {
    return topic.kind() == SubscriptionKind.PATTERN ? PATTERN_BYTES + topic.name().length() : 0;
  }

  /** Delivers a message, and returns the number of receivers. */
  public int publish(byte[] channel, byte[] message, boolean isSharded) {
    int receivers =
        deliver(
            Topic.of(isSharded ? SubscriptionKind.SHARD : SubscriptionKind.CHANNEL, channel),
            channel,
            message);
    if (!isSharded) {
      for (Topic pattern : patterns.keySet()) {
        if (Glob.matches(pattern.bytes(), channel)) {
          receivers += deliver(pattern, channel, message);
        }
      }
    }
    return receivers;
  }

  public boolean isEmpty() {
    return channels.isEmpty() && patterns.isEmpty();
  }

  /** Returns the result that {@link #publish} would have. */
  public int receivers(byte[] channel, boolean isSharded) {
    int direct =
        subscribersOf(
                Topic.of(isSharded ? SubscriptionKind.SHARD : SubscriptionKind.CHANNEL, channel))
            .size();
    return direct
        + patterns.keySet().stream()
            .filter(pattern -> !isSharded && Glob.matches(pattern.bytes(), channel))
            .mapToInt(pattern -> subscribersOf(pattern).size())
            .sum();
  }

  private int deliver(Topic topic, byte[] channel, byte[] message) {
    int receivers = 0;
    for (Subscriber subscriber : subscribersOf(topic)) {
      subscriber.deliver(topic, channel, message);
      receivers++;
    }
    return receivers;
  }

  private Set<Subscriber> subscribersOf(Topic topic) {
    return mapOf(topic).getOrDefault(topic, Set.of());
  }

  /** Disconnects all subscribers, which is how clients of Redis learn that messages are missing. */
  public void messagesLost() {
    Stream.concat(channels.values().stream(), patterns.values().stream())
        .flatMap(Set::stream)
        .distinct()
        .forEach(Subscriber::messagesLost);
  }

  /** Returns the lines for the section "Stats" of INFO. */
  public List<String> describeCounts() {
    long sharded =
        channels.keySet().stream().filter(topic -> topic.kind() == SubscriptionKind.SHARD).count();
    return List.of(
        "pubsub_channels:" + Math.max(0, channels.size() - sharded),
        "pubsub_patterns:" + patterns.size(),
        "pubsubshard_channels:" + sharded);
  }

  /** Answers the command PUBSUB with the subscribers of this server. */
  public Reply describe(Request.Call call) {
    try {
      return EncodedReply.of(PubSubCommand.answer(this, call.words()), 0);
    } catch (CommandException error) {
      return Reply.error(error.text());
    }
  }

  /** Returns the topics that have subscribers. */
  public Stream<Topic> topics() {
    return Stream.concat(channels.keySet().stream(), patterns.keySet().stream());
  }

  public int topicCount() {
    return channels.size() + patterns.size();
  }

  @Override
  public long subscribers(Topic topic) {
    return subscribersOf(topic).size();
  }

  @Override
  public void forEachName(SubscriptionKind kind, Consumer<byte[]> action) {
    topics().filter(topic -> topic.kind() == kind).map(Topic::bytes).forEach(action);
  }

  @Override
  public int patternCount() {
    return patterns.size();
  }
}
