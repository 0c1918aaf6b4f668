package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The rules in PROTOCOL.md and their citations in sources, tests, mutants and models. A citation
 * has the form "Rule P4" or "Rules P4, L1"; in a mutant it is the line "rule: P4, L1".
 */
class RuleCitationsTest {

  private static final Path ROOT =
      Path.of(System.getProperty("basedir", "")).toAbsolutePath().resolve("..").normalize();

  private static final Pattern RULE = Pattern.compile("(?m)^- \\*\\*([A-Z]\\d+)\\*\\* ");

  private static final Pattern CITATION =
      Pattern.compile("(?:\\bRules?|(?m:^rule:))\\s+([A-Z]\\d+(?:,\\s+[A-Z]\\d+)*)");

  /** The end of a line within a comment, with the mark that begins the next one. */
  private static final Pattern COMMENT_LINE_END = Pattern.compile("\\n[ \\t]*(?:\\*|//|\\\\\\*) ?");

  private record Citation(String rule, Path file) {}

  @Test
  void eachRuleHasItsOwnNumber() throws IOException {
    List<String> rules = rules();
    assertFalse(rules.isEmpty());
    Set<String> seen = new TreeSet<>();
    assertEquals(List.of(), rules.stream().filter(rule -> !seen.add(rule)).toList());
  }

  @Test
  void eachCitationNamesARule() throws IOException {
    Set<String> rules = new TreeSet<>(rules());
    List<Citation> citations = new ArrayList<>();
    for (Path file : files()) {
      citations.addAll(citationsIn(file));
    }
    assertFalse(citations.isEmpty());
    assertEquals(
        List.of(), citations.stream().filter(each -> !rules.contains(each.rule())).toList());
  }

  @Test
  void eachRuleIsCitedInTheMainSources() throws IOException {
    Set<String> missing = new TreeSet<>(rules());
    for (Path file : files()) {
      if (ROOT.relativize(file).toString().contains(Path.of("src/main/java").toString())) {
        citationsIn(file).forEach(each -> missing.remove(each.rule()));
      }
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void eachMutantNamesOnlyTheRulesThatItBreaks() throws IOException {
    Pattern form = Pattern.compile("rule: [A-Z]\\d+(, [A-Z]\\d+)*");
    for (Path file : filesIn("paxos/testkit/src/test/resources/mutants", ".txt")) {
      List<String> lines = Files.readAllLines(file);
      assertEquals(
          List.of(),
          lines.stream()
              .filter(line -> line.startsWith("rule:") && !form.matcher(line).matches())
              .toList());
    }
  }

  private static List<String> rules() throws IOException {
    String protocol = Files.readString(ROOT.resolve("paxos/PROTOCOL.md"));
    return RULE.matcher(protocol).results().map(found -> found.group(1)).toList();
  }

  private static List<Citation> citationsIn(Path file) throws IOException {
    String text = COMMENT_LINE_END.matcher(Files.readString(file)).replaceAll(" ");
    List<Citation> citations = new ArrayList<>();
    Matcher matcher = CITATION.matcher(text);
    while (matcher.find()) {
      for (String rule : matcher.group(1).split(",\\s+", -1)) {
        citations.add(new Citation(rule, ROOT.relativize(file)));
      }
    }
    return citations;
  }

  private static List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String module :
        List.of(
            "api",
            "api/coordination",
            "util",
            "util/simulation",
            "storage",
            "storage/disk",
            "machine",
            "network",
            "paxos",
            "paxos/testkit",
            "paxos/tool")) {
      files.addAll(filesIn(module + "/src", ".java"));
    }
    files.addAll(filesIn("paxos/testkit/src/test/resources/mutants", ".txt"));
    files.addAll(filesIn("paxos/src/test/resources/transcripts", ".txt"));
    files.addAll(filesIn("paxos/src/test/model", ".tla"));
    files.addAll(filesIn("paxos/src/test/model", ".md"));
    return files;
  }

  private static List<Path> filesIn(String folder, String ending) throws IOException {
    try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }
}
