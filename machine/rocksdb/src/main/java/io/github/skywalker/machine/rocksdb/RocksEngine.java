package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.MachineSupplier;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.space.MachineShare;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Opens databases, which share one budget of memory, threads and open files. Create one engine for
 * all groups of a node, and close it after the node. Thread: any.
 *
 * <p>With many databases or little disk space, allow for these costs:
 *
 * <ul>
 *   <li>Each database needs about 70 KiB of disk beside its tables, and each of its checkpoints
 *       about 16 KiB.
 *   <li>A start opens few databases, unless their machines have wake-ups, or the node has crashed
 *       after they were written.
 *   <li>{@link Builder#openFiles} is no strict bound. A database cannot be closed while a digest or
 *       a query reads its snapshot, or while a full disk prevents its flush. If none can be closed,
 *       the engine still opens one more in each second.
 *   <li>A closed database cannot be opened on a full disk, so its replica waits.
 *   <li>On a busy node, the digest of a large state takes up to twenty times as long. RocksDB keeps
 *       overwritten values until it ends.
 *   <li>When the free space runs low, writes slow down to the rate of the compactions, so that the
 *       checkpoints which free space still fit. Fast writes to hundreds of groups can then be
 *       refused, even if they only overwrite data that fills a third of the volume.
 *   <li>A stopped replica and {@code pause-log-cleaner} keep an old checkpoint, and so its tables.
 *       On a nearly full disk, that delays the compactions of all databases for 10 s, and
 *       afterwards those of that group.
 * </ul>
 */
public final class RocksEngine implements AutoCloseable {
  private final Budget budget;

  private RocksEngine(Budget budget) {
    this.budget = budget;
  }

  /** Returns a builder with the default budget. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Opens the database in a directory. The database is empty if it is new, or was damaged. If it
   * was closed for being idle, or is new while 16 others are open, its files are opened by the
   * first call that needs them. That call then reports their failures.
   *
   * <p>In the test kit, create a machine with {@code directory -> new
   * Bank(engine.open(directory.resolve("bank")))}.
   *
   * @param directory is created if necessary, and must hold nothing else, because a rebuild deletes
   *     it. The database also uses this path with the suffixes {@code .damaged}, {@code .links},
   *     {@code .new}, {@code .rebuild} and {@code .refused}.
   * @throws IOException if the database is in use, its disk is full, it needs a later version of
   *     RocksDB, or it cannot be created
   */
  public RocksDatabase open(Path directory) throws IOException {
    DatabaseFiles files = new DatabaseFiles(directory, budget);
    return new RocksDatabase(files, DatabaseHandle.of(files, budget.places));
  }

  /**
   * Begins to write the state for a new group of a {@link RocksMachine}.
   *
   * @param directory an empty directory, or a new one
   * @throws IOException if the directory has files, or cannot be written
   */
  public RocksStateBuilder newState(Path directory) throws IOException {
    return new RocksStateBuilder(budget, directory, 0);
  }

  /**
   * Like {@link #newState}, for all {@link io.github.skywalker.api.Shards} with a name.
   *
   * @throws IllegalArgumentException if shards cannot have this number
   */
  public RocksStateBuilder newShardStates(Path directory, int shards) throws IOException {
    checkArgument(
        shards >= 1 && shards <= Shard.MAX_COUNT,
        "The number of shards must be 1 to %s; got %s",
        Shard.MAX_COUNT,
        shards);
    return new RocksStateBuilder(budget, directory, shards);
  }

  /** Creates a machine that closes its database, such as a {@link RocksMachine}. */
  @FunctionalInterface
  public interface MachineCreator {
    /**
     * Returns a new machine. It is also called for the trial of an import, with another database,
     * so do not keep a reference to the machine.
     *
     * @throws Exception if that fails; the database is then closed
     */
    CloseableMachine create(RocksDatabase database) throws Exception;
  }

  /**
   * Returns the supplier of a machine with a database, as in {@code group.machine(engine.machine(
   * directory, Bank::new))}. The node tries an imported state in a second database.
   *
   * @param directory as for {@link #open}
   */
  public MachineSupplier machine(Path directory, MachineCreator creator) {
    requireNonNull(directory, "directory");
    requireNonNull(creator, "creator");
    return new MachineSupplier() {
      @Override
      public StateMachine create() throws Exception {
        return createMachine(directory, creator);
      }

      @Override
      public Optional<StateMachine> createIn(Path scratch) throws Exception {
        return Optional.of(createMachine(scratch.resolve("database"), creator));
      }
    };
  }

  private StateMachine createMachine(Path directory, MachineCreator creator) throws Exception {
    RocksDatabase database = open(directory);
    try {
      return creator.create(database);
    } catch (Exception | Error failure) {
      database.close();
      throw failure;
    }
  }

  /**
   * Deletes a closed database, if it exists. A crash leaves no part of it under its name. Keeps a
   * database whose last {@link RocksDatabase#claim} was refused.
   */
  public static void delete(Path directory) throws IOException {
    DatabaseFiles.deleteAll(directory);
  }

  /**
   * Calls {@link RocksDatabase#beginStop} for all databases. A {@link RocksMachine} does not need
   * this call. Another machine needs it before the node is closed, unless it stops its database in
   * {@link io.github.skywalker.api.CloseableMachine#beforeClose}.
   */
  public void beginStop() {
    budget.beginStop();
  }

  /**
   * Frees the memory. Databases that are still open are closed, and their later reads and writes
   * fail. A second call does nothing.
   */
  @Override
  public void close() {
    budget.close();
  }

  /** Collects the budget. Each method throws {@link IllegalArgumentException} for a bad value. */
  public static final class Builder {
    private static final long MIN_MEMORY_BYTES = 16L << 20;
    private static final int MAX_THREADS = 256;

    private long memoryBytes = 128L << 20;
    private int threads = 2;
    private boolean compactionsYield = true;
    private int openFiles = Math.max(Budget.MIN_FILES_PER_DATABASE, MachineShare.openFiles());
    private @Nullable Path libraryDirectory;

    private Builder() {}

    /**
     * Sets the memory for the caches of rows and blocks, the indexes and write buffers of all
     * databases, outside of the heap. Changes that wait for a commit also take an eighth of this
     * amount on the heap, up to 16 MiB. At least 16 MiB. Default: 128 MiB.
     */
    public Builder memoryBytes(long bytes) {
      checkArgument(
          bytes >= MIN_MEMORY_BYTES, "memoryBytes must be at least 16 MiB; got %s", bytes);
      this.memoryBytes = bytes;
      return this;
    }

    /**
     * Sets the number of threads that flush and compact, from 2 to 256. All engines of a process
     * share these threads, and the highest number applies. Default: 2.
     */
    public Builder threads(int count) {
      checkArgument(
          count >= 2 && count <= MAX_THREADS,
          "threads must be 2 to %s; got %s",
          MAX_THREADS,
          count);
      this.threads = count;
      return this;
    }

    /**
     * Sets whether flushes and compactions slow down while the requests of the node are delayed.
     * They never get slower than the writes need. With false, they always run at full speed.
     * Default: true.
     */
    public Builder compactionsYield(boolean yields) {
      this.compactionsYield = yields;
      return this;
    }

    /**
     * Sets the number of files that all databases keep open. The open databases get equal shares of
     * at most 1,024 files. Each needs 256 KiB of {@link #memoryBytes}, 7 files, and one more for
     * each of its first 10 tables. If these do not suffice, the one that has been idle longest is
     * closed until its next use. At least 20. Default: half of the limit of the process, which
     * leaves the other half to the log and the sockets; 4,096 if that limit is unknown.
     */
    public Builder openFiles(int count) {
      checkArgument(
          count >= Budget.MIN_FILES_PER_DATABASE,
          "openFiles must be at least %s; got %s",
          Budget.MIN_FILES_PER_DATABASE,
          count);
      this.openFiles = count;
      return this;
    }

    /**
     * Sets a directory that keeps the native library of RocksDB between starts. Only the first
     * engine of a process loads the library. Default: a temporary file, which a killed process
     * leaves behind.
     *
     * <p>Several processes may share the directory.
     */
    public Builder libraryDirectory(Path directory) {
      this.libraryDirectory = requireNonNull(directory, "libraryDirectory");
      return this;
    }

    /**
     * Creates the engine.
     *
     * @throws IOException if the native library cannot be loaded, or the program has an unsupported
     *     version of RocksDB
     */
    public RocksEngine build() throws IOException {
      NativeLibrary.load(libraryDirectory);
      return new RocksEngine(new Budget(memoryBytes, threads, openFiles, compactionsYield));
    }
  }
}
