package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts this build beside nodes of the last release that still run in an older format. Rule S7.
 */
@Tag("upgrade")
@Tag("real-time")
class OlderClusterTest {

  private static final AnyLibrary PRESENT = new LibraryAdapter();

  private static AnyLibrary released;

  @TempDir Path directory;

  private MixedCluster cluster;

  @BeforeAll
  static void loadRelease() throws Exception {
    released = AnyLibrary.in(Releases.jar("--ledger"));
  }

  @BeforeEach
  void findAddresses() throws IOException {
    cluster = new MixedCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aManagedNodeChangesNothingUntilTheClusterIsFinalized() throws Exception {
    found(7, 3);
    cluster.node(1).createGroup("kept", 3);
    cluster.node(1).propose("kept", "before").join();

    assertRefusedWithoutAChange(2, 7);

    cluster.start(4, PRESENT);
    cluster.await(
        "the advice", () -> cluster.node(4).toString().contains("skywalker finalize-upgrade"));
    cluster.node(1).finalizeUpgrade();
    cluster.awaitSettled();
    upgrade(2);
    assertEquals("before", cluster.node(2).query("kept", ReleasedNodes.ALL));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void aStaticMemberAndAFollowerChangeNothingUntilTheClusterIsFinalized(int format)
      throws Exception {
    cluster.isStatic = true;
    found(format, 4);

    assertRefusedWithoutAChange(2, format);
    assertRefusedWithoutAChange(4, format);

    cluster.await("the follower", cluster.node(4)::isReady);
    cluster.node(1).finalizeUpgrade();
    upgrade(2);
    upgrade(4);
  }

  /** The node finds no peer, so it raises its directory. */
  @Test
  void aNodeThatHasStartedAloneDoesNotRaiseTheOthersAndCanGoBack() throws Exception {
    cluster.isStatic = true;
    found(7, 3);
    for (int id = 1; id <= 3; id++) {
      cluster.stop(id);
    }

    cluster.start(1, PRESENT);
    cluster.start(2, released);
    cluster.start(3, released);
    cluster.await("the others", () -> cluster.node(2).isReady() && cluster.node(3).isReady());
    cluster.await("the refusal", () -> cluster.node(1).toString().contains("finalize-upgrade"));
    assertEquals(7, cluster.node(2).format());

    cluster.stop(1);
    cluster.start(1, released);
    cluster.await("the return", cluster.node(1)::isReady);
    cluster.node(2).finalizeUpgrade();
    upgrade(1);
  }

  /** Lets the last release found a cluster as it does on the directories of an earlier one. */
  private void found(int format, int nodes) throws IOException {
    for (int id = 1; id <= nodes; id++) {
      cluster.start(id, released);
      cluster.stop(id);
      Files.writeString(cluster.data(id).resolve("made-for-format"), Integer.toString(format));
    }
    for (int id = 1; id <= nodes; id++) {
      cluster.start(id, released);
    }
    awaitFormat(format);
  }

  private void assertRefusedWithoutAChange(int id, int format) throws IOException {
    cluster.stop(id);
    Map<Path, String> before = contentOf(cluster.data(id));

    String refusal = assertThrows(IOException.class, () -> cluster.start(id, PRESENT)).getMessage();

    assertTrue(refusal.contains("runs in format " + format), refusal);
    assertTrue(refusal.contains("Run \"skywalker finalize-upgrade\""), refusal);
    assertEquals(before, contentOf(cluster.data(id)));
    cluster.start(id, released);
    awaitFormat(format);
  }

  private void upgrade(int id) throws IOException {
    cluster.stop(id);
    cluster.start(id, PRESENT);
    awaitFormat(NodeDirectory.OLDEST_FORMAT);
  }

  private void awaitFormat(int format) {
    cluster.await(
        "ready nodes in format " + format,
        () -> cluster.nodes().stream().allMatch(node -> node.isReady() && node.format() == format));
  }

  private static Map<Path, String> contentOf(Path data) throws IOException {
    Map<Path, String> content = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.put(file, Hashing.sha256().hashBytes(Files.readAllBytes(file)).toString());
      }
    }
    return content;
  }
}
