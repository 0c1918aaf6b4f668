package io.github.skywalker.examples.journey.store;

import com.google.common.base.Ascii;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import io.github.skywalker.examples.journey.server.session.CommandTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The forms of commands that have not succeeded yet. A form is a command or subcommand, alone or
 * with one option, such as "set get" or "xgroup create mkstream".
 */
final class OptionCoverage {
  /** The options of Redis that journey refuses, because it has no users and no modules. */
  private static final Set<String> OMITTED =
      Set.of("client kill user", "command list module", "command list aclcat");

  /** The templates cannot make these succeed: they need a busy script, or the id of another. */
  private static final Set<String> ONLY_SENT =
      Set.of("script kill", "cluster replicas", "cluster slaves", "client tracking redirect");

  private final Set<String> missing;

  OptionCoverage(Set<String> forms) {
    missing = new TreeSet<>(forms);
  }

  /**
   * Returns the commands of journey, with the subcommands and options that Redis lists for them.
   */
  static Set<String> allForms(RawClient redis, RawClient journey) throws IOException {
    Map<String, Resp> documented = fields(redis.ask("command", "docs"));
    Set<String> forms = new TreeSet<>();
    for (CommandTable.Entry command : CommandTable.all()) {
      forms.add(command.name());
      Map<String, Resp> page = fields(documented.get(command.name()));
      addOptions(command.name(), page, forms);
      for (Map.Entry<String, Resp> subcommand : fields(page.get("subcommands")).entrySet()) {
        String name = subcommand.getKey().replace('|', ' ');
        Resp reply = journey.ask(name.split(" ", 0));
        if (!reply.head().startsWith("-ERR unknown subcommand '")) {
          forms.add(name);
          addOptions(name, fields(subcommand.getValue()), forms);
        }
      }
    }
    forms.removeAll(OMITTED);
    return forms;
  }

  private static void addOptions(String name, Map<String, Resp> page, Set<String> forms) {
    if (page.containsKey("token")) {
      forms.add(name + " " + Ascii.toLowerCase(page.get("token").toString()));
    }
    if (page.containsKey("arguments")) {
      page.get("arguments").elements().forEach(each -> addOptions(name, fields(each), forms));
    }
  }

  /** Converts a list of names and values, which may be null. */
  private static Map<String, Resp> fields(Resp list) {
    Map<String, Resp> fields = new TreeMap<>();
    for (int i = 0; list != null && i < list.elements().size(); i += 2) {
      fields.put(list.elements().get(i).toString(), list.elements().get(i + 1));
    }
    return fields;
  }

  private static List<String> formsOf(String[] words) {
    String name = Ascii.toLowerCase(words[0]);
    List<String> forms = new ArrayList<>(List.of(name));
    for (int i = 1; i < words.length; i++) {
      forms.add(Ascii.toLowerCase(name + " " + words[i]));
      if (i > 1) {
        forms.add(Ascii.toLowerCase(name + " " + words[1] + " " + words[i]));
      }
    }
    return forms;
  }

  void answered(String[] words, boolean isError) {
    if (!missing.isEmpty()) {
      formsOf(words).stream()
          .filter(form -> !isError || ONLY_SENT.contains(form))
          .forEach(missing::remove);
    }
  }

  /**
   * Returns a test that accepts some commands for each missing form; null if it would accept none.
   */
  Predicate<String[]> wanted(int attempts) {
    if (missing.isEmpty() || attempts == 0) {
      return null;
    }
    Multiset<String> wanted = HashMultiset.create();
    missing.forEach(form -> wanted.add(form, attempts));
    return words -> !formsOf(words).stream().filter(wanted::remove).toList().isEmpty();
  }

  Set<String> missing() {
    return missing;
  }
}
