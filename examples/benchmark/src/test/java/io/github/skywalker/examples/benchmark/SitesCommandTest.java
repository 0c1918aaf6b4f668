package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Performs a short run, which fails if replicas differ, or lack a proposal. */
@Tag("extended")
@Tag("real-time")
final class SitesCommandTest {
  @TempDir private Path data;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int execute(String... words) {
    return Main.program()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(
            Stream.concat(Stream.of("sites", "--data=" + data), Stream.of(words))
                .toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void everyCallCrossesADelayedLinkAndTheFilesAreDeleted(boolean isManaged, boolean hasClient)
      throws IOException {
    assertEquals(
        0,
        execute(
            "--managed=" + isManaged,
            "--client=" + hasClient,
            "--members=3",
            "--round-trips=20ms",
            "--rates=100",
            "--window=10",
            "--first-warmup=0s",
            "--warmup=0s",
            "--window-warmup=100ms",
            "--duration=200ms",
            "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"),
        err::toString);

    List<String> rows = out.toString().lines().filter(row -> row.contains("skywalker")).toList();
    assertEquals(5, rows.size(), out::toString);
    // The calibration of the relay takes at most 1 ms off the round trip.
    for (String row : rows.subList(0, 4)) {
      String millis = row.split(" \\| ", -1)[5];
      assertTrue(Double.parseDouble(millis.substring(0, millis.indexOf(','))) >= 19, row);
    }
    assertEquals(hasClient, out.toString().contains("two round trips"), out::toString);
    try (Stream<Path> files = Files.list(data)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --members=3,1     | --members must be between 2 and 9; got 1
          --round-trips=2s  | --round-trips must be between 1ms and 500ms; got 2000ms
          --rates=0         | --rates must be between 1 and 1000000; got 0
          --duration=10ms   | --duration must be between 100ms and 24h; got 10ms
          --peer=aeron      | --peer: expected etcd or sofajraft; got aeron
          --peer=etcd       | --peer needs --peer-class-path
          --client          | --client needs --managed
          --peers-only      | --peers-only needs --peer
          """)
  void aWrongOptionIsRefusedBeforeAnyNodeStarts(String option, String message) {
    assertEquals(1, execute(option));
    assertEquals(message, err.toString().strip());
  }
}
