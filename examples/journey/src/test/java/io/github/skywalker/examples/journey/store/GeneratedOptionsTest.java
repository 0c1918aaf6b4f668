package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.server.session.CommandTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Fails if the table or the sources have a command or an option that no template has. */
class GeneratedOptionsTest {
  private static final int DRAWS = 100;

  private static final Set<String> names = new TreeSet<>();
  private static final Set<String> words = new TreeSet<>();

  /** Uses the generators without {@link CommandMix}, which inserts all options anywhere. */
  @BeforeAll
  static void generate() {
    List<String[]> commands = new ArrayList<>(CommandMix.FLUSHES);
    for (String templates : List.of("command", "geo-and-hyperloglog", "server", "connection")) {
      String resource = templates + "-templates.txt";
      CommandGenerator generator = new CommandGenerator(1, false, resource);
      for (int i = DRAWS * CommandGenerator.lines(resource).size(); i > 0; i--) {
        commands.addAll(generator.nextSequence());
      }
    }
    StreamGenerator streams = new StreamGenerator(1, false);
    for (int i = 0; i < 20 * DRAWS; i++) {
      commands.add(streams.next());
    }
    for (String[] command : commands) {
      names.add(Ascii.toLowerCase(command[0]));
      List.of(command).forEach(word -> words.add(Ascii.toLowerCase(word)));
    }
  }

  @Test
  void eachCommandOfTheTableIsGenerated() {
    assertEquals(
        List.of(),
        CommandTable.all().stream()
            .map(CommandTable.Entry::name)
            .filter(name -> !names.contains(name))
            .toList(),
        "add templates for these commands");
  }

  @Test
  void eachOptionInTheSourcesIsGenerated() throws IOException {
    Set<String> options = new TreeSet<>(OptionWords.ofDataCommands());
    options.addAll(OptionWords.ofServerCommands());
    assertTrue(options.containsAll(List.of("keepttl", "mkstream", "skipme")), options::toString);

    options.removeAll(words);
    assertEquals(Set.of(), options, "add these options to templates, or words to NO_OPTIONS");
  }
}
