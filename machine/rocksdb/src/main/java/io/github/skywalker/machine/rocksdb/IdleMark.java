package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A file with the last instance in the tables of a database, so that a start need not open it. Its
 * checksum also covers the name and the size of RocksDB's manifest. Each flush extends the
 * manifest, and each opening begins a new one, also in a release that does not know this file. Both
 * end its validity. For the same reason it needs no sync.
 */
final class IdleMark {
  static final String FILE = "IDLE-AT";

  private static final Pattern LINE = Pattern.compile("instance=(\\d{1,18}) crc32c=\\d+\n");
  private static final Pattern CURRENT = Pattern.compile("MANIFEST-\\d{1,20}\n");

  private IdleMark() {}

  static void write(Path directory, long instance) throws IOException {
    Files.writeString(directory.resolve(FILE), line(directory, instance), ISO_8859_1);
  }

  /** Returns the instance; nothing if there is no valid mark. */
  static OptionalLong read(Path directory) throws IOException {
    try {
      String text = Files.readString(directory.resolve(FILE), ISO_8859_1);
      Matcher found = LINE.matcher(text);
      long instance = found.matches() ? Long.parseLong(found.group(1)) : 0;
      return text.equals(line(directory, instance))
          ? OptionalLong.of(instance)
          : OptionalLong.empty();
    } catch (NoSuchFileException missing) {
      return OptionalLong.empty(); // The opening finds out whether RocksDB lacks a file too.
    }
  }

  private static String line(Path directory, long instance) throws IOException {
    String current = Files.readString(directory.resolve("CURRENT"), ISO_8859_1);
    long size =
        CURRENT.matcher(current).matches() ? Files.size(directory.resolve(current.strip())) : -1;
    CRC32C checksum = new CRC32C();
    checksum.update((instance + " " + size + " " + current).getBytes(ISO_8859_1));
    return "instance=" + instance + " crc32c=" + checksum.getValue() + "\n";
  }
}
