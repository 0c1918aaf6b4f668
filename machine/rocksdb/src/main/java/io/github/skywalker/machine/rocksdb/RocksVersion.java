package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDB;

/**
 * A version of RocksDB, without its patch level. RocksDB reports a file of a later version as
 * corruption. So each database and checkpoint records the newest version that has written to it.
 */
record RocksVersion(int major, int minor) {

  /** The oldest version that the engine accepts. Later ones with its major number work too. */
  static final RocksVersion OLDEST = new RocksVersion(11, 8);

  /** The format of tables that this version reads. Nodes exchange their tables in checkpoints. */
  static final int TABLE_FORMAT = 7;

  /** The file with the newest version that has written to a directory. RocksDB ignores it. */
  static final String FILE = "WRITTEN-BY";

  private static final Pattern LINE = Pattern.compile("rocksdb_version=(\\d{1,4})\\.(\\d{1,4})");

  /** Returns the version of the native library, which must be loaded. */
  static RocksVersion running() {
    RocksDB.Version version = RocksDB.rocksdbVersion();
    return new RocksVersion(version.getMajor(), version.getMinor());
  }

  /** Fails unless the engine can run on this version. */
  void requireSupported() throws IOException {
    if (major != OLDEST.major || minor < OLDEST.minor) {
      throw unsupported("the version " + this);
    }
  }

  static IOException unsupported(String found) {
    return new IOException(
        String.format(
            "This program has %s of org.rocksdb:rocksdbjni, but skywalker-rocksdb needs %s or a"
                + " later version %s. No database was opened. Another dependency, such as Kafka"
                + " Streams, has probably chosen it: declare rocksdbjni in your own build, in the"
                + " version that skywalker-rocksdb names",
            found, OLDEST, OLDEST.major));
  }

  boolean isNewerThan(RocksVersion other) {
    return major != other.major ? major > other.major : minor > other.minor;
  }

  /**
   * Returns the newest version that has written to a directory. RocksDB's own files of options name
   * only the last ones, and checkpoints lack them.
   */
  static RocksVersion writerOf(Path directory) throws IOException {
    RocksVersion newest = new RocksVersion(0, 0);
    for (Path file : MoreFiles.listFiles(directory)) {
      String name = file.getFileName().toString();
      if (name.equals(FILE) || name.matches("OPTIONS-\\d+")) {
        Matcher line = LINE.matcher(Files.readString(file, ISO_8859_1));
        if (line.find()) {
          RocksVersion named =
              new RocksVersion(Integer.parseInt(line.group(1)), Integer.parseInt(line.group(2)));
          newest = named.isNewerThan(newest) ? named : newest;
        }
      }
    }
    return newest;
  }

  /** Records this version as the writer of a directory. */
  void recordIn(Path directory) throws IOException {
    String line = "rocksdb_version=" + this + "\n";
    Path file = directory.resolve(FILE);
    if (Files.notExists(file) || !Files.readString(file, ISO_8859_1).equals(line)) {
      Files.writeString(file, line, ISO_8859_1);
    }
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
