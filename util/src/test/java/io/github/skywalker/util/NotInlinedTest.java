package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks the optimizing compiler of this JVM about a method that the build has padded. */
@Tag("real-time")
class NotInlinedTest {

  @Test
  void aMarkedMethodIsNotInlinedIntoItsHotCaller(@TempDir Path directory)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process process =
        Jvm.of(NotInlinedTest.class)
            .optimized()
            .options(
                "-XX:-TieredCompilation",
                "-Xbatch",
                "-XX:CompileCommand=compileonly,io.github.skywalker.*::*",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:+PrintInlining")
            .start(output);
    assertEquals(0, process.waitFor());

    List<String> decisions =
        Files.readAllLines(output).stream()
            .filter(line -> line.contains("ThreadLoop::execute ("))
            .toList();
    assertFalse(decisions.isEmpty());
    decisions.forEach(
        line -> assertTrue(line.contains("too big") || line.contains("too large"), line));
  }

  public static void main(String[] arguments) {
    Semaphore done = new Semaphore(0);
    int tasks = 30_000;
    try (ThreadLoop loop = new ThreadLoop("loop", Clock.SYSTEM)) {
      for (int i = 0; i < tasks; i++) {
        post(loop, done::release);
      }
      done.acquireUninterruptibly(tasks);
    }
  }

  private static void post(ThreadLoop loop, Runnable task) {
    loop.execute(task);
  }
}
