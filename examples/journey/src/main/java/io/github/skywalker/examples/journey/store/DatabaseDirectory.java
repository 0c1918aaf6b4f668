package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.legacy.Conversion;
import io.github.skywalker.examples.journey.legacy.LevelDbReader;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.iq80.leveldb.DBFactory;

/**
 * The directory with the databases of a server. It has {@code group-N} for each group, {@code N}
 * for the database of an earlier version, {@code native} for the native libraries, and the empty
 * file {@code converted} if an earlier version has used it. A new server of a cluster that was
 * static has the empty file {@code managed}.
 */
public final class DatabaseDirectory {
  private static final String CONVERTED = "converted";
  private static final String MANAGED = "managed";

  private final Path directory;
  private final int groups;

  public DatabaseDirectory(Path directory, int groups) {
    this.directory = directory;
    this.groups = groups;
  }

  /** Opens the database of a group, and converts that of an earlier version if there is one. */
  public Database open(int group) throws IOException {
    Path libraries = directory.resolve("native");
    var _ = SharedEngine.get(libraries.resolve("rocksdb"));
    Database database = Database.open(directory.resolve("group-" + group), group, groups);
    try {
      if (conversion(group).isNeeded()) {
        DataPaths.write(directory.resolve(CONVERTED), new byte[0]);
        convert(conversion(group), LevelDbReader.bestEngine(libraries), database);
      }
      return database;
    } catch (IOException | RuntimeException failure) {
      database.close();
      throw failure;
    }
  }

  static void convert(Conversion conversion, DBFactory engine, Database target) throws IOException {
    conversion.run(
        engine,
        target.executedUpTo(),
        (instance, old) -> {
          target.importRecords(instance, old::read);
          return target.keyCount();
        });
  }

  /** Whether an earlier version has used this directory. */
  public boolean wasConverted() {
    return Files.exists(directory.resolve(CONVERTED));
  }

  /**
   * Opens the database of a managed group, which records its slots itself. A converted group needs
   * its former number for the part of its log from before the conversion.
   */
  Database openManaged(int id, OptionalInt staticGroup, long cacheBytes) throws IOException {
    var _ = SharedEngine.get(directory.resolve("native").resolve("rocksdb"));
    Path place = directory.resolve("group-" + id);
    return staticGroup.isPresent()
        ? Database.open(place, staticGroup.getAsInt(), groups, cacheBytes)
        : Database.open(place, 0, 1, cacheBytes);
  }

  /** Stores that this server has never had static groups. */
  public void markAsManaged() throws IOException {
    DataPaths.write(directory.resolve(MANAGED), new byte[0]);
  }

  public boolean isMarkedAsManaged() {
    return Files.exists(directory.resolve(MANAGED));
  }

  /** Deletes the files of a closed database, if there are any. */
  public void delete(int id) throws IOException {
    RocksEngine.delete(directory.resolve("group-" + id));
  }

  /**
   * Deletes the database of an earlier version, once the new one has executed a value in format 3
   * and is durable. The earlier versions have no such value, so the new database is then beyond the
   * old one, also if it had to be rebuilt from the log.
   *
   * @return whether the new database has reached format 3
   */
  public boolean deleteOldIfReplaced(int group, Database replacement) throws IOException {
    Conversion conversion = conversion(group);
    boolean isReplaced = replacement.summary().limits() != DataLimits.FORMAT_2;
    if (isReplaced && conversion.hasFiles()) {
      replacement.flushAndWait();
      conversion.deleteOld();
    }
    return isReplaced;
  }

  private Conversion conversion(int group) {
    return new Conversion(directory.resolve(Integer.toString(group)));
  }
}
