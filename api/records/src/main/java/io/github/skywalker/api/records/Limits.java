package io.github.skywalker.api.records;

/** Counts the parts of one value, so that encoding and decoding have the same bounds. */
final class Limits {
  private int depth;
  private long parts = 1;

  /** Begins an array or a record with so many parts. */
  void enter(int inner) {
    parts += inner;
    if (parts > RecordCodec.MAX_PARTS) {
      throw new Mismatch("the value has more than " + RecordCodec.MAX_PARTS + " parts; divide it");
    }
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
