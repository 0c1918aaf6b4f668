package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.BootstrapOptions;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a service from SOFAJRaft to three nodes, as {@code api/docs/move.md} shows. */
@Tag("extended")
@Tag("real-time")
class JRaftMoveTest {
  private static final Path MODULE = Path.of(System.getProperty("basedir", "")).toAbsolutePath();

  /** The class path with this library and its dependencies. */
  private static final String LIBRARY =
      System.getProperty("library", MODULE.resolve("../target/benchmark.jar").toString());

  private static final int KEYS = 200;

  @TempDir Path directory;
  private final Map<PeerId, Path> directories = new HashMap<>();

  @Test
  void threeNodesContinueWithTheSnapshotOfARealClusterWhichLaterTakesTheDataBack()
      throws Exception {
    Path snapshot = writeAndTakeSnapshot(newPeers(), KEYS, "key-");

    List<String> requests = new ArrayList<>(List.of("key-0=changed", "key-0"));
    List<String> expected = new ArrayList<>(List.of("value-0", "changed", "changed", "changed"));
    for (int i = 1; i < KEYS; i++) {
      requests.add("key-" + i);
      expected.addAll(Collections.nCopies(3, "value-" + i));
    }
    List<Integer> ports = freePorts();
    assertEquals(expected, runNewService(snapshot, ports, requests));
    assertEquals( // A second start repeats the import, which must not undo the change.
        List.of("changed", "changed", "changed"), runNewService(snapshot, ports, List.of("key-0")));

    Pairs back = new Pairs();
    back.load(writeAndTakeSnapshot(bootstrapFromBackup(), 1, "later-"));
    assertEquals(KEYS + 1, back.values.size());
    assertEquals("changed", back.values.getProperty("key-0"));
  }

  /** The way back: returns the members of a new cluster whose first snapshot is the backup. */
  private List<PeerId> bootstrapFromBackup() throws Exception {
    Path saved;
    try (Stream<Path> all = Files.walk(directory.resolve("backup/groups/0"))) {
      saved = all.filter(each -> each.endsWith("machine-1001/pairs")).findAny().orElseThrow();
    }
    byte[] pairs = Files.readAllBytes(saved);
    List<PeerId> peers = newPeers();
    for (PeerId self : peers) {
      Path own = directoryOf(self);
      BootstrapOptions options = new BootstrapOptions();
      options.setGroupId("pairs");
      options.setGroupConf(new Configuration(peers));
      options.setLastLogIndex(KEYS); // SOFAJRaft fails with 1.
      options.setFsm(new FirstSnapshot(pairs));
      options.setLogUri(own.resolve("log").toString());
      options.setRaftMetaUri(own.resolve("meta").toString());
      options.setSnapshotUri(own.resolve("snapshots").toString());
      assertTrue(JRaftUtils.bootstrap(options));
    }
    return peers;
  }

  /** Writes a given file as its snapshot. */
  private static final class FirstSnapshot extends OldMachine {
    private final byte[] file;

    FirstSnapshot(byte[] file) {
      this.file = file;
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
      try {
        Files.write(Path.of(writer.getPath(), "pairs"), file);
        writer.addFile("pairs");
        done.run(Status.OK());
      } catch (IOException failed) {
        done.run(new Status(RaftError.EIO, "%s", failed));
      }
    }
  }

  /** Returns three members with empty directories. */
  private List<PeerId> newPeers() throws IOException {
    List<PeerId> peers = freePorts().stream().map(port -> new PeerId("127.0.0.1", port)).toList();
    for (PeerId peer : peers) {
      directories.put(peer, Files.createTempDirectory(directory, "old-"));
    }
    return peers;
  }

  /** Runs the former cluster, and returns the directory of its leader's snapshot. */
  private Path writeAndTakeSnapshot(List<PeerId> peers, int keys, String prefix) throws Exception {
    List<RaftGroupService> services = new ArrayList<>();
    Path snapshots;
    try {
      for (PeerId self : peers) {
        Path own = directoryOf(self);
        NodeOptions options = new NodeOptions();
        options.setFsm(new OldMachine());
        options.setInitialConf(new Configuration(peers));
        options.setElectionTimeoutMs(3000);
        options.setLogUri(own.resolve("log").toString());
        options.setRaftMetaUri(own.resolve("meta").toString());
        options.setSnapshotUri(own.resolve("snapshots").toString());
        RaftGroupService service = new RaftGroupService("pairs", self, options);
        services.add(service);
        service.start();
      }
      Node leader =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(
                  () ->
                      services.stream()
                          .map(RaftGroupService::getRaftNode)
                          .filter(Node::isLeader)
                          .findAny(),
                  Optional::isPresent)
              .orElseThrow();
      for (int i = 0; i < keys; i++) {
        CompletableFuture<Status> done = new CompletableFuture<>();
        byte[] command = (prefix + i + "=value-" + i).getBytes(UTF_8);
        leader.apply(new Task(ByteBuffer.wrap(command), done::complete));
        assertEquals(Status.OK(), done.get());
      }
      CompletableFuture<Status> taken = new CompletableFuture<>();
      leader.snapshot(taken::complete);
      assertEquals(Status.OK(), taken.get());
      snapshots = directoryOf(leader.getNodeId().getPeerId()).resolve("snapshots");
    } finally {
      services.forEach(RaftGroupService::shutdown);
      for (RaftGroupService service : services) {
        service.join();
      }
    }
    try (Stream<Path> all = Files.list(snapshots)) {
      return all.filter(each -> each.getFileName().toString().startsWith("snapshot_"))
          .findAny()
          .orElseThrow();
    }
  }

  private Path directoryOf(PeerId peer) {
    return Objects.requireNonNull(directories.get(peer));
  }

  private List<String> runNewService(Path snapshot, List<Integer> ports, List<String> requests)
      throws Exception {
    Files.write(directory.resolve("requests"), requests);
    Path classes = Path.of(getClass().getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                LIBRARY + File.pathSeparator + classes,
                "example.NewService",
                directory.toString(),
                snapshot.toString()));
    for (int i = 0; i < ports.size(); i++) {
      command.add((i + 1) + "=127.0.0.1:" + ports.get(i));
    }
    Path log = directory.resolve("log");
    Process service =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean hasEnded = service.waitFor(2, TimeUnit.MINUTES);
      assertTrue(hasEnded && service.exitValue() == 0, Files.readString(log));
    } finally {
      service.destroyForcibly();
    }
    return Files.readAllLines(directory.resolve("answers"));
  }

  private static List<Integer> freePorts() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket first = new ServerSocket(0, 1, loopback);
        ServerSocket second = new ServerSocket(0, 1, loopback);
        ServerSocket third = new ServerSocket(0, 1, loopback)) {
      return List.of(first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
    }
  }
}
