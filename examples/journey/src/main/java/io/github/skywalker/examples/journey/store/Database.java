package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.AllKeys;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.Migration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one group on one node: keys and values in LevelDB, behind a cache.
 *
 * <p>The log of the group makes each change durable. So the database collects the changes of many
 * instances in memory before it writes them. After a crash it is at an earlier instance, and the
 * library executes the log from there.
 *
 * <p>{@link #usesTime} is false, because the library would otherwise refuse GET, SET and DEL until
 * an upgrade is finalized. After the finalization, executions carry a time regardless of this
 * method. No wake-ups are needed either, because {@link Store} proposes the removal of expired
 * keys.
 *
 * <p>Thread: any. Reads and executions take the same lock.
 */
public final class Database implements StateMachine, AutoCloseable {

  private static final long MAX_COMMIT_BYTES = 32L << 20;

  private final DatabaseFiles files;
  private final LevelRecords records;
  private final int group;
  private final int groups;
  private final long cacheBytes;

  /** The size of the unwritten changes above which they are written to LevelDB. */
  private final long commitBytes;

  private Keyspace keys;
  private Interpreter interpreter;
  private volatile Keyspace.Summary summary;
  private volatile long executedUpTo;

  /** Opens a database with a cache of the given size. */
  Database(Path directory, Engine engine, int group, int groups, long cacheBytes)
      throws IOException {
    this.files = new DatabaseFiles(directory, engine);
    this.group = group;
    this.groups = groups;
    this.cacheBytes = cacheBytes;
    this.commitBytes = Math.min(cacheBytes / 3, MAX_COMMIT_BYTES);
    this.records = new LevelRecords(files, 2 * commitBytes + (8 << 20));
    try {
      this.keys = new Keyspace(records, group, groups, cacheBytes);
    } catch (UncheckedIOException unreadable) {
      records.close();
      throw unwrap(unreadable);
    }
    this.interpreter = new Interpreter(keys, records);
    this.summary = keys.summary();
    this.executedUpTo = records.committedInstance();
  }

  /** Opens the database of a server that has a single group. */
  public static Database open(Path directory, Engine engine) throws IOException {
    return open(directory, engine, 0, 1);
  }

  /**
   * Opens the database in a directory, and creates it if it does not exist. No other process may
   * open it at the same time. The caches of all groups share a quarter of the heap.
   *
   * @throws IOException if the database can be neither opened nor rebuilt
   */
  public static Database open(Path directory, Engine engine, int group, int groups)
      throws IOException {
    long cacheBytes = Runtime.getRuntime().maxMemory() / 4 / groups;
    try {
      return new Database(directory, engine, group, groups, cacheBytes);
    } catch (IOException failure) {
      if (failure.getCause() instanceof DamageException) {
        return new Database(directory, engine, group, groups, cacheBytes); // Rebuilds it.
      }
      throw failure;
    }
  }

  /** Sets the receiver of the events that clients wait for. */
  public synchronized void listen(KeyspaceListener listener) {
    keys.listen(listener);
  }

  @Override
  public @Nullable Object execute(Execution execution) throws IOException {
    return executeAll(List.of(execution))[0];
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public synchronized @Nullable Object[] executeAll(List<Execution> executions) throws IOException {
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
              + files
              + " is at instance "
              + executedUpTo);
    }
    change(
        () -> {
          interpreter.beginInstance();
          for (int i = 0; i < outputs.length; i++) {
            outputs[i] = interpreter.execute(executions.get(i));
          }
          executedUpTo = instance;
          // Write a new distribution at once, because a restarted server routes keys by the stored
          // one. Format 1 uses no cache, and writes every instance.
          boolean isUrgent = isFormat1() || keys.distribution() != summary.distribution();
          if (isUrgent
              || records.isIncomplete()
              || keys.dirtyBytes() + records.pendingBytes() > commitBytes) {
            commit(isUrgent);
          }
        });
    return outputs;
  }

  @Override
  public long executedUpTo() {
    return executedUpTo;
  }

  /**
   * Executes a read-only command on the local state, and appends its reply.
   *
   * @param linearizable whether only the time of the group may decide that a key has expired
   * @return false if the command has no reply and must be proposed, because a key is expired by the
   *     local clock, and not yet by the time of the group
   */
  public boolean read(
      CommandSpec command, byte[][] words, boolean resp3, boolean linearizable, Replies out)
      throws IOException {
    return query(
        () -> {
          interpreter.read(command, words, resp3, out);
          if (linearizable && keys.sawUnloggedExpiry()) {
            out.removeLast();
            return false;
          }
          return true;
        });
  }

  /** Returns a copy of the string of a key; null if the key does not exist. */
  public byte @Nullable [] get(byte[] key) throws IOException {
    return query(() -> Optional.ofNullable(interpreter.string(key)).map(byte[]::clone))
        .orElse(null);
  }

  /** Returns the token of a key for {@link Proposal#watch}. */
  public long watch(byte[] key) throws IOException {
    return query(() -> keys.watch(key));
  }

  /** Returns the number of keys, including expired ones that are not removed yet. */
  public long keyCount() {
    return summary.keys();
  }

  /** Returns the number of keys that have an expiry time. */
  public long expiringCount() {
    return summary.expiringKeys();
  }

  /** Returns the texts that were proposed with {@link Maintenance#note}. */
  public Map<String, String> notes() {
    return summary.notes();
  }

  /** Counts the keys of a slot. The group must use slots. */
  public long countKeysInSlot(int slot) throws IOException {
    return query(
        () -> {
          long[] count = {0};
          new AllKeys(keys).visitSlot(slot, key -> ++count[0] > 0);
          return count[0];
        });
  }

  /** Returns the first keys of a slot, as far as they fit in a reply. The group must use slots. */
  public List<byte[]> keysInSlot(int slot, int max) throws IOException {
    return query(
        () -> {
          List<byte[]> found = new ArrayList<>();
          long[] bytes = {0};
          new AllKeys(keys)
              .visitSlot(
                  slot,
                  key -> {
                    bytes[0] += key.length + 32L;
                    return found.size() < max
                        && bytes[0] < DataLimits.REPLY_BYTES
                        && found.add(key);
                  });
          return found;
        });
  }

  /** Returns the text of a script that this group has stored, or null. */
  public byte @Nullable [] script(String sha) throws IOException {
    return query(() -> Optional.ofNullable(keys.script(sha.toLowerCase(Locale.ROOT)))).orElse(null);
  }

  Keyspace.Summary summary() {
    return summary;
  }

  boolean isUsable() {
    return records.isUsable();
  }

  /** Returns a batch of the keys that are expired by the local clock. */
  List<byte[]> expiredKeys() throws IOException {
    return query(() -> new AllKeys(keys).expired(keys.now()));
  }

  /** Returns the next records that must move to other groups. */
  Optional<Migration.Export> export() throws IOException {
    return query(() -> Optional.ofNullable(new Migration(keys).export()));
  }

  /** Starts to write all changes, so that less of the log is executed after a crash. */
  void flush() throws IOException {
    change(() -> commit(false));
  }

  private void commit(boolean waits) {
    if (records.committedInstance() != executedUpTo) {
      keys.writeBack();
      records.commit(executedUpTo, waits);
    }
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() throws IOException {
            return snapshot();
          }

          @Override
          public void restore(long instance, Path directory) throws IOException {
            change(() -> load(instance, directory));
          }
        });
  }

  @Override
  public Optional<StateDigest> stateDigest() throws IOException {
    return Optional.of(snapshot());
  }

  private synchronized DatabaseSnapshot snapshot() throws IOException {
    flush();
    return query(() -> new DatabaseSnapshot(records.view(), isFormat1()));
  }

  private void load(long instance, Path directory) throws IOException {
    DatabaseSnapshot.load(directory, records);
    records.commit(instance, true);
    KeyspaceListener listener = keys.listener();
    keys = new Keyspace(records, group, groups, cacheBytes);
    keys.listen(listener);
    interpreter = new Interpreter(keys, records);
    executedUpTo = instance;
    listener.restored();
  }

  private boolean isFormat1() {
    return keys.distribution() == Distribution.FORMAT_1;
  }

  private synchronized <T> T query(Supplier<T> function) throws IOException {
    try {
      records.requireUsable();
      keys.beginRead(System.currentTimeMillis());
      return function.get();
    } catch (UncheckedIOException failure) {
      throw unwrap(failure);
    }
  }

  private interface Modification {
    void run() throws IOException;
  }

  /**
   * Changes the state. A failure makes the database unusable, so that a partial change is neither
   * read nor stored.
   */
  private synchronized void change(Modification modification) throws IOException {
    try {
      records.requireUsable();
      modification.run();
      summary = keys.summary();
    } catch (UncheckedIOException failure) {
      records.abandon(failure);
      throw unwrap(failure);
    } catch (IOException | RuntimeException | Error failure) {
      records.abandon(failure);
      throw failure;
    }
  }

  private static IOException unwrap(UncheckedIOException failure) {
    return requireNonNull(failure.getCause());
  }

  /** Writes all changes, and closes the files. A second call does nothing. */
  @Override
  public synchronized void close() throws IOException {
    try {
      if (records.isUsable()) {
        change(() -> commit(true));
      }
    } finally {
      records.close();
    }
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
