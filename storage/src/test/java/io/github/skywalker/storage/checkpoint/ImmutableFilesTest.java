package io.github.skywalker.storage.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checkpoints that share immutable files: their checksums, transfers and verification. */
final class ImmutableFilesTest {

  private static final int MACHINE = 1001;
  private static final String PREFIX = GroupCheckpoints.machinePrefix(MACHINE);

  /** The checkpoints of a node, and the directory of its machine. */
  private static final class Replica {
    final Path files;
    GroupCheckpoints checkpoints;

    Replica(Path data) throws IOException {
      files = Files.createDirectories(data.resolve("machine"));
      checkpoints = GroupCheckpoints.open(new FileDisk(), data, 0);
    }

    void restart() throws IOException {
      checkpoints = GroupCheckpoints.open(new FileDisk(), files.getParent(), 0);
    }

    /** Gives a name to a new file. */
    void create(String name, byte[] content) throws IOException {
      Files.deleteIfExists(files.resolve(name));
      Files.write(files.resolve(name), content);
    }

    void create(String name, String content) throws IOException {
      create(name, content.getBytes(UTF_8));
    }

    /** Changes a file under all its names. */
    void damage(String name, String content) throws IOException {
      Files.writeString(files.resolve(name), content);
    }

    /** Takes a checkpoint with some immutable files and a mutable one. */
    CheckpointManifest take(long instance, String... names) throws IOException {
      Path directory = checkpoints.begin(instance, List.of(MACHINE)).resolve(PREFIX);
      for (String name : names) {
        Files.createLink(directory.resolve(name), files.resolve(name));
      }
      Files.writeString(directory.resolve("mutable"), "123");
      return checkpoints.seal(
          instance, new byte[0], name -> !name.endsWith("mutable"), same -> true);
    }

    Path file(long instance, String name) {
      return checkpoints.directoryOf(instance).resolve(PREFIX + name);
    }
  }

  @TempDir Path directory;

  private Replica sender;
  private Replica receiver;

  /** The files of the machine that were sent, in order. */
  private final List<String> sent = new ArrayList<>();

  @BeforeEach
  void createReplicas() throws IOException {
    sender = new Replica(directory.resolve("sender"));
    receiver = new Replica(directory.resolve("receiver"));
  }

  private StagedCheckpoint offer(CheckpointManifest manifest) throws IOException {
    byte[] bytes = manifest.encode();
    StagedCheckpoint staged =
        StagedCheckpoint.open(
            receiver.checkpoints, manifest.instance(), Checksum.of(bytes), bytes.length);
    staged.write(0, 0, bytes);
    return staged;
  }

  private void sendNextFile(CheckpointManifest manifest, StagedCheckpoint staged)
      throws IOException {
    String name = manifest.files().get(staged.file() - 1).name();
    Path file = sender.checkpoints.directoryOf(manifest.instance()).resolve(name);
    assertTrue(staged.write(staged.file(), 0, Files.readAllBytes(file)));
    if (name.startsWith(PREFIX)) {
      sent.add(name.substring(PREFIX.length()));
    }
  }

  private void transfer(CheckpointManifest manifest) throws IOException {
    StagedCheckpoint staged = offer(manifest);
    do {
      while (!staged.isComplete()) {
        sendNextFile(manifest, staged);
      }
    } while (!staged.seal());
    receiver.checkpoints.verify(manifest);
  }

  private static Item item(CheckpointManifest manifest, String name) {
    return manifest.files().stream()
        .filter(file -> file.name().equals(PREFIX + name))
        .findFirst()
        .orElseThrow();
  }

  private static ImmutableFileScan.@Nullable Damage finish(ImmutableFileScan scan)
      throws IOException {
    while (!scan.isComplete()) {
      scan.step(ByteBuffer.allocate(2));
    }
    return scan.damage();
  }

  @Test
  void aSharedFileKeepsItsChecksumAlsoAfterARestart() throws Exception {
    sender.create("a", "good");
    CheckpointManifest first = sender.take(1, "a");
    sender.damage("a", "evil");
    Replica restarted = new Replica(directory.resolve("sender"));
    CheckpointManifest second = restarted.take(2, "a");
    assertEquals(item(first, "a"), item(second, "a"));
    assertThrows(DamagedException.class, () -> restarted.checkpoints.verify(second));
    assertEquals(3, restarted.checkpoints.copiedBytes());
  }

  @Test
  void aSharedFileKeepsItsChecksumIfTheListIsDamaged() throws Exception {
    sender.create("a", "good");
    CheckpointManifest first = sender.take(1, "a");
    sender.damage("a", "evil");
    Files.writeString(sender.checkpoints.directoryOf(1).resolve(ImmutableFiles.LIST), "?");
    assertEquals(item(first, "a"), item(sender.take(2, "a"), "a"));
  }

  @Test
  void anotherFileWithTheSameNameAndSizeGetsItsOwnChecksum() throws Exception {
    sender.create("a", "one");
    CheckpointManifest first = sender.take(1, "a");
    sender.create("a", "two");
    CheckpointManifest second = sender.take(2, "a");
    assertNotEquals(item(first, "a"), item(second, "a"));
    sender.checkpoints.verify(second);
  }

  @Test
  void aTransferSendsOnlyTheContentThatTheReceiverLacks() throws Exception {
    receiver.create("other name", "shared");
    receiver.take(1, "other name");
    sender.create("a", "new");
    sender.create("b", "shared");
    transfer(sender.take(2, "a", "b"));
    assertEquals(List.of("a", "mutable"), sent);
    assertTrue(Files.isSameFile(receiver.files.resolve("other name"), receiver.file(2, "b")));
  }

  private static byte[] withOwnCrc(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return ByteBuffer.allocate(bytes.length + Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(bytes)
        .putInt(Checksum.of(bytes))
        .array();
  }

  @Test
  void aFileWithTheSameNameSizeAndCrcButOtherContentIsSent() throws Exception {
    receiver.create("a", withOwnCrc("one"));
    sender.create("a", withOwnCrc("two"));
    CheckpointManifest offered = sender.take(2, "a");
    assertEquals(item(offered, "a"), item(receiver.take(1, "a"), "a"));
    transfer(offered);
    assertArrayEquals(withOwnCrc("two"), Files.readAllBytes(receiver.file(2, "a")));
  }

  @Test
  void aDamagedLocalFileIsFetchedAndNotWritten() throws Exception {
    receiver.create("a", "good");
    receiver.take(1, "a");
    receiver.damage("a", "evil");
    sender.create("a", "good");
    transfer(sender.take(2, "a"));
    assertEquals("evil", Files.readString(receiver.files.resolve("a")));
  }

  @Test
  void aTransferThatContinuesDoesNotWriteToALinkedFile() throws Exception {
    receiver.create("b", "shared");
    receiver.take(1, "b");
    sender.create("a", "new");
    sender.create("b", "shared");
    CheckpointManifest offered = sender.take(2, "a", "b");
    StagedCheckpoint interrupted = offer(offered);
    sendNextFile(offered, interrupted);
    receiver.checkpoints.delete(1); // Only the machine and the transfer have the file now.

    transfer(offered);
    assertEquals(List.of("a", "b", "mutable"), sent);
    assertFalse(Files.isSameFile(receiver.files.resolve("b"), receiver.file(2, "b")));
  }

  @Test
  void aScanFollowsItsFilesIntoNewerCheckpoints() throws Exception {
    sender.create("a", "intact");
    sender.create("b", "dropped");
    sender.create("c", "good");
    sender.take(1, "a", "b", "c");
    assertNull(finish(new ImmutableFileScan(sender.checkpoints)));

    ImmutableFileScan scan = new ImmutableFileScan(sender.checkpoints);
    scan.step(ByteBuffer.allocate(2));
    sender.take(2, "a", "c");
    sender.checkpoints.delete(1);
    sender.damage("c", "evil");
    ImmutableFileScan.Damage damage = finish(scan);
    assertNotNull(damage);
    assertEquals(PREFIX + "c", damage.file());
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "restart", "cleaning"})
  void aReceivedCheckpointThatIsNotLoadedHidesNoDamage(String meanwhile) throws Exception {
    receiver.create("own", "good");
    CheckpointManifest first = receiver.take(1, "own");
    sender.create("a", "other");
    transfer(sender.take(2, "a"));
    switch (meanwhile) {
      case "restart" -> receiver.restart();
      case "cleaning" -> receiver.checkpoints.keep(1, _ -> false);
      default -> {}
    }
    receiver.damage("own", "evil");

    assertNotNull(finish(new ImmutableFileScan(receiver.checkpoints)));
    assertEquals(item(first, "own"), item(receiver.take(3, "own"), "own"));
  }

  @Test
  void aScanReadsAReceivedCheckpointOnceItIsLoaded() throws Exception {
    receiver.create("own", "good");
    receiver.take(1, "own");
    sender.create("a", "other");
    transfer(sender.take(2, "a"));
    receiver.checkpoints.loading(2);
    receiver.restart();
    receiver.damage("own", "evil");
    assertNull(finish(new ImmutableFileScan(receiver.checkpoints)));

    Files.writeString(receiver.file(2, "a"), "wrong");
    assertNotNull(finish(new ImmutableFileScan(receiver.checkpoints)));
  }

  @Test
  void aCheckpointOfTheSameInstanceFreesDeletedFilesDuringAScan() throws Exception {
    sender.create("a", "stays");
    sender.create("b", "deleted");
    sender.take(1, "a", "b");
    ImmutableFileScan scan = new ImmutableFileScan(sender.checkpoints);
    scan.step(ByteBuffer.allocate(2));
    Files.delete(sender.files.resolve("b"));

    sender.take(1, "a");

    assertFalse(Files.exists(sender.file(1, "b")));
    assertEquals(List.of("checkpoint-1"), new FileDisk().list(sender.checkpoints.directory()));
    assertNull(finish(scan));
  }

  @Test
  void aCrashDuringAReplacementLeavesTheOldCheckpointOrTheNewOne() throws Exception {
    Path data = Path.of("/data").toAbsolutePath();
    CrashDisk disk = new CrashDisk(1);
    GroupCheckpoints place = GroupCheckpoints.open(disk, data, 0);
    List<CrashDisk> moments = new ArrayList<>();
    for (byte content = 1; content <= 2; content++) {
      DurableFiles.write(disk, place.begin(1, List.of()).resolve("file"), new byte[] {content});
      place.seal(1, new byte[] {content}, name -> true, same -> true);
      disk.setFaults((operation, file) -> {
        moments.add(disk.copy(1));
        moments.add(disk.durableCopy(1));
        return null;
      });
    }

    Set<Byte> found = new HashSet<>();
    for (CrashDisk moment : moments) {

      GroupCheckpoints opened = GroupCheckpoints.open(moment, data, 0);
      opened.verify(opened.manifest(1));
      found.add(opened.manifest(1).state()[0]);
      assertEquals(List.of("checkpoint-1"), moment.list(opened.directory()));
    }
    assertEquals(2, found.size());
  }

  @Test
  void aDeclaredChecksumShowsEarlierDamageAndTheFileIsSentOnce() throws Exception {
    sender.create("a", "evil");
    Files.createLink(
        sender.checkpoints.begin(1, List.of(MACHINE)).resolve(PREFIX + "a"),
        sender.files.resolve("a"));
    CheckpointManifest first =
        sender.checkpoints.seal(
            1,
            new byte[0],
            new DeclaredFiles() {
              @Override
              public boolean isImmutable(String name) {
                return true;
              }

              @Override
              public OptionalInt crc32c(String name) {
                return OptionalInt.of(Checksum.of("good".getBytes(UTF_8)));
              }
            });
    assertNotNull(finish(new ImmutableFileScan(sender.checkpoints)));

    sender.damage("a", "good");
    transfer(first);
    transfer(sender.take(2, "a"));

    assertEquals(List.of("a", "mutable"), sent);
  }
}
