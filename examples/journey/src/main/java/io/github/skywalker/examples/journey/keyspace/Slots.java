package io.github.skywalker.examples.journey.keyspace;

/** The hash slots of Redis Cluster. Each group has one range of them. */
public final class Slots {

  /** The number of slots. */
  public static final int COUNT = 16_384;

  private static final char[] CRC_TABLE = crcTable();

  private Slots() {}

  /** Returns the slot of a key: the CRC-16 of its hash tag, or of the whole key. */
  public static int of(byte[] key) {
    int open = indexOf(key, '{', 0);
    int close = indexOf(key, '}', open + 1);
    boolean hasTag = close < key.length && close > open + 1;
    int end = hasTag ? close : key.length;
    int crc = 0;
    for (int i = hasTag ? open + 1 : 0; i < end; i++) {
      crc = (crc << 8) ^ CRC_TABLE[((crc >> 8) ^ key[i]) & 0xff];
    }
    return crc & (COUNT - 1);
  }

  /** Returns the group that owns a slot. */
  public static int groupOf(int slot, int groups) {
    return slot * groups / COUNT;
  }

  /** Returns the first slot of a group. */
  public static int first(int group, int groups) {
    return (group * COUNT + groups - 1) / groups;
  }

  /** Returns the last slot of a group. */
  public static int last(int group, int groups) {
    return first(group + 1, groups) - 1;
  }

  private static int indexOf(byte[] key, char wanted, int from) {
    int i = from;
    while (i < key.length && key[i] != wanted) {
      i++;
    }
    return i;
  }

  private static char[] crcTable() {
    char[] table = new char[256];
    for (int i = 0; i < table.length; i++) {
      int crc = i << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : (crc << 1) ^ 0x1021;
      }
      table[i] = (char) crc;
    }
    return table;
  }
}
