package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;

/**
 * A hash, list, set, sorted set, stream or string. Its body, of a few kilobytes at most, is loaded
 * and written as a whole. The rest of a large container is in {@link Parts}, which are read as a
 * command needs them.
 *
 * <p>An object is valid until the end of the command that has obtained it. A command that changes a
 * container must use only one object for it.
 */
public abstract sealed class Container permits ListValue, MemberTable, StreamValue, StringValue {
  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;

  final Parts parts;

  /** Whether the container is the value of a key. Other ones are deleted after their command. */
  boolean hasKey;

  /** The {@link #dataSize} with which the size of the group's data includes this container. */
  long countedSize;

  /** 0 until the container needs a part. */
  private long id;

  private long bytes;

  Container(Parts parts) {
    this.parts = parts;
  }

  /** Creates a container without elements, with the {@link #endPosition} that it will have. */
  static Container create(Parts parts, ValueType type, long endPosition) {
    return switch (type) {
      case LIST -> new ListValue(parts, endPosition, new Page(0));
      case STRING -> new StringValue(parts, (int) endPosition);
      case STREAM -> new StreamValue(parts);
      default -> new MemberTable(parts, type, endPosition);
    };
  }

  /** Decodes the result of {@link #encodeBody}. */
  static Container decode(Parts parts, byte[] body) {
    ByteBuffer from = ByteBuffer.wrap(body);
    ValueType type = ValueType.of(from.get());
    long id = from.getLong();
    long bytes = from.getLong();
    long end = from.getLong();
    Container container =
        switch (type) {
          case LIST -> new ListValue(parts, end, Page.decode(from));
          case STRING -> new StringValue(parts, (int) end);
          case STREAM -> new StreamValue(parts, from);
          default -> new MemberTable(parts, type, end, from);
        };
    container.hasKey = true;
    container.id = id;
    container.bytes = bytes;
    container.countedSize = container.dataSize();
    return container;
  }

  final byte[] encodeBody() {
    ByteBuffer to = ByteBuffer.allocate(HEAD_BYTES + Long.BYTES + contentBytes());
    encodeContent(to.put(type().code).putLong(id).putLong(bytes).putLong(endPosition()));
    return to.array();
  }

  public abstract ValueType type();

  /** Returns the number of elements, or the length of a string. */
  public abstract int size();

  /** Returns a position above those of all elements, or the length of a string. */
  abstract long endPosition();

  /** Returns the length of {@link #encodeContent}. */
  abstract int contentBytes();

  abstract void encodeContent(ByteBuffer to);

  abstract int heapBytes();

  /** Receives an element in the form in which {@link PortableRecords} has it. */
  interface ElementVisitor {
    /** Returns whether to continue. */
    boolean visit(long position, byte[] record);
  }

  /** Visits the elements from a position on. Returns false if the visitor has stopped. */
  abstract boolean visit(long from, ElementVisitor visitor);

  /** Adds an element that {@link #visit} has returned. The positions must ascend. */
  abstract void load(long position, byte[] record);

  Container copy() {
    Container copy = create(parts, type(), endPosition());
    visit(
        0,
        (position, record) -> {
          copy.load(position, record);
          return true;
        });
    return copy;
  }

  /** Gives the size and the parts of this container to a new one that has the same content. */
  final void copyPartsTo(Container copy) {
    copy.bytes = bytes;
    if (id != 0) {
      parts.copyAll(id, bytes, copy.id());
    }
  }

  /** Returns the size that counts for limits: the data, and a fixed amount for each element. */
  public final long bytes() {
    return bytes;
  }

  /** Returns the size that counts for {@code maxmemory}. */
  final long dataSize() {
    return type() == ValueType.STRING ? size() : bytes;
  }

  final void grow(long difference) {
    bytes += difference;
  }

  final byte[] partKey(byte kind, long number) {
    return ByteBuffer.allocate(2 + 2 * Long.BYTES)
        .put(Layout.PART)
        .putLong(id())
        .put(kind)
        .putLong(number)
        .array();
  }

  final byte[] partKey(byte kind, byte[] name) {
    return ByteBuffer.allocate(2 + Long.BYTES + name.length)
        .put(Layout.PART)
        .putLong(id())
        .put(kind)
        .put(name)
        .array();
  }

  final boolean hasParts() {
    return id != 0;
  }

  private long id() {
    if (id == 0) {
      id = parts.idFor(this);
    }
    return id;
  }

  /** Deletes the parts. The container must not be used afterwards. */
  final void discard() {
    if (id != 0) {
      parts.deleteAll(id, bytes);
    }
  }
}
