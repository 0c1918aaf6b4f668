package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.DoublePredicate;

/**
 * Numbers in the order of their scores, then of their names, then of the numbers themselves. An
 * entry of its tree has the score, the number, the length of the name, and the start of the name.
 */
public final class ScoreOrder {
  /** The longest name that an entry contains completely. */
  static final int NAME_BYTES = 128;

  private static final int NUMBER = Double.BYTES;
  private static final int LENGTH = NUMBER + Long.BYTES;
  private static final int NAME = LENGTH + Integer.BYTES;

  /** An entry. {@code shortName} is the name, unless that has more than {@link #NAME_BYTES}. */
  record Entry(double score, long number, int nameLength, byte[] shortName) {}

  /** Finds the names that the entries do not contain completely. */
  public interface Names {
    byte[] of(long number, int length);
  }

  final Tree tree;
  private final Names names;

  /** Creates an order. {@code names} returns the name of a number, if its start does not decide. */
  ScoreOrder(Container owner, Page root, Names names) {
    this.tree = new Tree(owner, Tree.WHOLE_ENTRY, root);
    this.names = names;
  }

  public void add(double score, byte[] name, long number) {
    int kept = Math.min(name.length, NAME_BYTES);
    tree.insert(
        rankOf(score, name, number),
        ByteBuffer.allocate(NAME + kept)
            .putDouble(score)
            .putLong(number)
            .putInt(name.length)
            .put(name, 0, kept)
            .array());
  }

  public long numberAt(int rank) {
    return Bytes.getLong(tree.get(rank), NUMBER);
  }

  Entry get(int rank) {
    byte[] entry = tree.get(rank);
    return new Entry(
        scoreAt(entry, 0),
        Bytes.getLong(entry, NUMBER),
        Bytes.getInt(entry, LENGTH),
        Arrays.copyOfRange(entry, NAME, entry.length));
  }

  /** Counts the entries that come before the given one. */
  int rankOf(double score, byte[] name, long number) {
    return tree.countWhile((data, offset) -> isBefore(data, offset, score, name, number));
  }

  /** Counts the entries whose scores match a condition, which must hold for the lower scores. */
  int countWhile(DoublePredicate condition) {
    return tree.countWhile((data, offset) -> condition.test(scoreAt(data, offset)));
  }

  private boolean isBefore(byte[] data, int offset, double score, byte[] name, long number) {
    if (scoreAt(data, offset) != score) {
      return scoreAt(data, offset) < score;
    }
    long own = Bytes.getLong(data, offset + NUMBER);
    int length = Bytes.getInt(data, offset + LENGTH);
    int start = offset + NAME;
    int order =
        Arrays.compareUnsigned(
            data,
            start,
            start + Math.min(length, NAME_BYTES),
            name,
            0,
            Math.min(name.length, NAME_BYTES));
    if (order == 0 && own != number) {
      order =
          Math.min(length, name.length) > NAME_BYTES
              ? Arrays.compareUnsigned(names.of(own, length), name)
              : length - name.length;
    }
    return order == 0 ? own < number : order < 0;
  }

  private static double scoreAt(byte[] data, int offset) {
    return Double.longBitsToDouble(Bytes.getLong(data, offset));
  }
}
