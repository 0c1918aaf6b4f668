package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A type of managed groups with one database for each replica. It opens the database before the
 * replica, and deletes it when the replica has left the node. Thread: as for {@link GroupType}.
 */
public final class RocksGroupType implements GroupType {

  /** Like {@link GroupType#configure}, with the database of the replica. */
  @FunctionalInterface
  public interface Configuration {

    /**
     * Adds a machine that closes the database, such as a {@link RocksMachine}.
     *
     * @throws Exception if that fails; the database is then closed
     */
    void configure(GroupOptions.Builder group, RocksDatabase database) throws Exception;
  }

  private final RocksEngine engine;
  private final Path directory;
  private final Configuration configuration;

  /**
   * Creates the type.
   *
   * @param directory gets a subdirectory {@code group-ID} for each replica. Choose one within the
   *     data directory of the node, so that both are deleted together. Several types may share it.
   */
  public RocksGroupType(RocksEngine engine, Path directory, Configuration configuration) {
    this.engine = requireNonNull(engine, "engine");
    this.directory = requireNonNull(directory, "directory");
    this.configuration = requireNonNull(configuration, "configuration");
  }

  @Override
  public void configure(GroupOptions.Builder group) throws Exception {
    RocksDatabase database = engine.open(directoryOf(group.id()));
    try {
      configuration.configure(group, database);
    } catch (Exception | Error failure) {
      database.close();
      throw failure;
    }
  }

  @Override
  public void removed(int group) throws IOException {
    RocksEngine.delete(directoryOf(group));
  }

  private Path directoryOf(int group) {
    return directory.resolve("group-" + group);
  }
}
