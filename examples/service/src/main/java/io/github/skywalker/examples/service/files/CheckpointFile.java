package io.github.skywalker.examples.service.files;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The file that holds the keys and values of a state machine in a checkpoint. For each key it has
 * the length of the key, the length of the value, the key and the value. The length -1 marks the
 * end. It has no checksum, because the library stores one for each file of a checkpoint.
 */
public final class CheckpointFile {

  private static final String NAME = "entries";
  private static final int END = -1;

  private CheckpointFile() {}

  public static final class Writer implements AutoCloseable {
    private final DataOutputStream out;

    public Writer(Path directory) throws IOException {
      this(Files.newOutputStream(directory.resolve(NAME)));
    }

    public Writer(OutputStream to) {
      out = new DataOutputStream(new BufferedOutputStream(to, 1 << 16));
    }

    public void put(byte[] key, byte[] value) throws IOException {
      out.writeInt(key.length);
      out.writeInt(value.length);
      out.write(key);
      out.write(value);
    }

    /** Writes the end marker. */
    public void end() throws IOException {
      out.writeInt(END);
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  /** A key and its value. */
  public record Pair(byte[] key, byte[] value) {}

  /**
   * Reads the file. Compares each length with the remaining size of the file before it allocates
   * memory.
   */
  public static final class Reader implements AutoCloseable {
    private final DataInputStream in;
    private long left;

    public Reader(Path directory) throws IOException {
      this(Files.size(directory.resolve(NAME)), Files.newInputStream(directory.resolve(NAME)));
    }

    public Reader(long bytes, InputStream from) {
      left = bytes;
      in = new DataInputStream(new BufferedInputStream(from, 1 << 16));
    }

    /**
     * Returns the next pair; null at the end.
     *
     * @throws IOException if reading fails, or the file is incomplete or damaged
     */
    public @Nullable Pair next() throws IOException {
      int length = length();
      if (length == END) {
        require(left == 0);
        return null;
      }
      int valueLength = length();
      require(length >= 0 && valueLength >= 0);
      return new Pair(bytes(length), bytes(valueLength));
    }

    private int length() throws IOException {
      take(Integer.BYTES);
      return in.readInt();
    }

    private byte[] bytes(int length) throws IOException {
      take(length);
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return bytes;
    }

    private void take(int bytes) throws IOException {
      require(bytes <= left);
      left -= bytes;
    }

    private static void require(boolean whole) throws IOException {
      if (!whole) {
        throw new IOException(
            "the file \"" + NAME + "\" of the checkpoint is incomplete or damaged");
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
