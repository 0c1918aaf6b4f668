package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.SmallMount;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on a real file system that is full or read-only. */
@Tag("extended")
@Tag("real-time")
final class FileSystemFaultTest {

  private static final int GROUPS = 2;
  private static final Duration LEASE = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final Map<Integer, List<String>> halted = new ConcurrentHashMap<>();
  private TestCluster cluster;

  @BeforeEach
  void startThreeNodes() throws IOException {
    cluster = new TestCluster(directory, 3, 3);
    cluster.groups = GROUPS;
    cluster.groupOptions =
        group ->
            group
                .maxElectionDelay(Duration.ofMillis(200))
                .onHalt((id, reason) ->
                    halted.computeIfAbsent(id, _ -> new CopyOnWriteArrayList<>()).add(reason));
    cluster.nodeOptions = node -> node.lease(LEASE);
    cluster.startFounders();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** A real file system, with the real index. */
  @Test
  void aFullFileSystemPausesTheGroupsAtTheReserveUntilThereIsRoom() throws Exception {
    int master = cluster.master();
    int small = cluster.other(master);
    long reserve = 8 << 20;
    cluster.stop(small);
    Path data = cluster.dataDirectory(small);
    Path before = Files.move(data, directory.resolve("before"));
    Files.createDirectory(data);
    // The other nodes continue until this one reports its pause. All their values must fit later.
    try (SmallMount mount = SmallMount.at(data, 512)) {
      copy(before, data);
      cluster.nodeOptions = node -> node.lease(LEASE).diskReserveBytes(reserve);
      cluster.start(small);
      try {
        cluster.catchUp(small);
        Path filler = mount.fill(reserve + (12 << 20));
        byte[] large = new byte[100_000];
        while (LocalReplica.of(cluster.node(small), 0).report().haltReason().isEmpty()) {
          ProposeResult result = cluster.node(master).propose(0, large).get(30, TimeUnit.SECONDS);
          assertEquals(Status.OK, result.status());
        }
        // The log may use half of the reserve to free space. Nothing is known about the size of the
        // first checkpoint, so it may use more. What it uses does not count here.
        File groups = data.resolve("groups").toFile();
        await(() -> groups.getUsableSpace() + bytesIn(groups) >= reserve / 2);
        assertEquals(Status.OK, cluster.propose(master, "the others go on").status());

        Files.delete(filler);
        await(() -> LocalReplica.of(cluster.node(small), 0).report().haltReason().isEmpty());
        // A read barrier has less time. The node may hear of its last instances only after the
        // learn period, which is ten seconds.
        List<String> all = cluster.machine(master).executed;
        await(() -> cluster.machine(small).executed.size() >= all.size());
        cluster.catchUp(small);
        assertEquals(all, cluster.machine(small).executed);
      } finally {
        cluster.stop(small); // Before the file system is unmounted.
      }
    }
  }

  /** Returns the size of all files below a path. Files may be deleted meanwhile. */
  private static long bytesIn(File path) {
    File[] files = path.listFiles();
    return files == null
        ? path.length()
        : Arrays.stream(files).mapToLong(FileSystemFaultTest::bytesIn).sum();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.sorted().toList()) {
        Path copy = to.resolve(from.relativize(each));
        if (!Files.isDirectory(each)) {
          Files.copy(each, copy);
        } else if (!each.equals(from)) {
          Files.createDirectory(copy);
        }
      }
    }
  }

  @Test
  void aStartWithoutAnySpaceNamesTheDirectoryAndTheRemedy() throws Exception {
    cluster.stop(3);
    Path data = cluster.dataDirectory(3);
    Path before = Files.move(data, directory.resolve("before"));
    try (SmallMount mount = SmallMount.at(Files.createDirectory(data), 512)) {
      copy(before, data);
      Path filler = mount.fill(0);

      String refusal = assertThrows(IOException.class, () -> cluster.start(3)).getMessage();

      assertTrue(refusal.contains(data.toString()) && refusal.contains("Free some space"), refusal);
      Files.delete(filler);
      cluster.start(3);
      cluster.stop(3);
    }
  }

  @Test
  void aReadOnlyDirectoryIsRefused() throws Exception {
    cluster.stop(3);
    Path data = cluster.dataDirectory(3);
    try (Stream<Path> all = Files.walk(data)) {
      for (Path path : all.sorted(Collections.reverseOrder()).toList()) {
        if (!path.equals(data)) {
          Files.delete(path);
        }
      }
    }
    try (SmallMount small = SmallMount.at(data, 1)) {
      small.readOnly(true);
      IOException refused = assertThrows(IOException.class, () -> cluster.start(3));
      assertTrue(refused.getMessage().contains(data.toString()), refused.getMessage());
      assertTrue(refused.getMessage().contains("cannot be written"), refused.getMessage());
    }
  }
}
