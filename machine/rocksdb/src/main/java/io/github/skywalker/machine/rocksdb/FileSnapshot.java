package io.github.skywalker.machine.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a database at one moment, for a checkpoint. The checkpoint shares the tables with
 * the database. Thread: any.
 */
final class FileSnapshot implements Checkpoint.Snapshot {
  private static final Logger log = LoggerFactory.getLogger(FileSnapshot.class);

  /** The released checkpoints of journey have this name. */
  static final String DIRECTORY = "format-3";

  private final RocksDatabase database;
  private final Path links;
  private final CompletableFuture<RocksFiles> linked;

  /** The tables that were linked into the checkpoint; null until it is written. */
  private volatile @Nullable List<TableFiles.Table> shared;

  private volatile Map<String, Integer> checksums = Map.of();

  /** Captures the files after the last commit, as hard links in a new directory. */
  FileSnapshot(RocksDatabase database, Path links) {
    this.database = database;
    this.links = links;
    this.linked =
        database.afterCommit(db -> {
          db.link(links);
          db.space.setCaptured(TableFiles.shared(MoreFiles.listFiles(links)));
          return db;
        });
  }

  /** Returns the directory with the database in a checkpoint; null if it has none. */
  static @Nullable Path filesIn(Path checkpoint) {
    return Files.exists(checkpoint.resolve(DIRECTORY)) ? checkpoint.resolve(DIRECTORY) : null;
  }

  @Override
  public void writeTo(Path directory) throws IOException {
    try {
      RocksFiles db = linked.join();
      Path copy = Files.createDirectory(directory.resolve(DIRECTORY));
      TableFiles.share(links, copy);
      checksums = db.verify(copy);
      shared = TableFiles.shared(MoreFiles.listFiles(copy));
    } catch (DamageException damage) {
      throw requireNonNull(database.fail(damage).getCause());
    } catch (CompletionException failed) {
      throw new IOException(RocksFailure.messageOf(Throwables.getRootCause(failed)), failed);
    }
  }

  @Override
  public boolean isImmutable(String name) {
    return TableFiles.isTable(name);
  }

  @Override
  public OptionalInt crc32c(String name) {
    Integer known = checksums.get(name.substring(name.lastIndexOf('/') + 1));
    return known == null ? OptionalInt.empty() : OptionalInt.of(known);
  }

  @Override
  public void close() {
    var _ = linked.handle((done, failure) -> true).join();
    RocksFiles open = database.handle().present(); // Otherwise its next opening counts the links.
    if (open != null) {
      Optional.ofNullable(shared).ifPresent(open.space::setLinked);
      open.space.setCaptured(List.of());
    }
    try {
      DatabaseFiles.delete(links);
    } catch (IOException failure) {
      log.warn("Cannot delete {}; the next start deletes it: {}", links, failure.toString());
    }
  }
}
