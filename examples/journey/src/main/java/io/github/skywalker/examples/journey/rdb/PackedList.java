package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;

/** Reads a sequence of elements that Redis has packed into one string. Numbers become text. */
abstract sealed class PackedList {

  static final int END = 0xff;

  /** The count in the header of a sequence that is too long for it. */
  static final int UNCOUNTED = 0xffff;

  final RdbInput in;

  /** The number of elements that the header states; negative if it does not. */
  long expected = -1;

  long count;

  PackedList(RdbInput outer) throws IOException {
    this.in = outer.openString();
  }

  /** Returns whether an element follows. Must not be called again after it has returned false. */
  boolean hasNext() throws IOException {
    if (in.peek() != END) {
      return true;
    }
    in.skip(1);
    check(in.remaining() == 0 && (expected < 0 || expected == count));
    return false;
  }

  final byte[] next() throws IOException {
    byte[] element = read();
    count++;
    return element;
  }

  final long nextInteger() throws IOException {
    byte[] text = next();
    Long value = text.length > 20 ? null : Longs.tryParse(Bytes.text(text));
    if (value == null) {
      throw new RdbException("an element is not a number");
    }
    return value;
  }

  abstract byte[] read() throws IOException;

  final void check(boolean condition) throws RdbException {
    require(condition, "a packed sequence is invalid");
  }

  /** Reads the size in bytes with which a header begins. */
  final void readSize() throws IOException {
    long size = in.remaining();
    check(in.littleEndian(4) == size);
  }

  final void readCount() throws IOException {
    long stated = in.littleEndian(2);
    expected = stated == UNCOUNTED ? -1 : stated;
  }

  /** The encoding since Redis 7.0, and that of streams. Each element ends with its size. */
  static final class Listpack extends PackedList {

    private static final int[] INTEGER_BYTES = {2, 3, 4, 8};

    Listpack(RdbInput outer) throws IOException {
      super(outer);
      readSize();
      readCount();
    }

    @Override
    byte[] read() throws IOException {
      long before = in.remaining();
      byte[] element = content(in.unsignedByte());
      long size = before - in.remaining();
      long stated = in.unsignedByte();
      for (int i = 1; stated < size && i < 5; i++) {
        stated = (stated << 7) | (in.unsignedByte() ^ 0x80);
      }
      check(stated == size);
      return element;
    }

    private byte[] content(int first) throws IOException {
      if (first < 0x80) {
        return RdbInput.digits(first);
      } else if (first < 0xc0) {
        return in.bytes(first & 0x3f);
      } else if (first < 0xe0) {
        return RdbInput.digits(((first << 8) | in.unsignedByte()) << 19 >> 19); // 13 bits
      } else if (first < 0xf0) {
        return in.bytes(((first & 0x0f) << 8) | in.unsignedByte());
      } else if (first == 0xf0) {
        return in.bytes(in.littleEndian(4));
      }
      check(first <= 0xf4);
      return RdbInput.digits(in.signed(INTEGER_BYTES[first - 0xf1]));
    }
  }

  /** The encoding before Redis 7.0. Each element begins with the size of the previous one. */
  static final class Ziplist extends PackedList {

    private static final int LONG_SIZE = 0xfe;

    private long previousSize;

    Ziplist(RdbInput outer) throws IOException {
      super(outer);
      readSize();
      in.skip(4); // The offset of the last element.
      readCount();
    }

    @Override
    byte[] read() throws IOException {
      long before = in.remaining();
      int stated = in.unsignedByte();
      check(stated != END && (stated == LONG_SIZE ? in.littleEndian(4) : stated) == previousSize);
      byte[] element = content(in.unsignedByte());
      previousSize = before - in.remaining();
      return element;
    }

    private byte[] content(int first) throws IOException {
      if (first < 0x40) {
        return in.bytes(first);
      } else if (first < 0x80) {
        return in.bytes(((first & 0x3f) << 8) | in.unsignedByte());
      } else if (first < 0xc0) {
        return in.bytes(in.bigEndian(4));
      }
      return RdbInput.digits(
          switch (first) {
            case 0xfe -> in.signed(1);
            case 0xc0 -> in.signed(2);
            case 0xf0 -> in.signed(3);
            case 0xd0 -> in.signed(4);
            case 0xe0 -> in.signed(8);
            default -> {
              check(first > 0xf0 && first != END);
              yield first - 0xf1;
            }
          });
    }
  }

  /** The encoding of small hashes before Redis 2.6. A value can be followed by unused bytes. */
  static final class Zipmap extends PackedList {

    private static final int LONG_SIZE = 0xfe;

    Zipmap(RdbInput outer) throws IOException {
      super(outer);
      int pairs = in.unsignedByte();
      expected = pairs < LONG_SIZE ? 2L * pairs : -1;
    }

    @Override
    byte[] read() throws IOException {
      int first = in.unsignedByte();
      check(first != END);
      long length = first == LONG_SIZE ? in.littleEndian(4) : first;
      int unused = count % 2 == 0 ? 0 : in.unsignedByte();
      byte[] element = in.bytes(length);
      in.skip(unused);
      return element;
    }
  }

  /** A set of integers of equal width. */
  static final class Intset extends PackedList {

    private final int width;

    Intset(RdbInput outer) throws IOException {
      super(outer);
      width = (int) in.littleEndian(4);
      expected = in.littleEndian(4);
      check((width == 2 || width == 4 || width == 8) && in.remaining() == expected * width);
    }

    @Override
    boolean hasNext() {
      return count < expected;
    }

    @Override
    byte[] read() throws IOException {
      return RdbInput.digits(in.signed(width));
    }
  }
}
