package io.github.skywalker.examples.journey.rdb;

/** The numbers of the format: versions, types of values, and the other records of a file. */
final class RdbCodes {

  /** The version of Redis 7.0, which DUMP writes. */
  static final int WRITTEN_VERSION = 10;

  static final int NEWEST_REDIS_VERSION = 15;

  /** The version of Valkey 9. Its codes differ from those of Redis since version 12. */
  static final int VALKEY_VERSION = 80;

  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int ZSET_WITH_TEXT = 3;
  static final int HASH = 4;
  static final int ZSET = 5;
  static final int MODULE = 7;
  static final int HASH_ZIPMAP = 9;
  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int ZSET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;
  static final int LIST_OF_ZIPLISTS = 14;
  static final int STREAM_1 = 15;
  static final int HASH_LISTPACK = 16;
  static final int ZSET_LISTPACK = 17;
  static final int LIST_OF_LISTPACKS = 18;
  static final int STREAM_2 = 19;
  static final int SET_LISTPACK = 20;
  static final int STREAM_3 = 21;
  static final int VALKEY_EXPIRING_HASH = 22;
  static final int EXPIRING_HASH = 24;
  static final int EXPIRING_HASH_LISTPACK = 25;
  static final int STREAM_4 = 26;
  static final int STREAM_5 = 27;

  static final int SLOT_INFO = 244;
  static final int FUNCTIONS = 245;
  static final int MODULE_DATA = 247;
  static final int IDLE_TIME = 248;
  static final int FREQUENCY = 249;
  static final int PROPERTY = 250;
  static final int DATABASE_SIZE = 251;
  static final int EXPIRY_MILLIS = 252;
  static final int EXPIRY_SECONDS = 253;
  static final int DATABASE = 254;
  static final int END = 255;

  /** The flags of a stream entry. */
  static final int DELETED = 1;

  static final int SAME_FIELDS = 2;

  private RdbCodes() {}

  static boolean isKnownVersion(int version) {
    return version <= NEWEST_REDIS_VERSION || version == VALKEY_VERSION;
  }
}
