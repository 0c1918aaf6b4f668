package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.SystemWorld;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under light load, callbacks run on the network thread, and still cannot stop the node. */
@Tag("real-time")
final class LightLoadTest {
  @TempDir Path directory;

  @Test
  void heartbeatsAndVotesContinueWhileACallbackBlocksTheNetworkThread() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 2, 2)) {
      cluster.nodeOptions = node -> TestCluster.withLongLease(node).groupLoops(1);
      cluster.startFounders();
      int master = cluster.master();
      try {
        await(() -> blocksNetworkThread(cluster.node(master), release));

        cluster.world(master).sentFirst.clear();
        await(() -> cluster.world(master).sentFirst.contains(Envelope.MessageCase.HEARTBEAT));
        assertEquals(
            Status.OK, cluster.propose(cluster.other(master), "needs both votes").status());
      } finally {
        release.countDown();
      }
      assertEquals(Status.OK, cluster.propose(master, "afterwards").status());
    }
  }

  /** Otherwise, closing that other node would not notice a callback that calls System.exit. */
  @Test
  void theNetworkThreadOfANodeRunsNoLoopOfAnotherNode() throws Exception {
    SystemWorld world = new SystemWorld();
    try (RunLoop network = world.networkLoop("network", Duration.ZERO);
        RunLoop own = world.inlineLoop("own", Duration.ofSeconds(1));
        RunLoop foreign = new SystemWorld().inlineLoop("foreign", Duration.ofSeconds(1))) {
      for (int inline = 0; inline < 100; ) {
        assertEquals("foreign", threadOf(foreign, network));
        inline += threadOf(own, network).equals("network") ? 1 : 0;
      }
    }
  }

  /** Returns the name of the thread that runs a task which one loop passes to another. */
  private static String threadOf(RunLoop loop, RunLoop from) {
    CompletableFuture<String> name = new CompletableFuture<>();
    from.execute(() -> loop.execute(() -> name.complete(Thread.currentThread().getName())));
    return name.join();
  }

  /** Proposes once. The callback blocks if it runs on the network thread. */
  private static boolean blocksNetworkThread(Node node, CountDownLatch release) {
    CompletableFuture<Boolean> blocks = new CompletableFuture<>();
    node.propose(
        0,
        new byte[1],
        result -> {
          boolean isInline = Thread.currentThread().getName().endsWith("-groups-0");
          blocks.complete(isInline);
          if (isInline) {
            Uninterruptibles.awaitUninterruptibly(release);
          }
        });
    return blocks.join();
  }
}
