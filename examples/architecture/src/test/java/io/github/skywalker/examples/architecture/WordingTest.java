package io.github.skywalker.examples.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message of the library can be reworded without a change of behaviour. */
@Tag("lint")
class WordingTest {

  private static final String SENTENCE =
      "(?:\\b(?:message|detail|reason|why|problem|refusal|obstacle|warning)\\b(?:\\(\\))?"
          + "|rawMessage\\(\\w+\\)|get(?:Detail|Message|Refusal|Reason)\\(\\)|text\\(\"detail\"\\))";

  /** A search in a sentence, or its comparison with a constant. */
  private static final Pattern DECISION =
      Pattern.compile(
          String.join(
              "|",
              SENTENCE + "\\)?\\s*\\.(?:contains|startsWith|endsWith|matches|indexOf)\\(",
              "\\.matcher\\(" + SENTENCE + "\\)\\s*\\.(?:find|matches|lookingAt|results)\\(",
              SENTENCE + "\\s*\\.equals\\(\\s*(?:\"|[\\w.]*[A-Z_]{4})",
              "(?:\"|[A-Z_]{4})\\.equals\\(\\s*[\\w.]*" + SENTENCE));

  /** Returns the names of the library's classes whose source has a match. */
  private static Set<String> classesWith(Pattern pattern) throws IOException {
    Set<String> found = new TreeSet<>();
    for (String module : Builds.modules()) {
      Path sources = Builds.ROOT.resolve(module).resolve("src/main/java");
      if (module.startsWith("examples")
          || module.equals("paxos/testkit")
          || module.equals("util/simulation")
          || !Files.exists(sources)) {
        continue;
      }
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (pattern.matcher(Files.readString(file)).find()) {
            found.add(file.getFileName().toString().replace(".java", ""));
          }
        }
      }
    }
    return found;
  }

  @Test
  void noTextDecidesAnything() throws IOException {
    assertEquals(Set.of(), classesWith(DECISION));
  }

  /** These texts depend on the language of the user. */
  @Test
  void noSourceQuotesAnErrorOfTheOperatingSystem() throws IOException {
    String errors =
        "No space left|Disk quota|Input/output error|Too many open|Permission denied|Cannot"
            + " allocate|No such file|Connection reset|Broken pipe";
    assertEquals(Set.of(), classesWith(Pattern.compile(errors)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reply.getDetail().equals(Replies.INVALID_KIND)",
        "detail.contains(NO_FEED)",
        "LOCKED.matcher(message).find()",
        "ExceptionText.rawMessage(failure).startsWith(FULL)",
        "String.valueOf(failure.getMessage()).endsWith(END)",
        "\"it is full\".equals(result.detail())"
      })
  void aDecisionByWordingIsFound(String source) {
    assertTrue(DECISION.matcher(source).find());
  }

  @Test
  void theTextThatReleasedProgramsCompareStays() {
    assertEquals(
        "The disks of the group are full; delete data, or enlarge the disks",
        RefusedException.DISKS_ARE_FULL);
  }

  @Test
  void noRefusalBeginsWithTheNumberOfAGroupOrNode() throws IOException {
    String refusal = "(?:Status\\.\\w+,|failed\\()\\s*\"[^\"]*(?i:group|node) \"";
    assertEquals(
        Set.of(), classesWith(Pattern.compile(refusal + "\\s*\\+\\s*(?:group|node)\\s*\\+")));
  }

  @Test
  void onlyReleasedCallsNeedAParser() throws IOException {
    assertEquals(Set.of("CatalogCalls"), classesWith(Pattern.compile("Labeling(\\.|::)\\w")));
    assertEquals(Set.of(), classesWith(Pattern.compile("\\.withNames\\(|::withNames")));
    assertEquals(Set.of("MachineExceptions"), classesWith(Pattern.compile("WireText(\\.|::)\\w")));
  }
}
