package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.client.Client;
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
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Takes backups while transfers are on their way. In the end it restores the last ones, each onto a
 * single node, and checks the sums there. Thread: one at a time.
 */
final class LedgerBackups implements Background.Activity {
  private static final int PAUSE_MILLIS = 2000;
  private static final int KEPT = 3;

  /** The exit codes of {@code skywalker} after a failure, and without an answer. */
  private static final List<Integer> TOOL_FAILURES = List.of(1, 3);

  /** A complete backup, and {@link Transfers#received} of all transfers at its start. */
  private record Backup(Path directory, List<Long> received) {}

  private final RunSettings settings;
  private final Addresses addresses;
  private final Path tokenFile;
  private final ProgramRuns tool;
  private final ProgramRuns ledger;
  private final List<Transfers> transfers;
  private final Deque<Backup> kept = new ArrayDeque<>();
  private int started;
  private int completed;

  LedgerBackups(
      RunSettings settings,
      Addresses addresses,
      ServerJar jar,
      Path tokenFile,
      List<Transfers> transfers,
      Results results) {
    this.settings = settings;
    this.addresses = addresses;
    this.tokenFile = tokenFile;
    this.tool =
        new ProgramRuns("skywalker", jar.tool(), TOOL_FAILURES::contains, settings, results);
    this.ledger = new ProgramRuns("ledger", jar.command(), ServerJar::isRefusal, settings, results);
    this.transfers = transfers;
  }

  @Override
  public void run() throws IOException, InterruptedException {
    Thread.sleep(PAUSE_MILLIS);
    backUp();
  }

  private void backUp() throws IOException, InterruptedException {
    Path directory = settings.directory().resolve("backup-" + ++started);
    Backup next = new Backup(directory, transfers.stream().map(Transfers::received).toList());
    String admin = Addresses.words(addresses.admin(1 + started % settings.nodes()));
    try {
      tool.runToEnd(
          "backup", "--to=" + directory, "--admin=" + admin, "--admin-token-file=" + tokenFile);
    } catch (IOException failed) {
      FileTrees.delete(directory);
      throw failed;
    }
    completed++;
    kept.add(next);
    if (kept.size() > KEPT) {
      FileTrees.delete(kept.remove().directory());
    }
  }

  /** Restores the kept backups. Takes a backup if none has been completed. */
  void check() throws IOException, InterruptedException {
    if (kept.isEmpty()) {
      Retry.untilDone("take a backup without faults", this::backUp);
    }
    for (Backup backup : kept) {
      restore(backup);
    }
  }

  private void restore(Backup backup) throws IOException, InterruptedException {
    String name = "restored-" + backup.directory().getFileName();
    String node = Addresses.words(addresses.clients(Addresses.SPARE_NODE));
    String address = "--address=" + node;
    String data = "--data=" + settings.directory().resolve(name);
    tool.runToEnd(
        "restore-managed", "--from=" + backup.directory(), "--nodes=" + node + "=a", address, data);
    JavaProcess server =
        ledger.start(
            "server", address, "--zone=a", "--join=" + node, data, ServerJar.STOP_AT_END_OF_INPUT);
    try (Client client = Client.builder(node).start()) {
      for (int i = 0; i < transfers.size(); i++) {
        transfers.get(i).audit(name, client, backup.received().get(i));
      }
    } finally {
      server.kill();
    }
  }

  @Override
  public String toString() {
    return completed + " of " + started + " backups completed, and " + kept.size() + " restored";
  }
}
