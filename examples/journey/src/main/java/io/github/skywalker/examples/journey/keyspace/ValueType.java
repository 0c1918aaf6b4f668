package io.github.skywalker.examples.journey.keyspace;

import java.util.Locale;

/** The type of the value of a key. */
public enum ValueType {
  NONE(0),
  STRING(1),
  HASH(2),
  LIST(3),
  SET(4),
  ZSET(5),
  STREAM(7);

  /** The code of the type in the record of a key. */
  final byte code;

  ValueType(int code) {
    this.code = (byte) code;
  }

  static ValueType of(byte code) {
    for (ValueType type : values()) {
      if (type.code == code) {
        return type;
      }
    }
    throw new IllegalArgumentException("A value has the unknown type " + code);
  }

  /** Returns the name in the reply of TYPE. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
