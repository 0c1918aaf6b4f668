package io.github.skywalker.examples.benchmark.features;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.Closeable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs the command {@code skywalker}, in a new process each time.
 *
 * @param admin the address of an admin port
 * @param log receives the output of the last command
 */
record Tool(String admin, Path tokenFile, Path log) {
  /** The options of the tool's launcher. */
  private static final List<String> JAVA_OPTIONS =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED");

  void run(String... words) throws IOException {
    JavaProcess process =
        JavaProcess.startWithLog(command(words), Map.of(), Redirect.to(log.toFile()));
    process.onExit().join();
    if (process.exitValue() != 0) {
      throw new IOException("skywalker " + words[0] + " has failed: " + Files.readString(log));
    }
  }

  /** Follows the events of a case with {@code skywalker watch}. */
  Closeable watch(Case subject, FeedPosition after, Runnable onEvent) throws IOException {
    JavaProcess process =
        JavaProcess.start(
            command("watch", subject.group(), "--after", after.toString()),
            Map.of(),
            Redirect.to(log.toFile()));
    Thread.ofPlatform().daemon().start(() -> process.output().lines().forEach(_ -> onEvent.run()));
    return process::kill;
  }

  private List<String> command(String... words) {
    List<String> command = new ArrayList<>(JavaProcess.command());
    command.addAll(JAVA_OPTIONS);
    command.add(io.github.skywalker.paxos.tool.Main.class.getName());
    command.addAll(List.of(words));
    command.addAll(List.of("--admin", admin, "--admin-token-file", tokenFile.toString()));
    return command;
  }
}
