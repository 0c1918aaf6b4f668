package io.github.skywalker.testkit.sim.loads;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * A table in which each row is an immutable file of the size of its command, as in a database that
 * compacts at once. It has a feed, so each start loads a checkpoint, and no file need be synced.
 */
@NullMarked
public final class TableMachine implements QueryMachine, Checkpoint {

  /** The output of a command that was refused for a full disk. Other outputs are empty. */
  public static final byte REFUSED = 1;

  /** The kinds of commands. */
  public enum Kind {
    PUT,
    /** Also emits the command. */
    PUT_AND_EMIT,
    /** Ignores a full disk. */
    FORCE,
    DELETE
  }

  /** The effect of a bug on one execution. */
  public enum Bug {
    NONE,
    THROWS,
    /** The machine stores an additional row. */
    DIVERGES
  }

  /** The surroundings of one machine. */
  public interface Replica {
    Bug bugAt(long version);

    /** Called after a command was executed. */
    void executed(long instance);
  }

  private final Disk disk;
  private final Path home;
  private final Replica replica;

  /** The version of each row, by its key. */
  private final SortedMap<Integer, Long> rows = new TreeMap<>();

  /** The files that an open snapshot may still link. */
  private final List<String> doomed = new ArrayList<>();

  private int snapshots;
  private boolean hasThrown;

  public TableMachine(Disk disk, int group, Replica replica) {
    this.disk = disk;
    this.home = homeOf(group);
    this.replica = replica;
  }

  /** Returns the directory with the rows of a group. */
  public static Path homeOf(int group) {
    return Path.of("/data/tables/" + group).toAbsolutePath();
  }

  /** Deletes the rows of a group. */
  public static void deleteFiles(Disk disk, int group) throws IOException {
    if (disk.exists(homeOf(group))) {
      DurableFiles.deleteTree(disk, homeOf(group));
    }
  }

  /** Returns a command of at least 13 bytes. */
  @SuppressWarnings("EnumOrdinal")
  public static byte[] command(Kind kind, int key, long version, int bytes) {
    return ByteBuffer.allocate(bytes)
        .put((byte) kind.ordinal())
        .putInt(key)
        .putLong(version)
        .array();
  }

  @Override
  @SuppressWarnings("EnumOrdinal")
  public byte[] execute(Execution execution) throws IOException {
    requireUsable();
    ByteBuffer command = execution.value().duplicate();
    Kind kind = Kind.values()[command.get()];
    int key = command.getInt();
    long version = command.getLong();
    Bug bug = replica.bugAt(version);
    if (bug != Bug.NONE) {
      put(-1, version, new byte[1]);
    }
    if (bug == Bug.THROWS) {
      hasThrown = true;
      throw new IllegalStateException("The machine fails at version " + version);
    }

    boolean isRefused = execution.isDiskFull() && kind != Kind.FORCE && kind != Kind.DELETE;
    if (kind == Kind.DELETE) {
      remove(key);
    } else if (!isRefused) {
      put(key, version, execution.copyValue());
    }
    if (kind == Kind.PUT_AND_EMIT && !isRefused) {
      execution.effects().emit(new byte[1], execution.copyValue());
    }
    replica.executed(execution.instance());
    return isRefused ? new byte[] {REFUSED} : new byte[0];
  }

  private void requireUsable() {
    if (hasThrown) {
      throw new AssertionError("A machine that has thrown is called again");
    }
  }

  private static String name(int key, long version) {
    return key + "_" + version;
  }

  private void put(int key, long version, byte[] content) throws IOException {
    if (rows.getOrDefault(key, 0L) >= version) {
      return; // A repetition, or a late command.
    }
    remove(key);
    disk.createDirectories(home);
    try (Disk.DiskFile file = disk.open(home.resolve(name(key, version)))) {
      file.write(ByteBuffer.wrap(content), 0);
    }
    rows.put(key, version);
  }

  private void remove(int key) throws IOException {
    Long version = rows.remove(key);
    if (version != null) {
      doomed.add(name(key, version));
    }
    while (snapshots == 0 && !doomed.isEmpty()) {
      disk.delete(home.resolve(doomed.remove(0)));
    }
  }

  /** Returns the versions of all rows as text. */
  @Override
  public byte[] query(byte[] question) {
    requireUsable();
    return rows.toString().getBytes(UTF_8);
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    byte[] now = query(new byte[0]);
    return Optional.of(() -> now);
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT.withKeptBytes(16 << 20));
  }

  @Override
  public boolean storesOwnState() {
    return true;
  }

  @Override
  public void discardStoredState() throws IOException {
    if (disk.exists(home)) {
      DurableFiles.deleteTree(disk, home);
    }
    rows.clear();
    doomed.clear();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    requireUsable();
    List<String> captured = new ArrayList<>();
    rows.forEach((key, version) -> captured.add(name(key, version)));
    snapshots++;
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        link(captured, home, directory);
      }

      @Override
      public boolean isImmutable(String name) {
        return true;
      }

      @Override
      public void close() {
        snapshots--;
      }
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The simulator checks each load itself.
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    requireUsable();
    discardStoredState();
    disk.createDirectories(home);
    List<String> names = disk.list(directory);
    link(names, directory, home);
    for (String name : names) {
      int end = name.indexOf('_');
      rows.put(Integer.parseInt(name.substring(0, end)), Long.parseLong(name.substring(end + 1)));
    }
  }

  private void link(List<String> names, Path from, Path to) throws IOException {
    for (String name : names) {
      if (!disk.link(from.resolve(name), to.resolve(name))) {
        throw new IOException(from.resolve(name) + " does not exist any more");
      }
    }
  }
}
