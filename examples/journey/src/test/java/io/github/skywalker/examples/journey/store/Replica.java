package io.github.skywalker.examples.journey.store;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Validity;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** A database that a test drives without a node, with a time that the test sets. */
final class Replica implements AutoCloseable {

  /** A cache that holds almost nothing. */
  static final long TINY_CACHE = 1000;

  static final long LARGE_CACHE = 256L << 20;

  private final Path directory;
  private final int group;
  private final int groups;
  private final long cacheBytes;

  Database database;
  long time = 1_000_000;
  boolean resp3;

  /** The database of the commands. */
  int selected;

  boolean isDiskFull;
  boolean usesFormat3 = true;

  /** The version of the group. Without format 3, it is always the first one. */
  MachineVersion version = MachineVersion.NEWEST;

  Replica(Path directory, long cacheBytes) throws IOException {
    this(directory, 0, 1, cacheBytes);
  }

  Replica(Path directory, int group, int groups, long cacheBytes) throws IOException {
    this.directory = directory;
    this.group = group;
    this.groups = groups;
    this.cacheBytes = cacheBytes;
    this.database = new Database(directory, group, groups, cacheBytes);
  }

  static byte[][] words(String... words) {
    return Arrays.stream(words).map(Bytes::of).toArray(byte[][]::new);
  }

  void restart() throws IOException {
    database.close();
    database = new Database(directory, group, groups, cacheBytes);
  }

  Object execute(byte[] value) {
    try {
      return database.execute(
          new Execution(
              group,
              database.executedUpTo() + 1,
              1,
              ByteBuffer.wrap(usesFormat3 ? value : OldValues.inFormat2(value)).asReadOnlyBuffer(),
              Instant.ofEpochMilli(time),
              usesFormat3 ? version.number() : 0,
              isDiskFull,
              Effects.NONE,
              Optional.empty(),
              Optional.empty(),
              Validity.UNCHECKED,
              /* format= */ 9));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Executes a command as a proposal, and returns the bytes of its reply. */
  String raw(String... words) {
    return execute(new Proposal().in(selected).add(words(words), resp3).encode()).toString();
  }

  /** Executes a command, and returns its reply in the form of {@link Resp#toString}. */
  String call(String... words) {
    return Resp.parse(raw(words)).toString();
  }

  /** Like {@link #call}, for words that are separated by spaces. */
  String run(String line) {
    return call(line.split(" ", -1));
  }

  /** Like {@link #run}, in a database, which stays selected. */
  String runIn(int number, String line) {
    selected = number;
    return run(line);
  }

  /** Reads without a proposal. Returns null if the command must be proposed. */
  String read(boolean linearizable, String... command) throws IOException {
    byte[][] words = words(command);
    Replies out = new Replies();
    return database.read(DataCommands.find(words[0]), selected, words, resp3, linearizable, out)
        ? Resp.parse(out.toString()).toString()
        : null;
  }

  /**
   * Replaces the state of another replica with a checkpoint, which is written to a new directory.
   */
  void transferTo(Replica other, Path parent) throws IOException {
    Path files = Files.createTempDirectory(parent, "checkpoint");
    try (Checkpoint.Snapshot snapshot = database.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    other.database.checkpoint().orElseThrow().restore(database.executedUpTo(), files);
  }

  String digest() throws IOException {
    try (StateDigest digest = database.stateDigest().orElseThrow()) {
      return HexFormat.of().formatHex(digest.compute());
    }
  }

  @Override
  public void close() throws IOException {
    database.close();
  }
}
