package io.github.skywalker.storage.node;

import static io.github.skywalker.storage.node.NodeDirectory.NEWEST_FORMAT;
import static io.github.skywalker.storage.node.NodeDirectory.OLDEST_FORMAT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Invariant;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests the data directory of a node on a simulated disk. */
class NodeDirectoryTest {

  private static final Path DIRECTORY = Path.of("/data/node-1").toAbsolutePath();
  private static final Path META = DIRECTORY.resolve(NodeDirectory.META);
  private static final byte[] FRESH = "fresh".getBytes(US_ASCII);

  private final CrashDisk disk = new CrashDisk(1);

  @Test
  void theBootCountIsDurableWhenTheDirectoryIsOpen() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      CrashDisk each = new CrashDisk(seed);
      for (int boot = 1; boot <= 5; boot++) {
        NodeDirectory opened = NodeDirectory.open(each, DIRECTORY, "c", 1, FRESH);
        assertEquals(boot, opened.bootCount());
        assertArrayEquals(FRESH, opened.dataId());
        if (seed % 2 == 0) {
          each.kill();
        }
        each.crash();
      }
    }
  }

  @Test
  void aCrashAtAnyStepOfOpeningLeavesADirectoryThatOpens() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      CrashDisk each = new CrashDisk(seed);
      int[] left = {seed % 20};
      long boots = 0;
      for (int attempt = 0; attempt < 4; attempt++) {
        each.setFaults((operation, file) -> left[0]-- <= 0 ? new IOException("cut") : null);
        try {
          boots = NodeDirectory.open(each, DIRECTORY, "c", 1, FRESH).bootCount();
        } catch (IOException e) {
          assertEquals("cut", Throwables.getRootCause(e).getMessage());
        }
        each.crash();
        left[0] = (seed + attempt * 7) % 20;
      }
      each.setFaults((operation, file) -> null);
      NodeDirectory opened = open(each);
      assertTrue(opened.bootCount() > boots);
      assertFalse(opened.isFormatConfirmed(), "seed " + seed);
    }
  }

  @Test
  void aCreatedDirectoryBeginsWithItsBootCountItsPeersAndTheNewestFormat() throws IOException {
    byte[] dataId = "made".getBytes(US_ASCII);
    byte[] peer = "peer".getBytes(US_ASCII);
    disk.createDirectories(DIRECTORY);
    NodeDirectory.create(disk, DIRECTORY, "c", 1, dataId, 7, Map.of(2, peer));
    NodeDirectory opened = open(disk);
    assertArrayEquals(dataId, opened.dataId());
    assertEquals(8, opened.bootCount());
    assertEquals(new PeerRecord(peer, 0, 0), opened.peer(2));
    assertEquals(List.of(opened.start()), opened.starts());
    assertEquals(NodeDirectory.NEWEST_FORMAT, opened.finalizedFormat());
    assertTrue(opened.hasLog());
  }

  @Test
  void theDataIdIsMadeOnce() throws IOException {
    open(disk).close();
    NodeDirectory again = NodeDirectory.open(disk, DIRECTORY, "c", 1, "other".getBytes(US_ASCII));
    assertArrayEquals(FRESH, again.dataId());
  }

  @Test
  void aSecondProcessIsRefused() throws IOException {
    NodeDirectory first = open(disk);
    IOException e = assertThrows(IOException.class, () -> open(disk));
    assertTrue(e.getMessage().contains("lock"), e.getMessage());
    first.close();
    assertEquals(2, open(disk).bootCount());
  }

  @Test
  void aRefusedDirectoryIsNotLocked() throws IOException {
    open(disk).close();
    assertThrows(DamagedException.class, () -> NodeDirectory.open(disk, DIRECTORY, "c", 2, FRESH));
    assertEquals(2, open(disk).bootCount());
  }

  @Test
  void theDirectoryOfAnotherNodeOrClusterIsRefused() throws IOException {
    open(disk).close();
    DamagedException node =
        assertThrows(
            DamagedException.class, () -> NodeDirectory.open(disk, DIRECTORY, "c", 2, FRESH));
    assertTrue(node.getMessage().contains("belongs to node 1, not to node 2"), node.getMessage());
    assertTrue(node.getMessage().contains(META.toString()), node.getMessage());
    DamagedException cluster =
        assertThrows(
            DamagedException.class, () -> NodeDirectory.open(disk, DIRECTORY, "d", 1, FRESH));
    assertTrue(cluster.getMessage().contains("cluster \"c\", not to \"d\""), cluster.getMessage());
  }

  @Test
  void aFlippedBitAnywhereInTheFileIsRefused() throws IOException {
    NodeDirectory opened = open(disk);
    opened.notePeers(Map.of(2, new PeerRecord(new byte[] {1, 2}, 3, 4)));
    opened.close();
    int size = read(META).length;
    for (int at = 0; at < size; at++) {
      flip(at);
      DamagedException e = assertThrows(DamagedException.class, () -> open(disk));
      assertTrue(e.getMessage().contains(META + " is damaged"), e.getMessage());
      flip(at);
    }
    assertEquals(2, open(disk).bootCount());
  }

  @Test
  void aTruncatedFileIsRefused() throws IOException {
    open(disk).close();
    byte[] whole = read(META);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = java.util.Arrays.copyOf(whole, length);
      disk.damage(META, bytes -> cut);
      assertThrows(DamagedException.class, () -> open(disk));
    }
  }

  @Test
  void aLogWithoutTheFileIsRefused() throws IOException {
    open(disk).close();
    disk.createDirectories(DIRECTORY.resolve(NodeDirectory.LOG));
    disk.lose(META);
    DamagedException e = assertThrows(DamagedException.class, () -> open(disk));
    assertTrue(e.getMessage().contains("holds log, but no node.meta"), e.getMessage());
    assertFalse(disk.exists(META));
  }

  @Test
  void theDirectoryRemembersThatItHasALog() throws IOException {
    NodeDirectory opened = open(disk);
    assertFalse(opened.hasLog());
    opened.noteLog();
    disk.crash();
    assertTrue(open(disk).hasLog());
  }

  @Test
  void theDataIdOfAPeerNeverChanges() throws IOException {
    NodeDirectory opened = open(disk);
    assertNull(opened.peer(2));
    opened.notePeers(Map.of(2, new PeerRecord(new byte[] {1}, 0, 0)));
    assertThrows(
        Invariant.Breach.class,
        () -> opened.notePeers(Map.of(2, new PeerRecord(new byte[] {2}, 0, 0))));
    disk.crash();
    assertTrue(open(disk).peer(2).hasDataId(new byte[] {1}));
  }

  @Test
  void aPeerIsNotKnownIfItsRecordCannotBeWritten() throws IOException {
    NodeDirectory opened = open(disk);
    disk.setFaults((operation, file) ->
        operation == CrashDisk.Operation.FORCE ? new IOException("broken") : null);
    assertThrows(
        IOException.class, () -> opened.notePeers(Map.of(2, new PeerRecord(new byte[] {1}, 0, 0))));
    assertNull(opened.peer(2));
  }

  @Test
  void aNewDirectoryHasTheFormatOfTheLastReleaseUntilItLearnsAnother() throws IOException {
    NodeDirectory opened = open(disk);
    opened.notePeers(Map.of(2, new PeerRecord(new byte[] {1}, 17, 18)));
    long first = opened.start();
    disk.crash();
    opened = NodeDirectory.open(disk, DIRECTORY, "c", 1, "another start".getBytes(US_ASCII));
    assertEquals(OLDEST_FORMAT, opened.format());
    assertEquals(OLDEST_FORMAT, opened.finalizedFormat());
    assertFalse(opened.isFormatConfirmed());
    assertEquals(List.of(first, opened.start()), opened.starts());
    assertEquals(new PeerRecord(new byte[] {1}, 17, 18), opened.peer(2));

    opened.finalizeFormat(NEWEST_FORMAT);
    opened.useFormat(NEWEST_FORMAT);
    disk.crash();
    opened = open(disk);
    assertEquals(NEWEST_FORMAT, opened.confirmedFormat());
    assertEquals(3, opened.starts().size());
  }

  @Test
  void anOlderDirectoryIsRaisedWhenItOpensAndNotWhenItIsClaimed() throws IOException {
    open(disk).close();
    disk.damage(META, bytes -> sealed(bytes, 7, (byte) 3));

    NodeDirectory.claim(disk, DIRECTORY, "c", 1, FRESH);
    assertThrows(DamagedException.class, () -> NodeDirectory.claim(disk, DIRECTORY, "c", 2, FRESH));
    assertEquals(3, NodeDirectory.stored(disk, DIRECTORY).format());
    assertEquals(1, NodeDirectory.stored(disk, DIRECTORY).bootCount());

    assertFalse(open(disk).isFormatConfirmed());
    disk.crash();
    assertEquals(OLDEST_FORMAT, NodeDirectory.stored(disk, DIRECTORY).format());
  }

  @Test
  void aFormatStaysFinalizedWhileTheNextOneIsPrepared() throws IOException {
    NodeDirectory opened = open(disk);
    opened.finalizeFormat(OLDEST_FORMAT);

    opened.useFormat(NEWEST_FORMAT);
    opened.finalizeFormat(OLDEST_FORMAT);
    disk.crash();

    opened = open(disk);
    assertEquals(NEWEST_FORMAT, opened.format());
    assertEquals(OLDEST_FORMAT, opened.confirmedFormat());
  }

  @Test
  void aDirectoryWithANewerFormatIsRefusedWithAdvice() throws IOException {
    open(disk).close();
    disk.damage(META, bytes -> sealed(bytes, 7, (byte) (NEWEST_FORMAT + 1)));
    DamagedException e = assertThrows(DamagedException.class, () -> open(disk));
    assertTrue(e.getMessage().contains("has format " + (NEWEST_FORMAT + 1)), e.getMessage());
    assertTrue(e.getMessage().contains("formats up to " + NEWEST_FORMAT), e.getMessage());
  }

  /** Returns the bytes with one of them changed, and with a valid checksum. */
  private static byte[] sealed(byte[] bytes, int at, byte to) {
    bytes[at] = to;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - Integer.BYTES);
    ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, (int) crc.getValue());
    return bytes;
  }

  @Test
  void theLongestLeaseIsTheOneThatWasStoredBeforeTheStart() throws IOException {
    NodeDirectory opened = open(disk);
    assertEquals(0, opened.longestLeaseNanos());
    opened.noteLease(5_000);
    assertEquals(0, opened.longestLeaseNanos());
    disk.crash();
    opened = open(disk);
    assertEquals(5_000, opened.longestLeaseNanos());
    opened.noteLease(1_000);
    disk.crash();
    assertEquals(1_000, open(disk).longestLeaseNanos());
  }

  private static NodeDirectory open(CrashDisk disk) throws IOException {
    return NodeDirectory.open(disk, DIRECTORY, "c", 1, FRESH);
  }

  private byte[] read(Path file) throws IOException {
    return DurableFiles.read(disk, file);
  }

  private void flip(int at) throws IOException {
    disk.damage(
        META,
        bytes -> {
          bytes[at] ^= 1;
          return bytes;
        });
  }
}
