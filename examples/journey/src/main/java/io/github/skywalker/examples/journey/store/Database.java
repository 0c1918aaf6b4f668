package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedExecution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.AllKeys;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.Migration;
import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.keyspace.Watches;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import io.github.skywalker.examples.journey.legacy.OldCheckpoint;
import io.github.skywalker.machine.rocksdb.DamageException;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one group on one node: keys and values in RocksDB, behind a cache.
 *
 * <p>The log of the group makes each change durable. So the database collects the changes of many
 * instances in memory before it writes them. After a crash it is at an earlier instance, and the
 * library executes the log from there.
 *
 * <p>{@link #usesTime} is false, because executions carry a time regardless of this method. No
 * wake-ups are needed, because {@link Upkeep} proposes the removal of expired keys.
 *
 * <p>Thread: any. Reads and executions take the same lock.
 */
public final class Database implements StateMachine, AutoCloseable {

  private final DatabaseLock lock = new DatabaseLock();
  private final Workspace workspace = lock.workspace;
  private final int group;
  private final int groups;
  private final CacheSize cache;
  private final LongReplies longReplies = new LongReplies();
  private volatile StoredRecords records;
  private volatile Keyspace keys;
  private Interpreter interpreter;
  private KeyspaceListener listener = new KeyspaceListener() {};
  private volatile Keyspace.Summary summary;
  private volatile long executedUpTo;

  /** Whether the files must be replaced even if they are empty, because their use has ended. */
  private volatile boolean isDiscarding;

  /** Guarded by {@code lock}. */
  private boolean isClosed;

  /** Opens a database with a cache of the given size. */
  Database(Path directory, int group, int groups, long cacheBytes) throws IOException {
    this.group = group;
    this.groups = groups;
    this.cache = new CacheSize(cacheBytes);
    this.records = recordsOf(SharedEngine.get(null).open(directory));
    Keyspace opened;
    try {
      opened = openKeys();
    } catch (UncheckedIOException unreadable) {
      disk().close();
      throw unwrap(unreadable);
    }
    use(opened);
  }

  /** Opens the database of a server that has a single group. */
  public static Database open(Path directory) throws IOException {
    return open(directory, 0, 1);
  }

  /**
   * Opens the database in a directory, and creates it if it does not exist. No other process may
   * open it at the same time.
   *
   * @throws IOException if the database can be neither opened nor rebuilt
   */
  static Database open(Path directory, int group, int groups) throws IOException {
    return open(directory, group, groups, MemoryBudget.CACHE_BYTES / groups);
  }

  static Database open(Path directory, int group, int groups, long cacheBytes) throws IOException {
    try {
      return new Database(directory, group, groups, cacheBytes);
    } catch (IOException failure) {
      if (failure.getCause() instanceof DamageException) {
        return new Database(directory, group, groups, cacheBytes); // Rebuilds it.
      }
      throw failure;
    }
  }

  private StoredRecords recordsOf(RocksDatabase disk) {
    return new StoredRecords(disk, workspace, cache::maxPendingBytes);
  }

  private RocksDatabase disk() {
    return records.disk();
  }

  private Keyspace openKeys() {
    return new Keyspace(records, workspace, group, groups, cache.bytes());
  }

  private void use(Keyspace opened) {
    keys = opened;
    keys.listen(listener);
    interpreter = new Interpreter(keys, records, longReplies);
    summary = keys.summary();
    executedUpTo = disk().committedInstance();
  }

  /** Sets the receiver of the events that clients wait for. */
  public void listen(KeyspaceListener events) {
    lock.lock();
    try {
      listener = events;
      keys.listen(events);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public @Nullable Object execute(Execution execution) throws IOException {
    return executeAll(List.of(execution))[0];
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public @Nullable Object[] executeAll(List<Execution> executions) throws IOException {
    @Nullable Object[] outputs = new @Nullable Object[executions.size()];
    if (outputs.length == 0) {
      return outputs;
    }
    long instance = executions.get(0).instance();
    if (instance <= executedUpTo) {
      throw new IllegalStateException(
          "Instance "
              + instance
              + " was executed before: "
              + this
              + " is at instance "
              + executedUpTo);
    }
    change(() -> {
      interpreter.beginInstance();
      if (executions.get(0).version() >= ManagedReplica.FEED_VERSION
          && !notes().containsKey(ReplicaStatus.FEED_NOTE)) {
        keys.note(ReplicaStatus.FEED_NOTE, "");
      }
      if (executions.get(0).isDiskFull()) {
        disk().freeDeletedSpace();
      }
      for (int i = 0; i < outputs.length; i++) {
        outputs[i] = interpret(executions.get(i));
      }
      executedUpTo = instance;
      // A restarted server routes keys by the stored distribution, so a new one is stored at
      // once.
      if (keys.distribution() != summary.distribution()) {
        store();
      } else {
        commitIfDue();
      }
    });
    return outputs;
  }

  private @Nullable Object interpret(Execution execution) throws IOException {
    try {
      return interpreter.execute(execution);
    } catch (IOException | RuntimeException | Error failure) {
      failure.addSuppressed(new FailedExecution(execution));
      throw failure;
    }
  }

  @Override
  public int version() {
    return MachineVersion.NEWEST_STATIC.number();
  }

  @Override
  public long executedUpTo() {
    return executedUpTo;
  }

  /** Calls reading methods of a database. */
  public interface Query<T> {
    T ask(Database database) throws IOException;
  }

  /** Runs a query if it has to wait neither for the disk nor for another thread; otherwise null. */
  public <T> @Nullable T askWithoutWaiting(Query<T> query) throws IOException {
    return lock.withoutWaiting(query, this);
  }

  /**
   * Runs a query, and passes its result on. After a large result, other large commands wait until
   * the future of {@code deliver} completes.
   */
  public <T> void ask(Query<T> query, Function<T, CompletableFuture<?>> deliver)
      throws IOException {
    lock.runAndDeliver(() -> query.ask(this), deliver);
  }

  /**
   * Executes a read-only command on the local state, and appends its reply.
   *
   * @param linearizable whether only the time of the group may decide that a key has expired
   * @return false if the command has no reply and must be proposed; see {@link Keyspace#needsLog}
   */
  public boolean read(
      CommandSpec command,
      int database,
      byte[][] words,
      boolean resp3,
      boolean linearizable,
      Replies out)
      throws IOException {
    return query(
        database,
        () -> {
          interpreter.read(command, words, resp3, out);
          if (linearizable && keys.needsLog()) {
            out.removeLast();
            return false;
          }
          return true;
        });
  }

  /** Returns the token of a key for {@link Proposal#watch}. */
  public long watch(int database, byte[] key) throws IOException {
    return query(database, () -> new Watches(keys).watch(key));
  }

  /** Returns the number of keys, including expired ones that are not removed yet. */
  public long keyCount() {
    return summary.keys();
  }

  public Usage usage() {
    return summary.usage();
  }

  public Settings settings() {
    return summary.settings();
  }

  /** Returns the texts that were proposed with {@link Maintenance#note}. */
  public Map<String, String> notes() {
    return summary.notes();
  }

  /** Counts the keys of a slot. The group must use slots. */
  public long countKeysInSlot(int slot) throws IOException {
    return query(() -> new AllKeys(keys).countInSlot(slot));
  }

  /** Returns the first keys of a slot, as far as they fit in a reply. The group must use slots. */
  public List<byte[]> keysInSlot(int slot, int max) throws IOException {
    return query(() -> new AllKeys(keys).firstInSlot(slot, max));
  }

  /** Returns the text of a script that this group has stored, or null. */
  public byte @Nullable [] script(String sha) throws IOException {
    return query(() -> Optional.ofNullable(keys.scripts().get(sha))).orElse(null);
  }

  /** Returns true if this group is known to have a script. It takes no lock. */
  public boolean knowsScript(String sha) {
    return keys.scripts().isKnown(sha);
  }

  /** Returns the next records that must move to the groups of their slots. */
  public Optional<Migration.Export> export() throws IOException {
    return query(() -> Optional.ofNullable(new Migration(keys).export()));
  }

  public Distribution distribution() {
    return summary.distribution();
  }

  /** Runs a function that reads the keys. */
  <T> T withKeys(Function<Keyspace, T> function) throws IOException {
    return query(() -> function.apply(keys));
  }

  /** Like {@link #withKeys}, for ranges. It waits for a write in progress without the lock. */
  <T> T withRanges(Function<Keyspace, T> function) throws IOException {
    disk().awaitReadable();
    return withKeys(function);
  }

  /** Sets the observer of the records, until a checkpoint is loaded. */
  void observe(Records.@Nullable Observer observer) {
    records.observer = observer;
  }

  /**
   * Takes a short step towards another size of the cache. The cached keys stay, as far as they fit.
   */
  void resizeCache(long bytes) throws IOException {
    if (bytes != cache.bytes()) {
      change(() -> {
        if (!disk().isWriting()) {
          cache.approach(bytes);
          commitIfDue();
          keys.resizeCache(cache.bytes());
        }
      });
    }
  }

  LongReplies longReplies() {
    return longReplies;
  }

  Keyspace.Summary summary() {
    return summary;
  }

  boolean isUsable() {
    return disk().isUsable();
  }

  /** Throws the failure that has made the database unusable. */
  void requireUsable() {
    disk().requireUsable();
  }

  /** Returns a batch of the keys that are expired by the local clock. */
  List<byte[]> expiredKeys(int database) throws IOException {
    return query(database, () -> new AllKeys(keys).expired(keys.now()));
  }

  /** Starts to write all changes to files, so that less of the log is executed after a crash. */
  void flush() throws IOException {
    change(this::store);
  }

  /** Writes all changes to files, and waits until they are durable. */
  void flushAndWait() throws IOException {
    change(() -> {
      commit();
      disk().flush();
    });
  }

  private void store() {
    commit();
    disk().startFlush();
  }

  private void commitIfDue() {
    long unwritten = keys.dirtyBytes() + disk().pendingBytes();
    if (disk().isIncomplete() || cache.isCommitDue(unwritten, keys.slots(), disk().isWriting())) {
      commit();
    }
  }

  private void commit() {
    if (executedUpTo > 0
        && (disk().committedInstance() != executedUpTo || disk().pendingBytes() > 0)) {
      keys.writeBack();
      if (disk().isIncomplete()) {
        disk().commit(executedUpTo);
      } else {
        disk().commitInBackground(executedUpTo);
      }
    }
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() throws IOException {
            return query(() -> {
              store();
              return disk().capture();
            });
          }

          @Override
          public boolean needsTrial() {
            return false; // RocksDatabase links the files of the whole state.
          }

          @Override
          public void restore(long instance, Path directory) throws IOException {
            replace(() -> {
              if (RocksDatabase.isCheckpoint(directory)) {
                records = recordsOf(disk().restore(directory));
                continueAt(instance);
              } else {
                load(instance, to -> OldCheckpoint.read(directory, to));
              }
            });
          }
        });
  }

  @Override
  public Optional<StateDigest> stateDigest() throws IOException {
    return Optional.of(query(this::digest));
  }

  private PortableDigest digest() {
    commit();
    return new PortableDigest(disk(), group, groups, keys.distribution() == Distribution.FORMAT_1);
  }

  /**
   * Replaces the state with that of a source, durably.
   *
   * @throws DamageException if the source is damaged or lacks keys; the database is then empty
   */
  void importRecords(long instance, RecordSource source) throws IOException {
    try {
      if (load(instance, source) != 0) {
        throw new DamageException("it lacks keys that it has counted");
      }
      disk().flush();
    } catch (IOException | RuntimeException failure) {
      clear();
      throw failure;
    }
  }

  @Override
  public void beforeDiscard() {
    beginStop();
    isDiscarding = true;
  }

  @Override
  public void discardStoredState() throws IOException {
    lock.lock();
    try {
      if (executedUpTo > 0 || isDiscarding) {
        isDiscarding = false;
        clear();
      }
    } catch (UncheckedIOException failure) {
      disk().abandon(failure);
      throw unwrap(failure);
    } finally {
      lock.unlock();
    }
  }

  private void clear() throws IOException {
    records = recordsOf(disk().clear());
    use(openKeys());
  }

  /** Replaces the state with the records of a source. Returns the number of its missing keys. */
  private long load(long instance, RecordSource source) throws IOException {
    records = recordsOf(disk().clear());
    long missing = source.loadInto(records, cache.bytes() / 8);
    continueAt(instance);
    return missing;
  }

  /** Begins to use records that have replaced the state. */
  private void continueAt(long instance) {
    disk().commit(instance);
    disk().startFlush();
    use(openKeys());
    listener.restored();
  }

  private <T> T query(Supplier<T> function) throws IOException {
    return query(0, function);
  }

  private <T> T query(int database, Supplier<T> function) throws IOException {
    lock.lock();
    try {
      disk().requireUsable();
      keys.beginRead();
      keys.select(database);
      T result = function.get();
      if (disk().isIncomplete()) {
        commit(); // The read has needed temporary records.
      }
      return result;
    } catch (UncheckedIOException failure) {
      throw unwrap(failure);
    } catch (Error failure) {
      disk().abandon(failure); // It may have interrupted the writing of cached changes.
      throw failure;
    } finally {
      lock.unlock();
    }
  }

  private interface Modification {
    void run() throws IOException;
  }

  /**
   * Changes the state. A failure makes the database unusable, so that a partial change is neither
   * read nor stored.
   */
  private void change(Modification modification) throws IOException {
    replace(() -> {
      disk().requireUsable();
      modification.run();
    });
  }

  /** Like {@link #change}, but also for a database that has failed. */
  private void replace(Modification modification) throws IOException {
    lock.lock();
    try {
      if (isClosed) {
        throw new IOException(this + " is closed");
      }
      modification.run();
      summary = keys.summary();
    } catch (UncheckedIOException failure) {
      disk().abandon(failure);
      throw unwrap(failure);
    } catch (IOException | RuntimeException | Error failure) {
      disk().abandon(failure);
      throw failure;
    } finally {
      lock.unlock();
    }
  }

  private static IOException unwrap(UncheckedIOException failure) {
    return requireNonNull(failure.getCause());
  }

  /** Ends digests and the waiting for disk space, so that the node can close. */
  public void beginStop() {
    disk().beginStop();
  }

  /** Writes all changes, and closes the files. A second call does nothing. */
  @Override
  public void close() throws IOException {
    beginStop();
    lock.lock();
    try {
      if (disk().isUsable()) {
        change(this::commit);
      }
    } finally {
      isClosed = true;
      disk().close();
      lock.unlock();
    }
  }

  @Override
  public String toString() {
    return disk().toString();
  }
}
