package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A subscriber that blocks its thread, on a real client. */
@Tag("real-time")
class BlockedSubscriberTest {
  @TempDir Path directory;

  @Test
  void aBlockedSubscriberDelaysNoOtherAndMissesNothing() throws Exception {
    ManagedCluster cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions =
        managed ->
            managed
                .clientsMaySubscribe(true)
                .groupType(
                    EchoMachine.TYPE, group -> group.machine(new EchoMachine()).keptInstances(0));
    try (cluster;
        Client client =
            Client.builder(cluster.startFirst(1).address(0))
                .timeout(Duration.ofSeconds(30))
                .connect()) {
      cluster.catalog(0).createGroup("a", EchoMachine.TYPE, 1).join();
      Feed feed = client.feeds().group("a");
      CountDownLatch gate = new CountDownLatch(1);
      BlockingQueue<String> slow = new LinkedBlockingQueue<>();
      feed.forConsumer("slow")
          .listen(event -> {
            gate.await();
            slow.add(text(event.key()));
          })
          .started()
          .join();
      BlockingQueue<String> fast = new LinkedBlockingQueue<>();
      feed.forConsumer("fast").listen(event -> fast.add(text(event.key()))).started().join();

      List<String> large =
          IntStream.rangeClosed(1, 60).mapToObj(i -> i + "x".repeat(50_000)).toList();
      for (var result :
          large.stream().map(each -> client.group("a").propose(bytes(each))).toList()) {
        assertEquals(Status.OK, result.join().status());
      }
      expect(large, fast);
      gate.countDown();
      expect(large, slow);
    }
  }

  private static void expect(List<String> keys, BlockingQueue<String> received)
      throws InterruptedException {
    for (String key : keys) {
      assertEquals(key, received.poll(30, SECONDS));
    }
  }
}
