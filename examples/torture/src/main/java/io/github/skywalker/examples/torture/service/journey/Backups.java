package io.github.skywalker.examples.torture.service.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Exit;
import io.github.skywalker.examples.torture.cluster.FileTrees;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.service.ServerJar;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code journey backup} again and again. In the end it restores the last complete backup,
 * which must contain every increment that was acknowledged before that backup began.
 */
final class Backups implements Background.Activity {

  private static final int MEBIBYTES_PER_SECOND = 64;
  private static final int PAUSE_MILLIS = 2000;
  private static final int LIMIT_MINUTES = 10;
  private static final String CLUSTER = "restored";

  /** A complete backup, and the numbers that were acknowledged at its start. */
  private record Backup(Path directory, Map<Counter, Long> acknowledged) {}

  private final RunSettings settings;
  private final ServerJar jar;
  private final Clients clients;
  private final DataSet data;
  private final Results results;
  private final Random random;
  private @Nullable Backup last;
  private int started;
  private int completed;

  Backups(RunSettings settings, ServerJar jar, Clients clients, DataSet data, Results results) {
    this.settings = settings;
    this.jar = jar;
    this.clients = clients;
    this.data = data;
    this.results = results;
    this.random = new Random(settings.seed());
  }

  @Override
  public void run() throws IOException, InterruptedException {
    Thread.sleep(PAUSE_MILLIS);
    backUp();
  }

  private void backUp() throws IOException, InterruptedException {
    Backup next =
        new Backup(settings.directory().resolve("backup-" + ++started), data.acknowledged());
    Backup obsolete = next;
    try {
      runToEnd(
          "backup",
          "--to=" + next.directory(),
          "--rate=" + MEBIBYTES_PER_SECOND,
          "--servers="
              + Addresses.words(clients.addresses().clients(clients.cluster().anyNode(random))));
      completed++;
      obsolete = last;
      last = next;
    } finally {
      if (obsolete != null) {
        FileTrees.delete(obsolete.directory());
      }
    }
  }

  /**
   * Restores the last complete backup, and checks it. Takes a backup if none has been completed.
   */
  void check() throws IOException, InterruptedException {
    if (last == null) {
      Retry.untilDone("take a backup without faults", this::backUp);
    }
    Backup backup = Objects.requireNonNull(last);
    Addresses addresses = clients.addresses();
    InetSocketAddress address = addresses.clients(Addresses.SPARE_NODE);
    String node = "--members=1=" + address.getHostString() + ":" + addresses.port();
    String files = "--data=" + settings.directory().resolve(CLUSTER);
    String name = "--cluster=" + CLUSTER;
    runToEnd("restore", "--from=" + backup.directory(), name, "--id=1", node, files);
    Process server =
        start(
            "server",
            name,
            "--id=1",
            node,
            files,
            "--groups=" + settings.groups(),
            "--client-port=" + address.getPort(),
            ServerJar.STOP_AT_END_OF_INPUT);
    try {
      data.check(
          "the restored " + backup.directory().getFileName(),
          () -> new RedisClient(addresses, Addresses.SPARE_NODE, Clients.PATIENT_MILLIS),
          backup.acknowledged());
    } finally {
      if (!server.isAlive()) {
        results.wrong(
            "the restored server has exited unexpectedly, with " + exit(server, "server"));
      }
      server.destroyForcibly().waitFor();
    }
  }

  private Process start(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(Cluster.java(settings));
    Path temporary = Files.createDirectories(settings.directory().resolve("journey.tmp"));
    command.add("-Djava.io.tmpdir=" + temporary);
    command.addAll(jar.command(arguments));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log(arguments[0]).toFile())
        .start();
  }

  private Path log(String command) {
    return settings.directory().resolve("journey-" + command + ".log");
  }

  private Exit exit(Process ended, String command) throws IOException {
    return Exit.of(ended.exitValue(), Files.readAllLines(log(command), ISO_8859_1));
  }

  /**
   * Runs a command of journey. It may fail with a message; a crash is reported as an error.
   *
   * @throws IOException if it has failed
   */
  private void runToEnd(String... arguments) throws IOException, InterruptedException {
    String name = "journey " + arguments[0];
    Process process = start(arguments);
    try {
      if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
        results.wrong(name + " has not ended within " + LIMIT_MINUTES + " minutes");
        throw new IOException(name + " does not end");
      }
    } finally {
      process.destroyForcibly().onExit().join();
    }
    if (process.exitValue() != 0) {
      Exit exit = exit(process, arguments[0]);
      if (exit.judge(true, ServerJar::isRefusal) == Exit.Verdict.UNEXPECTED) {
        results.wrong(name + " has exited unexpectedly, with " + exit);
      }
      throw new IOException(name + " has exited with " + exit);
    }
  }

  @Override
  public String toString() {
    return completed + " of " + started + " backups completed, and the last one restored";
  }
}
