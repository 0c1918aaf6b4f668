package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The keys of a {@link Store}. All releases must agree on them.
 *
 * <pre>
 * key                        value
 * 'r' name 0 fields          a row of a table
 * 't' name 0 fields          the time of a timer, in milliseconds
 * 'i' table/name 0 fields    nothing; one of the {@link IndexEntries}
 * 'd' time 't' name 0 fields nothing; sorts the timers by their times
 * 'n'                        the first key that begins with 'd'
 * 'h'                        the {@link Digest}; only in RocksDB
 * 'x' end                    the number, times and start of one of the {@link DeletedRanges}
 * 'w' number key             nothing; marks an entry that was written after that deletion
 * 'y'                        the {@link DeletedRanges.Progress}
 * 'f'                        the {@link Filling.Progress}
 * 'k'                        the progress of the {@link Inheritance}
 * 'p'                        the time of the next step of the {@link Jobs}
 * 'v'                        the {@link RestoreLock}
 * 'v' 1                      the id and the time of the last restore that was decided
 * 'v' 2 number               a reply that waits for a restore
 * 'u' key                    1 and the value that a restore will write, or 0 for none
 * 'o' key                    the same for the value of an entry before that restore
 * 'm'                        the {@link Conversion.Progress}
 * 's'                        the description of the types that have written an imported state
 * </pre>
 *
 * <p>The name of a converted {@link Form} ends with {@code @} and its version. The first three
 * kinds are the state. They enter the digest, and so do 'x' and 'w'. An entry contains nothing of
 * its group, such as a number for its table. Its fields can be read without their classes. So all
 * entries with a given first field can be found, and moved to another group.
 */
final class Layout {
  private static final byte ROW = 'r';
  private static final byte TIMER = 't';
  private static final byte INDEX = 'i';
  private static final byte DUE = 'd';
  private static final byte DELETED = 'x';
  private static final byte SURVIVOR = 'w';

  static final byte[] DUE_END = {DUE + 1};
  static final byte[] NEXT_DUE = {'n'};
  static final byte[] DIGEST = {'h'};
  static final byte[] CONVERSION = {'m'};
  static final byte[] DELETED_END = {DELETED + 1};
  static final byte[] DELETION = {'y'};
  static final byte[] FILLING = {'f'};
  static final byte[] INHERITANCE = {'k'};
  static final byte[] NEXT_STEP = {'p'};
  static final byte[] RESTORE = {'v'};
  static final byte[] LAST_RESTORE = {'v', 1};
  static final byte[] WAITING_REPLIES = {'v', 2};
  static final byte[] STAGED = {'u'};
  static final byte[] STAGED_END = {'u' + 1};
  static final byte[] SAVED = {'o'};
  static final byte[] IMPORTED_TYPES = {'s'};

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
  private static final Pattern STORED_NAME =
      Pattern.compile(NAME + "(/" + NAME + ")?(@[0-9]{1,10})?");

  private Layout() {}

  static byte[] prefixOfTable(String name) {
    return prefix(ROW, name);
  }

  static byte[] prefixOfTimers(String name) {
    return prefix(TIMER, name);
  }

  static byte[] prefixOfIndex(String name) {
    return prefix(INDEX, name);
  }

  static void requireName(String name) {
    checkArgument(
        NAME.matcher(name).matches(),
        "The name \"%s\" must have 1 to 64 letters, digits, dots, hyphens or underscores",
        name);
  }

  private static byte[] prefix(byte kind, String name) {
    return ByteBuffer.allocate(name.length() + 2).put(kind).put(name.getBytes(US_ASCII)).array();
  }

  /** Returns whether a key has one of the forms of this layout. */
  static boolean isKnown(byte[] key) {
    if (key.length > 0 && isState(key)) {
      int end = Bytes.indexOf(key, (byte) 0);
      return end > 0 && STORED_NAME.matcher(new String(key, 1, end - 1, US_ASCII)).matches();
    }
    return (key.length > 1 + Long.BYTES && key[0] == DUE)
        || Arrays.equals(key, NEXT_DUE)
        || Arrays.equals(key, DIGEST)
        || Arrays.equals(key, CONVERSION)
        || (key.length > 1 && isInDigest(key))
        || Arrays.equals(key, DELETION)
        || Arrays.equals(key, FILLING)
        || Arrays.equals(key, INHERITANCE)
        || Arrays.equals(key, NEXT_STEP)
        || (key.length > 0 && (key[0] == RESTORE[0] || key[0] == STAGED[0] || key[0] == SAVED[0]))
        || Arrays.equals(key, IMPORTED_TYPES);
  }

  /** Returns whether an entry is a row, a timer or in an index. */
  static boolean isState(byte[] key) {
    return key[0] == ROW || key[0] == TIMER || key[0] == INDEX;
  }

  static boolean isInDigest(byte[] key) {
    return isState(key) || key[0] == DELETED || key[0] == SURVIVOR;
  }

  static boolean ordersTimers(byte[] key) {
    return key[0] == DUE || key[0] == NEXT_DUE[0];
  }

  static boolean isIndex(byte[] key) {
    return key[0] == INDEX;
  }

  static boolean isRow(byte[] key) {
    return key[0] == ROW;
  }

  static boolean isTimer(byte[] key) {
    return key[0] == TIMER;
  }

  /** Returns the name in the key of a row or a timer. */
  static String nameOf(byte[] key) {
    int end = 1;
    while (key[end] != 0) {
      end++;
    }
    return new String(key, 1, end - 1, US_ASCII);
  }

  /** Returns the key that sorts a timer by its time, which must not be negative. */
  static byte[] due(long millis, byte[] timer) {
    return ByteBuffer.allocate(1 + Long.BYTES + timer.length)
        .put(DUE)
        .putLong(millis)
        .put(timer)
        .array();
  }

  static long millisOfDue(byte[] due) {
    return ByteBuffer.wrap(due).getLong(1);
  }

  static byte[] timerOfDue(byte[] due) {
    return Arrays.copyOfRange(due, 1 + Long.BYTES, due.length);
  }

  /** Returns the key of a deleted range with an end. */
  static byte[] deleted(byte[] end) {
    return ByteBuffer.allocate(1 + end.length).put(DELETED).put(end).array();
  }

  /** Returns the key that marks an entry in the deleted range with a number. */
  static byte[] survivor(long number, byte[] key) {
    return ByteBuffer.allocate(1 + Long.BYTES + key.length)
        .put(SURVIVOR)
        .putLong(number)
        .put(key)
        .array();
  }

  static byte[] keyOfSurvivor(byte[] mark) {
    return Arrays.copyOfRange(mark, 1 + Long.BYTES, mark.length);
  }

  static byte[] staged(byte[] key) {
    return Bytes.concat(STAGED, key);
  }

  static byte[] saved(byte[] key) {
    return Bytes.concat(SAVED, key);
  }

  /** Reverses {@link #staged} and {@link #saved}. */
  static byte[] withoutKind(byte[] key) {
    return Arrays.copyOfRange(key, 1, key.length);
  }

  static byte[] waitingReply(long number) {
    return ByteBuffer.allocate(2 + Long.BYTES).put(WAITING_REPLIES).putLong(number).array();
  }

  /** Returns the key that immediately follows a key. */
  static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** Returns the end of the keys that begin with some fields. No field begins with 0xFF. */
  static byte[] endOfPrefix(byte[] prefix) {
    byte[] end = after(prefix);
    end[prefix.length] = (byte) 0xFF;
    return end;
  }

  static byte[] lower(byte[] key, byte[] other) {
    return isBefore(key, other) ? key : other;
  }

  static byte[] higher(byte[] key, byte[] other) {
    return isBefore(key, other) ? other : key;
  }

  static boolean isBefore(byte[] key, byte[] other) {
    return Arrays.compareUnsigned(key, other) < 0;
  }
}
