package io.github.skywalker.examples.journey.server.pubsub;

import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.server.wire.Limits;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one connection. Thread: the event loop of the connection, unless a method
 * says otherwise.
 */
public final class Subscriber {

  /** The memory of a subscription besides its name. */
  private static final int TOPIC_BYTES = 300;

  /** The connection of a subscriber. */
  public interface Output {

    /** Sends a message at once, ahead of the replies to unfinished commands. */
    void push(Reply message);

    /** Closes the connection, and logs the reason. Thread: any. */
    void disconnect(String reason);
  }

  private final Subscriptions all;
  private final Executor loop;
  private final Output output;
  private final Map<SubscriptionKind, Set<Topic>> topics = new EnumMap<>(SubscriptionKind.class);

  /** The size of the messages that wait for the event loop. */
  private final AtomicLong queuedBytes = new AtomicLong();

  /** The topics of a subscription that is not confirmed yet. */
  private final Set<Topic> unconfirmed = new HashSet<>();

  /** The messages from the first one for such a topic on. They follow the confirmation. */
  private final List<Runnable> held = new ArrayList<>();

  private long bytes;

  public Subscriber(Subscriptions all, Executor loop, Output output) {
    this.all = all;
    this.loop = loop;
    this.output = output;
  }

  public boolean isSubscribed() {
    return bytes > 0;
  }

  /** The memory of the subscriptions. */
  public long heldBytes() {
    return bytes;
  }

  /** Returns the numbers of subscriptions in the format of {@code CLIENT LIST}. */
  public String describe() {
    return "sub="
        + topicsOf(SubscriptionKind.CHANNEL).size()
        + " psub="
        + topicsOf(SubscriptionKind.PATTERN).size()
        + " ssub="
        + topicsOf(SubscriptionKind.SHARD).size();
  }

  private Set<Topic> topicsOf(SubscriptionKind kind) {
    return topics.computeIfAbsent(kind, each -> new LinkedHashSet<>());
  }

  /**
   * Executes SUBSCRIBE, PSUBSCRIBE or SSUBSCRIBE. Returns the action that sends a confirmation for
   * each name, and then the messages that have arrived meanwhile.
   */
  public Runnable subscribe(String command, List<byte[]> names) {
    SubscriptionKind kind = SubscriptionKind.ofCommand(command);
    List<Reply> confirmations = new ArrayList<>();
    for (byte[] name : names) {
      Topic topic = Topic.of(kind, name);
      if (topicsOf(kind).add(topic)) {
        bytes += name.length + TOPIC_BYTES;
        unconfirmed.add(topic);
        all.add(topic, this);
      }
      confirmations.add(confirmation(command, kind, name));
    }
    return () -> {
      confirmations.forEach(output::push);
      unconfirmed.clear();
      held.forEach(Runnable::run);
      held.clear();
    };
  }

  /**
   * Executes UNSUBSCRIBE, PUNSUBSCRIBE or SUNSUBSCRIBE. Without names, it ends all subscriptions of
   * that kind. Returns the action that sends a confirmation for each name.
   */
  public Runnable unsubscribe(String command, List<byte[]> names) {
    SubscriptionKind kind = SubscriptionKind.ofCommand(command);
    List<byte[]> ended =
        names.isEmpty() ? topicsOf(kind).stream().map(Topic::bytes).toList() : names;
    List<Reply> confirmations = new ArrayList<>();
    if (ended.isEmpty()) {
      confirmations.add(confirmation(command, kind, null));
    }
    for (byte[] name : ended) {
      Topic topic = Topic.of(kind, name);
      if (topicsOf(kind).remove(topic)) {
        bytes -= name.length + TOPIC_BYTES;
        all.remove(topic, this);
      }
      confirmations.add(confirmation(command, kind, name));
    }
    return () -> confirmations.forEach(output::push);
  }

  /** Ends all subscriptions without confirmations. */
  public void clear() {
    topics.values().forEach(each -> each.forEach(topic -> all.remove(topic, this)));
    topics.clear();
    bytes = 0;
  }

  private Reply confirmation(String command, SubscriptionKind kind, byte @Nullable [] name) {
    int count =
        kind == SubscriptionKind.SHARD
            ? topicsOf(kind).size()
            : topicsOf(SubscriptionKind.CHANNEL).size() + topicsOf(SubscriptionKind.PATTERN).size();
    return to -> {
      to.push(3);
      to.bulk(command);
      Reply.bulk(name).write(to);
      to.number(count);
    };
  }

  /** Sends a message, unless the subscription ends first. Thread: any. */
  void deliver(Topic topic, byte[] channel, byte[] message) {
    long size = channel.length + message.length + 3L * Limits.ARRAY_OVERHEAD;
    if (queuedBytes.addAndGet(size) > Limits.MESSAGE_BYTES) {
      output.disconnect("its messages arrive faster than the server can send them");
      return;
    }
    Runnable send =
        () -> {
          queuedBytes.addAndGet(-size);
          if (topicsOf(topic.kind()).contains(topic)) {
            output.push(to -> write(topic, channel, message, to));
          }
        };
    loop.execute(() -> {
      if (held.isEmpty() && !unconfirmed.contains(topic)) {
        send.run();
      } else {
        held.add(send);
      }
    });
  }

  private static void write(Topic topic, byte[] channel, byte[] message, ReplyWriter to) {
    boolean isPattern = topic.kind() == SubscriptionKind.PATTERN;
    to.push(isPattern ? 4 : 3);
    to.bulk(topic.kind().message());
    if (isPattern) {
      to.bulk(topic.bytes());
    }
    to.bulk(channel);
    to.bulk(message);
  }

  /** Closes the connection, because messages may have been skipped. Thread: any. */
  void messagesLost() {
    output.disconnect("messages may be missing: this node loaded a checkpoint or resharded");
  }
}
