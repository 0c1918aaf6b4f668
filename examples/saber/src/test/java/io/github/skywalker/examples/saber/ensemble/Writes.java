package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;

/** Creates nodes, and checks that the acknowledged ones exist. */
final class Writes {

  private final ChangingCluster cluster;
  private final List<String> acknowledged = new ArrayList<>();
  private int attempts;

  Writes(ChangingCluster cluster) {
    this.cluster = cluster;
  }

  int count() {
    return acknowledged.size();
  }

  /** Waits until a server has shown all earlier writes, and has acknowledged another one. */
  void checkAndAdd(int... servers) throws Exception {
    for (int server : servers) {
      Await.until("server " + server + " takes a write", () -> attempt(server));
    }
  }

  /** Like {@link #checkAndAdd}, but returns false if the server does not serve now. */
  boolean attempt(int server) {
    try (RawClient client = RawClient.open(cluster.address(server))) {
      client.succeed(Call.SYNC);
      for (String path : acknowledged) {
        assertEquals(Code.OK, client.call(Call.get(path)).code(), path + " on server " + server);
      }
      String path = "/write-" + attempts++;
      client.succeed(Call.create(path, new byte[0]));
      acknowledged.add(path);
      client.send(Call.CLOSE);
      client.flush();
      return true;
    } catch (IOException notServing) {
      return false;
    }
  }
}
