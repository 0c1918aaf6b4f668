package io.github.skywalker.examples.architecture;

import static java.util.stream.Collectors.joining;

import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates the manual's lists of options, operations and metrics, in Markdown. */
final class ReferenceLists {

  static final List<Class<?>> OPTION_CLASSES =
      List.of(ManagedOptions.class, NodeOptions.class, GroupOptions.class, FeedOptions.class);

  private static final Pattern ACCESSOR =
      Pattern.compile(
          "/\\*\\* (?<text>[^*]*)\\*/ (?:@\\w+ )*public [\\w<>, ]+ (?<name>\\w+)\\(\\)");
  private static final Pattern COMPONENT =
      Pattern.compile("@param (?<name>\\w+) (?<text>.*?)(?=@param|\\*/)");
  private static final Pattern REFERENCE = Pattern.compile("\\{@(?:code|link) #?([^}]*)}");
  private static final Pattern PLAIN_LINK = Pattern.compile("\\{@linkplain \\S+ ([^}]*)}");
  private static final Pattern HELP = Pattern.compile("(?m)^# HELP (\\w+) (.*)$");

  /** An option, as its Javadoc describes it. */
  record Option(String name, String defaultValue, String effect) {}

  private ReferenceLists() {}

  static String options() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Class<?> type : OPTION_CLASSES) {
      text.append("## ").append(type.getSimpleName()).append("\n\n");
      text.append(
          table(
              List.of("option", "default", "meaning"),
              optionsOf(type).stream()
                  .map(each -> List.of(code(each.name()), each.defaultValue(), each.effect()))));
    }
    return text.toString();
  }

  /** Returns the accessors or components whose Javadoc states a default, or that there is none. */
  static List<Option> optionsOf(Class<?> type) throws IOException {
    String source =
        Files.readString(
                Builds.ROOT.resolve(
                    "api/src/main/java/" + type.getName().replace('.', '/') + ".java"))
            .replaceAll("(\\s*\\n *(\\*(?!/))?)+ *", " ");
    return (type.isRecord() ? COMPONENT : ACCESSOR)
        .matcher(source)
        .results()
        .filter(found -> found.group("text").matches(".*(Default: |Required[.,]).*"))
        .map(found -> option(found.group("name"), markdown(found.group("text"))))
        .toList();
  }

  private static Option option(String name, String javadoc) {
    String[] parts = javadoc.split("Default: ", 2);
    String value =
        parts.length == 1
            ? "required"
            : firstSentence(parts[1]).split(", (which|so|like|for) ", 2)[0];
    String effect = firstSentence(javadoc);
    return new Option(name, value, Character.toLowerCase(effect.charAt(0)) + effect.substring(1));
  }

  private static String markdown(String javadoc) {
    String plain = PLAIN_LINK.matcher(javadoc).replaceAll("$1");
    return REFERENCE.matcher(plain).replaceAll(name -> code(name.group(1).replace('#', '.')));
  }

  private static String firstSentence(String text) {
    return text.split("\\.( |$)", 2)[0];
  }

  static String operations() {
    return operations("The read token is enough for these reports:", Operation::isReadOnly)
        + operations(
            "These need the admin token:", each -> !each.isReadOnly() && each.warning().isEmpty())
        + operations(
            "These are destructive, so the command asks first, unless it has `--yes`:",
            each -> !each.isReadOnly() && !each.warning().isEmpty());
  }

  private static String operations(String introduction, Predicate<Operation> belongs) {
    return introduction
        + "\n\n"
        + table(
            List.of("operation", "effect"),
            Operations.ALL.stream()
                .filter(belongs)
                .map(each -> List.of(code(each.usage()), each.help())));
  }

  /** Lists the metrics in the text that Prometheus reads. */
  static String metrics(String exposition) {
    return table(
        List.of("metric", "meaning"),
        HELP.matcher(exposition)
            .results()
            .map(each -> List.of(code(each.group(1)), each.group(2))));
  }

  private static String code(String text) {
    return "`" + text + "`";
  }

  private static String table(List<String> head, Stream<List<String>> rows) {
    return row(head)
        + "|---".repeat(head.size())
        + "|\n"
        + rows.map(ReferenceLists::row).collect(joining())
        + "\n";
  }

  private static String row(List<String> cells) {
    return cells.stream().collect(joining(" | ", "| ", " |\n"));
  }
}
