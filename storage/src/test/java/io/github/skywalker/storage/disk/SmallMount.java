package io.github.skywalker.storage.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/**
 * A small file system that a test can fill. A test that needs it is skipped, with a message, if the
 * process may not mount file systems.
 */
public final class SmallMount implements Closeable {

  private final Path directory;

  private SmallMount(Path directory) {
    this.directory = directory;
  }

  /** Mounts a file system in memory at an existing directory. */
  public static SmallMount at(Path directory, int mebibytes) throws IOException {
    String refused =
        run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", directory.toString());
    Assumptions.assumeTrue(
        refused == null, "A small file system cannot be mounted here: " + refused);
    return new SmallMount(directory);
  }

  /** Makes the file system read-only or writable. */
  public void readOnly(boolean now) throws IOException {
    String refused = run("mount", "-o", "remount," + (now ? "ro" : "rw"), directory.toString());
    if (refused != null) {
      throw new IOException(refused);
    }
  }

  /**
   * Fills the file system except for this number of bytes. Returns a file that can be deleted to
   * free the space.
   */
  public Path fill(long bytesLeft) throws IOException {
    return fill(directory, bytesLeft);
  }

  /** Like {@link #fill(long)}, for a file system that another process has mounted. */
  public static Path fill(Path directory, long bytesLeft) throws IOException {
    Path filler = directory.resolve("filler");
    byte[] piece = new byte[64 << 10];
    try (var out = Files.newOutputStream(filler)) {
      long left = Files.getFileStore(directory).getUsableSpace() - bytesLeft;
      while (left > 0) {
        int length = (int) Math.min(left, piece.length);
        out.write(piece, 0, length);
        left -= length;
      }
    }
    return filler;
  }

  /** Runs a command. Returns its error message; null if it succeeds. */
  private static String run(String... command) throws IOException {
    Process process;
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      return e.getMessage();
    }
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return Arrays.toString(command) + " does not end";
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
    return process.exitValue() == 0 ? null : said.strip();
  }

  @Override
  public void close() throws IOException {
    String refused = run("umount", directory.toString());
    if (refused != null) {
      throw new IOException(refused);
    }
  }
}
