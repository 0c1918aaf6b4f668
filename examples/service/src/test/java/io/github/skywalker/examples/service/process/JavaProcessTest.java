package io.github.skywalker.examples.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts and ends real JVMs. */
@EnabledOnOs(OS.LINUX)
@Tag("real-time")
final class JavaProcessTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final Map<String, String> ENVIRONMENT = Map.of("GREETING", "hello");
  private static final int KILLED = 128 + 9;
  private static final int TERMINATED = 128 + 15;

  /** Prints a line to each stream, and exits at the end of its input. */
  static final class Greeter {
    private Greeter() {}

    public static void main(String[] arguments) throws IOException {
      System.err.println("error");
      System.out.println(System.getenv("GREETING"));
      System.exit(System.in.readAllBytes().length);
    }
  }

  private final List<JavaProcess> started = new ArrayList<>();

  private static List<String> command() {
    List<String> command = new ArrayList<>(JavaProcess.command());
    command.add(Greeter.class.getName());
    return command;
  }

  private JavaProcess start() throws IOException {
    JavaProcess process = JavaProcess.start(command(), ENVIRONMENT, Redirect.PIPE);
    started.add(process);
    assertEquals("hello", process.output().readLine());
    return process;
  }

  @AfterEach
  void killAll() {
    started.forEach(JavaProcess::kill);
  }

  @Test
  void bothStreamsGoToTheLogAndTheEndOfTheInputStopsTheProcess(@TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("log");
    JavaProcess process =
        JavaProcess.startWithLog(command(), ENVIRONMENT, Redirect.to(log.toFile()));
    started.add(process);
    process.input().append("abc").flush();

    assertTrue(process.stopsAtEndOfInput(LONG));
    assertEquals(3, process.exitValue());
    assertTrue(Files.readString(log).endsWith("error\nhello\n"));
  }

  @Test
  void aKilledProcessLeavesItsUnreadOutput() throws Exception {
    JavaProcess process = start();
    process.kill();

    assertEquals(KILLED, process.exitValue());
    assertTrue(process.errors().lines().anyMatch("error"::equals));
    process.signal("CONT"); // No failure, although the process is gone.
  }

  @Test
  void aProcessThatIgnoresItsTerminationIsKilledAfterTheLimit() throws Exception {
    JavaProcess paused = start();
    paused.signal("STOP");
    assertFalse(paused.stopsAtEndOfInput(Duration.ofMillis(200)));

    JavaProcess.terminate(List.of(paused), Duration.ofMillis(200));
    assertEquals(KILLED, paused.exitValue());
  }

  @Test
  void aProcessGetsTheTimeToEndByItself() throws Exception {
    JavaProcess process = start();
    process.terminateWithDescendants(LONG);

    assertEquals(TERMINATED, process.exitValue());
  }
}
