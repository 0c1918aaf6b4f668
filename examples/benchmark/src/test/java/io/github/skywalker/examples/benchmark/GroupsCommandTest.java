package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Performs a short run in four processes. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
@Tag("real-time")
final class GroupsCommandTest {
  @TempDir private Path data;

  private String execute(int code, String... options) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(code, Main.program().setOut(out).setErr(out).execute(options), text::toString);
    return text.toString();
  }

  @Test
  void eachStepHasAFigureAndTheChartHasTheRates() throws IOException {
    Path chart = data.resolve("groups.svg");
    String text =
        execute(
            0,
            "groups",
            "--data=" + data,
            "--each-groups=20",
            "--warmup=1s",
            "--further-warmup=1s",
            "--duration=1s",
            "--chart=" + chart,
            "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

    String figures =
        "(?s)skywalker, 20 groups.*random groups +[1-9].*returns +[1-9].*failed calls +0\\s";
    assertTrue(Pattern.compile(figures).matcher(text).find(), text);
    String costs =
        " +[1-9]\\S*\\s+processor time of a write, us +[1-9]\\S*\\s+application +[1-9]\\S*"
            + "\\s+garbage collector +\\d\\S*\\s+compilers +\\d\\S*\\s+";
    String earlyAndWarm = "random groups" + costs + "warm writes/s to random groups" + costs;
    assertTrue(Pattern.compile(earlyAndWarm).matcher(text).find(), text);
    assertTrue(Files.readString(chart).contains(">skywalker, 20<"));
  }

  @Test
  void moreGroupsThanTheCatalogTakesAreRefused() {
    assertEquals(
        "--each-groups must be between 1 and 100000",
        execute(1, "groups", "--each-groups=100001").strip());
  }
}
