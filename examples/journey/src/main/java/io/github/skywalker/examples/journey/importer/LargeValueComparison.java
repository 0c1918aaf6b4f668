package io.github.skywalker.examples.journey.importer;

import com.google.common.collect.Iterables;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.RdbFile;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import io.github.skywalker.examples.journey.rdb.ValueSink.Counters;
import io.github.skywalker.examples.journey.rdb.ValueSink.Pending;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Asks the cluster for each element of a value, and at the end for the number of elements. */
final class LargeValueComparison implements ValueSink {

  private final KeyTransfer transfer;
  private final Chunks chunks = new Chunks(this::ask);
  private final Chunks pending = new Chunks(this::askPending);
  private ValueType type = ValueType.NONE;

  /** The elements or bytes that were asked for. */
  private long size;

  /** The last entry in {@link #chunks}. */
  private StreamId lastId = StreamId.ZERO;

  private final List<Group> groups = new ArrayList<>();
  private byte[] consumer = Bytes.EMPTY;

  /** What XINFO GROUPS must report for a group. */
  private static final class Group {
    final byte[] name;
    final StreamId lastDelivered;
    final long entriesRead;
    long consumers;
    long pending;

    Group(byte[] name, StreamId lastDelivered, long entriesRead) {
      this.name = name;
      this.lastDelivered = lastDelivered;
      this.entriesRead = entriesRead;
    }

    boolean matches(Answer info) {
      return has(info, "name", name)
          && has(info, "consumers", consumers)
          && has(info, "pending", pending)
          && has(info, "last-delivered-id", lastDelivered)
          && (entriesRead < 0 || has(info, "entries-read", entriesRead));
    }
  }

  LargeValueComparison(KeyTransfer transfer) {
    this.transfer = transfer;
  }

  void compare(RdbFile file) throws IOException {
    file.read(transfer.key, this);
    chunks.flush();
    pending.flush();
    String counter =
        switch (type) {
          case STRING -> "STRLEN";
          case LIST -> "LLEN";
          case SET -> "SCARD";
          case HASH -> "HLEN";
          case ZSET -> "ZCARD";
          default -> "XLEN";
        };
    transfer.expect(transfer.command(counter), Words.of(size));
    if (type == ValueType.STREAM) {
      transfer.expect(Words.of("XINFO", "GROUPS", transfer.key.name()), 0, this::matchesGroups);
    }
  }

  @Override
  public void begin(ValueType ofValue) {
    type = ofValue;
  }

  @Override
  public void piece(byte[] bytes) throws IOException {
    transfer.expect(transfer.command("GETRANGE", size, size + bytes.length - 1), List.of(bytes));
    size += bytes.length;
  }

  @Override
  public void element(byte[] element) throws IOException {
    chunks.add(List.of(element));
  }

  @Override
  public void field(byte[] name, byte[] value) throws IOException {
    chunks.add(List.of(name, value));
  }

  @Override
  public void member(byte[] name, double score) throws IOException {
    chunks.add(Words.of(name, Decimals.format(score)));
  }

  private void ask(List<byte[]> words) throws IOException {
    switch (type) {
      case ValueType.LIST -> {
        transfer.expect(transfer.command("LRANGE", size, size + words.size() - 1), words);
        size += words.size();
      }
      case ValueType.SET -> {
        transfer.expect(
            transfer.command("SMISMEMBER", words.toArray()),
            Collections.nCopies(words.size(), Bytes.of("1")));
        size += words.size();
      }
      case ValueType.STREAM -> askEntries(words);
      default -> {
        String command = type == ValueType.HASH ? "HMGET" : "ZMSCORE";
        transfer.expect(transfer.command(command, column(words, 0).toArray()), column(words, 1));
        size += words.size() / 2;
      }
    }
  }

  /** Returns the first or the second word of each pair. */
  private static List<byte[]> column(List<byte[]> pairs, int index) {
    return IntStream.range(0, pairs.size() / 2).mapToObj(i -> pairs.get(2 * i + index)).toList();
  }

  @Override
  public void entry(StreamId id, List<byte[]> fields) throws IOException {
    List<byte[]> words = Words.of(id);
    words.addAll(fields);
    chunks.add(words);
    lastId = id;
    size++;
  }

  private void askEntries(List<byte[]> words) throws IOException {
    transfer.expect(transfer.command("XRANGE", words.get(0), lastId), words);
  }

  @Override
  public void counters(Counters counters) throws IOException {
    transfer.expect(
        Words.of("XINFO", "STREAM", transfer.key.name()),
        0,
        info ->
            has(info, "last-generated-id", counters.lastId())
                && has(info, "max-deleted-entry-id", counters.maxDeletedId())
                && has(info, "entries-added", counters.entriesAdded()));
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) throws IOException {
    pending.flush();
    groups.add(new Group(name, lastDelivered, entriesRead));
  }

  @Override
  public void consumer(byte[] name, long seenTime) throws IOException {
    pending.flush();
    consumer = name;
    Iterables.getLast(groups).consumers++;
  }

  @Override
  public void owned(Pending entry) throws IOException {
    pending.add(Words.of(entry.id(), entry.deliveries()));
    Iterables.getLast(groups).pending++;
  }

  /** Asks for pairs of an id and a number of deliveries. XPENDING has only relative times. */
  private void askPending(List<byte[]> pairs) throws IOException {
    byte[] group = Iterables.getLast(groups).name;
    int count = pairs.size() / 2;
    transfer.expect(
        transfer.command("XPENDING", group, pairs.get(0), "+", count, consumer),
        (long) count * consumer.length,
        answer -> {
          List<Answer> found = new ArrayList<>();
          for (Answer entry : Words.items(answer)) {
            found.add(Words.items(entry).get(0));
            found.add(Words.items(entry).get(3));
          }
          return Words.match(new Answer.Many(found), pairs);
        });
  }

  private boolean matchesGroups(Answer answer) {
    List<Answer> found = Words.items(answer);
    return found.size() == groups.size()
        && IntStream.range(0, found.size()).allMatch(i -> groups.get(i).matches(found.get(i)));
  }

  /** Returns whether an answer of XINFO has a property. */
  private static boolean has(Answer info, String name, Object value) {
    List<Answer> items = Words.items(info);
    return IntStream.range(0, items.size() / 2)
        .anyMatch(i ->
            Words.text(items.get(2 * i)).equals(name)
                && Words.match(items.get(2 * i + 1), Words.of(value)));
  }
}
