package io.github.skywalker.examples.journey.rdb;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Writes a value as the reply of DUMP, in the plain encodings that Redis 7.0 and its successors
 * load. Equal parts in equal order give equal bytes.
 */
public final class PayloadWriter implements ValueSink {

  private final LongConsumer grows;
  private final RdbOutput out = new RdbOutput();
  private final RdbOutput body = new RdbOutput();
  private final StreamWriter stream = new StreamWriter();
  private ValueType type = ValueType.NONE;

  /**
   * Creates a writer.
   *
   * @param grows receives the approximate size of the payload before each part is added; it may end
   *     the writing with an exception
   */
  public PayloadWriter(LongConsumer grows) {
    this.grows = grows;
  }

  private void add(long bytes) {
    grows.accept(body.bytes().size() + stream.size() + bytes);
  }

  @Override
  public void begin(ValueType ofValue) {
    type = ofValue;
  }

  @Override
  public void piece(byte[] bytes) {
    add(bytes.length);
    body.raw(bytes);
  }

  @Override
  public void element(byte[] element) {
    add(element.length);
    body.item().string(element);
  }

  @Override
  public void field(byte[] name, byte[] value) {
    add((long) name.length + value.length);
    body.item().string(name).string(value);
  }

  @Override
  public void member(byte[] name, double score) {
    add(name.length);
    body.item().string(name).littleEndian(Double.doubleToLongBits(score), Long.BYTES);
  }

  @Override
  public void entry(StreamId id, List<byte[]> words) {
    add(words.stream().mapToLong(word -> word.length).sum());
    stream.entry(id, words);
  }

  @Override
  public void counters(Counters counters) {
    stream.counters(counters);
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    add(name.length);
    stream.group(name, lastDelivered, entriesRead);
  }

  @Override
  public void pending(Pending entry) {
    add(0);
    stream.pending(entry);
  }

  @Override
  public void consumer(byte[] name, long seenTime) {
    add(name.length);
    stream.consumer(name, seenTime);
  }

  @Override
  public void owned(Pending entry) {
    add(0);
    stream.owned(entry);
  }

  /** Returns whether the value is a collection without elements, which no key can have. */
  public boolean isEmpty() {
    return type != ValueType.STRING && type != ValueType.STREAM && body.items() == 0;
  }

  /** Ends the payload, and returns its length. */
  public int finish() {
    switch (type) {
      case STRING -> out.unsignedByte(RdbCodes.STRING).number(body.bytes().size()).take(body);
      case LIST -> out.unsignedByte(RdbCodes.LIST).takeCounted(body);
      case SET -> out.unsignedByte(RdbCodes.SET).takeCounted(body);
      case ZSET -> out.unsignedByte(RdbCodes.ZSET).takeCounted(body);
      case HASH -> out.unsignedByte(RdbCodes.HASH).takeCounted(body);
      case STREAM -> stream.finish(out.unsignedByte(RdbCodes.STREAM_2));
      case NONE -> throw new IllegalStateException("The payload has no value");
    }
    out.littleEndian(RdbCodes.WRITTEN_VERSION, 2);
    Crc64 crc = new Crc64();
    out.bytes().copy(0, out.bytes().size(), crc::update);
    return out.littleEndian(crc.value(), Long.BYTES).bytes().size();
  }

  /** Passes the finished payload to a sink, once. */
  public void moveTo(ByteChunks.Sink sink) {
    out.moveTo(sink);
  }

  /** Ends the payload, and returns it. */
  public byte[] toArray() {
    ByteBuffer payload = ByteBuffer.allocate(finish());
    moveTo(payload::put);
    return payload.array();
  }
}
