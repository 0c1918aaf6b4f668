package io.github.skywalker.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * A small map of texts. Each call for one key is linearizable. The writes of one {@link
 * Coordination} are executed in the order of the calls, each at most once.
 *
 * <p>The futures fail with {@link io.github.skywalker.api.NodeException}. The {@linkplain
 * io.github.skywalker.api.Status#fate fate} of its status tells whether a write may have happened.
 * {@code TOO_LARGE} means that the map is full. A key or value that is too long causes an {@link
 * IllegalArgumentException} at once.
 *
 * <p>Thread: any. No method blocks. Dependents of the futures may block.
 */
public final class SharedMap {
  /** The most bytes in a key, in UTF-8. */
  public static final int MAX_KEY_BYTES = 1_000;

  /** The most bytes in a value, in UTF-8. */
  public static final int MAX_VALUE_BYTES = 64 << 10;

  /** The most bytes in all entries together. */
  public static final int MAX_BYTES = 16 << 20;

  /** The bytes that an entry counts beside its key and value. */
  public static final int ENTRY_OVERHEAD_BYTES = 128;

  /** The version of a key that the map lacks. */
  public static final long ABSENT = 0;

  /**
   * A key with its value.
   *
   * @param version identifies the write. Versions rise like {@linkplain Hold#token tokens}, so a
   *     key that is deleted and written again has a new one.
   */
  public record Entry(String key, String value, long version) {}

  private final ProcessSession session;

  SharedMap(ProcessSession session) {
    this.session = session;
  }

  static String nameOf(byte[] key) {
    return new String(key, 1, key.length - 1, UTF_8);
  }

  static Optional<Entry> entryOf(byte[] key, byte[] row) {
    if (row.length == 0) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(row);
    long version = in.getLong();
    return Optional.of(new Entry(nameOf(key), Bytes.text(in), version));
  }

  /** Returns the entry of a key. */
  public CompletableFuture<Optional<Entry>> get(String key) {
    byte[] bytes = Protocol.entryKey(key);
    return session.call(() -> read(bytes));
  }

  CompletableFuture<Optional<Entry>> read(byte[] key) {
    Bytes question = new Bytes().tag(Protocol.GET).array(key);
    return session.link.query(question).thenApply(in -> entryOf(key, Bytes.array(in)));
  }

  /** Writes an entry that does not expire, and returns its version. */
  public CompletableFuture<Long> put(String key, String value) {
    return put(key, value, Expiry.NEVER);
  }

  /** Writes an entry, and returns its version. */
  public CompletableFuture<Long> put(String key, String value, Expiry expiry) {
    return write(key, Protocol.ANY, value, expiry);
  }

  /** Calls {@link #compareAndSet(String, long, String, Expiry)} with {@link Expiry#NEVER}. */
  public CompletableFuture<Boolean> compareAndSet(String key, long version, String value) {
    return compareAndSet(key, version, value, Expiry.NEVER);
  }

  /**
   * Writes an entry if its key has this version, and returns whether it had.
   *
   * @param version an {@link Entry#version}, or {@link #ABSENT}
   */
  public CompletableFuture<Boolean> compareAndSet(
      String key, long version, String value, Expiry expiry) {
    return write(key, checkVersion(version), value, expiry).thenApply(written -> written != 0);
  }

  private static long checkVersion(long version) {
    Bytes.check(version >= 0, "A version is that of an entry, or SharedMap.ABSENT; got " + version);
    return version;
  }

  private CompletableFuture<Long> write(String key, long version, String value, Expiry expiry) {
    Bytes command = new Bytes().tag(Protocol.PUT).array(Protocol.entryKey(key)).number(version);
    command.array(Bytes.encode("A value", value, MAX_VALUE_BYTES)).number(expiry.code);
    if (expiry.code == Protocol.WITH_LEASE) {
      session.owner.writeTo(command);
    }
    return session.call(() -> session.link.propose(command).thenApply(ByteBuffer::getLong));
  }

  /** Deletes a key, and returns whether the map had it. */
  public CompletableFuture<Boolean> delete(String key) {
    return remove(key, Protocol.ANY);
  }

  /** Deletes a key if it has this version, and returns whether it had. */
  public CompletableFuture<Boolean> compareAndDelete(String key, long version) {
    return remove(key, checkVersion(version));
  }

  private CompletableFuture<Boolean> remove(String key, long version) {
    Bytes command = new Bytes().tag(Protocol.DELETE).array(Protocol.entryKey(key)).number(version);
    return session.call(() -> session.link.propose(command).thenApply(in -> Bytes.flag(in)));
  }

  /**
   * Returns the entries whose keys begin with a prefix, in the order of their bytes. They are read
   * in linearizable pages of 256 KiB, so a longer list is not the state of a single moment.
   */
  public CompletableFuture<List<Entry>> list(String prefix) {
    byte[] bytes = Protocol.entryKey(prefix);
    return session.call(() -> listFrom(bytes, bytes, new ArrayList<>()));
  }

  private CompletableFuture<List<Entry>> listFrom(byte[] prefix, byte[] from, List<Entry> found) {
    return session
        .link
        .query(Watch.pageQuestion(prefix, from))
        .thenCompose(page ->
            Watch.readPage(page, (key, row) -> entryOf(key, row).ifPresent(found::add))
                .map(next -> listFrom(prefix, next, found))
                .orElseGet(() -> CompletableFuture.completedFuture(List.copyOf(found))));
  }

  /**
   * Tells a listener the present entries below a prefix, and then each change, in order. A listener
   * that has fallen far behind gets only the differences from the present state.
   *
   * @param listener gets a key and its entry, which is empty after a deletion. It is called one
   *     call at a time, and may block. Its exceptions are logged.
   */
  public Watch watch(String prefix, BiConsumer<String, Optional<Entry>> listener) {
    return follow(Protocol.entryKey(prefix), new Differences(List.of(), listener));
  }

  Watch follow(byte[] prefix, Differences changes) {
    // Calls pass through the loop, so that a subscription ends only after the watch observes it.
    Environment environment = session.environment;
    Watch watch =
        new Watch(
            session,
            prefix,
            changes,
            call -> environment.execute(() -> environment.callBack(call)));
    environment.execute(watch::subscribe);
    return watch;
  }
}
