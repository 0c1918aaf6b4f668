package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Performs short runs of {@code shards} and {@code queries} in four processes. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
@Tag("real-time")
final class ShardsCommandTest {
  @TempDir private Path data;

  private String execute(int code, String... options) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(code, Main.program().setOut(out).setErr(out).execute(options), text::toString);
    return text.toString();
  }

  @Test
  void bothKindsOfStateHaveRatesAndARatio() {
    String text =
        execute(
            0,
            "shards",
            "--data=" + data,
            "--shards=2",
            "--warmup=0s",
            "--duration=300ms",
            "--rounds=2",
            "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

    String figures = " +shards [1-9].*, groups [1-9].*, ratio [0-9].*";
    assertTrue(
        Pattern.compile("(?s)memory" + figures + "rocksdb" + figures).matcher(text).find(), text);
  }

  @Test
  void queriesToAGroupAndToShardsAreComparedWithWrites() {
    String text =
        execute(
            0,
            "queries",
            "--data=" + data,
            "--shards=2",
            "--warmup=0s",
            "--duration=200ms",
            "--rounds=2",
            "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

    String figures = " +queries [1-9].*, writes [1-9].*, ratio [0-9].*";
    assertTrue(Pattern.matches("(?s)1 group" + figures + "2 shards" + figures, text), text);
  }

  @Test
  void tooManyShardsAreRefused() {
    assertEquals(
        "--shards must be between 1 and 1024", execute(1, "shards", "--shards=1025").strip());
  }
}
