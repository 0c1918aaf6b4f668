package io.github.skywalker.machine.rocksdb;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of one database. Opens the database, and replaces it on proof of damage. */
final class DatabaseFiles {
  private static final Logger log = LoggerFactory.getLogger(DatabaseFiles.class);

  /** The suffix of an empty file beside a database whose last claim was refused. */
  private static final String REFUSED = ".refused";

  private final Path directory;
  final Budget budget;
  private final AtomicLong links = new AtomicLong();

  /** The newest version of RocksDB that has written to the database, including this process. */
  private volatile RocksVersion writer = RocksVersion.running();

  /** Null until the database is claimed. */
  private volatile @Nullable StateOwner owner;

  /** Whether the present directory has the mark of {@link #owner}. */
  private volatile boolean hasOwnerMark;

  private volatile boolean wasMarked;

  DatabaseFiles(Path directory, Budget budget) {
    this.directory = directory;
    this.budget = budget;
  }

  /** Creates the directory, and deletes the files that a crash has left beside it. */
  void prepare() throws IOException {
    DataPaths.createPrivate(directory);
    delete(sibling(".damaged"));
    delete(sibling(".new"));
    delete(sibling(".links"));
  }

  /**
   * Returns the instance of the last {@link #noteIdle}; nothing if the files may have changed
   * since.
   */
  OptionalLong idleInstance() {
    try {
      return Files.exists(sibling(".rebuild")) ? OptionalLong.empty() : IdleMark.read(directory);
    } catch (IOException unreadable) {
      log.debug("{} is opened, because its mark cannot be read", this, unreadable);
      return OptionalLong.empty();
    }
  }

  /** Notes the instance of the database, which has just been opened or closed. */
  void noteIdle(long instance) {
    try {
      IdleMark.write(directory, instance);
    } catch (IOException failure) {
      log.debug("{} has no mark, so the next start opens it", this, failure);
    }
  }

  /** See {@link RocksDatabase#claim}. */
  void claim(StateOwner next, boolean isEmpty) throws IOException {
    Optional<StateOwner> former = OwnerMark.read(directory);
    if (!isEmpty && former.isPresent() && !next.continues(former.get())) {
      Files.write(sibling(directory, REFUSED), new byte[0]);
      throw new IOException(
          String.format(
              "%s belongs to group %s of the cluster %s, not to group %s of the cluster %s. Its"
                  + " records were not changed. Start the node with the data directory that belongs"
                  + " to it, or move the database away",
              this, former.get().group(), former.get().cluster(), next.group(), next.cluster()));
    }
    Files.deleteIfExists(sibling(directory, REFUSED));
    owner = next;
    hasOwnerMark = former.equals(Optional.of(next));
  }

  /** Stores the owner, before a change of the open database. */
  void markOwner() throws IOException {
    StateOwner present = owner;
    if (present == null || hasOwnerMark) {
      return;
    }
    try {
      OwnerMark.write(directory, present);
      hasOwnerMark = true;
    } catch (IOException failure) { // On a full disk, the change waits, and does not fail.
      log.debug("{} gets its owner with a later change", this, failure);
      Files.deleteIfExists(directory.resolve(OwnerMark.FILE));
    }
  }

  /** Returns whether the directory has never held a database. */
  boolean isBlank() throws IOException {
    return !Files.exists(sibling(".rebuild"))
        && (Files.notExists(directory)
            || (Files.isDirectory(directory) && MoreFiles.listFiles(directory).isEmpty()));
  }

  /** Returns the volume of the directory, which must exist. */
  SharedVolume volume() throws IOException {
    return budget.volumeOf(directory);
  }

  /**
   * Opens the database. Creates a new one if there is none, if it is damaged, or if it was marked
   * for a rebuild.
   */
  RocksFiles open() throws IOException {
    prepare();
    if (Files.exists(sibling(".rebuild"))) {
      wasMarked = true;
      return rebuild("a damaged record was found in it");
    }
    try {
      return load();
    } catch (IOException unusable) {
      if (mayBeTooNew(unusable)) {
        throw tooNew(unusable);
      } else if (unusable instanceof DamageException) {
        return rebuild(String.valueOf(unusable.getMessage()));
      }
      throw switch (RocksFailure.kindOf(unusable)) {
        case DISK_FULL ->
            new IOException(
                this + " cannot be opened, because its disk is full; free some space", unusable);
        case UNSUPPORTED -> tooNew(unusable);
        case BUSY, OTHER ->
            new IOException(
                this
                    + " is kept, but cannot be opened: "
                    + describe(unusable)
                    + "; if it is in use, stop the program that uses it",
                unusable);
      };
    }
  }

  /** The message of an exception of the file system may consist of the path alone. */
  private static String describe(IOException failure) {
    return failure instanceof RocksFailure
        ? String.valueOf(failure.getMessage())
        : failure.toString();
  }

  /**
   * Returns whether RocksDB may have refused a file only because a later version has written it.
   */
  boolean mayBeTooNew(IOException failure) {
    return failure instanceof DamageException
        && failure.getCause() instanceof RocksDBException
        && writer.isNewerThan(RocksVersion.running());
  }

  /** Returns the remedy for {@link #mayBeTooNew}. */
  String useNewerVersion() {
    return "this program has RocksDB "
        + RocksVersion.running()
        + ", so start it with "
        + (writer.isNewerThan(RocksVersion.running())
            ? "rocksdbjni " + writer + ", which has written these files"
            : "the rocksdbjni that has written these files");
  }

  private IOException tooNew(IOException cause) {
    return new IOException(
        this + " is kept, but cannot be read: " + cause.getMessage() + "; " + useNewerVersion(),
        cause);
  }

  /** Deletes a closed database, and the files beside it. A crash leaves no part under its name. */
  static void deleteAll(Path directory) throws IOException {
    if (Files.exists(sibling(directory, REFUSED)) && Files.exists(directory)) {
      log.warn("The database {} is not deleted, because it belongs to another group.", directory);
      return;
    }
    for (String suffix : List.of(".damaged", ".new", ".links", ".rebuild", REFUSED)) {
      delete(directory.resolveSibling(directory.getFileName() + suffix));
    }
    if (Files.exists(directory)) {
      delete(Files.move(directory, directory.resolveSibling(directory.getFileName() + ".damaged")));
    }
  }

  /** Returns whether a start has found the mark for a rebuild. */
  boolean wasMarked() {
    return wasMarked;
  }

  /** Marks the database for a rebuild at the next start. */
  void markForRebuild() throws IOException {
    Files.write(sibling(".rebuild"), new byte[0]);
  }

  /**
   * Replaces the closed database, and opens the new one. Can be repeated after a failure.
   *
   * @param copied a directory with the files of the new database; null for an empty database
   */
  RocksFiles replace(@Nullable Path copied) throws IOException {
    delete(sibling(".damaged"));
    delete(sibling(".new"));
    if (Files.exists(directory)) {
      delete(Files.move(directory, sibling(".damaged")));
    }
    hasOwnerMark = false;
    Path next = sibling(".new");
    DataPaths.create(next);
    if (copied != null) {
      TableFiles.share(copied, next);
    }
    Files.move(next, directory);
    Files.deleteIfExists(sibling(".rebuild"));
    try {
      return load();
    } catch (DamageException damage) {
      throw mayBeTooNew(damage) ? tooNew(damage) : damage.asProof();
    }
  }

  /** Returns a new path for the hard links of a checkpoint. */
  Path newLinks() throws IOException {
    DataPaths.create(sibling(".links"));
    return sibling(".links").resolve(Long.toString(links.incrementAndGet()));
  }

  /**
   * Replaces the database with an empty one. The old one is kept until the new one is open: if the
   * new one cannot be opened either, the old one was not the cause.
   */
  private RocksFiles rebuild(String reason) throws IOException {
    log.warn("{} is deleted, and will be rebuilt from the log: {}", this, reason);
    Files.move(directory, sibling(".damaged"));
    hasOwnerMark = false;
    RocksFiles opened;
    try {
      DataPaths.create(directory);
      opened = load();
    } catch (IOException failure) {
      delete(directory);
      Files.move(sibling(".damaged"), directory);
      throw new IOException(
          this + " cannot be created: " + RocksFailure.messageOf(failure), failure);
    }
    delete(sibling(".damaged"));
    Files.deleteIfExists(sibling(".rebuild"));
    return opened;
  }

  /** Opens the database, and replaces nothing. */
  RocksFiles load() throws IOException {
    RocksVersion former = RocksVersion.writerOf(directory);
    writer = former.isNewerThan(RocksVersion.running()) ? former : RocksVersion.running();
    DamageCheck.requireCurrent(directory);
    RocksFiles db = new RocksFiles(directory, budget, writer);
    try {
      budget.add(db);
      db.requireAllFiles();
      var _ = db.reader.storedInstance();
      db.recordWriter();
      return db;
    } catch (IOException damaged) {
      db.close();
      throw damaged;
    }
  }

  /** See {@link SmallState#read}. */
  @Nullable SmallState readSmall(long instance) {
    return SmallState.read(directory, budget, instance);
  }

  private Path sibling(String suffix) {
    return sibling(directory, suffix);
  }

  private static Path sibling(Path directory, String suffix) {
    return directory.resolveSibling(directory.getFileName() + suffix);
  }

  static void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      MoreFiles.deleteRecursively(tree, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public String toString() {
    return "The database " + directory;
  }
}
