package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a backup has every key or fails, while the keys of version 0.1.0 move to slots. */
@Tag("extended")
@Tag("real-time")
class BackupDuringReshardTest {

  private static final Path RELEASED = Path.of("src/test/resources/released-store/0.1.0.zip");
  private static final int MILLIS = 30_000;

  @TempDir Path directory;

  private Server server;
  private RedisClient client;
  private Path backup;
  private Answer keyCount;

  /** Makes the server believe that it is not master, so that it does not move any keys. */
  private volatile boolean isMoveHeld;

  @BeforeEach
  void startWithKeysThatAreNotInTheirSlots() throws Exception {
    backup = directory.resolve("backup");
    Path data = directory.resolve("data");
    try (FileSystem zip = FileSystems.newFileSystem(RELEASED);
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.toList()) {
        Files.copy(file, Path.of(data + file.toString()));
      }
    }
    start(data, "");
    Conditions.await("the index of the keys", () -> call("DBSIZE") instanceof Answer.Count);
    keyCount = call("DBSIZE");
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  @Test
  void aBackupFailsIfTheKeysMoveBetweenTwoOfItsGroups() throws Exception {
    ClusterBackup interrupted =
        ClusterBackup.of(new RemoteNode(client))
            .onProgress(progress -> {
              if (progress.doneGroups() == 1) {
                reshard();
              }
            });
    assertRefused(assertThrows(IOException.class, () -> interrupted.writeTo(backup)));

    ClusterBackup.of(new RemoteNode(client)).writeTo(backup);
    assertBackupHasEveryKey();
  }

  @Test
  void aBackupFailsWhileTheKeysMove() throws Exception {
    isMoveHeld = true;
    Conditions.await("the move", () -> text(call("JOURNEY", "RESHARD")).startsWith("Moving"));
    assertRefused(
        assertThrows(
            IOException.class, () -> ClusterBackup.of(new RemoteNode(client)).writeTo(backup)));
    assertRefused(
        assertThrows(IOException.class, () -> ClusterBackup.of(server.node()).writeTo(backup)));
  }

  @Test
  void aBackupOfTheLibraryFailsOnlyIfKeysMove() throws Exception {
    ClusterBackup.of(server.node()).writeTo(directory.resolve("before"));

    ClusterBackup interrupted =
        ClusterBackup.of(server.node())
            .onProgress(progress -> {
              if (progress.doneGroups() == 1) {
                reshard();
              }
            });
    String reason = assertThrows(IOException.class, () -> interrupted.writeTo(backup)).getMessage();
    assertTrue(reason.contains("has moved data"), reason);
    assertFalse(Files.exists(backup));

    ClusterBackup.of(server.node()).writeTo(backup);
    assertBackupHasEveryKey();
  }

  @Test
  void aBackupBeforeTheMoveHasEveryKey() throws Exception {
    ClusterBackup.of(new RemoteNode(client)).writeTo(backup);
    assertBackupHasEveryKey();
  }

  private void assertRefused(IOException failure) {
    assertTrue(failure.getMessage().contains("\"journey reshard\""), failure.getMessage());
    assertFalse(Files.exists(backup));
  }

  private void assertBackupHasEveryKey() throws Exception {
    stop();
    Path data = directory.resolve("restored");
    String[] words = {
      "restore",
      "--from=" + backup,
      "--cluster=new",
      "--id=1",
      "--members=" + ReleasedStoreWriter.MEMBER,
      "--data=" + data
    };
    assertEquals(0, Main.program().execute(words));
    start(data, "new");
    Conditions.await("the restored keys", () -> call("DBSIZE") instanceof Answer.Count);
    assertEquals(keyCount, call("DBSIZE"));
  }

  private void reshard() {
    assertDoesNotThrow(() ->
        Conditions.await(
            "the end of the move",
            () -> text(call("JOURNEY", "RESHARD")).startsWith(Store.RESHARDED)));
  }

  private static String text(Answer answer) {
    return answer instanceof Answer.Bulk bulk ? bulk.text() : answer.toString();
  }

  private Answer call(String... words) throws IOException {
    return client.call(Stream.of(words).map(word -> word.getBytes(UTF_8)).toList(), MILLIS);
  }

  private void start(Path data, String cluster) throws IOException {
    ServerOptions options =
        ServerOptions.of(
            1,
            List.of(ReleasedStoreWriter.MEMBER),
            data,
            ReleasedStoreWriter.GROUPS,
            FreePorts.find(),
            Duration.ofSeconds(1));
    server = Server.start(options.withName(cluster), this::startNode);
    server.node().ready().join();
    client = RedisClient.connect(server.clientAddress(), MILLIS);
  }

  /** Starts the node on a free port, because the port in the stored membership may be in use. */
  private Node startNode(NodeOptions given) throws IOException {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(given.self())
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find()))
            .dataDirectory(given.dataDirectory())
            .clusterName(given.clusterName())
            .backupGuard(given.backupGuard())
            .lease(given.lease());
    given.groups().forEach(options::group);
    Node node = PaxosNode.start(options.build());
    return holdingMoves(Node.class, node);
  }

  /** Passes all calls on. While the move is held, the node seems to lead no group. */
  private <T> T holdingMoves(Class<T> type, Object target) {
    return Reflection.newProxy(
        type,
        (proxy, method, arguments) -> {
          if (isMoveHeld && method.getName().equals("isMaster")) {
            return false;
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            return returned == ClusterControl.class || returned == LocalReplica.class
                ? holdingMoves(returned, result)
                : result;
          } catch (InvocationTargetException failure) {
            throw failure.getCause();
          }
        });
  }
}
