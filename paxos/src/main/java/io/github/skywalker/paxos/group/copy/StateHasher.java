package io.github.skywalker.paxos.group.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Computes {@link ImportedFiles} from the contents of files, one file after the other. The sizes of
 * the pieces do not change the result. Not thread-safe.
 */
public final class StateHasher {
  /** A part of the definition of the fingerprint. */
  private static final int BLOCK_BYTES = 256 << 10;

  private final Hasher all = Hashing.sha256().newHasher();
  private final List<Item> files = new ArrayList<>();
  private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
  private final CRC32C crc = new CRC32C();
  private long hashedBytes;

  /** Returns the number of bytes that the present file has so far. */
  public long size() {
    return hashedBytes + block.position();
  }

  /** Appends a piece to the present file. */
  public void add(ByteString piece) {
    for (int at = 0; at < piece.size(); ) {
      int end = Math.min(piece.size(), at + block.remaining());
      piece.substring(at, end).copyTo(block);
      at = end;
      if (!block.hasRemaining()) {
        hashBlock();
      }
    }
  }

  /** Appends the rest of a stored file to the present one. */
  void add(Disk.DiskFile file, ImportedFiles.Listener listener) throws IOException {
    for (int bytes; (bytes = file.read(block, size())) > 0; ) {
      if (!block.hasRemaining()) {
        hashBlock();
      }
      listener.onRead(bytes);
    }
  }

  private void hashBlock() {
    int bytes = block.position();
    crc.update(block.array(), 0, bytes);
    all.putLong(Hashing.farmHashFingerprint64().hashBytes(block.array(), 0, bytes).asLong());
    hashedBytes += bytes;
    block.clear();
  }

  /** Ends the present file, and begins the next one. */
  public void endFile(String name) {
    if (block.position() > 0) {
      hashBlock();
    }
    all.putString(name, UTF_8).putInt(name.length()).putLong(hashedBytes);
    files.add(new Item(name, hashedBytes, (int) crc.getValue()));
    crc.reset();
    hashedBytes = 0;
  }

  /** Returns the files that have ended. It must be the last call. */
  public ImportedFiles finish() {
    return new ImportedFiles(List.copyOf(files), ByteString.copyFrom(all.hash().asBytes()));
  }
}
