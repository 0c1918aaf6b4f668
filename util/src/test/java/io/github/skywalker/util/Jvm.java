package io.github.skywalker.util;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Starts a Java program for a test, with the JDK and the class path of the test. */
public final class Jvm {

  /** The class path of this build and its tests. */
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  /** Most programs end before the optimizing compiler pays off. */
  private static final List<String> QUICK_START =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private final List<String> program = new ArrayList<>();
  private final List<String> options = new ArrayList<>(QUICK_START);
  private List<String> wrapper = List.of();
  private String classPath = CLASS_PATH;

  private Jvm() {}

  /** A program with its arguments, which are converted to strings. */
  public static Jvm of(Class<?> main, Object... arguments) {
    Jvm jvm = new Jvm();
    jvm.program.add(main.getName());
    return jvm.arguments(Arrays.asList(arguments));
  }

  public Jvm arguments(List<?> more) {
    more.forEach(argument -> program.add(argument.toString()));
    return this;
  }

  /** Adds options of the JVM. */
  public Jvm options(String... more) {
    return options(List.of(more));
  }

  public Jvm options(List<String> more) {
    options.addAll(more);
    return this;
  }

  /** Keeps the defaults of the JVM, such as the optimizing compiler, for measurements. */
  public Jvm optimized() {
    options.removeAll(QUICK_START);
    return this;
  }

  /** Runs another build, such as a release. */
  public Jvm classPath(String other) {
    classPath = other;
    return this;
  }

  /** Sets a command that starts the JVM, such as {@code strace}. */
  public Jvm wrapper(List<String> command) {
    wrapper = command;
    return this;
  }

  /** Returns a builder, for a test that sets the streams or the environment itself. */
  public ProcessBuilder builder() {
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Like the launchers of the services.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(options);
    command.addAll(List.of("-cp", classPath));
    command.addAll(program);
    return new ProcessBuilder(command);
  }

  /** Starts the program. The test reads its output, which includes standard error. */
  public Process start() throws IOException {
    return builder().redirectErrorStream(true).start();
  }

  /** Starts the program in the directory of a file, and appends all its output to this file. */
  public Process start(Path log) throws IOException {
    return builder()
        .directory(log.toAbsolutePath().getParent().toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /**
   * Runs the program like {@link #start(Path)}, requires success within 50 s, and returns the log.
   */
  public String run(Path log) throws IOException, InterruptedException {
    Process process = start(log);
    try {
      assertTrue(process.waitFor(50, SECONDS), "It is blocked: " + Files.readString(log));
      assertEquals(0, process.exitValue(), Files.readString(log));
      return Files.readString(log);
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
