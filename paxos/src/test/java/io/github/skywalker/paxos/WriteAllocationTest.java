package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bounds the bytes that are allocated for a write whose instance has no other proposal. They
 * include all three nodes, the client, and the virtual network and disks. The bound holds without
 * escape analysis, which only lowers the count.
 */
@VirtualTime
final class WriteAllocationTest {
  private static final long MAX_BYTES = 28_000;

  private static final int GROUPS = 100;
  private static final int ROUNDS = 10;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  @TempDir Path directory;

  @Test
  void aWriteToOneOfManyGroupsAllocatesLittle() throws IOException {
    List<String> names = IntStream.range(0, GROUPS).mapToObj(number -> "g" + number).toList();
    try (ManagedCluster cluster = start();
        VirtualClient client = VirtualClient.connect(cluster.address(0))) {
      names.stream()
          .map(name -> cluster.catalog(0).createGroup(name, "sink", 3))
          .toList()
          .forEach(CompletableFuture::join);
      writeToAll(client, names);
      VirtualBed.pass(Duration.ofSeconds(10));

      // Other rounds also load classes, enlarge arrays or contain periodic work.
      long least = Long.MAX_VALUE;
      for (int round = 0; round < ROUNDS; round++) {
        long before = threads.getCurrentThreadAllocatedBytes();
        writeToAll(client, names);
        VirtualBed.pass(Duration.ofMillis(10));
        least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / GROUPS);
      }

      System.out.println(least + " bytes for each write");
      assertTrue(least > 300 && least <= MAX_BYTES, least + " bytes");
    }
  }

  private ManagedCluster start() throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed -> managed.groupType("sink", group -> group.machine(command -> null));
    return cluster.startFirst(3);
  }

  private static void writeToAll(VirtualClient client, List<String> names) {
    names.stream()
        .map(name -> client.group(name).propose(new byte[100]))
        .toList()
        .forEach(result -> assertEquals(Status.OK, result.join().status()));
  }
}
