package io.github.skywalker.api.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** An operator who searches the manual for the name of an alert finds what to do. */
final class AlertStepsTest {
  private static final Path MANUAL = Path.of("../docs");
  private static final Pattern ALERT = Pattern.compile("- alert: (\\w+)");

  @Test
  void eachAlertHasARowInATableOfSteps() throws IOException {
    List<String> alerts =
        ALERT
            .matcher(Files.readString(MANUAL.resolve("alerts.yml")))
            .results()
            .map(match -> "`" + match.group(1) + "`")
            .toList();
    assertFalse(alerts.isEmpty(), "alerts.yml has no alerts");

    List<String> withoutSteps = new ArrayList<>(alerts);
    for (String line : Files.readAllLines(MANUAL.resolve("repair.md"))) {
      if (line.startsWith("|")) {
        withoutSteps.removeIf(line::contains);
      }
    }
    assertEquals(List.of(), withoutSteps);
  }
}
