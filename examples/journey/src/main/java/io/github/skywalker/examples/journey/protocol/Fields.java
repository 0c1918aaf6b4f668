package io.github.skywalker.examples.journey.protocol;

import io.github.skywalker.examples.service.shell.Words;
import io.github.skywalker.paxos.operations.MachineExceptions;
import io.github.skywalker.paxos.operations.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A line of {@code name=value} fields, for programs and for people. A name may occur more than
 * once. A value that is empty, or contains white space, quotes or backslashes, is written in double
 * quotes; {@link Words} reads it.
 */
public final class Fields {

  private record Field(String name, String value) {}

  private final List<Field> fields = new ArrayList<>();

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the line has another format
   */
  public static Fields parse(String line) {
    Fields parsed = new Fields();
    for (String word : Words.split(line)) {
      int equals = word.indexOf('=');
      if (equals < 1) {
        throw new IllegalArgumentException("Expected a field name=value; got \"" + word + "\"");
      }
      parsed.with(word.substring(0, equals), word.substring(equals + 1));
    }
    return parsed;
  }

  /** Returns the fields of a row. A list becomes a field for each element. */
  public static Fields of(Row row) {
    Fields line = new Fields();
    for (String name : row.fields().keySet()) {
      row.all(name).forEach(value -> line.with(name, MachineExceptions.show(value)));
    }
    return line;
  }

  /** Returns the fields as a row, in which each value is a list of texts. */
  public Row toRow() {
    Row row = new Row();
    fields.forEach(field -> row.with(field.name(), all(field.name())));
    return row;
  }

  public Fields with(String name, Object value) {
    fields.add(new Field(name, value.toString()));
    return this;
  }

  /** Returns the first value with a name. */
  public Optional<String> get(String name) {
    return all(name).stream().findFirst();
  }

  /** Returns the first value with a name, as a number. */
  public Optional<Long> number(String name) {
    return get(name).map(Long::parseLong);
  }

  /** Returns all values with a name, in their order. */
  public List<String> all(String name) {
    return fields.stream().filter(field -> field.name().equals(name)).map(Field::value).toList();
  }

  @Override
  public String toString() {
    List<String> words = new ArrayList<>();
    fields.forEach(field -> words.add(field.name() + "=" + quoted(field.value())));
    return String.join(" ", words);
  }

  private static String quoted(String value) {
    boolean plain =
        !value.isEmpty()
            && value.chars().noneMatch(c -> Character.isWhitespace(c) || "\"'\\".indexOf(c) >= 0);
    return plain ? value : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
