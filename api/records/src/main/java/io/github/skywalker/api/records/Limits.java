package io.github.skywalker.api.records;

import io.github.skywalker.api.typed.RefusedException;

/** Counts the parts of one value, so that encoding and decoding have the same bounds. */
final class Limits {
  /** Lifts {@link RecordCodec#MAX_FIELDS}, for a value that may be older than that limit. */
  static final int NO_VERSION = -1;

  /** Only the fields of this version count. */
  private final int version;

  private long fields;
  private int depth;
  private long parts = 1;

  Limits(int version) {
    this.version = version;
  }

  /** Counts the fields of a record. An empty one has no bytes, but takes memory in the record. */
  void count(Shape.Part[] ofRecord) {
    if (version == NO_VERSION) {
      return;
    }
    for (Shape.Part field : ofRecord) {
      fields += field.since() <= version ? 1 : 0;
    }
    if (fields > RecordCodec.MAX_FIELDS) {
      throw new RefusedException(
          "The records of the value have more than "
              + RecordCodec.MAX_FIELDS
              + " fields, including the empty ones; divide it");
    }
  }

  /** Counts the empty fields of a record of a {@link DataType}. */
  void countEmpty(int empty) {
    fields += empty;
    if (fields > RecordCodec.MAX_FIELDS) {
      throw new Mismatch("the value has more than " + RecordCodec.MAX_FIELDS + " empty fields");
    }
  }

  /** Counts further parts of an array or a record. */
  void count(int inner) {
    parts += inner;
    if (parts > RecordCodec.MAX_PARTS) {
      throw new Mismatch("the value has more than " + RecordCodec.MAX_PARTS + " parts; divide it");
    }
  }

  /** Begins an array or a record with so many parts. */
  void enter(int inner) {
    count(inner);
    if (++depth > RecordCodec.MAX_DEPTH) {
      throw new Mismatch("the value has more than " + RecordCodec.MAX_DEPTH + " levels");
    }
  }

  void leave() {
    depth--;
  }

  static void checkBytes(long bytes) {
    if (bytes > RecordCodec.MAX_BYTES) {
      throw new Mismatch("the value has more than " + RecordCodec.MAX_BYTES + " bytes; divide it");
    }
  }
}
