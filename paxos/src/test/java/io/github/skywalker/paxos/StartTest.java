package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node owns its address and its data directory before it writes anything. */
@Tag("extended")
@Tag("real-time")
final class StartTest {

  private static final int GROUP = 0;

  @TempDir Path directory;

  @Test
  void aNodeWhoseAddressIsTakenLeavesItsDirectoryAsItWas() throws Exception {
    NodeOptions options = options(1, FreePorts.find());
    useOnce(options);
    Map<String, String> before = contents();
    try (ServerSocket taken = listen(options.self())) {
      IOException refused = assertThrows(IOException.class, () -> PaxosNode.start(options));
      assertTrue(refused.getMessage().contains("" + taken.getLocalPort()), refused.getMessage());
    }
    assertEquals(before, contents());
    useOnce(options);
  }

  @Test
  void aNodeWhoseAddressIsTakenMakesNoDirectory() throws Exception {
    NodeOptions options = options(1, FreePorts.find());
    try (ServerSocket taken = listen(options.self())) {
      assertTrue(taken.isBound());
      assertThrows(IOException.class, () -> PaxosNode.start(options));
    }
    assertFalse(Files.exists(options.dataDirectory()));
  }

  @Test
  void aNodeWhoseDirectoryIsInUseLeavesItAsItWasAndFreesItsAddress() throws Exception {
    NodeOptions options = options(1, FreePorts.find());
    useOnce(options);
    Map<String, String> before = contents();
    Path lock = options.dataDirectory().resolve(NodeDirectory.LOCK);
    Closeable held = new FileDisk().lock(lock);
    try {
      IOException refused = assertThrows(IOException.class, () -> PaxosNode.start(options));
      assertTrue(refused.getMessage().contains(lock.toString()), refused.getMessage());
    } finally {
      held.close();
    }
    assertEquals(before, contents());
    listen(options.self()).close();
    useOnce(options);
  }

  @Test
  void aNodeOnTheDirectoryOfAnotherLeavesItAsItWas() throws Exception {
    NodeOptions options = options(1, FreePorts.find());
    useOnce(options);
    Map<String, String> before = contents();
    assertThrows(IOException.class, () -> PaxosNode.start(options(2, options.self().port())));
    assertEquals(before, contents());
  }

  /** The process has reached its limit of open files. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "the limit is read from /proc")
  void withoutFileDescriptorsANodeContinuesAndAStartNamesTheLimit() throws Exception {
    int[] ports = {FreePorts.find(), FreePorts.find()};
    Process hungry = FileLimitProcess.start(directory, 300, ports, 40);
    String said = new String(hungry.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, hungry.waitFor(), said);
    assertTrue(said.contains("wrote 40"), said);
    List<String> refused = said.lines().filter(line -> line.startsWith("refused ")).toList();
    assertTrue(refused.size() > 1, said);
    for (String line : refused) {
      assertTrue(line.contains("limit of 300 open files and connections"), line);
      assertTrue(line.contains("ulimit -Hn"), line);
    }
    assertTrue(said.contains("started with "), said);
  }

  private NodeOptions options(int id, int port) {
    Member self = new Member(id, "127.0.0.1", port);
    return NodeOptions.builder()
        .self(self)
        .dataDirectory(directory.resolve("data"))
        .group(
            GroupOptions.builder(GROUP)
                .membership(Membership.founding(List.of(self)))
                .machine(new TestCluster.Recorder())
                .build())
        .build();
  }

  private static void useOnce(NodeOptions options) throws Exception {
    try (Node node = PaxosNode.start(options)) {
      assertEquals(Status.OK, node.propose(GROUP, new byte[10]).get(60, TimeUnit.SECONDS).status());
    }
  }

  private static ServerSocket listen(Member as) throws IOException {
    return new ServerSocket(as.port(), 1, InetAddress.getByName(as.host()));
  }

  /** All files and directories below the test's own, and what the files hold. */
  private Map<String, String> contents() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    List<Path> all;
    try (Stream<Path> found = Files.walk(directory)) {
      all = found.toList();
    }
    for (Path each : all) {
      contents.put(
          each.toString(),
          Files.isDirectory(each) ? "" : HexFormat.of().formatHex(Files.readAllBytes(each)));
    }
    return contents;
  }
}
