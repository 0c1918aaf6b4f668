package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.cluster.StartupMonitor;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a starting cluster waits for its masters. */
class StartupMonitorTest {

  @TempDir Path directory;

  private int reports;

  /** Restarted nodes. Their logs name a master, but the election of a new one takes a while. */
  private final class Connection implements Servers.Connection {
    @Override
    public Answer call(List<byte[]> words, int timeoutMillis) {
      String line = "group=0 master=1";
      if (new String(words.get(words.size() - 1), UTF_8).equals("REPORT")) {
        reports++;
        line = "group=0 isMaster=" + (reports == 3) + " master=1";
      }
      return new Answer.Many(List.of(new Answer.Bulk(line.getBytes(UTF_8))));
    }

    @Override
    public void close() {}
  }

  @Test
  void aGroupWhoseLogNamesAFormerMasterIsNotReady() throws Exception {
    ClusterPlan plan = new ClusterPlan(directory, 1, 1, 7001, false);
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, UTF_8);
    StartupMonitor monitor =
        new StartupMonitor(
            plan,
            new JourneyCluster(
                plan, null, new ClientFlags(), null, (address, timeoutMillis) -> new Connection()),
            out);
    assertTrue(monitor.await(() -> reports < 10));
    assertEquals(3, reports);
    assertTrue(said.toString(UTF_8).startsWith("Every group has a master after"));
  }
}
