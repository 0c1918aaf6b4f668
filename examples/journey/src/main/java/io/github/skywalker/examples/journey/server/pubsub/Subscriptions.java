package io.github.skywalker.examples.journey.server.pubsub;

import io.github.skywalker.examples.journey.commands.Glob;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The subscribers on this server. A message is a command in the log of a group, so every server
 * executes it, and delivers it to its own subscribers. Thread: any.
 */
public final class Subscriptions {

  private final Map<Topic, Set<Subscriber>> channels = new ConcurrentHashMap<>();
  private final Map<Topic, Set<Subscriber>> patterns = new ConcurrentHashMap<>();

  private Map<Topic, Set<Subscriber>> mapOf(Topic topic) {
    return topic.kind() == SubscriptionKind.PATTERN ? patterns : channels;
  }

  synchronized void add(Topic topic, Subscriber subscriber) {
    mapOf(topic).computeIfAbsent(topic, each -> ConcurrentHashMap.newKeySet(1)).add(subscriber);
  }

  synchronized void remove(Topic topic, Subscriber subscriber) {
    Set<Subscriber> all = mapOf(topic).get(topic);
    if (all != null && all.remove(subscriber) && all.isEmpty()) {
      mapOf(topic).remove(topic);
    }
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

  /** Answers the command PUBSUB. */
  public Reply describe(Request.Call call) {
    return switch (call.keyword(1)) {
      case "channels" -> list(SubscriptionKind.CHANNEL, call);
      case "shardchannels" -> list(SubscriptionKind.SHARD, call);
      case "numsub" -> count(SubscriptionKind.CHANNEL, call);
      case "shardnumsub" -> count(SubscriptionKind.SHARD, call);
      case "numpat" ->
          call.size() == 2
              ? Reply.number(patterns.size())
              : Reply.error(ErrorMessages.wrongArity("pubsub|numpat"));
      case "help" ->
          Reply.help(
              "PUBSUB",
              "CHANNELS [<pattern>]",
              "NUMPAT",
              "NUMSUB [<channel> ...]",
              "SHARDCHANNELS [<pattern>]",
              "SHARDNUMSUB [<channel> ...]");
      default -> Reply.error(ErrorMessages.unknownSubcommand("pubsub", call.text(1)));
    };
  }

  private Reply list(SubscriptionKind kind, Request.Call call) {
    if (call.size() > 3) {
      return Reply.error(ErrorMessages.subcommandSyntax(call));
    }
    return Reply.array(
        channels.keySet().stream()
            .filter(topic -> topic.kind() == kind)
            .map(Topic::bytes)
            .filter(name -> call.size() == 2 || Glob.matches(call.words()[2], name))
            .map(Reply::bulk)
            .toList());
  }

  private Reply count(SubscriptionKind kind, Request.Call call) {
    List<Reply> pairs = new ArrayList<>();
    for (byte[] name : call.from(2)) {
      pairs.add(Reply.bulk(name));
      pairs.add(Reply.number(subscribersOf(Topic.of(kind, name)).size()));
    }
    return Reply.array(pairs);
  }
}
