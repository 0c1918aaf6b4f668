package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.node.MasterReport;
import io.github.skywalker.examples.torture.service.Retry;
import io.github.skywalker.examples.torture.service.ServerJar;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;

/** The work on journey beside the history: large data, mixed commands, checkpoints and backups. */
final class JourneyBackground implements Background {

  private static final int CHECKPOINT_PAUSE_MILLIS = 1000;
  private static final int MASTER_PAUSE_MILLIS = 20;
  private static final int MASTER_ROUNDS = 100;

  private final RunSettings settings;
  private final Clients clients;
  private final Results results;
  private final DataSet data;
  private final MixedCommands mixed;
  private final Backups backups;
  private final LongAdder checkpoints = new LongAdder();

  JourneyBackground(
      RunSettings settings, ServerJar jar, HashTags tags, Clients clients, Results results) {
    this.settings = settings;
    this.clients = clients;
    this.results = results;
    this.data = new DataSet(settings.service().dataMebibytes(), tags, clients, results);
    this.mixed = new MixedCommands(clients, tags, settings.seed());
    this.backups = new Backups(settings, jar, clients, data, results);
  }

  @Override
  public void prepare() throws IOException, InterruptedException {
    for (int node : clients.cluster().nodes()) {
      Retry.untilDone("found the cluster", () -> requireSlots(node));
    }
    data.create();
  }

  /** A key that is written before the cluster uses hash slots would make a reshard necessary. */
  private void requireSlots(int node) throws IOException {
    try (RedisClient client = new RedisClient(clients.addresses(), node, Clients.ANSWER_MILLIS)) {
      Fields master = Fields.ask(client, "MASTER").get(0);
      Fields formats = Fields.ask(client, "FORMATS").get(0);
      if (!master.text("distribution").equals("SLOTS")
          || !formats.text("finalized").equals("true")) {
        throw new IOException(master.line() + "; " + formats.line());
      }
    }
  }

  @Override
  public List<Activity> activities() {
    List<Activity> all = new ArrayList<>(data.activities(settings.seed()));
    Random random = new Random(settings.seed() + 1);
    all.addAll(List.of(mixed, backups, () -> takeCheckpoints(random)));
    for (int place = 0; place < settings.nodes(); place++) {
      int its = place;
      all.add(() -> watchMasters(clients.cluster().nodeAt(its)));
    }
    return all;
  }

  private void takeCheckpoints(Random random) throws IOException, InterruptedException {
    Thread.sleep(CHECKPOINT_PAUSE_MILLIS);
    takeCheckpointsOn(clients.cluster().anyNode(random));
  }

  private void takeCheckpointsOn(int node) throws IOException {
    try (RedisClient client = new RedisClient(clients.addresses(), node, Clients.PATIENT_MILLIS)) {
      for (Fields group : Fields.ask(client, "CHECKPOINT")) {
        if (group.text("checkpoint").isEmpty()) {
          throw new IOException("node " + node + ": " + group.line());
        }
        checkpoints.increment();
      }
    }
  }

  /**
   * Asks a node whether it is master. Reads the masters before and after that, so that the answer
   * belongs to one version of the mastership.
   */
  private void watchMasters(int node) throws IOException, InterruptedException {
    try (RedisClient client = new RedisClient(clients.addresses(), node, Clients.ANSWER_MILLIS)) {
      for (int round = 0; round < MASTER_ROUNDS; round++) {
        List<Fields> masters = Fields.ask(client, "MASTER");
        long before = System.nanoTime();
        List<Fields> reports = Fields.ask(client, "REPORT");
        long after = System.nanoTime();
        List<Fields> mastersAfter = Fields.ask(client, "MASTER");
        for (int group = 0; group < masters.size(); group++) {
          Fields master = masters.get(group);
          if (reports.get(group).text("isMaster").equals("true")
              && master.number("version") != 0
              && master.equals(mastersAfter.get(group))) {
            clients
                .cluster()
                .masterships()
                .add(new MasterReport(node, group, master.number("version"), after, before));
          }
        }
        Thread.sleep(MASTER_PAUSE_MILLIS);
      }
    }
  }

  @Override
  public void check() throws IOException, InterruptedException {
    Random random = new Random(settings.seed());
    Retry.untilDone("run the large transaction", () -> data.incrementTogether(random));
    data.check("the cluster at the end", () -> clients.patient(random), data.acknowledged());
    for (int node : clients.cluster().nodes()) {
      Retry.untilDone("take a checkpoint without faults", () -> takeCheckpointsOn(node));
    }
    results.note(data + "; " + mixed + "; " + checkpoints.sum() + " checkpoints on request");
    backups.check();
    results.note(backups.toString());
  }
}
