package io.github.skywalker.paxos;

import static io.github.skywalker.util.Modes.assertPrivate;
import static io.github.skywalker.util.Modes.modeOf;
import static io.github.skywalker.util.Modes.openToAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.backup.CatalogRecovery;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Modes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The modes of the files of a node, on the real file system. */
@Tag("real-time")
final class FileModesTest {
  private final String address = "127.0.0.1:" + FreePorts.find();

  @TempDir Path parent;
  private Path data;

  @BeforeEach
  void openTheParent() throws IOException {
    assumeTrue(Modes.exist());
    openToAll(parent);
    data = parent.resolve("data");
  }

  private Node start() throws Exception {
    ManagedOptions.Builder managed =
        ManagedOptions.builder().address(address).join(address).foundingDelay(Duration.ZERO);
    Node node =
        PaxosNode.start(
            NodeOptions.builder()
                .dataDirectory(data)
                .segmentBytes(4 << 20)
                .managed(CorrespondentMachine.addType(managed).build())
                .build());
    node.ready().get(60, TimeUnit.SECONDS);
    return node;
  }

  @Test
  void onlyTheOwnerCanReadTheDataABackupAndAnExport() throws Exception {
    Path existing = Files.createDirectory(parent.resolve("existing"));
    openToAll(existing);
    try (Node node = start()) {
      node.group("payroll").create(CorrespondentMachine.TYPE, 1).get();
      CorrespondentMachine.tell(node, "payroll", "stop");
      ClusterBackup.of(node).writeTo(parent.resolve("backups/monday"));
      ClusterBackup.of(node).writeTo(existing);
    }
    CatalogRecovery.export(data, parent.resolve("catalog"));

    for (String name :
        new String[] {"data", "data/log", "data/node.meta", "backups", "existing", "catalog"}) {
      assertPrivate(parent.resolve(name));
    }
    assertEquals("rwxr-xr-x", modeOf(parent));
  }

  @Test
  void eachStartMakesAnExistingDirectoryPrivate() throws Exception {
    start().close();
    openToAll(data);

    start().close();
    assertPrivate(data);
    assertEquals("rwxr-xr-x", modeOf(parent));
  }

  @Test
  void aRefusedDirectoryKeepsItsMode() throws Exception {
    Files.createDirectories(data.resolve("photos"));
    openToAll(data);

    assertThrows(IOException.class, this::start);
    assertEquals("rwxr-xr-x", modeOf(data));
  }
}
