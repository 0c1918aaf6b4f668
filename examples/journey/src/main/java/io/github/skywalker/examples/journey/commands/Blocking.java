package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.StreamId;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which a server repeats a blocking command. The first attempt is the command itself.
 * Each later attempt looks only at one key that has changed, and ignores a value of another type.
 * So values that exist only inside a transaction or script do not end the waiting.
 */
public final class Blocking {
  /**
   * Marks an attempt that has found nothing to take. The reply of such an attempt is a null or an
   * error. The client gets that error only at the first attempt.
   *
   * @param after for each stream, the ID after which the client waits for entries
   * @param error ends the waiting at a later attempt; null if the client continues to wait
   */
  public record Unserved(List<StreamId> after, @Nullable String error) {
    static final Unserved WAITING = new Unserved(List.of(), null);
  }

  private final CommandSpec spec;
  private final byte[][] words;
  private final @Nullable StreamRead read;

  private Blocking(CommandSpec spec, byte[][] words, @Nullable StreamRead read) {
    this.spec = spec;
    this.words = words;
    this.read = read;
  }

  /** Returns the rules for a command; null if it never waits. The words may be invalid. */
  public static @Nullable Blocking of(CommandSpec spec, byte[][] words) {
    if (spec.isBlocking()) {
      return new Blocking(spec, words, null);
    }
    StreamRead read = spec.name().startsWith("xread") ? new StreamRead(words) : null;
    return read != null && read.blocks() ? new Blocking(spec, words, read) : null;
  }

  /** Marks an attempt to pop from a key of another type, before the command fails on that key. */
  static void markOtherType(Call call) {
    List<byte[]> keys = call.command.awaitedKeys(call.words);
    ValueType type = keys.isEmpty() ? ValueType.NONE : call.keys.type(keys.get(0));
    ValueType awaited = call.command.category().equals("list") ? ValueType.LIST : ValueType.ZSET;
    if (type != ValueType.NONE && type != awaited) {
      call.out.markBlocked(Unserved.WAITING);
    }
  }

  /** Returns whether the command is BLMOVE or BRPOPLPUSH. */
  public boolean isMove() {
    return spec.name().equals("blmove") || spec.name().equals("brpoplpush");
  }

  /** Returns the keys that the command waits for. */
  public List<byte[]> keys() {
    return spec.awaitedKeys(words);
  }

  /**
   * Returns a name that is equal for commands that compete for the elements of a key. Returns null
   * for XREAD, which takes nothing.
   */
  public @Nullable String competition() {
    if (read == null) {
      return spec.category();
    }
    byte[] group = read.groupName();
    return group == null ? null : "group " + Bytes.text(group);
  }

  /** Returns the timeout of a valid command; 0 if it waits forever. */
  public long timeoutMillis() {
    return read == null ? spec.timeoutMillis(words) : read.timeoutMillis();
  }

  /**
   * Returns the words of a later attempt.
   *
   * @param index the index in {@link #keys} of the key that has changed
   * @param first the mark of the first attempt
   */
  public byte[][] retry(int index, Unserved first) {
    if (read != null) {
      return read.retry(index, first.after());
    }
    List<byte[]> keys = keys();
    if (keys.size() == 1) {
      return words;
    }
    if (spec.firstKey() == 1) {
      return new byte[][] {words[0], keys.get(index), words[words.length - 1]};
    }
    List<byte[]> retry =
        new ArrayList<>(List.of(words[0], words[1], Numbers.bytes(1), keys.get(index)));
    retry.addAll(Arrays.asList(words).subList(3 + keys.size(), words.length));
    return retry.toArray(byte[][]::new);
  }
}
