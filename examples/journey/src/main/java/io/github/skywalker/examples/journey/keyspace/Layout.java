package io.github.skywalker.examples.journey.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** The format of the keys of the records. The first byte is a letter for the type of the record. */
public final class Layout {

  /** A record of a {@link Space} other than 0. The number and the record's own key follow. */
  static final byte SPACE = 'D';

  /** The last id that {@link Parts} has given out. */
  static final byte LAST_ID = 'b';

  /** The size of the data in each {@link Space}. */
  static final byte SIZES = 'c';

  /** A string in format 1. The key of the client follows. */
  static final byte OLD_STRING = 'd';

  /**
   * The body of a {@link Container}. The length of the key and the key follow. If a position
   * follows as well, the record is an element in the form of {@link PortableRecords}. Elements are
   * stored in this form only until the entry of their key arrives.
   */
  static final byte ELEMENT = 'e';

  /** Temporary: a chunk of the {@link Spool} of the {@link UndoableRecords}. */
  static final byte CHANGED_KEYS = 'f';

  /** Temporary: a chunk of the {@link Spool} of the {@link Savepoint}. */
  static final byte HELD_MESSAGES = 'g';

  /** A {@link KeyEntry}. Its {@link #position} and its key follow. */
  static final byte ENTRY = 'k';

  /** The number and the size of the {@link StoredScripts}. */
  static final byte SCRIPT_TOTALS = 'l';

  /** The {@link GroupMetadata}. */
  static final byte STATE = 'm';

  /** The state of the {@link Databases}. */
  static final byte DATABASES = 'o';

  /** The number of the last use of a script that only EVAL has brought. Its SHA-1 follows. */
  static final byte SCRIPT_USE = 'q';

  /** The reply of one of the {@link WaitingMoves}. Its ticket follows. */
  static final byte MOVE_REPLY = 'r';

  /** The text of a script. Its SHA-1 follows. */
  static final byte SCRIPT = 's';

  /** One of the {@link WaitingMoves}. Its ticket follows. */
  static final byte MOVE = 't';

  /** A number in the {@link SubscriberTable}. The server and the topic follow. */
  static final byte SUBSCRIBERS = 'u';

  /** A version in {@link Removals}. The number of the bucket follows. */
  static final byte REMOVAL = 'w';

  /** An empty record for a key that expires. The time and the key follow. */
  static final byte EXPIRY = 'x';

  /** One of the {@link Parts}. The id of its container follows, then one of the kinds below. */
  static final byte PART = 'z';

  /** A page of a tree. Its number follows. */
  static final byte PAGE = 'p';

  /** A long element, a long value of a field, or a piece of a string. A number follows. */
  static final byte VALUE = 'v';

  /** A long name of a member. Its position follows. */
  static final byte NAME = 'n';

  /** The position of a member. Its name follows. */
  static final byte NAME_INDEX = 'i';

  /** The position of a member with a long name. The SHA-256 of the name follows. */
  static final byte HASH_INDEX = 'h';

  static final int CHECKSUM_BITS = 28;
  static final int POSITION_BITS = 14 + CHECKSUM_BITS;

  private Layout() {}

  static long checksum(byte[] key) {
    CRC32C crc = new CRC32C();
    crc.update(key, 0, key.length);
    return crc.getValue();
  }

  /** Returns the number by which keys are sorted: the slot, and then a checksum. */
  static long position(byte[] key) {
    return ((long) Slots.of(key) << CHECKSUM_BITS) | (checksum(key) >>> (32 - CHECKSUM_BITS));
  }

  static byte[] start(byte type) {
    return new byte[] {type};
  }

  static byte[] end(byte type) {
    return new byte[] {(byte) (type + 1)};
  }

  /** Returns the record key that immediately follows {@code record} in sort order. */
  static byte[] after(byte[] record) {
    return Arrays.copyOf(record, record.length + 1);
  }

  static byte[] named(byte type, byte[] name) {
    return ByteBuffer.allocate(1 + name.length).put(type).put(name).array();
  }

  static byte[] numbered(byte type, long number, byte[] key) {
    return ByteBuffer.allocate(9 + key.length).put(type).putLong(number).put(key).array();
  }

  static long numberOf(byte[] numbered) {
    return Bytes.getLong(numbered, 1);
  }

  static byte[] entry(byte[] key) {
    return numbered(ENTRY, position(key), key);
  }

  static byte[] body(byte[] key) {
    return ByteBuffer.allocate(5 + key.length).put(ELEMENT).putInt(key.length).put(key).array();
  }

  static boolean isBody(byte[] record) {
    return record[0] == ELEMENT && record.length == bodyLength(record);
  }

  /** Returns the body in which a cursor points to an element, otherwise the cursor itself. */
  static byte[] bodyAt(byte[] cursor) {
    return cursor[0] == ELEMENT && cursor.length > 1
        ? Arrays.copyOf(cursor, bodyLength(cursor))
        : cursor;
  }

  /** Returns the first position in a body whose element is at or after a cursor. */
  static long firstPosition(byte[] body, byte[] cursor) {
    if (Arrays.compareUnsigned(body, cursor) >= 0) {
      return 0;
    }
    boolean isAfterElement = cursor.length > body.length + Long.BYTES;
    return Bytes.getLong(cursor, body.length) + (isAfterElement ? 1 : 0);
  }

  private static int bodyLength(byte[] record) {
    return 5 + Bytes.getInt(record, 1);
  }

  static byte[] element(byte[] key, long position) {
    return ByteBuffer.allocate(13 + key.length)
        .put(ELEMENT)
        .putInt(key.length)
        .put(key)
        .putLong(position)
        .array();
  }

  static long positionOfElement(byte[] element) {
    return ByteBuffer.wrap(element).getLong(element.length - Long.BYTES);
  }

  /** Returns the client's key to which a record belongs. */
  static byte[] keyOf(byte[] record) {
    return switch (record[0]) {
      case OLD_STRING -> Arrays.copyOfRange(record, 1, record.length);
      case ELEMENT -> Arrays.copyOfRange(record, 5, bodyLength(record));
      case ENTRY, EXPIRY -> Arrays.copyOfRange(record, 9, record.length);
      default ->
          throw new IllegalArgumentException("A record of type " + record[0] + " has no key");
    };
  }
}
