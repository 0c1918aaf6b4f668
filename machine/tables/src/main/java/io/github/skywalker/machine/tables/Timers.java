package io.github.skywalker.machine.tables;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.typed.RefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Timers with keys, which are part of the state. When the time of the group has reached a timer,
 * the timer ends, and the function of these timers gets its key, on all replicas between the same
 * two commands. No later command or query runs before that. Timers fire in the order of their
 * times, then of their names, then of their keys.
 *
 * <p>The function can do all that a command can, and may set its timer again. If it throws {@link
 * RefusedException}, its changes are dropped, and the timer fires again a minute later. Keys and
 * limits are as in a {@link Table}.
 *
 * <p>Thread: apply loop, and only during a call of the machine. A query can only read.
 *
 * @param <K> the type of the keys
 */
public final class Timers<K> {
  /** A group does not reach this time. */
  private static final Instant LAST = Instant.ofEpochMilli(Long.MAX_VALUE / 2);

  private static final Duration LONGEST = Duration.ofMillis(Long.MAX_VALUE / 2);

  final Calls calls;
  final Forms forms;
  final KeyCodec<K> keys;
  private final Consumer<K> onDue;

  @SuppressWarnings("unchecked") // The history ends with this type.
  Timers(Calls calls, TableHistory<K, Void> history, Consumer<K> onDue) {
    this.calls = calls;
    this.forms = new Forms(history);
    this.keys = (KeyCodec<K>) forms.last.keys;
    this.onDue = onDue;
  }

  /**
   * Sets the timer of a key, and replaces its former one. The time is rounded up to a millisecond.
   * A time that the group has reached already counts as its next millisecond.
   */
  public void set(K key, Instant time) {
    Transaction transaction = calls.present();
    long millis = millisOf(time, transaction.cause().time());
    forms.put(transaction, forms.keyToStore(key, transaction.version), Longs.toByteArray(millis));
  }

  static long millisOf(Instant time, Instant now) {
    if (time.isAfter(LAST)) {
      return LAST.toEpochMilli();
    }
    return time.isAfter(now) ? time.plusNanos(999_999).toEpochMilli() : now.toEpochMilli() + 1;
  }

  /** Like the other {@code set}, with a delay from the time of the group. Any delay is allowed. */
  public void set(K key, Duration delay) {
    Instant now = calls.present().cause().time();
    set(key, delay.isNegative() ? now : delay.compareTo(LONGEST) > 0 ? LAST : now.plus(delay));
  }

  /** Cancels the timer of a key, and returns whether it was set. */
  public boolean cancel(K key) {
    return forms.delete(calls.present(), keys.encode(key));
  }

  /**
   * Cancels all timers whose keys begin with some fields, however many they are. See {@link
   * Table#prefix} and {@link Range#delete}.
   */
  public void cancelAll(Object... firstFields) {
    byte[] prefix = keys.encodePrefix(firstFields, false);
    forms.deleteRange(calls.present(), prefix, Layout.endOfPrefix(prefix));
  }

  /** Returns the time of the timer of a key; empty if none is set. */
  public Optional<Instant> get(K key) {
    byte[] millis = forms.get(calls.present(), keys.encode(key));
    return millis == null
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(Longs.fromByteArray(millis)));
  }

  /** Calls the function for a stored timer, unless these timers are removed. */
  void fire(Form form, byte[] timer, int version) {
    if (!forms.last.hasEndedIn(version)) {
      byte[] key = forms.last.keyFrom(form, timer);
      calls.present().scope = calls.scopes.ofTimer(key, version);
      onDue.accept(keys.decode(key));
    }
  }
}
