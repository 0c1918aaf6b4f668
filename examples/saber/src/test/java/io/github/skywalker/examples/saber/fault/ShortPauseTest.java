package io.github.skywalker.examples.saber.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.io.Closer;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster.Fault;
import io.github.skywalker.examples.saber.testing.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pause within the lease of a server only delays the clients. */
@Tag("extended")
@Tag("real-time")
class ShortPauseTest {
  private static final Duration PAUSE = Duration.ofMillis(1900);

  /** Leaves a busy machine more than a second for the signals and the next heartbeat. */
  private static final String LEASE = "masterLease=2000";

  @Test
  void connectionsOutlastThePauseOfEachServer(@TempDir Path directory) throws Exception {
    List<String> options = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1");
    try (ProcessCluster cluster = ProcessCluster.saber(directory, 3, options, LEASE);
        Closer closer = Closer.create()) {
      List<RawClient> clients = new ArrayList<>();
      for (int server = 1; server <= 3; server++) {
        RawClient client = RawClient.open(cluster.address(server));
        closer.register(client::close);
        clients.add(client);
      }
      for (int server = 1; server <= 3; server++) {
        cluster.begin(Fault.PAUSE, server);
        for (RawClient client : clients) {
          client.send(Call.set("/", new byte[1]));
          client.flush();
        }
        Thread.sleep(PAUSE.toMillis());
        cluster.end(Fault.PAUSE, server);
        for (RawClient client : clients) {
          assertEquals(Code.OK, client.receive().code());
          client.succeed(Call.SYNC);
        }
        assertFalse(cluster.log(server).contains("Not serving clients"), cluster.log(server));
      }
    }
  }
}
