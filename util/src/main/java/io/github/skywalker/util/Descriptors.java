package io.github.skywalker.util;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Recognizes errors that are caused by a lack of file descriptors. Such an error seems to concern
 * the file or address that could not be opened, and its text depends on the user's language.
 */
public final class Descriptors {

  private static final String LIMIT_LINE = "Max open files";

  private static final String TABLE_LINE = "FDSize:";
  private static final String LIMIT = limit();

  private static final OptionalInt KNOWN_LIMIT =
      LIMIT.matches("\\d{1,9} ")
          ? OptionalInt.of(Integer.parseInt(LIMIT.strip()))
          : OptionalInt.empty();

  /** A failed call may have needed several descriptors, and others may have been closed since. */
  private static final int FEW = 16;

  private Descriptors() {}

  /**
   * Reads the limit on open files. Call it early, because reading the limit needs a file
   * descriptor.
   */
  public static void readLimit() {
    // The limit is read when this class is initialized.
  }

  /** Returns the limit on the open files of this process; empty if it is unknown. */
  public static OptionalInt knownLimit() {
    return KNOWN_LIMIT;
  }

  /**
   * Returns whether this process has more than a part of its limit open; false if that is unknown.
   */
  public static boolean areUsedAbove(double part) {
    OptionalInt limit = knownLimit();
    if (limit.isEmpty()) {
      return false;
    }
    double most = part * limit.getAsInt();
    try {
      if (tableSize() <= most) {
        return false; // Saves the count, which takes time for each file.
      }
      try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
        return open.count() > most;
      }
    } catch (IOException | UncheckedIOException unknown) {
      return areExhausted();
    }
  }

  /** Returns the size of the table of descriptors, which is at least their number. */
  private static long tableSize() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/status"), ISO_8859_1)) {
      if (line.startsWith(TABLE_LINE)) {
        return Long.parseLong(line.substring(TABLE_LINE.length()).strip());
      }
    }
    return Long.MAX_VALUE;
  }

  private static String limit() {
    Path limits = Path.of("/proc/self/limits");
    try {
      List<String> lines = Files.exists(limits) ? Files.readAllLines(limits) : List.of();
      for (String line : lines) {
        if (line.startsWith(LIMIT_LINE)) {
          return line.substring(LIMIT_LINE.length()).strip().split("\\s+", -1)[0] + " ";
        }
      }
      return "";
    } catch (IOException unknown) {
      return "";
    }
  }

  /**
   * Returns the exception to throw if a file or socket could not be opened.
   *
   * @param what the file or socket, for the message
   * @return {@code error}, or an exception that names the limit if the process has no descriptors
   *     left
   */
  public static IOException explain(Object what, IOException error) {
    if (error instanceof NoDescriptorException || namesItsCause(error) || !areExhausted()) {
      return error;
    }
    return new NoDescriptorException(
        what
            + " cannot be opened: the process has reached its limit of "
            + LIMIT
            + "open files and connections. Raise the limit (ulimit -Hn, or LimitNOFILE in the"
            + " systemd unit), and check that the program closes its files",
        error);
  }

  private static boolean namesItsCause(IOException error) {
    return error instanceof FileSystemException && error.getClass() != FileSystemException.class;
  }

  /** Returns whether the process can open at most a few further files. Call it after an error. */
  public static boolean areExhausted() {
    try {
      hold(FEW);
      return false;
    } catch (AccessDeniedException | NoSuchFileException otherCause) {
      return false; // Windows opens no directory as a file, and a sandbox may hide the root.
    } catch (IOException none) {
      return true;
    }
  }

  @SuppressWarnings("try") // The channels are only held.
  private static void hold(int count) throws IOException {
    if (count > 0) {
      try (Channel held = Files.newByteChannel(Path.of("/"))) {
        hold(count - 1);
      }
    }
  }
}
