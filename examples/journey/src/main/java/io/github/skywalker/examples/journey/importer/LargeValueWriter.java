package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.RdbFile;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import io.github.skywalker.examples.journey.rdb.ValueSink.Counters;
import io.github.skywalker.examples.journey.rdb.ValueSink.Pending;
import java.io.IOException;
import java.util.List;

/** Writes a value with the commands that add elements. */
final class LargeValueWriter implements ValueSink {

  private final KeyTransfer transfer;
  private final Chunks chunks = new Chunks(this::send);
  private final StreamFrame frame = new StreamFrame();
  private ValueType type = ValueType.NONE;
  private byte[] group = Bytes.EMPTY;
  private byte[] consumer = Bytes.EMPTY;

  LargeValueWriter(KeyTransfer transfer) {
    this.transfer = transfer;
  }

  void write(RdbFile file) throws IOException {
    transfer.send(transfer.command("DEL"));
    if (transfer.key.isStream()) {
      file.read(transfer.key, frame);
      transfer.send(transfer.command("RESTORE", 0, frame.payload(), "REPLACE"));
    }
    file.read(transfer.key, this);
    chunks.flush();
  }

  @Override
  public void begin(ValueType ofValue) {
    type = ofValue;
  }

  @Override
  public void piece(byte[] bytes) throws IOException {
    transfer.send(transfer.command("APPEND", (Object) bytes));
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
    chunks.add(Words.of(Decimals.format(score), name));
  }

  private void send(List<byte[]> elements) throws IOException {
    List<byte[]> words =
        transfer.command(
            switch (type) {
              case LIST -> "RPUSH";
              case SET -> "SADD";
              case HASH -> "HSET";
              default -> "ZADD";
            });
    words.addAll(elements);
    transfer.send(words);
  }

  @Override
  public void entry(StreamId id, List<byte[]> fields) throws IOException {
    List<byte[]> words = transfer.command("XADD", id);
    words.addAll(fields);
    transfer.send(words);
  }

  @Override
  public void counters(Counters counters) throws IOException {
    List<byte[]> words = transfer.command("XSETID", counters.lastId());
    words.addAll(Words.of("ENTRIESADDED", counters.entriesAdded()));
    words.addAll(Words.of("MAXDELETEDID", counters.maxDeletedId()));
    transfer.send(words);
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    group = name;
  }

  @Override
  public void consumer(byte[] name, long seenTime) {
    consumer = name;
  }

  @Override
  public void owned(Pending entry) throws IOException {
    if (!frame.has(group, entry)) {
      List<byte[]> words = transfer.command("XCLAIM", group, consumer, 0, entry.id());
      words.addAll(Words.of("TIME", entry.deliveryTime(), "RETRYCOUNT", entry.deliveries()));
      words.addAll(Words.of("FORCE", "JUSTID"));
      transfer.send(words);
    }
  }
}
