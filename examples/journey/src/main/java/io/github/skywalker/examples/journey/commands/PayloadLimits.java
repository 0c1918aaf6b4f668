package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.StreamValue;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import java.util.List;

/**
 * Measures the value of a RESTORE before it is built, and throws the error reply at a limit. A
 * payload can expand to many times its length.
 */
final class PayloadLimits implements ValueSink {
  private static final long MAX_BYTES = DataLimits.STRING_BYTES;
  private static final String ADVICE = " of a payload; use \"journey import\"";

  /** The steps of a script that an element counts for. */
  private static final int ELEMENT_STEPS = 8;

  private final Keyspace keys;
  private long expandedBytes;
  private long bytes;
  private int elements;
  private int entryFields;

  PayloadLimits(Keyspace keys) {
    this.keys = keys;
  }

  /** Counts a compressed string before it is expanded. */
  void expands(long length) {
    expandedBytes += length;
    DataLimits.check("expanded payload", expandedBytes, MAX_BYTES);
    keys.countWork(length / Keyspace.BYTES_PER_STEP);
    keys.workspace().use(expandedBytes);
  }

  private void countBytes(long length) {
    bytes += length;
    DataLimits.check("expanded payload", bytes, MAX_BYTES);
    keys.countWork(length / Keyspace.BYTES_PER_STEP);
  }

  private void countElement(long length) {
    DataLimits.checkCount(++elements, DataLimits.COLLECTED_ELEMENTS, "elements" + ADVICE);
    keys.countWork(ELEMENT_STEPS);
    countBytes(length);
  }

  @Override
  public void piece(byte[] piece) {
    countBytes(piece.length);
  }

  @Override
  public void element(byte[] element) {
    countElement(element.length);
  }

  @Override
  public void field(byte[] name, byte[] value) {
    countElement((long) name.length + value.length);
  }

  @Override
  public void member(byte[] name, double score) {
    countElement(name.length);
  }

  @Override
  public void entry(StreamId id, List<byte[]> words) {
    countEntry(words);
  }

  @Override
  public void deletedEntry(List<byte[]> words) {
    countEntry(words);
  }

  private void countEntry(List<byte[]> words) {
    entryFields += words.size() / 2;
    DataLimits.checkCount(
        entryFields, DataLimits.SCANNED_ELEMENTS, "fields in the entries" + ADVICE);
    keys.countWork(words.size());
    countElement(StreamValue.lengthOf(words));
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    countElement(name.length);
  }

  @Override
  public void pending(Pending entry) {
    countElement(0);
  }

  @Override
  public void consumer(byte[] name, long seenTime) {
    countElement(name.length);
  }
}
