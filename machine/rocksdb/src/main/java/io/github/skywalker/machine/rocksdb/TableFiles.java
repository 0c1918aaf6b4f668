package io.github.skywalker.machine.rocksdb;

import com.google.common.io.ByteStreams;
import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
   * Verifies a new checkpoint, except for the tables that it shares with an earlier one. The
   * library has the checksums of those, and verifies them in the background.
   */
  static void verifyNew(Path checkpoint, Options options) throws IOException {
    try (NativePath source = NativePath.of(checkpoint)) {
      RocksDB.openReadOnly(options, source.toString()).close();
      for (Path file : MoreFiles.listFiles(checkpoint)) {
        if (isTable(file.toString()) && !isInEarlierCheckpoint(file)) {
          try (SstFileReader table = new SstFileReader(options)) {
            table.open(source + "/" + file.getFileName());
            table.verifyChecksum();
          }
        }
      }
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }

  private static boolean isInEarlierCheckpoint(Path table) throws IOException {
    return table.getFileSystem().supportedFileAttributeViews().contains("unix")
        && (Integer) Files.getAttribute(table, "unix:nlink") > NAMES_OF_NEW_TABLE;
  }
}
