package io.github.skywalker.examples.benchmark.tenants;

import io.github.skywalker.examples.benchmark.meter.LiveHeap;
import io.github.skywalker.examples.benchmark.meter.ProcessorMeter;
import io.github.skywalker.examples.benchmark.meter.ProcessorTimes;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** A node of a {@link TenantSystem} in a child process. */
final class TenantNode implements Closeable {
  /** The first argument of the process. */
  static final String NODE = "node";

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ChildProcess process;

  /** Starts a node with the main class, the class path and the options of this JVM. */
  TenantNode(Class<?> main, int index, List<String> addresses, Path directory) throws IOException {
    List<String> command = new ArrayList<>(JavaProcess.command());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(
        List.of(
            "-XX:+ExitOnOutOfMemoryError",
            main.getName(),
            NODE,
            Integer.toString(index),
            directory.toString()));
    command.addAll(addresses);
    this.process = ChildProcess.start(command);
  }

  /** Runs in the child process. */
  static void serve(TenantSystem system, List<String> arguments, PrintStream out)
      throws IOException {
    BooleanSupplier isReady =
        system.startNode(
            Integer.parseInt(arguments.get(1)),
            arguments.subList(3, arguments.size()),
            Path.of(arguments.get(2)));
    ProcessorMeter processor = new ProcessorMeter();
    out.println(ChildProcess.READY);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      out.println(
          switch (line) {
            case "ready" -> isReady.getAsBoolean() ? 1 : 0;
            case "cpu" -> processor.lap();
            case "heap" -> LiveHeap.bytes();
            default -> throw new IOException("Unknown request: " + line);
          });
    }
  }

  boolean isReady() throws IOException {
    return ask("ready", Long::valueOf) == 1;
  }

  /** Returns the processor time since the last call. */
  ProcessorTimes processorLap() throws IOException {
    return ask("cpu", ProcessorTimes::parse);
  }

  /** Collects the garbage, and returns the size of the remaining objects. */
  long heapBytes() throws IOException {
    return ask("heap", Long::valueOf);
  }

  private <T> T ask(String request, Function<String, T> parser) throws IOException {
    String answer = process.ask(request, PATIENCE);
    try {
      return parser.apply(answer);
    } catch (NumberFormatException ofJvm) {
      throw new IOException("A node has printed: " + answer, ofJvm);
    }
  }

  /** Kills the process. */
  @Override
  public void close() {
    process.kill();
  }
}
