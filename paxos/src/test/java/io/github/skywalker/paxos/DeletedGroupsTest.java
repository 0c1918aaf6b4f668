package io.github.skywalker.paxos;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule D10, with three nodes. The tests watch the type on the first one. */
@Tag("extended")
@VirtualTime
final class DeletedGroupsTest {
  @TempDir Path directory;

  private final Set<Integer> configured = new HashSet<>();
  private final Set<Integer> removed = new HashSet<>();
  private final Set<Integer> failing = new HashSet<>();
  private ManagedCluster cluster;

  private final class WatchedType implements GroupType {
    @Override
    public void configure(GroupOptions.Builder group) {
      configured.add(group.id());
      group.machine(new ManagedCluster.ListMachine());
    }

    @Override
    public void removed(int group) throws IOException {
      removed.add(group);
      if (failing.contains(group)) {
        throw new IOException("the test has locked the files");
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.lease(ofSeconds(3)).heartbeatPeriod(ofSeconds(1));
    cluster.managedOptions =
        managed -> managed.groupType("watched", group -> group.machine(execution -> null));
    cluster.start(1);
    cluster.start(2);
    cluster.managedOptions = managed -> managed.groupType("watched", new WatchedType());
    cluster.start(0);
    cluster.runningNodes().forEach(node -> node.ready().join());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private int create(String name) {
    int id = cluster.catalog(0).createGroup(name, "watched", 3).join();
    assertEquals(Status.OK, cluster.node(0).propose(id, new byte[1]).join().status());
    Wait.seconds(30).until(() -> configured.contains(id), is -> is);
    return id;
  }

  private int createAndDelete(String name) {
    int id = create(name);
    cluster.catalog(0).deleteGroup(name).join();
    Wait.seconds(30).until(() -> removed.contains(id), is -> is);
    return id;
  }

  private void restart() throws IOException {
    cluster.stop(0);
    configured.clear();
    removed.clear();
    cluster.start(0).ready().join();
    VirtualBed.pass(ofSeconds(5));
  }

  @Test
  void aStartNamesOnlyTheGroupsWhoseRemovalMayBeUnfinished() throws IOException {
    createAndDelete("old");
    int kept = create("kept");
    failing.add(kept + 1);
    int failed = createAndDelete("failed");
    createAndDelete("also-old");
    VirtualBed.pass(ofMinutes(3));
    int recent = createAndDelete("recent");

    restart();

    assertEquals(Set.of(failed, recent), removed);
    assertEquals(Set.of(kept), configured);

    failing.clear();
    restart();
    VirtualBed.pass(ofMinutes(3));
    restart();
    assertEquals(Set.of(), removed);
  }

  @Test
  void aDamagedListIsBuiltAgain() throws IOException {
    int deleted = createAndDelete("old");
    VirtualBed.pass(ofMinutes(3));
    Files.write(cluster.dataDirectory(0).resolve("deleted-groups"), new byte[3]);

    restart();
    assertEquals(Set.of(deleted), removed);

    VirtualBed.pass(ofMinutes(3));
    restart();
    assertEquals(Set.of(), removed);
  }

  /** For the node, the catalog looks like a copy from before the deletion. */
  @Test
  void aForgottenGroupIsNotOpenedAlthoughTheCatalogNamesIt() throws IOException {
    cluster.catalog(0).createGroup("first", "watched", 3).join();
    int id = Catalog.GROUP + 2;
    int self = cluster.id(0);
    cluster.stop(0);
    try (NodeDirectory files =
        NodeDirectory.open(
            new FileDisk(), cluster.dataDirectory(0), "skywalker", self, new byte[1])) {
      files.deletedGroups().write(new int[] {id, id + 1});
    }
    cluster.start(0).ready().join();

    assertEquals(id, cluster.catalog(0).createGroup("second", "watched", 3).join());
    VirtualBed.pass(ofSeconds(10));

    assertFalse(configured.contains(id));
  }
}
