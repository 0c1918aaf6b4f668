package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups that take immutable files from an earlier one. */
final class BaseBackupTest {

  /** A node with one group, whose immutable files contain their names. */
  private static final class Source implements BackupSource {
    final GroupCheckpoints checkpoints;
    final List<String> files = new ArrayList<>();
    final List<String> read = new ArrayList<>();

    String name = "cluster";
    int founder = 1;

    Source(Path data) throws IOException {
      checkpoints = GroupCheckpoints.open(new FileDisk(), data, 0);
    }

    @Override
    public String clusterName() {
      return name;
    }

    @Override
    public SortedSet<Integer> groups() {
      return new TreeSet<>(Set.of(0));
    }

    @Override
    public long checkpoint(int group) throws IOException {
      if (files.isEmpty()) {
        return checkpoints.newest();
      }
      long instance = checkpoints.newest() + 1;
      Path directory = checkpoints.begin(instance, List.of());
      for (String name : files) {
        Files.writeString(directory.resolve(name), name);
      }
      read.clear();
      BuiltInState state =
          new BuiltInState(Membership.founding(List.of(new Member(founder, "127.0.0.1", 1))));
      for (long each = 1; each <= instance; each++) {
        var _ = state.execute(each, Value.NOOP);
      }
      return checkpoints.seal(instance, state.image().encode(), name -> true).instance();
    }

    @Override
    public byte[] read(int group, long instance, int file, long offset, int length)
        throws IOException {
      CheckpointManifest manifest = checkpoints.manifest(instance);
      if (file == 0) {
        return manifest.encode();
      }
      String name = manifest.files().get(file - 1).name();
      read.add(name);
      return Files.readAllBytes(checkpoints.directoryOf(instance).resolve(name));
    }
  }

  @TempDir Path directory;

  private Source source;
  private Path monday;
  private Path tuesday;

  @BeforeEach
  void backUpOneFile() throws IOException {
    monday = directory.resolve("monday");
    tuesday = directory.resolve("tuesday");
    source = new Source(directory.resolve("node"));
    source.files.add("old");
    ClusterBackup.of(source).writeTo(monday);
    source.files.add("new");
  }

  private static void verify(Path backup) throws IOException {
    GroupCheckpoints saved = GroupCheckpoints.openReadOnly(backup, 0);
    saved.verify(saved.manifest(BackupManifest.read(backup).groups().get(0).instance()));
  }

  @Test
  void onlyNewFilesAreReadAndTheBaseMayBeDeleted() throws IOException {
    ClusterBackup.of(source).base(monday).writeTo(tuesday);
    assertEquals(List.of("immutable", "new"), source.read);
    verify(monday);
    DurableFiles.deleteTree(new FileDisk(), monday);
    verify(tuesday);
  }

  @Test
  void aDamagedFileOfTheBaseIsReadFromTheCluster() throws IOException {
    Files.write(monday.resolve("groups/0/checkpoint-1/old"), "bad".getBytes(UTF_8));
    ClusterBackup.of(source).base(monday).writeTo(tuesday);
    verify(tuesday);
  }

  @Test
  void aBaseThatIsNoBackupIsRefused() {
    ClusterBackup backup = ClusterBackup.of(source).base(directory.resolve("node"));
    IOException refused = assertThrows(IOException.class, () -> backup.writeTo(tuesday));
    assertTrue(refused.getMessage().contains("it is not a backup"), refused.getMessage());
    assertFalse(Files.exists(tuesday));
  }

  @Test
  void anExistingBackupGetsOnlyTheNewFiles() throws IOException {
    // A crash has left these two.
    Files.createDirectories(monday.resolve("update" + DurableFiles.TEMPORARY_SUFFIX + "/groups"));
    Files.createDirectories(monday.resolve("groups/0/checkpoint-2"));

    BackupManifest content = ClusterBackup.of(source).writeTo(monday);

    assertEquals(List.of("immutable", "new"), source.read);
    assertEquals(content, BackupManifest.read(monday));
    assertEquals(List.of(2L), GroupCheckpoints.openReadOnly(monday, 0).instances());
    assertEquals(List.of(BackupManifest.FILE, "groups"), new FileDisk().list(monday));
    verify(monday);
  }

  @Test
  void anUpdateRepairsAGroupThatHasNotChanged() throws IOException {
    source.files.clear();
    ClusterBackup.of(source).writeTo(monday);
    Files.writeString(monday.resolve("groups/0/checkpoint-1/old"), "bad");

    ClusterBackup.of(source).writeTo(monday);

    verify(monday);
  }

  @Test
  void anotherClusterReplacesNoBackup() throws IOException {
    source.founder = 2;
    assertNotReplaced("group 0 is from another cluster");
    source.name = "other";
    assertNotReplaced("with the name \"cluster\"");
    source = new Source(directory.resolve("emptied"));
    assertNotReplaced("the cluster is only at 0");
  }

  private void assertNotReplaced(String reason) throws IOException {
    BackupManifest before = BackupManifest.read(monday);
    IOException refused =
        assertThrows(IOException.class, () -> ClusterBackup.of(source).writeTo(monday));
    assertTrue(refused.getMessage().contains(reason), refused::getMessage);
    assertEquals(before, BackupManifest.read(monday));
    verify(monday);
  }
}
