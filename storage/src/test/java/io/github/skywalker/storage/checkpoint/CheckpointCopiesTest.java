package io.github.skywalker.storage.checkpoint;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.checkpoint.SmallCheckpoints.Unsealed;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small checkpoints share their syncs, and outlast each crash. Rule C21. */
final class CheckpointCopiesTest {
  private static final Path DATA = Path.of("/data").toAbsolutePath();
  private static final Path FILE = DATA.resolve(CheckpointCopies.FILE);
  private static final String STATE = "machine-1/state";

  private CrashDisk crashDisk = new CrashDisk(0);
  private Disk disk = crashDisk;
  private Path data = DATA;
  private CheckpointCopies copies = CheckpointCopies.none(disk, DATA);
  private final Map<Integer, GroupCheckpoints> groups = new HashMap<>();

  /** For each group, the instance up to which its log may be deleted; -1 after a removal. */
  private final Map<Integer, Long> covered = new HashMap<>();

  private int stateBytes = 700;
  private int operations;

  @BeforeEach
  void create() throws IOException {
    create(0);
  }

  private void create(long seed) throws IOException {
    crashDisk = new CrashDisk(seed);
    disk = crashDisk;
    covered.clear();
    DurableFiles.createDirectories(disk, DATA);
    start();
  }

  private void start() throws IOException {
    groups.clear();
    copies = CheckpointCopies.open(disk, data, Labels.NONE);
  }

  private GroupCheckpoints group(int id) throws IOException {
    GroupCheckpoints group = groups.get(id);
    if (group == null) {
      group = copies.checkpointsOf(id);
      groups.put(id, group);
    }
    return group;
  }

  private byte[] state(int group, long instance) {
    byte[] bytes = new byte[stateBytes];
    Arrays.fill(bytes, (byte) (16L * group + instance));
    return bytes;
  }

  private void writeState(Path taking, byte[] state) throws IOException {
    try (Disk.DiskFile file = disk.open(taking.resolve(STATE))) {
      file.write(ByteBuffer.wrap(state), 0);
    }
  }

  private @Nullable Unsealed queue(int id, long instance, DeclaredFiles declared)
      throws IOException {
    writeState(group(id).small().begin(instance, List.of(1)), state(id, instance));
    return group(id).small().queue(instance, new byte[] {1}, declared);
  }

  private void takeTogether(long instance, int... ids) throws IOException {
    List<Unsealed> queued = new ArrayList<>();
    for (int id : ids) {
      queued.add(requireNonNull(queue(id, instance, name -> false)));
    }
    for (int i = 0; i < ids.length; i++) {
      queued.get(i).seal();
      covered.put(ids[i], instance);
      group(ids[i]).keep(1, each -> false);
    }
  }

  private void takeAlone(long instance, int id) throws IOException {
    writeState(group(id).begin(instance, List.of(1)), state(id, instance));
    group(id).seal(instance, new byte[] {1});
    covered.put(id, instance);
    group(id).keep(1, each -> false);
  }

  private void remove(int id) throws IOException {
    covered.remove(id);
    group(id).deleteAll();
    covered.put(id, -1L);
  }

  private void assertCovered(String when) throws IOException {
    for (Map.Entry<Integer, Long> each : covered.entrySet()) {
      GroupCheckpoints group = group(each.getKey());
      if (each.getValue() < 0) {
        assertFalse(group.hasFiles(), when);
        continue;
      }
      assertTrue(group.newest() >= each.getValue(), when + ": " + each);
      for (long instance : group.instances()) {
        group.verify(group.manifest(instance));
        assertArrayEquals(
            state(each.getKey(), instance),
            DurableFiles.read(disk, group.directoryOf(instance).resolve(STATE)),
            when);
      }
    }
  }

  private interface Steps {
    void run() throws IOException;
  }

  /** Returns whether the steps have ended before the operation with this number. */
  private boolean runUntil(int operation, Steps steps) {
    operations = 0;
    crashDisk.setFaults((kind, file) -> operations++ < operation ? null : new IOException("cut"));
    try {
      steps.run();
    } catch (IOException cut) {
      assertTrue(operations > operation, cut.toString());
    }
    crashDisk.setFaults((kind, file) -> null);
    return operations <= operation;
  }

  private void lifeOfThreeGroups() throws IOException {
    takeAlone(1, 1);
    takeTogether(2, 1, 2, 3);
    takeTogether(3, 1, 2);
    takeAlone(4, 2);
    remove(3);
    takeTogether(5, 1, 2);
  }

  @Test
  void aPowerCutAtEachOperationLosesNoCheckpoint() throws IOException {
    boolean hasEnded = false;
    for (int at = 0; !hasEnded; at++) {
      for (int seed = 0; seed < 3; seed++) {
        create(1000L * at + seed);
        hasEnded = runUntil(at, this::lifeOfThreeGroups);
        crashDisk.crash();
        start();
        assertCovered("operation " + at);
      }
    }
  }

  @Test
  void aCheckpointThatIsFoundAfterAKillOutlastsAPowerCut() throws IOException {
    boolean hasEnded = false;
    for (int at = 0; !hasEnded; at++) {
      create(at);
      hasEnded = runUntil(at, this::lifeOfThreeGroups);
      crashDisk.kill();
      start();
      for (int id = 1; id <= 2; id++) {
        if (group(id).newest() > 0) {
          covered.put(id, group(id).newest());
        }
      }
      crashDisk.crash();
      start();
      assertCovered("operation " + at);
    }
  }

  @Test
  void aPowerCutAtEachOperationOfTheStartLosesNoCheckpoint() throws IOException {
    for (int seed = 0; seed < 4; seed++) {
      boolean hasEnded = false;
      for (int at = 0; !hasEnded; at++) {
        create(seed);
        lifeOfThreeGroups();
        crashDisk.crash();
        hasEnded = runUntil(at, this::start);
        crashDisk.crash();
        start();
        assertCovered("operation " + at);
      }
    }
  }

  @Test
  void outdatedCopiesLeaveTheFileWithAPowerCutAtEachOperation() throws IOException {
    stateBytes = CheckpointCopies.LEAST_OUTDATED_BYTES / 5;
    boolean hasEnded = false;
    for (int at = 0; !hasEnded; at++) {
      create(at);
      takeTogether(1, 2);
      for (int instance = 1; instance <= 5; instance++) {
        takeTogether(instance, 1);
      }
      hasEnded = runUntil(at, () -> takeTogether(6, 1));
      crashDisk.crash();
      start();
      assertCovered("operation " + at);
    }
    assertEquals(2, crashDisk.sizeOf(FILE) / stateBytes);
  }

  @Test
  void theNodeContinuesAfterEachSingleFailure() throws IOException {
    boolean hasEnded = false;
    for (int at = 0; !hasEnded; at++) {
      create(at);
      takeTogether(1, 1, 2, 3);
      int failing = at;
      operations = 0;
      crashDisk.setFaults((kind, file) -> operations++ == failing ? new IOException("EIO") : null);
      try {
        takeTogether(2, 1, 2, 3);
        hasEnded = true;
      } catch (IOException failed) {
        assertTrue(operations > failing, failed.toString());
      }
      crashDisk.setFaults((kind, file) -> null);
      takeTogether(3, 1);
      remove(3);
      crashDisk.crash();
      start();
      assertCovered("operation " + at);
    }
  }

  private List<Path> recordSyncs() {
    List<Path> synced = new ArrayList<>();
    crashDisk.setFaults((kind, file) -> {
      if (kind == Operation.FORCE || kind == Operation.SYNC_DIRECTORY) {
        synced.add(file);
      }
      return null;
    });
    return synced;
  }

  @Test
  void checkpointsThatAreDueTogetherNeedTwoSyncs() throws IOException {
    int[] ids = new int[50];
    Arrays.setAll(ids, i -> i);
    takeTogether(1, ids);
    List<Path> synced = recordSyncs();

    takeTogether(2, ids);

    assertEquals(List.of(FILE, FILE), synced);
  }

  @Test
  void aDeletedCheckpointDoesNotReturn() throws IOException {
    takeTogether(1, 1);
    group(1).delete(1);
    crashDisk.crash();
    start();
    assertEquals(List.of(), group(1).instances());
  }

  @Test
  void aCopyThatWaitsWhileItsGroupIsRemovedIsNotWritten() throws IOException {
    Unsealed waiting = requireNonNull(queue(1, 1, name -> false));
    remove(1);
    takeTogether(1, 2);
    assertThrows(IOException.class, waiting::seal);
    start();
    assertCovered("after the start");
  }

  @Test
  void aReplacedCheckpointDoesNotReturn() throws IOException {
    takeTogether(1, 1);
    writeState(group(1).begin(1, List.of(1)), new byte[] {42});
    group(1).seal(1, new byte[] {1}, name -> false, instance -> true);
    start();
    assertArrayEquals(new byte[] {42}, crashDisk.contentOf(group(1).directoryOf(1).resolve(STATE)));
  }

  @Test
  void aCheckpointThatWasOvertakenIsNotSealed() throws IOException {
    Unsealed overtaken = requireNonNull(queue(1, 1, name -> false));
    takeAlone(2, 1);
    assertThrows(IOException.class, overtaken::seal);
    start();
    assertEquals(List.of(2L), group(1).instances());
  }

  @Test
  void aDamagedFileRestoresNothingAndTheCheckpointsAreSynced() throws IOException {
    stateBytes = 1;
    lifeOfThreeGroups();
    for (long position = crashDisk.sizeOf(FILE) - 1; position >= 0; position -= 7) {
      create(position);
      lifeOfThreeGroups();
      crashDisk.flipBit(FILE, position, 3);
      crashDisk.kill();
      List<Path> synced = recordSyncs();
      start();
      assertFalse(disk.exists(FILE), "byte " + position);
      Path state = group(1).directoryOf(5).resolve(STATE);
      for (Path path = state; path.startsWith(DATA); path = DurableFiles.parent(path)) {
        assertTrue(synced.contains(path), path.toString());
      }
      assertCovered("byte " + position);
    }
  }

  @Test
  void largeOrImmutableFilesAndABackupGetNoCopy() throws IOException {
    assertNull(queue(1, 1, STATE::equals));
    stateBytes = CheckpointCopy.MAX_BYTES;
    assertNull(queue(2, 1, name -> false));
    stateBytes = 1;
    copies = CheckpointCopies.none(disk, DATA);
    assertNull(queue(3, 1, name -> false));
    assertFalse(disk.exists(FILE));

    for (int id = 1; id <= 3; id++) {
      group(id).seal(1, new byte[] {1});
    }
    crashDisk.crash();
    start();
    for (int id = 1; id <= 3; id++) {
      group(id).verify(group(id).manifest(1));
    }
  }

  @Test
  void aStoppedNodeIsReadFromTheCopiesAndNotChanged(@TempDir Path directory) throws IOException {
    disk = new FileDisk();
    data = directory;
    start();
    takeTogether(1, 1, 2);
    DurableFiles.deleteTree(disk, group(1).directory());

    Path restored;
    try (OfflineCheckpoints offline = new OfflineCheckpoints(directory)) {
      assertEquals(Set.of(1, 2), offline.groups());
      restored = offline.of(1).directoryOf(1).resolve(STATE);
      assertArrayEquals(state(1, 1), Files.readAllBytes(restored));
      assertEquals(group(2).directoryOf(1), offline.of(2).directoryOf(1));
    }

    assertFalse(Files.exists(restored));
    assertFalse(Files.exists(group(1).directory()));
  }
}
