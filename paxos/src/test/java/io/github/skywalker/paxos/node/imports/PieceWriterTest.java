package io.github.skywalker.paxos.node.imports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PieceWriterTest {
  private static final ByteString OTHER = ByteString.copyFromUtf8("other bytes");

  @TempDir Path directory;
  private final byte[] large = new byte[600_000];
  private final PieceWriter writer = new PieceWriter();
  private ImportedFiles source;
  private StagedState state;
  private long readBytes;

  @BeforeEach
  void writeSource() throws IOException {
    new Random(1).nextBytes(large);
    Path files = Files.createDirectory(directory.resolve("source"));
    Files.write(files.resolve("a"), large);
    Files.createFile(files.resolve("b"));
    source = ImportedFiles.read(new FileDisk(), files, bytes -> {});
    state = new StagedState(new FileDisk(), directory.resolve("state"));
  }

  private void send(int pieceBytes) throws IOException {
    for (int at = 0; at < large.length; at += pieceBytes) {
      int bytes = Math.min(pieceBytes, large.length - at);
      writer.write(state, "a", at, ByteString.copyFrom(large, at, bytes));
    }
    writer.write(state, "b", 0, ByteString.EMPTY);
  }

  private void verify() throws IOException {
    assertEquals(
        source.files(), writer.verify(state, source.fingerprint(), bytes -> readBytes += bytes));
  }

  private void assertRefused() {
    assertThrows(IOException.class, this::verify);
    assertFalse(Files.exists(state.files()));
  }

  @Test
  void piecesOfAnySizeInOneSequenceAreNotReadAgain() throws IOException {
    for (int pieceBytes : new int[] {70_001, 256 << 10, 1 << 20}) {
      send(pieceBytes);
      verify();
    }
    assertEquals(0, readBytes);
  }

  @Test
  void theFilesOfTwoCallersAreReadAgain() throws IOException {
    send(100_000);
    writer.write(state, "a", 5, ByteString.copyFrom(large, 5, 10));
    verify();
    assertEquals(large.length, readBytes);
  }

  @Test
  void aSourceThatChangesIsRefused() throws IOException {
    large[400_000]++;
    send(100_000);
    assertRefused();
  }

  @Test
  void bytesThatAnotherCallerHasReplacedAreRefused() throws IOException {
    for (int offset : new int[] {0, 5}) {
      send(100_000);
      writer.write(state, "a", offset, OTHER);
      assertRefused();
    }
  }

  @Test
  void furtherBytesOrFilesOfAnEarlierCallAreRefused() throws IOException {
    for (String file : new String[] {"b", "c"}) {
      state.write(file, 0, OTHER);
      send(100_000);
      assertRefused();
    }
  }

  @Test
  void aFailedSyncDeletesTheCopy() throws IOException {
    Queue<Runnable> syncs = new ArrayDeque<>();
    BackgroundSync sync = new BackgroundSync(syncs::add);
    send(100_000);
    sync.start(state, "missing/file");
    assertFalse(sync.ended().isDone());
    syncs.remove().run();
    assertTrue(sync.ended().isDone());

    assertThrows(IOException.class, sync::check);
    sync.check();
    assertRefused();
  }
}
