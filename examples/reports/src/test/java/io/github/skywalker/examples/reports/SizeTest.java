package io.github.skywalker.examples.reports;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The application stays small, and its page shows it. */
@Tag("extended")
class SizeTest {
  @Test
  void thePageShowsAtMost25LinesAndFiveProperties() throws IOException {
    String source =
        Files.readString(
            Path.of("src/main/java/io/github/skywalker/examples/reports/Reports.java"));
    String program = source.substring(source.indexOf("@SpringBootApplication"));
    String properties = Files.readString(Path.of("src/main/resources/application.properties"));
    String page = Files.readString(Path.of("README.md"));

    assertTrue(program.lines().count() <= 25, program);
    assertTrue(properties.lines().count() <= 5, properties);
    assertTrue(page.contains(program) && page.contains(properties), "Copy them to README.md");
  }
}
