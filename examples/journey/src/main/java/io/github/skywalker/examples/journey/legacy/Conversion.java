package io.github.skywalker.examples.journey.legacy;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.machine.rocksdb.DamageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.iq80.leveldb.DBFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the LevelDB database of an earlier version into a {@link Target}. If the copy was
 * interrupted, or the old database is further than the new one, the next start copies it again.
 */
public final class Conversion {

  /** The new database. */
  public interface Target {
    /** Replaces the state by the records of an instance. Returns the number of keys. */
    long load(long instance, LevelDbReader records) throws IOException;
  }

  private static final Logger log = LoggerFactory.getLogger(Conversion.class);

  /** The native LevelDB ends the process if the disk fills while it opens a database. */
  private static final long RESERVE_BYTES = 64 << 20;

  /** The engine in Java can fail while it compacts a database that has just been opened. */
  private static final int ATTEMPTS = 3;

  private final Path old;

  public Conversion(Path old) {
    this.old = old;
  }

  public boolean isNeeded() {
    return Files.isDirectory(old);
  }

  /** Copies the old database, unless it is damaged or the new one is as far. */
  public void run(DBFactory engine, long executedUpTo, Target target) throws IOException {
    if (Files.exists(rebuildMark())) {
      return;
    }
    requireSpace(RESERVE_BYTES);
    for (int attempt = 1; ; attempt++) {
      try {
        copy(engine, executedUpTo, target);
        return;
      } catch (DamageException | EngineFailure failed) {
        if (attempt < ATTEMPTS) {
          continue;
        }
        if (failed instanceof EngineFailure) {
          throw failed;
        }
        log.warn(
            "The database {} is not converted, and will be rebuilt from the log: {}",
            old,
            failed.getMessage());
        Files.write(rebuildMark(), new byte[0]);
        return;
      }
    }
  }

  private void copy(DBFactory engine, long executedUpTo, Target target) throws IOException {
    LevelDbReader reader;
    try {
      reader = new LevelDbReader(old, engine);
    } catch (IOException | RuntimeException unreadable) {
      throw new EngineFailure(old, unreadable);
    }
    try (reader) {
      long instance = reader.instance();
      if (instance <= executedUpTo) {
        return;
      }
      long bytes = size();
      requireSpace(RESERVE_BYTES + bytes);
      log.info("Converting the database {} of {} MiB to RocksDB", old, bytes >> 20);
      long keys = target.load(instance, reader);
      log.info("Converted the database {}: {} keys", old, keys);
    } catch (UncheckedIOException failure) {
      throw requireNonNull(failure.getCause());
    } catch (RuntimeException unreadable) {
      throw new EngineFailure(old, unreadable);
    }
  }

  /**
   * It proves no damage: both engines have the same exceptions for a lock, a shortage and damage.
   */
  private static final class EngineFailure extends IOException {
    private static final long serialVersionUID = 1L;

    EngineFailure(Path database, Exception cause) {
      super(
          "The database "
              + database
              + " is kept, but cannot be read: "
              + cause
              + ". If it is in use, stop the other server. If it is damaged, move it away; it is"
              + " then rebuilt from a checkpoint and the log",
          cause);
    }
  }

  private long size() throws IOException {
    return MoreFiles.listFiles(old).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private void requireSpace(long bytes) throws IOException {
    long free = Files.getFileStore(old).getUsableSpace();
    if (free < bytes) {
      throw new IOException(
          "The conversion of the database "
              + old
              + " needs "
              + (bytes >> 20)
              + " MiB of free disk space, and there are only "
              + (free >> 20)
              + " MiB. Free some space, and start the server again.");
    }
  }

  /** Whether {@link #deleteOld} has anything to delete. */
  public boolean hasFiles() {
    return isNeeded() || Files.exists(renamed()) || Files.exists(rebuildMark());
  }

  /** Deletes the old database. It is renamed first, so that no part of it is read later. */
  public void deleteOld() throws IOException {
    delete(renamed());
    if (isNeeded()) {
      Files.move(old, renamed());
      delete(renamed());
      log.info("Deleted the database {} of the earlier version", old);
    }
    Files.deleteIfExists(rebuildMark());
  }

  private Path renamed() {
    return old.resolveSibling(old.getFileName() + ".damaged");
  }

  private static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      MoreFiles.deleteRecursively(tree, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** This file marks the old database as damaged. The earlier versions have written it too. */
  private Path rebuildMark() {
    return old.resolveSibling(old.getFileName() + ".rebuild");
  }
}
