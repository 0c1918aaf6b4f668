package io.github.skywalker.examples.torture.service.journey;

import java.util.Locale;

/** The data types of journey. */
enum DataType {
  STRING,
  HASH,
  LIST,
  SET,
  ZSET;

  /** Returns a type for each number. */
  static DataType of(int number) {
    return values()[Math.floorMod(number, values().length)];
  }

  /** Returns the name that the command TYPE answers. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
