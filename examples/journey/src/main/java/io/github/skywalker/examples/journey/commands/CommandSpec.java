package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The definition of a command: its name, arity, key positions and implementation. */
public final class CommandSpec {

  private final String name;
  private final String category;
  private final int arity;
  private List<String> flags = List.of();
  private final Consumer<Call> code;
  private boolean isReadOnly;
  private int firstKey = 1;
  private int lastKey = 1;
  private int keyStep = 1;
  private boolean hasChannel;
  private boolean needsFormat3;
  private MachineVersion since = MachineVersion.V0;

  /** The range of the {@link #keys} that the command only reads. */
  private int firstRead;

  private int endOfRead;

  /** The index of the timeout, negative from the end; 0 if the command does not block. */
  private int timeoutIndex;

  private @Nullable Function<byte[][], List<byte[]>> movableKeys;

  CommandSpec(String name, String category, int arity, Consumer<Call> code) {
    this.name = name;
    this.category = category;
    this.arity = arity;
    this.code = code;
  }

  CommandSpec flag(String flag) {
    flags = CommandFlags.with(name, flags, flag);
    return this;
  }

  /** Marks the command as read-only, so that a single replica can answer it. */
  CommandSpec local() {
    isReadOnly = true;
    return this;
  }

  /** Marks a command that version 0.2.0 does not have. */
  CommandSpec format3() {
    needsFormat3 = true;
    return this;
  }

  /** Marks a command that scripts can call only from a version of the machine on. */
  CommandSpec since(MachineVersion version) {
    since = version;
    return this;
  }

  boolean existsIn(MachineVersion version) {
    return version.isAtLeast(since);
  }

  /** Declares that the command reads its {@link #keys} from an index on, for the event keymiss. */
  CommandSpec readsFrom(int index) {
    firstRead = index;
    endOfRead = Integer.MAX_VALUE;
    return this;
  }

  /** Like {@link #readsFrom}, for the first key alone. */
  CommandSpec readsFirst() {
    endOfRead = 1;
    return this;
  }

  CommandSpec keysAt(int first, int last, int step) {
    firstKey = first;
    lastKey = last;
    keyStep = step;
    return this;
  }

  CommandSpec noKeys() {
    return keysAt(0, 0, 0);
  }

  /** Marks the key argument as a channel. A group does not check that it owns a channel. */
  CommandSpec channel() {
    hasChannel = true;
    return this;
  }

  CommandSpec moreKeys(Function<byte[][], List<byte[]>> finder) {
    movableKeys = finder;
    return flag("movablekeys");
  }

  /** Declares that the word at {@code index} is a count, and that this many keys follow it. */
  CommandSpec countedKeys(int index) {
    return moreKeys(words -> {
      Long count = Numbers.tryInteger(words[index]);
      boolean isValid = count != null && count >= 0 && count < words.length - index;
      return Arrays.asList(words)
          .subList(index + 1, index + 1 + (isValid ? requireNonNull(count).intValue() : 0));
    });
  }

  CommandSpec blocking(int timeoutAt) {
    timeoutIndex = timeoutAt;
    return flag("blocking");
  }

  /** The name in lower case. */
  public String name() {
    return name;
  }

  /** The category of the command in Redis, such as "string". */
  public String category() {
    return category;
  }

  /** The number of words including the name; negative if more are allowed. */
  public int arity() {
    return arity;
  }

  public boolean accepts(int words) {
    return arity < 0 ? words >= -arity : words == arity;
  }

  /** The flags in the reply of COMMAND. */
  public List<String> flags() {
    return flags;
  }

  public int firstKey() {
    return firstKey;
  }

  public int lastKey() {
    return lastKey;
  }

  public int keyStep() {
    return keyStep;
  }

  /** Returns whether a single replica can answer. Other commands must be proposed. */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /** Returns whether the command can change the data or publish a message. */
  public boolean mayWrite() {
    return !isReadOnly && !name.endsWith("_ro") && !name.equals("script") && !name.equals("pubsub");
  }

  /** Returns whether the command is unknown to a script in a value of format 2. */
  public boolean needsFormat3() {
    return needsFormat3;
  }

  /** Returns whether the command is refused while the data exceeds {@code maxmemory}. */
  public boolean grows() {
    return flags.contains("denyoom");
  }

  /** Returns whether the command lists, counts or removes the keys of a whole database. */
  public boolean concernsAllKeys() {
    return category.equals("keyspace") && firstKey == 0 && movableKeys == null;
  }

  public boolean isBlocking() {
    return timeoutIndex != 0;
  }

  /**
   * Returns the keys of a command. With a wrong number of words or an invalid key count, the keys
   * that cannot be located are omitted.
   */
  public List<byte[]> keys(byte[][] words) {
    if (!accepts(words.length)) {
      return List.of();
    }
    if (lastKey == 1 && movableKeys == null) {
      return List.of(words[1]);
    }
    List<byte[]> keys = new ArrayList<>();
    int last = lastKey < 0 ? words.length + lastKey : lastKey;
    for (int i = firstKey; i > 0 && i <= last; i += keyStep) {
      keys.add(words[i]);
    }
    if (movableKeys != null) {
      keys.addAll(movableKeys.apply(words));
    }
    return Collections.unmodifiableList(keys);
  }

  /** Returns those of the {@link #keys} whose absence causes the event keymiss. */
  List<byte[]> readKeys(List<byte[]> keys) {
    if (endOfRead == 0) {
      return List.of();
    }
    return firstRead == 0 && endOfRead >= keys.size()
        ? keys
        : keys.subList(Math.min(firstRead, keys.size()), Math.min(endOfRead, keys.size()));
  }

  /** Like {@link #keys}, without channels. */
  public List<byte[]> storedKeys(byte[][] words) {
    return hasChannel ? List.of() : keys(words);
  }

  /** Returns the keys that a blocked command waits for. A destination key is not among them. */
  public List<byte[]> awaitedKeys(byte[][] words) {
    return lastKey == 2 ? List.of(words[1]) : keys(words);
  }

  /**
   * Returns the timeout of a blocking command; 0 if it waits forever.
   *
   * @throws CommandException if the timeout is invalid
   */
  public long timeoutMillis(byte[][] words) {
    byte[] seconds = words[Math.floorMod(timeoutIndex, words.length)];
    double millis =
        Math.ceil(1000 * Numbers.decimal(seconds, "ERR timeout is not a float or out of range"));
    if (millis < 0 || millis >= 0x1p63) {
      throw new CommandException("ERR timeout is negative");
    }
    return (long) millis;
  }

  /** Throws the error reply if the number of words is wrong, or a key or value is too long. */
  public void check(byte[][] words, DataLimits limits) {
    if (!accepts(words.length)) {
      throw CommandException.arity(name);
    }
    int longest = 0;
    for (byte[] word : words) {
      longest = Math.max(longest, word.length);
    }
    if (longest > DataLimits.KEY_BYTES) {
      keys(words).forEach(key -> DataLimits.check("key", key.length, DataLimits.KEY_BYTES));
      DataLimits.check("value", longest, limits.valueBytes());
    }
  }

  void run(Call call) {
    if (isBlocking()) {
      Blocking.markOtherType(call);
    }
    code.accept(call);
  }
}
