package io.github.skywalker.machine.tables;

import com.google.common.io.MoreFiles;
import io.github.skywalker.util.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The checkpoint of a {@link MemoryStore}: the number of its format, the entries in ascending
 * order, an empty key, and the {@link Digest}. Each key and each value begins with its length.
 */
final class EntryFile {
  private static final String NAME = "tables";
  private static final int FORMAT = 1;

  private static final int PAGE_ENTRIES = 1024;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] END = {(byte) 0xFF};

  private EntryFile() {}

  /** Creates the directory for the states of new groups, or checks that it is empty. */
  static void requireEmpty(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      PrivateFiles.createDirectories(directory);
    } else if (!MoreFiles.listFiles(directory).isEmpty()) {
      throw new IOException(directory + " is not empty. Delete its files, or name a new directory");
    }
    PrivateFiles.restrict(directory);
  }

  /** Creates the directory for the state of a new shard. */
  static Path createShard(Path directory, int index, int count) throws IOException {
    return Files.createDirectory(directory.resolve("shard-" + index + "-of-" + count));
  }

  static void write(EntryTree tree, byte[] digest, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    try (DataOutputStream out =
        new DataOutputStream(
            new BufferedOutputStream(
                Files.newOutputStream(Files.createFile(file, PrivateFiles.forFile(file))),
                BUFFER_BYTES))) {
      out.writeInt(FORMAT);
      List<Entry> page = tree.page(new byte[0], END, false, PAGE_ENTRIES);
      while (!page.isEmpty()) {
        for (Entry entry : page) {
          writeBytes(out, entry.key());
          writeBytes(out, entry.value());
        }
        page = tree.page(Layout.after(page.get(page.size() - 1).key()), END, false, PAGE_ENTRIES);
      }
      writeBytes(out, new byte[0]);
      writeBytes(out, digest);
    }
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** Whether a checkpoint was written by a machine in memory. */
  static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  /** Passes on all entries of a checkpoint. Returns their digest, which it has verified. */
  static Digest read(Path directory, Consumer<Entry> entries) throws IOException {
    Path file = directory.resolve(NAME);
    if (!isIn(directory)) {
      throw new IOException(
          "The checkpoint "
              + directory
              + " has no tables of a machine in memory. If a RocksTableMachine has written it, run"
              + " this replica on RocksDB too; otherwise start the node with the machine that"
              + " wrote it");
    }
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
      int format = in.readInt();
      if (format != FORMAT) {
        throw new IOException(
            file + " has the format " + format + "; start the node with the release that wrote it");
      }
      Digest digest = new Digest();
      for (byte[] key = readBytes(in, file); key.length > 0; key = readBytes(in, file)) {
        byte[] value = readBytes(in, file);
        if (Layout.isInDigest(key)) {
          digest.change(key, null, value);
        }
        entries.accept(new Entry(key, value));
      }
      if (!Arrays.equals(digest.toBytes(), readBytes(in, file))) {
        throw new IOException(file + " is damaged: its rows do not match its digest");
      }
      return digest;
    } catch (EOFException cut) {
      throw new IOException(file + " is damaged: its end is missing", cut);
    }
  }

  private static byte[] readBytes(DataInputStream in, Path file) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > Transaction.MAX_BYTES) {
      throw new IOException(file + " is damaged: it has an entry of " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
