package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.util.Checksum;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A value: the decision of one instance. Immutable. Stored and sent as its {@link #bytes}, without
 * conversion.
 */
public final class Value {

  public enum Kind {
    /** No content. Fills an instance for which no acceptor has reported a value in Phase 1. */
    NOOP(0),
    /** Entries, in order, and the time at which they were proposed. */
    BATCH(1),
    /** One membership change. */
    CHANGE(2),
    /** One master entry. */
    MASTER(3);

    /** The code of this kind in the bytes of a value. Codes never change. */
    final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }
  }

  /**
   * A proposed membership change.
   *
   * @param expected the version of the membership to which the change applies. If the group has
   *     another version, the change has no effect.
   * @param node the id of the node that requested the change
   * @param boot the boot count of that node
   * @param number the number of the request among the requests of that node
   * @param steps the single changes. All of them take effect together, or none.
   */
  public record Change(
      long expected, int node, int boot, long number, List<MembershipChange> steps) {}

  /**
   * The master entry, which makes a node master when it is executed.
   *
   * @param leaseNanos the configured duration of its lease in nanoseconds; recorded for information
   *     only
   * @param ballot the ballot in which the node is prepared
   * @param tokenBase the {@link BuiltInState#tokenBase} if this is the group's first master; or 0
   */
  public record Mastership(int node, long leaseNanos, Ballot ballot, long tokenBase) {}

  public static final Value NOOP = ValueCodec.noop();

  private final Kind kind;
  private final byte[] bytes;
  private final long time;
  private final @Nullable Object content;

  Value(Kind kind, byte[] bytes, long time, @Nullable Object content) {
    this.kind = kind;
    this.bytes = bytes;
    this.time = time;
    this.content = content;
  }

  /** Returns a value with these entries and without a time. Copies their payloads. */
  public static Value batch(List<Entry> entries) {
    return batch(entries, 0);
  }

  /**
   * Returns a value with these entries. Copies their payloads.
   *
   * @param entries may be empty if there is a time
   * @param time the {@link Timestamp} of the group, or 0 for none. A value with a time has format
   *     2.
   */
  public static Value batch(List<Entry> entries, long time) {
    return batch(entries, time, Marks.NONE);
  }

  /** Like {@link #batch(List, long)}, for a value that may have marks. */
  public static Value batch(List<Entry> entries, long time, Marks marks) {
    return ValueCodec.batch(entries, time, marks);
  }

  public static Value change(Change change) {
    return ValueCodec.change(change);
  }

  public static Value mastership(Mastership mastership) {
    return ValueCodec.mastership(mastership);
  }

  /**
   * Reads a value from the log or from a message. Checks every byte, so every value that a node
   * stores can later be read and executed.
   *
   * @param bytes the encoded value. The value keeps the array, so the caller must not change it.
   * @throws MalformedValueException if the bytes are not a valid value
   */
  public static Value decode(byte[] bytes) throws MalformedValueException {
    return ValueCodec.decode(bytes);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the encoded value. The caller must not change the array. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the CRC32C of the encoded value. */
  public int checksum() {
    return Checksum.of(bytes);
  }

  /** Returns the {@link Timestamp}; 0 if the value has none. Rule T1. */
  public long time() {
    return time;
  }

  /** Returns the marks of a batch; none for the other kinds. */
  public Marks marks() {
    return ValueCodec.marksOf(bytes);
  }

  /** Returns the entries of a batch; empty for the other kinds. */
  @SuppressWarnings("unchecked")
  public List<Entry> entries() {
    return kind == Kind.BATCH ? (List<Entry>) content() : List.of();
  }

  /** Returns the membership change. Only for {@link Kind#CHANGE}. */
  public Change change() {
    return (Change) content();
  }

  /** Returns the master entry. Only for {@link Kind#MASTER}. */
  public Mastership mastership() {
    return (Mastership) content();
  }

  private Object content() {
    try {
      return requireNonNull(
          content != null ? content : ValueCodec.decode(bytes).content, "content");
    } catch (MalformedValueException impossible) {
      throw new IllegalStateException(
          "The bytes of a valid value cannot be decoded again", impossible);
    }
  }

  /**
   * Returns the value with the {@link #bytes} of another one, without checking them. Each access to
   * the content then decodes the bytes.
   */
  public static Value ofValid(byte[] bytes) {
    return ValueCodec.withoutContent(bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof Value that && Arrays.equals(bytes, that.bytes));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns a short description for logs and transcripts. */
  @Override
  public String toString() {
    return switch (kind) {
      case NOOP -> "no-op";
      case CHANGE ->
          change().steps().stream()
              .map(Value::describe)
              .collect(Collectors.joining("", "change(" + change().expected() + ", ", ")"));
      case MASTER -> "master(" + mastership().node() + ", " + mastership().ballot() + ")";
      case BATCH -> {
        if (entries().isEmpty()) {
          yield "time " + time;
        }
        Entry first = entries().get(0);
        String more = entries().size() == 1 ? "" : " and " + (entries().size() - 1) + " more";
        yield "entry " + first.node() + "." + first.boot() + "#" + first.sequence() + more;
      }
    };
  }

  private static String describe(MembershipChange step) {
    return switch (step) {
      case MembershipChange.Add(Member added) -> "+" + added.nodeId();
      case MembershipChange.Remove(int node) -> "-" + node;
      case MembershipChange.Replace(int node, Member by) -> "-" + node + "+" + by.nodeId();
    };
  }
}
