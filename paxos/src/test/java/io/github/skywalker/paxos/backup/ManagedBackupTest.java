package io.github.skywalker.paxos.backup;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.backup.ManagedCalls.append;
import static io.github.skywalker.paxos.backup.ManagedCalls.assertRefused;
import static io.github.skywalker.paxos.backup.ManagedCalls.valuesOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of managed clusters, and the clusters that are made from them. */
@Tag("extended")
@VirtualTime
final class ManagedBackupTest {

  @TempDir Path directory;

  private ManagedCluster cluster;
  private ManagedCluster restored;
  private Path backup;

  @BeforeEach
  void assignAddresses() throws IOException {
    cluster = new ManagedCluster(directory.resolve("former"), 4);
    restored = new ManagedCluster(directory.resolve("new"), 4);
    backup = directory.resolve("backup");
  }

  @AfterEach
  void close() {
    cluster.close();
    restored.close();
  }

  private int create(String name, int replicas) {
    int group = cluster.catalog(0).createGroup(name, TYPE, replicas).join();
    append(cluster.node(0), group, name);
    return group;
  }

  private List<ManagedRestore.Host> hosts(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            place -> ManagedRestore.Host.parse(restored.address(place) + "=zone-" + place % 3))
        .toList();
  }

  /** Copies files or directories of the backup, as an operator would to another machine. */
  private Path copy(List<Path> paths, Path to) throws IOException {
    for (Path path : paths) {
      try (Stream<Path> all = Files.walk(backup.resolve(path))) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          Path copy = to.resolve(backup.relativize(file));
          Files.createDirectories(copy.getParent());
          Files.copy(file, copy);
        }
      }
    }
    return to;
  }

  @Test
  void eachNewNodeIsRestoredFromItsShareOfTheBackup() throws IOException {
    cluster.startFirst(3);
    Map<String, Integer> ids = new TreeMap<>();
    for (int i = 0; i < 4; i++) {
      ids.put("g" + i, create("g" + i, 1 + i % 2));
    }
    String large = "x".repeat(600_000);
    ids.values().forEach(group -> append(cluster.node(1), group, large));
    int deleted = create("deleted", 1);
    cluster.catalog(0).deleteGroup("deleted").join();
    String formerId = cluster.awaitSettled(0, layout -> true).clusterId();
    assertFalse(cluster.node(0).groups().containsAll(ids.values()));

    BackupManifest manifest = ClusterBackup.of(cluster.node(0)).writeTo(backup);
    assertEquals(5, manifest.groups().size());
    cluster.close();

    List<ManagedRestore.Host> hosts = new ArrayList<>(hosts(4));
    ManagedRestore whole = ManagedCalls.restoreOf(backup, hosts);
    for (int place = 0; place < 4; place++) {
      Address address = Address.parse(restored.address(place));
      assertTrue(whole.groupsOf(address).size() <= 2, "6 replicas on 4 nodes");
      Collections.rotate(hosts, 1);
      Path share = copy(whole.pathsFor(address), directory.resolve("share-" + place));
      ManagedRestore.of(share, hosts, whole.clusterId())
          .createNode(address, restored.dataDirectory(place));
    }
    restored.startFirst(4);
    Layout layout = restored.awaitSettled(3, all -> all.groups().size() == 5);
    assertEquals(whole.clusterId(), layout.clusterId());
    assertNotEquals(formerId, layout.clusterId());
    ids.forEach((name, group) -> {
      assertEquals(group, restored.catalog(3).findGroup(name).join());
      append(restored.node(3), group, "new");
    });
    assertTrue(restored.catalog(0).createGroup("later", TYPE, 3).join() > deleted);

    restored.close();
    restored.startFirst(4);
    ids.keySet()
        .forEach(
            name -> assertEquals(name + "," + large + ",new", valuesOf(restored.node(2), name)));
    assertEquals("", valuesOf(restored.node(2), "later"));

    ManagedRestore again = ManagedRestore.of(backup, hosts);
    assertNotEquals(whole.clusterId(), again.clusterId());
    assertNotEquals(again.clusterId(), ManagedRestore.of(backup, hosts).clusterId());
    hosts.forEach(
        host -> assertEquals(whole.pathsFor(host.address()), again.pathsFor(host.address())));
    assertRefused(
        "is not that of a restore", () -> ManagedRestore.of(backup, hosts(3), whole.clusterId()));
    assertRefused("is not that of a restore", () -> ManagedRestore.of(backup, hosts, "7"));

    Address first = hosts.get(0).address();
    Path target = directory.resolve("target");
    Path onlyCatalog = copy(whole.pathsFor(first).subList(0, 2), directory.resolve("only-catalog"));
    assertRefused(
        "does not exist", () -> ManagedRestore.of(onlyCatalog, hosts).createNode(first, target));
    assertRefused(
        "is not one of the nodes", () -> whole.createNode(Address.parse("127.0.0.1:1"), target));
    assertRefused("twice", () -> ManagedRestore.of(backup, List.of(hosts.get(0), hosts.get(0))));
    assertRefused("1 to 1000 nodes", () -> ManagedRestore.of(backup, List.of()));
    assertRefused("restore-managed", () -> Restore.fromBackup(backup).close());
    assertFalse(Files.exists(target));
  }

  @Test
  void groupsMoveAndAreDeletedDuringABackupThatBecomesOneNode() throws IOException {
    cluster.startFirst(3);
    int moved = create("moved", 1);
    String large = "x".repeat(600_000);
    append(cluster.node(0), moved, large);
    create("deleted", 1);
    create("wide", 3);
    int host = cluster.awaitSettled(0, layout -> true).group("moved").orElseThrow().master();
    Node source = cluster.node(cluster.placeOf(host));
    int door = (cluster.placeOf(host) + 1) % 3;

    AtomicBoolean isDisturbed = new AtomicBoolean();
    BackupManifest manifest =
        ClusterBackup.of(cluster.node(door))
            .onProgress(progress -> {
              if (progress.bytes() > large.length() && !isDisturbed.getAndSet(true)) {
                cluster.catalog(door).deleteGroup("deleted").join();
                cluster.catalog(door).drain(host).join();
                Wait.seconds(30).until(() -> !source.groups().contains(moved));
              }
            })
            .writeTo(backup);
    assertTrue(isDisturbed.get());
    assertEquals(3, manifest.groups().size());
    cluster.close();

    ManagedCalls.restoreOf(backup, hosts(1))
        .createNode(hosts(1).get(0).address(), restored.dataDirectory(0));
    Node only = restored.start(0);
    only.ready().join();
    assertEquals("moved," + large, valuesOf(only, "moved"));
    assertRefused("no group with the name", () -> valuesOf(only, "deleted"));

    restored.start(1);
    restored.start(2);
    restored.awaitSettled(0, layout -> layout.group("wide").orElseThrow().replicas().size() == 3);
    restored.stop(0);
    assertEquals("wide", valuesOf(restored.node(2), "wide"));
  }

  @Test
  void aBackupWithoutAGroupSaysSoAndIsRestoredOnlyWithConsent() throws IOException {
    cluster.startFirst(3);
    int lost = create("lost", 1);
    create("kept", 3);
    int host =
        cluster.placeOf(
            cluster.awaitSettled(0, layout -> true).group("lost").orElseThrow().master());
    cluster.stop(host);

    IncompleteBackupException incomplete =
        assertThrows(
            IncompleteBackupException.class,
            () -> ClusterBackup.of(cluster.node((host + 1) % 3)).writeTo(backup));
    assertEquals(Set.of(lost), incomplete.manifest().omittedGroups());
    assertTrue(incomplete.getMessage().contains("\"lost\""), incomplete.getMessage());
    cluster.close();

    ManagedRestore restore = ManagedCalls.restoreOf(backup, hosts(1));
    Address address = hosts(1).get(0).address();
    assertRefused(
        "lacks the groups [lost]", () -> restore.createNode(address, restored.dataDirectory(0)));
    restore.acceptMissingGroups().createNode(address, restored.dataDirectory(0));
    Node only = restored.start(0);
    only.ready().join();
    assertEquals("kept", valuesOf(only, "kept"));
    assertRefused("no group with the name", () -> valuesOf(only, "lost"));
  }
}
