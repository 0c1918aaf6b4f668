package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds {@link DataType}s from the lines of a {@link Description}. Thread: one. */
final class DescribedTypes {
  private static final Pattern KIND =
      Pattern.compile(
          "(?:the )?(?<kind>\\S+)(?: = (?<default>\\S*))?(?: of level (?<level>\\d{1,4}))?"
              + "(?: at position (?<position>\\d{1,4}))?(?: .*)?");

  private final SortedMap<String, Description.Line> lines;

  /** The types that enclose the present place, from the outermost one. */
  private final List<DataType> enclosing = new ArrayList<>();

  DescribedTypes(Description description) {
    this.lines = description.lines;
  }

  /** Returns the type at a place, if the description has it. */
  Optional<DataType> find(String path) {
    return lines.containsKey(path) ? Optional.of(get(path)) : Optional.empty();
  }

  DataType get(String path) {
    Matcher words = wordsAt(path);
    if (words.group("level") != null) {
      int level = Integer.parseInt(words.group("level"));
      if (level >= enclosing.size()) {
        throw unreadable(path);
      }
      return enclosing.get(level);
    }
    String kind = words.group("kind");
    DataType type = new DataType(path, kind.equals("constant") ? "Void" : kind);
    enclosing.add(type);
    type.complete(partsAt(path + "."));
    enclosing.removeLast();
    if (words.group("default") != null) {
      type.setDefault(URLDecoder.decode(words.group("default"), UTF_8));
    }
    return type;
  }

  /** Returns the choice between all places that begin with a word, such as "command". */
  DataType choiceOf(String word) {
    DataType choice = new DataType(word, "sealed");
    choice.complete(partsAt(word + " "));
    return choice;
  }

  /** Returns the parts in the order of their names, or of their positions in a key. */
  private List<DataType.Part> partsAt(String start) {
    SortedMap<Integer, DataType.Part> parts = new TreeMap<>();
    for (Map.Entry<String, Description.Line> each : lines.tailMap(start).entrySet()) {
      if (!each.getKey().startsWith(start)) {
        break;
      }
      String name = each.getKey().substring(start.length());
      if (!name.contains(".") && !name.contains(" ")) {
        String position = wordsAt(each.getKey()).group("position");
        parts.put(
            position == null ? parts.size() : Integer.parseInt(position),
            new DataType.Part(
                name,
                get(each.getKey()),
                Math.toIntExact(each.getValue().since()),
                Math.toIntExact(each.getValue().until())));
      }
    }
    return List.copyOf(parts.values());
  }

  private Matcher wordsAt(String path) {
    Description.Line line = lines.get(path);
    Matcher words = KIND.matcher(line == null ? "" : line.kind());
    if (!words.matches()) {
      throw unreadable(path);
    }
    return words;
  }

  private static IllegalArgumentException unreadable(String path) {
    return new IllegalArgumentException("The description has no type for " + Mismatch.quote(path));
  }
}
