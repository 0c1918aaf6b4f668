package io.github.skywalker.examples.journey.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the names of the options and subcommands from the sources that parse commands. */
final class OptionWords {
  private static final Path SOURCES = Path.of("src/main/java/io/github/skywalker/examples/journey");

  private static final Pattern WORD = Pattern.compile("\"([a-z][a-z_-]*)\"");

  /** The calls whose first string is the name of an event, a flag, a category or a result. */
  private static final Pattern OTHER_NAME =
      Pattern.compile(
          "\\b(report|reportRemoval|store|flag|bulk|simple|define|field)\\([^;\"]*\"[^\"]*\"");

  /** The places at which the server compares a word of a command that it answers itself. */
  private static final Pattern COMPARISON =
      Pattern.compile("case \"[^>]*->|(keyword\\([^)]*\\)|option)\\.equals\\(\"[^\"]*\"");

  /** The other words in the sources of the data commands: types, flags and parts of replies. */
  private static final Set<String> NO_OPTIONS =
      Set.of(
          "aborted blocking denyoom elements embstr entry fast hashtable i int intset key listpack min-idle-time movablekeys noscript quicklist raw s skiplist standalone string u value"
              .split(" ", 0));

  private OptionWords() {}

  /** Returns each word in the sources of the data commands that is not known to be no option. */
  static SortedSet<String> ofDataCommands() throws IOException {
    SortedSet<String> words = new TreeSet<>();
    for (String source : read("commands")) {
      collect(OTHER_NAME.matcher(source).replaceAll(""), words);
    }
    words.removeAll(NO_OPTIONS);
    return words;
  }

  /** Returns the words that the server compares with those of the commands that it answers. */
  static SortedSet<String> ofServerCommands() throws IOException {
    SortedSet<String> words = new TreeSet<>();
    for (String source : read("server")) {
      if (source.contains("call.keyword(")) {
        COMPARISON.matcher(source).results().forEach(found -> collect(found.group(), words));
      }
    }
    return words;
  }

  private static void collect(String source, Set<String> words) {
    WORD.matcher(source).results().forEach(found -> words.add(found.group(1)));
  }

  private static List<String> read(String directory) throws IOException {
    List<String> sources = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES.resolve(directory))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.add(Files.readString(file));
      }
    }
    return sources;
  }
}
