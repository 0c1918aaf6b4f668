package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.List;

/** Keys and values as strings, with one character for each byte. */
final class Texts {

  private Texts() {}

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, ISO_8859_1);
  }

  static List<String> texts(List<Row> rows) {
    return rows.stream().map(row -> text(row.key()) + "=" + text(row.value())).toList();
  }
}
