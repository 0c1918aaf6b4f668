package io.github.skywalker.examples.torture.service.journey;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A line of {@code name=value} fields, as the command JOURNEY answers. Names may repeat. */
record Fields(String line) {

  private static final Pattern FIELD =
      Pattern.compile("(\\w+)=(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\S+))");

  /** Sends a JOURNEY command, and returns the lines of its answer. */
  static List<Fields> ask(RedisClient client, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("JOURNEY"));
    command.addAll(List.of(words));
    return client.call(command).texts().stream().map(Fields::new).toList();
  }

  List<String> all(String name) {
    return FIELD
        .matcher(line)
        .results()
        .filter(field -> field.group(1).equals(name))
        .map(field -> field.group(2) == null ? field.group(3) : field.group(2))
        .toList();
  }

  /** Returns the first value with a name; empty if there is none. */
  String text(String name) {
    return all(name).stream().findFirst().orElse("");
  }

  /** Returns the first number with a name; 0 if there is none. */
  long number(String name) {
    String text = text(name);
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }
}
