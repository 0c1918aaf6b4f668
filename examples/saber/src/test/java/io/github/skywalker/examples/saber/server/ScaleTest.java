package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.saber.machine.Sessions;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a server that has a heap of 1 GB with nodes, and with sessions. */
@Tag("extended")
@Tag("real-time")
class ScaleTest {

  private static final List<String> HEAP =
      List.of("-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");

  @TempDir Path directory;

  @Test
  void aMillionNodesFitInTheHeapAndWritesContinueDuringTheirCheckpoint() throws Exception {
    try (ProcessCluster cluster = ProcessCluster.saber(directory, 1, HEAP, "masterLease=5000");
        RawClient client = RawClient.open(cluster.address(1))) {
      for (int parent = 0; parent < 1000; parent++) {
        client.send(Call.create("/service-" + parent, new byte[100]));
        for (int child = 1; child < 1000; child++) {
          client.send(Call.create("/service-" + parent + "/instance-" + child, new byte[100]));
        }
        for (int i = 0; i < 1000; i++) {
          assertEquals(Code.OK, client.receive().code());
        }
      }
      while (largestCheckpoint(cluster.home(1)) == 0) {
        client.succeed(Call.set("/service-0", new byte[500_000])); // A long log causes one.
      }
      // Counts the writes that begin and end while the file of the checkpoint grows.
      int during = 0;
      long longest = 0;
      for (long size = 0; size < 170_000_000; ) {
        long start = System.nanoTime();
        client.succeed(Call.set("/service-0", null));
        longest = Math.max(longest, System.nanoTime() - start);
        long before = size;
        size = largestCheckpoint(cluster.home(1));
        during += before > 0 && size > before ? 1 : 0;
      }
      System.out.printf(
          "1,000,000 nodes: %d MB of heap; %d writes during the checkpoint, the longest %d ms%n",
          usedHeap(cluster) >> 20, during, longest / 1_000_000);
      assertTrue(during >= 10, during + " writes during the checkpoint");

      cluster.begin(ProcessCluster.Fault.KILL, 1);
      cluster.end(ProcessCluster.Fault.KILL, 1);
      assertEquals(1_000_004, cluster.metric(1, "znode_count"));
    }
  }

  private static long largestCheckpoint(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files
          .filter(file -> file.endsWith("entries"))
          .mapToLong(file -> file.toFile().length())
          .max()
          .orElse(0);
    } catch (UncheckedIOException renamedMeanwhile) {
      return 0;
    }
  }

  @Test
  void tenThousandIdleSessionsCauseNoProposalsAndTakeLittleMemory() throws Exception {
    int admin = FreePorts.find();
    try (ProcessCluster cluster =
            ProcessCluster.saber(
                directory,
                1,
                HEAP,
                "maxSessionTimeout=600000\n" + LocalCluster.LONG_LEASE,
                "--admin-port",
                "127.0.0.1:" + admin);
        Closer closer = Closer.create()) {
      long emptyHeap = usedHeap(cluster);
      List<RawClient> clients = new ArrayList<>();
      while (clients.size() < 10_000) {
        RawClient client = new RawClient(cluster.address(1));
        closer.register(client::close);
        clients.add(client.requestSession(600_000));
      }
      for (RawClient client : clients) {
        client.awaitSession().succeed(Call.PING);
      }
      long bytesEach = (usedHeap(cluster) - emptyHeap) / clients.size();

      long start = System.nanoTime();
      double proposals = proposals(admin);
      for (RawClient client : clients) {
        client.succeed(Call.PING);
      }
      double added = proposals(admin) - proposals;
      long heartbeats = (System.nanoTime() - start) / 1_000_000 / Sessions.HEARTBEAT_MILLIS + 5;
      System.out.printf("10,000 sessions: %d bytes of heap each%n", bytesEach);
      assertTrue(
          proposals >= 10_000 && added <= heartbeats, proposals + " proposals, then " + added);
      assertTrue(bytesEach < 4000, bytesEach + " bytes");
      assertEquals(10_000, cluster.metric(1, "global_sessions"));
    }
  }

  private static double proposals(int adminPort) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("skywalker_proposals_total"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  /** Returns the size of the live objects. */
  private static long usedHeap(ProcessCluster cluster) throws IOException {
    String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process histogram =
        new ProcessBuilder(tool, Long.toString(cluster.process(1).pid()), "GC.class_histogram")
            .start();
    String text = new String(histogram.getInputStream().readAllBytes(), UTF_8).strip();
    return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
  }
}
