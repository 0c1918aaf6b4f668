package io.github.skywalker.machine.tables;

/** A key of a {@link Store} with its value. The arrays must not be changed. */
record Entry(byte[] key, byte[] value) {
  long size() {
    return (long) key.length + value.length;
  }
}
