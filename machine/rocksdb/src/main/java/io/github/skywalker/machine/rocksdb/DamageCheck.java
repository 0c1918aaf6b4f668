package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Looks at the files of a database after a failure whose status leaves the cause open. RocksDB
 * reports a missing file like any other error of the system. While it opens a database, it also
 * reports a lack of open files or permissions as corruption.
 */
final class DamageCheck {
  private DamageCheck() {}

  /** Like {@link RocksFailure#translate}, and also finds a missing table of an open database. */
  static IOException ofCall(RocksDBException failure, RocksDB db, Path directory) {
    if (hasCode(failure, Status.Code.IOError)
        && isUnexplained(failure)
        && Files.isDirectory(directory)) {
      try {
        var _ = TableFiles.requireAll(db, directory);
      } catch (DamageException missing) {
        missing.initCause(failure);
        return missing;
      } catch (IOException | RocksDBException unknown) {
        failure.addSuppressed(unknown);
      }
    }
    return RocksFailure.translate(failure);
  }

  /** Returns a {@link DamageException} only if one of the files proves the damage. */
  static IOException ofOpening(
      RocksDBException failure, Path directory, NativePath path, Options options) {
    if (isUnexplained(failure) && Files.isDirectory(directory)) {
      try {
        requireManifest(directory);
        if (hasCode(failure, Status.Code.Corruption)) {
          requireTables(directory, path, options);
        }
      } catch (DamageException proof) {
        if (proof.getCause() == null) {
          proof.initCause(failure); // For DatabaseFiles.mayBeTooNew.
        }
        return proof;
      } catch (IOException unknown) {
        failure.addSuppressed(unknown);
      }
    }
    return RocksFailure.refusal(failure);
  }

  /**
   * Checks a directory before it is opened. Without the file CURRENT, RocksDB begins a new database
   * among the files of the old one. An interrupted creation leaves no table and no log.
   */
  static void requireCurrent(Path directory) throws IOException {
    Path current = directory.resolve("CURRENT");
    if (Files.notExists(current) && Files.isDirectory(directory)) {
      try (DirectoryStream<Path> data = Files.newDirectoryStream(directory, "*.{sst,log}")) {
        if (data.iterator().hasNext()) {
          throw new DamageException("its file " + current + " is missing");
        }
      }
    }
  }

  private static boolean hasCode(RocksDBException failure, Status.Code code) {
    return failure.getStatus() != null && failure.getStatus().getCode() == code;
  }

  private static boolean isUnexplained(RocksDBException failure) {
    return RocksFailure.kindOf(RocksFailure.refusal(failure)) == RocksFailure.Kind.OTHER;
  }

  private static void requireManifest(Path directory) throws IOException {
    String name = Files.readString(directory.resolve("CURRENT"), ISO_8859_1).strip();
    if (name.matches("MANIFEST-\\d+") && Files.notExists(directory.resolve(name))) {
      throw new DamageException("its file " + directory.resolve(name) + " is missing");
    }
  }

  /**
   * Without its paranoid checks, RocksDB needs only the manifest. A table alone has its true
   * status.
   */
  private static void requireTables(Path directory, NativePath path, Options options)
      throws IOException {
    try (Options lenient =
            new Options(options).setParanoidChecks(false).setSkipStatsUpdateOnDbOpen(true);
        RocksDB db = RocksDB.openReadOnly(lenient, path.toString())) {
      for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
        Path file = directory.resolve(table.fileName().substring(1));
        if (Files.notExists(file) || Files.size(file) != table.size()) {
          throw new DamageException("its file " + file + " is missing, or has a wrong size");
        }
        try (SstFileReader reader = new SstFileReader(options)) {
          reader.open(path + table.fileName());
          reader.verifyChecksum();
        }
      }
    } catch (RocksDBException failure) {
      throw RocksFailure.translate(failure);
    }
  }
}
