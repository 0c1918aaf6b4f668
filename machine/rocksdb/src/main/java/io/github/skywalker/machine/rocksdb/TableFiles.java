package io.github.skywalker.machine.rocksdb;

import com.google.common.io.ByteStreams;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Ints;
import io.github.skywalker.api.Checkpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Duplicates and verifies the files of a database. RocksDB never changes a table, so tables are
 * linked. The other files are small, and are copied. Thread: any.
 */
final class TableFiles {
  /** The names of a new table: in the database, in the captured files, and in the checkpoint. */
  private static final int NAMES_OF_NEW_TABLE = 3;

  /**
   * New tables up to this total size are verified at once, while the log can still replace them.
   */
  private static final long EARLY_CHECK_BYTES = 16 << 20;

  /** The file name and the size of a table. */
  record Table(String name, long bytes) {}

  private TableFiles() {}

  static boolean isTable(String name) {
    return name.endsWith(".sst");
  }

  /**
   * Creates a directory with the flushed state of an open database. The class {@code Checkpoint} of
   * RocksDB would wait for compactions, which may need the space that the last checkpoint holds.
   */
  static void capture(RocksDB db, Path directory, Path to) throws IOException, RocksDBException {
    Files.createDirectory(to);
    db.disableFileDeletions();
    try {
      RocksDB.LiveFiles live = db.getLiveFiles(false);
      for (String withSlash : live.files) {
        String name = withSlash.substring(1);
        if (isTable(name)) {
          Checkpoint.link(directory.resolve(name), to.resolve(name));
        } else if (name.startsWith("MANIFEST-")) {
          try (InputStream growing = Files.newInputStream(directory.resolve(name))) {
            Files.copy(ByteStreams.limit(growing, live.manifestFileSize), to.resolve(name));
          }
          Files.writeString(to.resolve("CURRENT"), name + "\n");
        }
      }
    } catch (NoSuchFileException missing) {
      throw new DamageException("its file " + missing.getFile() + " is missing");
    } finally {
      db.enableFileDeletions();
    }
  }

  /** Checks that all tables of an open database exist. Returns those that a checkpoint shares. */
  static List<Table> requireAll(RocksDB db, Path directory) throws IOException, RocksDBException {
    db.disableFileDeletions(); // A compaction may be running.
    try {
      List<Path> tables = new ArrayList<>();
      for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
        Path file = directory.resolve(table.fileName().substring(1));
        if (Files.notExists(file)) {
          throw new DamageException("its file " + file + " is missing");
        }
        tables.add(file);
      }
      return shared(tables);
    } finally {
      db.enableFileDeletions();
    }
  }

  /** Returns the tables among some files that have a further name. */
  static List<Table> shared(List<Path> files) throws IOException {
    List<Table> tables = new ArrayList<>();
    for (Path file : files) {
      if (isTable(file.toString()) && countNames(file) > 1) {
        tables.add(new Table(file.getFileName().toString(), Files.size(file)));
      }
    }
    return tables;
  }

  /** Duplicates the files of a directory in another one, and syncs the copies. */
  static void share(Path from, Path to) throws IOException {
    for (Path file : MoreFiles.listFiles(from)) {
      String name = file.getFileName().toString();
      if (isTable(name)) {
        Checkpoint.link(file, to.resolve(name));
        continue;
      }
      try (FileChannel in = FileChannel.open(file);
          FileChannel out =
              FileChannel.open(
                  to.resolve(name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        ByteStreams.copy(in, out);
        out.force(true);
      }
    }
  }

  /**
   * Verifies a new checkpoint, and returns the checksums that RocksDB has stored for its linked
   * tables. The library verifies those tables in the background, and also those of an earlier
   * checkpoint.
   */
  static Map<String, Integer> verifyNew(Path checkpoint, Options options) throws IOException {
    Map<String, Integer> checksums = new HashMap<>();
    long spareBytes = EARLY_CHECK_BYTES;
    try (NativePath source = NativePath.of(checkpoint);
        RocksDB copy = openReadOnly(checkpoint, source, options)) {
      for (LiveFileMetaData table : copy.getLiveFilesMetaData()) {
        String name = table.fileName().substring(1);
        int names = countNames(checkpoint.resolve(name));
        boolean isKnown = names > 1 && table.fileChecksum().length == Integer.BYTES;
        if (isKnown) {
          checksums.put(name, Ints.fromByteArray(table.fileChecksum()));
        }
        if (names <= NAMES_OF_NEW_TABLE && (!isKnown || table.size() <= spareBytes)) {
          spareBytes -= table.size();
          try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(source + "/" + name);
            reader.verifyChecksum();
          }
        }
      }
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
    return checksums;
  }

  /**
   * Verifies all bytes of the tables in an imported checkpoint, also those that no scan reads. A
   * manifest whose end is missing would look like that of an older state.
   */
  static void verifyAll(Path checkpoint, Options options) throws IOException {
    try (NativePath source = NativePath.of(checkpoint);
        RocksDB copy = openReadOnly(checkpoint, source, options)) {
      List<LiveFileMetaData> listed = copy.getLiveFilesMetaData();
      for (LiveFileMetaData table : listed) {
        Path file = checkpoint.resolve(table.fileName().substring(1));
        if (table.fileChecksum().length != Integer.BYTES) {
          try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(source + table.fileName());
            reader.verifyChecksum();
          }
        } else if (Ints.fromByteArray(table.fileChecksum()) != crc32cOf(file)) {
          throw new IOException(file.getFileName() + " is damaged: it has a wrong checksum");
        }
      }
      long tables =
          MoreFiles.listFiles(checkpoint).stream().filter(file -> isTable(file.toString())).count();
      if (listed.size() != tables) {
        throw new IOException(
            "The MANIFEST of the state does not list all its tables, so it is damaged or"
                + " incomplete");
      }
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }

  private static int crc32cOf(Path file) throws IOException {
    try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
      var _ = in.transferTo(OutputStream.nullOutputStream());
      return (int) in.getChecksum().getValue();
    }
  }

  private static RocksDB openReadOnly(Path directory, NativePath path, Options options)
      throws IOException {
    try {
      return RocksDB.openReadOnly(options, path.toString());
    } catch (RocksDBException failure) {
      throw DamageCheck.ofOpening(failure, directory, path, options);
    }
  }

  /** Returns 1 if the file system does not tell the number of links. */
  private static int countNames(Path table) throws IOException {
    return table.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? (Integer) Files.getAttribute(table, "unix:nlink")
        : 1;
  }
}
