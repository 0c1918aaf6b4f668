package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.JoinedServers;
import io.github.skywalker.examples.journey.server.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes a command long, by taking the permits that it needs on each replica. */
@Tag("extended")
@Tag("real-time")
class LongCommandTest {
  /** Exceeds the default timeout of a proposal together with that of its cancellation. */
  private static final Duration DELAY = Duration.ofSeconds(23);

  @Test
  void clientsWaitOnlyWhileTheGroupHasAMajority(@TempDir Path directory) throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 3, 1, false);
        Closer closer = Closer.create()) {
      servers.connect(0).close();
      int withoutReplica = servers.add();
      List<RawClient> clients = new ArrayList<>();
      for (int server : List.of(0, 1, withoutReplica, 2, withoutReplica)) {
        RawClient client = servers.connect(server);
        closer.register(client::close);
        clients.add(client);
      }
      int permits = MemoryBudget.LARGE_COMMANDS.drainPermits();
      try {
        clients.get(0).sendWords("EVAL", "return redis.call('incr', #('x'):rep(2e6))", "0");
        Conditions.await("the replicas", () -> MemoryBudget.LARGE_COMMANDS.getQueueLength() >= 3);
        clients.get(1).sendWords("INCR", "a");
        clients.get(2).sendWords("INCR", "b");
        clients.get(3).sendWords("EXISTS", "2000000");
        clients.get(4).sendWords("EXISTS", "2000000");
        Thread.sleep(DELAY.toMillis());
      } finally {
        MemoryBudget.LARGE_COMMANDS.release(permits);
      }
      for (RawClient client : clients) {
        assertEquals(":1", client.read());
      }

      servers.stop(1);
      servers.stop(2);
      String error = clients.get(0).call("INCR a");
      assertTrue(error.contains("no majority"), error);
    }
  }
}
