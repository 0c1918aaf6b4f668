package io.github.skywalker.machine.rocksdb;

import java.util.Arrays;

/** The keys from one key up to another, which is excluded, and the order in which they are read. */
record Span(byte[] from, byte[] to, boolean isDescending) {

  boolean isEmpty() {
    return !Keys.isBefore(from, to);
  }

  boolean contains(byte[] key) {
    return Keys.isBefore(key, to) && !Keys.isBefore(key, from);
  }

  /** Compares two keys in the order of reading. */
  int compare(byte[] key, byte[] other) {
    return isDescending ? Arrays.compareUnsigned(other, key) : Arrays.compareUnsigned(key, other);
  }

  /** Returns the part that is read after a key. */
  Span after(byte[] key) {
    return isDescending ? new Span(from, key, true) : new Span(Keys.after(key), to, false);
  }

  /** Returns the part that is read before another one, with which this span ends. */
  Span before(Span rest) {
    if (rest.isEmpty()) {
      return this;
    }
    return isDescending ? new Span(rest.to, to, true) : new Span(from, rest.from, false);
  }

  /** Returns the empty part with which this span begins. */
  Span start() {
    return isDescending ? new Span(to, to, true) : new Span(from, from, false);
  }

  /** Returns the keys from the start of this span to a key, which is excluded. */
  Span upTo(byte[] key) {
    return isDescending ? new Span(Keys.after(key), to, true) : new Span(from, key, false);
  }

  /** Like {@link #upTo}, but with the key. */
  Span through(byte[] key) {
    return isDescending ? new Span(key, to, true) : new Span(from, Keys.after(key), false);
  }

  /** Returns the keys from the start of this span to the end of another one. */
  Span upToEndOf(Span other) {
    return isDescending ? new Span(other.from, to, true) : new Span(from, other.to, false);
  }

  /** Returns whether a key is the first one that is read after this span. */
  boolean endsAt(byte[] key) {
    return isDescending ? Arrays.equals(from, Keys.after(key)) : Arrays.equals(to, key);
  }

  /** Returns the part that remains when all keys are read. */
  Span end() {
    return new Span(to, to, isDescending);
  }
}
