package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.meter.ThreadTimes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("real-time")
final class ThreadsCommandTest {

  @Test
  void theShareOfAKindIsThatOfItsBusiestThreadSinceTheEarlierMeasurement() {
    ThreadTimes earlier = ThreadTimes.parse("100 loop-0\t500 loop-1\t7 ended thread");
    ThreadTimes later = ThreadTimes.parse("130 loop-0\t510 loop-1\t60 new thread");
    ThreadTimes used = ThreadTimes.parse(later.since(earlier).toString());
    assertEquals(0.3, used.largestShare(Pattern.compile("loop")));
    assertEquals(0.6, used.largestShare(Pattern.compile("")));
  }

  @Test
  @Tag("long")
  void eachKindOfThreadIsFound(@TempDir Path data) {
    StringWriter err = new StringWriter();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CommandLine program = Main.program().setErr(new PrintWriter(err, true));
    ThreadsCommand command = program.getSubcommands().get("threads").getCommand();
    command.out = new PrintStream(out, true, UTF_8);

    int exitCode =
        program.execute(
            "threads",
            "--data=" + data,
            "--groups=6",
            "--each-value-bytes=16",
            "--warmup=1s",
            "--duration=3s");

    assertEquals(0, exitCode, err::toString);
    String row = out.toString(UTF_8).lines().toList().get(2);
    assertTrue(row.matches(" +16 +[\\d,]+( +(?!0\\.0 )\\d+\\.\\d %){4} +\\d+\\.\\d cores"), row);
  }
}
