package io.github.skywalker.examples.torture.service.saber;

import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.EPHEMERAL;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.NODE_EXISTS;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.PERSISTENT;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.createNode;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.delete;
import static io.github.skywalker.examples.torture.service.saber.ZooKeeperClient.multi;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The work on saber beside the history: sessions with ephemeral nodes. Such a node must exist while
 * its session is served, and must disappear when the session is closed or expires.
 */
final class SaberBackground implements Background {

  private static final String PARENT = "/sessions";
  private static final int ANSWER_MILLIS = 8000;
  private static final int READS = 10;
  private static final int PAUSE_MILLIS = 40;

  private final RunSettings settings;
  private final Cluster cluster;
  private final Addresses addresses;
  private final Results results;
  private final Random random;
  private int sessions;

  SaberBackground(RunSettings settings, Cluster cluster, Addresses addresses, Results results) {
    this.settings = settings;
    this.cluster = cluster;
    this.addresses = addresses;
    this.results = results;
    this.random = new Random(settings.seed());
  }

  private ZooKeeperClient connect() throws IOException {
    return new ZooKeeperClient(addresses, cluster.anyNode(random), ANSWER_MILLIS);
  }

  @Override
  public void prepare() throws IOException, InterruptedException {
    Retry.untilDone(
        "found the cluster",
        () -> {
          try (ZooKeeperClient client = connect()) {
            client.execute(createNode(PARENT, "", PERSISTENT), NODE_EXISTS);
          }
        });
  }

  @Override
  public List<Activity> activities() {
    List<Activity> all = new ArrayList<>();
    all.add(this::useSession);
    for (int place = 0; place < settings.nodes(); place++) {
      all.add(new LeaderWatch(cluster, addresses, place));
    }
    return all;
  }

  private void useSession() throws IOException, InterruptedException {
    String path;
    try (ZooKeeperClient client = connect()) {
      path = PARENT + "/" + ++sessions;
      client.execute(createNode(path + "-first", "", EPHEMERAL));
      client.execute(multi(delete(path + "-first"), createNode(path, "", EPHEMERAL)));
      for (int i = 0; i < READS; i++) {
        Thread.sleep(PAUSE_MILLIS);
        if (client.get(path).filter(found -> found.owner() != 0).isEmpty()) {
          results.wrong("the ephemeral node " + path + " is missing while its session is served");
        }
      }
      if (random.nextBoolean()) {
        return; // The session expires.
      }
      client.endSession();
    }
    try (ZooKeeperClient other = connect()) {
      other.sync();
      if (other.get(path).isPresent()) {
        results.wrong("the ephemeral node " + path + " exists after the end of its session");
      }
    }
  }

  @Override
  public void check() throws IOException, InterruptedException {
    Retry.untilDone(
        "see the end of all sessions",
        () -> {
          try (ZooKeeperClient client = connect()) {
            client.sync();
            List<String> left = client.children(PARENT);
            client.endSession();
            if (!left.isEmpty()) {
              throw new IOException("these ephemeral nodes remain: " + left);
            }
          }
        });
    results.note(sessions + " sessions with ephemeral nodes checked");
  }
}
