package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Records the calls that the clients of a server would get. */
final class FakeAudience implements Audience, CommandReport.Receiver {
  static final long CLIENT = (5L << CommandReport.CLIENT_BITS) + 1;

  final List<String> told = new ArrayList<>();
  final List<String> counted = new ArrayList<>();
  Set<EventTopic> wanted = Set.of(EventTopic.CHANGED_KEYS);

  @Override
  public boolean wants(EventTopic topic) {
    return wanted.contains(topic);
  }

  @Override
  public void published(byte[] channel, byte[] message, boolean isSharded) {
    told.add((isSharded ? "shard " : "") + Bytes.text(channel) + " " + Bytes.text(message));
  }

  void published(GroupEvents.Event event) {
    published(event.name(), event.message(), event.kind() == GroupEvents.Kind.SHARD_MESSAGE);
  }

  @Override
  public void keyReady(byte[] key) {
    told.add("ready " + Bytes.text(key));
  }

  @Override
  public void allKeysReady() {
    tell(EventTopic.READY_KEYS, "all ready");
  }

  @Override
  public void messagesLost() {
    tell(EventTopic.MESSAGES, "lost");
  }

  private void tell(EventTopic topic, String text) {
    if (wants(topic)) {
      told.add(text);
    }
  }

  @Override
  public void rolledBack() {
    throw new AssertionError("a watch cannot see a recovery");
  }

  @Override
  public long server() {
    return CommandReport.serverOf(CLIENT);
  }

  @Override
  public CommandReport.Receiver statistics() {
    return this;
  }

  @Override
  public CommandClient caller(long id) {
    return CommandClient.NONE;
  }

  @Override
  public void expired(long keys) {}

  @Override
  public boolean tracks(long client) {
    return true;
  }

  @Override
  public void invalidate(byte[] key, long reader) {
    told.add("invalidate " + Bytes.text(key));
  }

  @Override
  public void changed(byte[] key, long writer) {
    told.add("changed " + Bytes.text(key));
  }

  @Override
  public void read(byte[] key, long reader) {
    told.add("read " + Bytes.text(key));
  }

  @Override
  public void invalidateAll() {
    tell(EventTopic.CHANGED_KEYS, "all");
  }

  @Override
  public void lookedUp(int hits, int misses) {}

  @Override
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    counted.add(name);
  }

  @Override
  public void wasSlow(long client, byte[][] words, long nanos) {}
}
