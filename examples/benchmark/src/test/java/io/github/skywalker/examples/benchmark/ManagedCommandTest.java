package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Performs a short run of each part. A run fails if replicas differ, or lack a proposal. */
@Tag("real-time")
final class ManagedCommandTest {
  @TempDir private Path data;

  private final StringWriter err = new StringWriter();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private int execute(String... words) {
    CommandLine program = Main.program().setErr(new PrintWriter(err, true));
    ManagedCommand command = program.getSubcommands().get("managed").getCommand();
    command.out = new PrintStream(out, true, UTF_8);
    return program.execute(
        Stream.concat(Stream.of("managed", "--data=" + data), Stream.of(words))
            .toArray(String[]::new));
  }

  @Test
  @Tag("extended")
  void allPartsPrintTheirFiguresAndDeleteTheirFiles() throws IOException {
    assertEquals(
        0,
        execute("--groups=6", "--rate=100", "--warmup=100ms", "--rounds=1", "--duration=50ms"),
        err::toString);

    String printed = out.toString(UTF_8);
    for (String figure :
        List.of(
            "necessary replicas: [2-9] / 2 ",
            "failed requests: 0 of [1-9]",
            "longest wait: \\d",
            "client / master: \\d",
            "6 groups are created and have executed a proposal: \\d")) {
      assertTrue(
          Pattern.compile(figure).matcher(printed).find(), figure + " is missing in " + printed);
    }
    try (Stream<Path> files = Files.list(data)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void tooFewGroupsAreRefused() {
    assertEquals(1, execute("growth", "--groups=2"));
    assertEquals("--groups must be between 3 and 100000; got 2", err.toString().strip());
  }
}
