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

/** Performs a short run. It fails if two contenders hold the lock, or two candidates lead. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
@Tag("real-time")
final class LocksCommandTest {
  @TempDir private Path data;

  private String execute(int code, String... options) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(code, Main.program().setOut(out).setErr(out).execute(options), text::toString);
    return text.toString();
  }

  @Test
  void theLockIsHandedOverAndAKilledLeaderIsReplaced() {
    String text =
        execute(
            0,
            "locks",
            "--data=" + data,
            "--contenders=3",
            "--warmup=1s",
            "--rounds=1",
            "--kills=1",
            "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    String figures = "(?s)3 contenders.*skywalker: [1-9].*lease 4 s\\s+skywalker: \\d+\\.\\d\\d";
    assertTrue(Pattern.compile(figures).matcher(text).find(), text);
  }

  @Test
  void aLockWithoutContentionIsRefused() {
    assertEquals(
        "--contenders must be between 2 and 500", execute(1, "locks", "--contenders=1").strip());
  }
}
