package io.github.skywalker.examples.journey.rdb;

import static io.github.skywalker.examples.journey.rdb.RdbException.require;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.io.IOException;

/** Reads one value in any encoding, and passes it to a sink. */
final class ValueReader {

  private static final int PIECE_BYTES = 256 << 10;
  private static final String EXPIRING_FIELDS = "a hash with fields that expire";
  private static final String MODULE_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  /** The kinds of the nodes of a list: one long element, or a listpack. */
  private static final int PLAIN_NODE = 1;

  private static final int PACKED_NODE = 2;

  private final RdbInput in;
  private final int version;
  private final ValueSink sink;

  ValueReader(RdbInput in, int version, ValueSink sink) {
    this.in = in;
    this.version = version;
    this.sink = sink;
  }

  /** Reads a part of a value. */
  private interface Item {
    void read() throws IOException;
  }

  /** Redis and Valkey have given different meanings to their latest types. */
  static void requireKnownIn(int version, int type) throws RdbException {
    boolean isValkey = version == RdbCodes.VALKEY_VERSION;
    if (isValkey ? type > RdbCodes.VALKEY_EXPIRING_HASH : type == RdbCodes.VALKEY_EXPIRING_HASH) {
      throw unknown(type);
    }
  }

  void read(int type) throws IOException {
    requireKnownIn(version, type);
    switch (type) {
      case RdbCodes.STRING -> string();
      case RdbCodes.LIST -> counted(ValueType.LIST, () -> sink.element(in.string()));
      case RdbCodes.LIST_ZIPLIST -> packed(ValueType.LIST, new PackedList.Ziplist(in));
      case RdbCodes.LIST_OF_ZIPLISTS ->
          counted(ValueType.LIST, () -> elements(new PackedList.Ziplist(in)));
      case RdbCodes.LIST_OF_LISTPACKS -> counted(ValueType.LIST, this::listNode);
      case RdbCodes.SET -> counted(ValueType.SET, () -> sink.element(in.string()));
      case RdbCodes.SET_INTSET -> packed(ValueType.SET, new PackedList.Intset(in));
      case RdbCodes.SET_LISTPACK -> packed(ValueType.SET, new PackedList.Listpack(in));
      case RdbCodes.ZSET ->
          counted(
              ValueType.ZSET,
              () -> member(in.string(), Double.longBitsToDouble(in.littleEndian(Long.BYTES))));
      case RdbCodes.ZSET_WITH_TEXT ->
          counted(ValueType.ZSET, () -> member(in.string(), scoreAsText()));
      case RdbCodes.ZSET_ZIPLIST -> packed(ValueType.ZSET, new PackedList.Ziplist(in));
      case RdbCodes.ZSET_LISTPACK -> packed(ValueType.ZSET, new PackedList.Listpack(in));
      case RdbCodes.HASH -> counted(ValueType.HASH, () -> field(in.string(), in.string()));
      case RdbCodes.HASH_ZIPMAP -> packed(ValueType.HASH, new PackedList.Zipmap(in));
      case RdbCodes.HASH_ZIPLIST -> packed(ValueType.HASH, new PackedList.Ziplist(in));
      case RdbCodes.HASH_LISTPACK -> packed(ValueType.HASH, new PackedList.Listpack(in));
      case RdbCodes.VALKEY_EXPIRING_HASH -> counted(ValueType.HASH, this::fieldBeforeExpiry);
      case RdbCodes.EXPIRING_HASH -> {
        in.skip(Long.BYTES); // The earliest expiry time.
        counted(ValueType.HASH, this::fieldAfterExpiry);
      }
      case RdbCodes.EXPIRING_HASH_LISTPACK -> packedExpiringHash();
      case RdbCodes.MODULE -> {
        in.unsupported("a value of the module type " + moduleType(in.number()));
        skipModuleData(in);
      }
      default -> {
        if (!isStream(type)) {
          throw unknown(type);
        }
        new StreamReader(in, type, sink).read();
      }
    }
  }

  static boolean isStream(int type) {
    return type == RdbCodes.STREAM_1
        || type == RdbCodes.STREAM_2
        || type == RdbCodes.STREAM_3
        || type == RdbCodes.STREAM_4
        || type == RdbCodes.STREAM_5;
  }

  static RdbException unknown(int type) {
    return new RdbException("the type " + type + " is unknown to this version of journey");
  }

  private void string() throws IOException {
    RdbInput content = in.openString();
    if (content.remaining() > DataLimits.STRING_BYTES) {
      in.unsupported("a string of more than " + DataLimits.STRING_BYTES + " bytes");
    }
    sink.begin(ValueType.STRING);
    do {
      sink.piece(content.bytes(Math.min(content.remaining(), PIECE_BYTES)));
    } while (content.remaining() > 0);
  }

  private void counted(ValueType type, Item item) throws IOException {
    sink.begin(type);
    for (long left = in.count(); left > 0; left--) {
      item.read();
    }
  }

  private void packed(ValueType type, PackedList list) throws IOException {
    sink.begin(type);
    while (list.hasNext()) {
      switch (type) {
        case HASH -> field(list.next(), list.next());
        case ZSET -> member(list.next(), Decimals.parse(Bytes.text(list.next())));
        default -> sink.element(list.next());
      }
    }
  }

  private void elements(PackedList list) throws IOException {
    while (list.hasNext()) {
      sink.element(list.next());
    }
  }

  private void listNode() throws IOException {
    long kind = in.number();
    if (kind == PLAIN_NODE) {
      sink.element(in.string());
    } else {
      require(kind == PACKED_NODE, "a node of a list has an unknown kind");
      elements(new PackedList.Listpack(in));
    }
  }

  private double scoreAsText() throws IOException {
    int length = in.unsignedByte();
    return switch (length) {
      case 253 -> Double.NaN;
      case 254 -> Double.POSITIVE_INFINITY;
      case 255 -> Double.NEGATIVE_INFINITY;
      default -> Decimals.parse(Bytes.text(in.bytes(length)));
    };
  }

  private void member(byte[] name, double score) throws IOException {
    require(!Double.isNaN(score), "a score is not a number");
    sink.member(name, score + 0.0); // ZADD stores -0 as 0 too.
  }

  private void field(byte[] name, byte[] value) throws IOException {
    if (name.length + value.length > RdbInput.ITEM_BYTES) {
      in.unsupported(RdbInput.tooLong("a field and its value", (long) name.length + value.length));
    }
    sink.field(name, value);
  }

  private void fieldBeforeExpiry() throws IOException {
    field(in.string(), in.string());
    refuseIf(in.littleEndian(Long.BYTES) != -1);
  }

  private void fieldAfterExpiry() throws IOException {
    refuseIf(in.number() != 0);
    field(in.string(), in.string());
  }

  private void packedExpiringHash() throws IOException {
    in.skip(Long.BYTES); // The earliest expiry time.
    sink.begin(ValueType.HASH);
    for (PackedList list = new PackedList.Listpack(in); list.hasNext(); ) {
      field(list.next(), list.next());
      refuseIf(list.nextInteger() != 0);
    }
  }

  private void refuseIf(boolean fieldExpires) {
    if (fieldExpires) {
      in.unsupported(EXPIRING_FIELDS);
    }
  }

  /** Decodes the nine letters in the id of a module type. The lowest 10 bits are its version. */
  private static String moduleType(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  /** Skips what a module has saved: integers, floats, doubles and strings, each behind its kind. */
  static void skipModuleData(RdbInput in) throws IOException {
    for (long kind = in.number(); kind != 0; kind = in.number()) {
      if (kind == 1 || kind == 2) {
        in.number();
      } else if (kind == 3 || kind == 4) {
        in.skip(kind == 3 ? Float.BYTES : Double.BYTES);
      } else {
        require(kind == 5, "the data of a module is invalid");
        in.skipString();
      }
    }
  }
}
