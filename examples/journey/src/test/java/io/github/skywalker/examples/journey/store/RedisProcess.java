package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A redis-server on a free port, whose settings give replies in the order of journey. */
public final class RedisProcess implements AutoCloseable {
  public final int port = FreePorts.find();
  private final Process process;

  /** Starts the server with further options, and waits until it accepts connections. */
  public RedisProcess(Path directory, String... options) throws IOException {
    this("redis-server", directory, options);
  }

  /** Starts another version of Redis, or Valkey. */
  public RedisProcess(String program, Path directory, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of(program, "--port", "" + port));
    command.addAll(List.of("--bind", "127.0.0.1", "--save", ""));
    for (String setting : List.of("zset-max-listpack", "hash-max-listpack")) {
      command.addAll(
          List.of("--" + setting + "-entries", "10000", "--" + setting + "-value", "10000"));
    }
    command.addAll(List.of("--stream-node-max-entries", "1")); // Trimming with "~" is then exact.
    command.addAll(List.of(options));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("LC_ALL", "C");
    process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
    assertTrue(process.inputReader().lines().anyMatch(line -> line.contains("Ready to accept")));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
