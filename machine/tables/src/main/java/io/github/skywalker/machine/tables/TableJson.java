package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.records.DataType;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the stored entries of tables and JSON, without the classes of their service.
 * {@link DataType} describes the JSON. The value of a timer is its time. Thread: any.
 */
public final class TableJson {
  private TableJson() {}

  /** Returns the table of a stored key; empty if the entry is no described row or timer. */
  public static Optional<Schema.Table> tableOf(Schema schema, byte[] key) {
    if (key.length == 0 || !Layout.isState(key) || !Layout.isKnown(key)) {
      return Optional.empty();
    }
    String name = Layout.nameOf(key);
    return schema.tables().stream()
        .filter(table -> table.name().equals(name) && table.row().isEmpty() == Layout.isTimer(key))
        .findFirst();
  }

  /**
   * Returns the start of the stored keys whose first fields have some values. These keys are below
   * the result with a further byte 0xFF.
   *
   * @param words for {@link DataType#fromWord}. A field that is a record takes one for each of its
   *     fields. Without a word, the result is the start of all keys of the table.
   * @throws IllegalArgumentException if a word does not fit its field, or there are too many
   */
  public static byte[] prefix(Schema.Table table, List<String> words) {
    return firstFields(table, words).toBytes();
  }

  /**
   * Returns the starts of the stored entries of an index: the usual one, and that of the entries
   * for converted keys. Each range ends like that of {@link #prefix}.
   */
  public static List<byte[]> prefixes(Schema.Index index) {
    byte[] converted = Layout.prefixOfIndex(index.name());
    converted[converted.length - 1] = '@';
    return List.of(Layout.prefixOfIndex(index.name()), converted);
  }

  /** Like {@link #prefix}, for the keys whose next field is a text with a given start. */
  public static byte[] textPrefix(Schema.Table table, List<String> words, String start) {
    KeyWriter out = firstFields(table, words);
    checkArgument(
        leavesOf(table.key()).skip(words.size()).limit(1).anyMatch(t -> t.kind().equals("String")),
        "Field %s of the key of \"%s\" is no text: %s",
        words.size() + 1,
        table.name(),
        table.key());
    try {
      out.put(KeyField.TEXT);
      out.putText(start);
    } catch (RefusedException tooLong) {
      throw new IllegalArgumentException(tooLong.getMessage(), tooLong);
    }
    return out.toBytes();
  }

  private static KeyWriter firstFields(Schema.Table table, List<String> words) {
    List<DataType> fields = leavesOf(table.key()).toList();
    checkArgument(
        words.size() <= fields.size(),
        "The prefix has %s fields, and the key of \"%s\" has only %s: %s",
        words.size(),
        table.name(),
        fields.size(),
        table.key());
    KeyWriter out = writerOf(table);
    for (int i = 0; i < words.size(); i++) {
      write(fields.get(i), fields.get(i).fromWord(words.get(i)), out);
    }
    return out;
  }

  private static KeyWriter writerOf(Schema.Table table) {
    return new KeyWriter(
        table.row().isPresent()
            ? Layout.prefixOfTable(table.name())
            : Layout.prefixOfTimers(table.name()));
  }

  private static Stream<DataType> leavesOf(DataType type) {
    return type.kind().equals("record")
        ? type.parts().stream().flatMap(part -> leavesOf(part.type()))
        : Stream.of(type);
  }

  private static void write(DataType type, @Nullable Object value, KeyWriter out) {
    if (type.kind().equals("record")) {
      Map<?, ?> fields = (Map<?, ?>) requireNonNull(value);
      type.parts().forEach(part -> write(part.type(), fields.get(part.name()), out));
      return;
    }
    try {
      KeyField.codingOf(type.kind()).writer().accept(requireNonNull(value), out);
    } catch (RefusedException tooLong) {
      throw new IllegalArgumentException(tooLong.getMessage(), tooLong);
    }
  }

  private static Object read(DataType type, KeyReader in) {
    if (!type.kind().equals("record")) {
      return KeyField.codingOf(type.kind()).reader().apply(in);
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    type.parts().forEach(part -> fields.put(part.name(), read(part.type(), in)));
    return fields;
  }

  /**
   * Returns the JSON of a stored key.
   *
   * @throws IOException if it does not have the type of the table's keys
   */
  public static String keyToJson(Schema.Table table, byte[] key) throws IOException {
    try {
      KeyReader in = new KeyReader(key, writerOf(table).toBytes().length);
      Object value = read(table.key(), in);
      checkArgument(!in.hasMore(), "it has more fields");
      return table.key().toJson(value, DataType.Numbers.EXACT);
    } catch (IllegalArgumentException | ArithmeticException | DateTimeException unfit) {
      throw new IOException(
          "Cannot decode a key of \"" + table.name() + "\": " + unfit.getMessage(), unfit);
    }
  }

  /**
   * Returns the stored key for JSON.
   *
   * @throws IllegalArgumentException if the JSON does not have the type of the table's keys
   */
  public static byte[] keyFromJson(Schema.Table table, String json) {
    KeyWriter out = writerOf(table);
    write(table.key(), table.key().fromJson(json), out);
    return out.toBytes();
  }

  /**
   * Returns the JSON of a stored value.
   *
   * @throws IOException if it does not have the type of the table's rows
   */
  public static String valueToJson(Schema.Table table, byte[] value) throws IOException {
    if (table.row().isPresent()) {
      return table.row().get().toJson(value);
    } else if (value.length != Long.BYTES) {
      throw new IOException("A timer of \"" + table.name() + "\" has no time");
    }
    return "\"" + Instant.ofEpochMilli(Longs.fromByteArray(value)) + '"';
  }

  /**
   * Returns the stored value for JSON.
   *
   * @throws IllegalArgumentException if the JSON does not have the type of the table's rows
   */
  public static byte[] valueFromJson(Schema.Table table, String json) {
    if (table.row().isPresent()) {
      return table.row().get().encode(table.row().get().fromJson(json));
    }
    try {
      return Longs.toByteArray(
          Instant.parse(json.strip().replaceAll("^\"|\"$", "")).toEpochMilli());
    } catch (DateTimeException | ArithmeticException invalid) {
      throw new IllegalArgumentException(
          "The value of a timer is a time such as \"2030-12-31T23:59:00Z\"", invalid);
    }
  }
}
