package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.rdb.ValueSink;
import java.util.HashSet;
import java.util.Set;

/**
 * Receives a value only to have it checked. Also finds repeated members, among as many members as
 * one RESTORE of the import can have.
 */
final class ValueCheck implements ValueSink {

  private final Set<Bytes> names = new HashSet<>();
  private long nameBytes;
  private ValueType type = ValueType.NONE;
  private boolean repeatsMember;

  boolean repeatsMember() {
    return repeatsMember;
  }

  private void add(byte[] name) {
    if (nameBytes <= KeyTransfer.SMALL_BYTES) {
      nameBytes += name.length + 1L;
      repeatsMember |= !names.add(new Bytes(name));
    }
  }

  @Override
  public void begin(ValueType ofValue) {
    type = ofValue;
  }

  @Override
  public void element(byte[] element) {
    if (type == ValueType.SET) {
      add(element);
    }
  }

  @Override
  public void field(byte[] name, byte[] value) {
    add(name);
  }

  @Override
  public void member(byte[] name, double score) {
    add(name);
  }
}
