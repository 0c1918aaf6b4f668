package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.service.process.JavaProcess;
import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.FileTrees;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.ProgramRuns;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.service.ServerJar;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code journey backup} again and again. In the end it restores the last complete backup,
 * which must contain every increment that was acknowledged before that backup began.
 */
final class Backups implements Background.Activity {

  private static final int MEBIBYTES_PER_SECOND = 64;
  private static final int PAUSE_MILLIS = 2000;
  private static final String CLUSTER = "restored";

  /** A complete backup, and the numbers that were acknowledged at its start. */
  private record Backup(Path directory, Map<Counter, Long> acknowledged) {}

  private final RunSettings settings;
  private final ProgramRuns commands;
  private final Clients clients;
  private final DataSet data;
  private final Results results;
  private final Random random;
  private @Nullable Backup last;
  private int started;
  private int completed;

  Backups(RunSettings settings, ServerJar jar, Clients clients, DataSet data, Results results) {
    this.settings = settings;
    this.commands =
        new ProgramRuns("journey", jar.command(), ServerJar::isRefusal, settings, results);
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
      commands.runToEnd(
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
    commands.runToEnd("restore", "--from=" + backup.directory(), name, "--id=1", node, files);
    JavaProcess server =
        commands.start(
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
            "the restored server has exited unexpectedly, with " + commands.exit(server, "server"));
      }
      server.kill();
    }
  }

  @Override
  public String toString() {
    return completed + " of " + started + " backups completed, and the last one restored";
  }
}
