package io.github.skywalker.paxos.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Backups and targets that cannot be used. Nothing is changed then. */
final class BadBackupTest {

  private static final Member MEMBER = new Member(1, "127.0.0.1", 7001);
  private static final Membership FOUNDING = Membership.founding(List.of(MEMBER));
  private static final GroupImage IMAGE =
      new GroupImage(
          5,
          FOUNDING,
          FOUNDING,
          null,
          Ballot.ZERO,
          new TreeMap<>(),
          0,
          MachineVersions.NONE,
          0,
          false,
          0);

  @TempDir Path directory;
  private Path backup;
  private Path file;

  /** Writes a backup of one group with one file. */
  @BeforeEach
  void write() throws IOException {
    backup = directory.resolve("backup");
    GroupCheckpoints kept = GroupCheckpoints.open(new FileDisk(), backup, 0);
    Path machine = Files.createDirectory(kept.begin(5, List.of()).resolve("machine-1001"));
    Files.writeString(machine.resolve("state"), "content");
    CheckpointManifest manifest = kept.seal(5, IMAGE.encode());
    file = kept.directoryOf(5).resolve("machine-1001/state");
    writeManifest(Checksum.of(manifest.encode()));
  }

  private void writeManifest(int checksum) throws IOException {
    Instant time = Instant.EPOCH;
    BackupManifest.Group group = new BackupManifest.Group(0, 5, time, 1, 7, checksum);
    BackupManifest content =
        new BackupManifest("ab", "former", time, time, List.of(group), new TreeSet<>(), false);
    DurableFiles.write(new FileDisk(), backup.resolve(BackupManifest.FILE), content.encode());
  }

  private void create(String name, Path target) throws IOException {
    try (Restore restore = Restore.fromBackup(backup)) {
      restore.createNode(name, List.of(MEMBER), 1, target);
    }
  }

  private void assertRefused(String expected) throws IOException {
    Path target = directory.resolve("target");
    assertMessage(expected, IOException.class, () -> create("new", target));
    assertFalse(Files.exists(target));
  }

  private static void assertMessage(
      String expected, Class<? extends Exception> type, Executable call) {
    String message = assertThrows(type, call).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void anIntactBackupIsAccepted() throws IOException {
    create("new", directory.resolve("target"));
    assertEquals(
        "content",
        Files.readString(directory.resolve("target/groups/0/checkpoint-5/machine-1001/state")));
  }

  @Test
  void aMissingBackupIsRefused() throws IOException {
    backup = directory.resolve("nothing");
    assertRefused("nothing does not exist");
  }

  @Test
  void anIncompleteBackupIsRefused() throws IOException {
    Files.delete(backup.resolve(BackupManifest.FILE));
    assertRefused("it is not a backup, or the backup is incomplete");
  }

  @Test
  void aMissingFileIsNamed() throws IOException {
    Files.delete(file);
    assertRefused(file + " does not exist");
  }

  @Test
  void aMissingGroupIsNamed() throws IOException {
    try (Stream<Path> paths = Files.walk(backup.resolve("groups"))) {
      for (Path each : paths.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
    assertRefused(Path.of("groups/0/checkpoint-5/manifest") + " does not exist");
  }

  @Test
  void aLinkInPlaceOfAFileIsRefused() throws IOException {
    Path elsewhere = Files.writeString(directory.resolve("elsewhere"), "content");
    Files.delete(file);
    Platform.symbolicLink(file, elsewhere);
    assertRefused("is not a regular file");
  }

  @Test
  void aFlippedBitAnywhereIsRefused() throws IOException {
    for (Path each : List.of(file, backup.resolve(BackupManifest.FILE), manifestOfGroup())) {
      byte[] bytes = Files.readAllBytes(each);
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] ^= 1;
        Files.write(each, bytes);
        assertThrows(IOException.class, () -> create("new", directory.resolve("target")));
        bytes[at] ^= 1;
      }
      Files.write(each, bytes);
    }
    assertFalse(Files.exists(directory.resolve("target")));
    create("new", directory.resolve("target"));
  }

  private Path manifestOfGroup() {
    return backup.resolve("groups/0/checkpoint-5/manifest");
  }

  @Test
  void aGroupOfAnotherBackupIsRefused() throws IOException {
    writeManifest(1);
    assertRefused("checkpoint-5 belongs to another backup");
  }

  @Test
  void aTargetWithContentIsRefusedAndNotChanged() throws IOException {
    Path target = Files.createDirectory(directory.resolve("full"));
    Files.writeString(target.resolve("notes"), "mine");
    assertMessage("is not empty: it contains notes", IOException.class, () -> create("x", target));
    assertMessage(
        "notes is not a directory", IOException.class, () -> create("x", target.resolve("notes")));
    try (Stream<Path> left = Files.list(target)) {
      assertEquals(List.of(target.resolve("notes")), left.toList());
    }
  }

  @Test
  void theNameOfTheFormerClusterIsRefused() {
    assertMessage(
        "needs another name than the former one, \"former\"",
        IllegalArgumentException.class,
        () -> create("former", directory.resolve("target")));
  }

  @Test
  void aFullDiskIsNoticedBeforeAnythingIsCopied() throws IOException {
    SavedGroup huge = new SavedGroup(0, null, FOUNDING, 0, instance -> null, 1L << 60);
    SavedCluster saved =
        new SavedCluster("id", "former", List.of(huge), 0, new TreeSet<>(), List.of());
    Path target = directory.resolve("target");
    assertMessage(
        "of free space",
        IOException.class,
        () ->
            new NodeWriter(
                    saved,
                    false,
                    "new",
                    List.copyOf(FOUNDING.members()),
                    group -> FOUNDING,
                    _ -> {})
                .write(1, target, null));
    assertFalse(Files.exists(target));
  }

  /** A node whose checkpoint can be read once, and claims to have a huge file. */
  private static final class Source implements BackupSource {
    private final List<CheckpointManifest.Item> files;
    private int checkpoints;

    Source(List<CheckpointManifest.Item> files) {
      this.files = files;
    }

    @Override
    public String clusterName() {
      return "former";
    }

    @Override
    public SortedSet<Integer> groups() {
      return new TreeSet<>(List.of(3));
    }

    @Override
    public long checkpoint(int group) {
      checkpoints++;
      return 5;
    }

    @Override
    public byte[] read(int group, long instance, int file, long offset, int length)
        throws IOException {
      if (file == 0) {
        return offset > 0
            ? new byte[0]
            : new CheckpointManifest(group, instance, IMAGE.encode(), files).encode();
      }
      throw new IOException("the checkpoint was deleted");
    }
  }

  @Test
  void aBackupThatFailsLeavesNothing() {
    Path target = directory.resolve("target");
    Source huge = new Source(List.of(new CheckpointManifest.Item("a", 1L << 60, 0)));
    assertMessage(
        "Group 3 cannot be backed up: " + target + " needs",
        IOException.class,
        () -> ClusterBackup.of(huge).writeTo(target));
    assertEquals(1, huge.checkpoints);
    assertFalse(Files.exists(target));

    Source deleted = new Source(List.of(new CheckpointManifest.Item("a", 10, 0)));
    assertMessage(
        "Group 3 cannot be backed up: the checkpoint was deleted",
        IOException.class,
        () -> ClusterBackup.of(deleted).writeTo(target));
    assertEquals(3, deleted.checkpoints, "a newer checkpoint is tried");
    assertFalse(Files.exists(target));
  }
}
