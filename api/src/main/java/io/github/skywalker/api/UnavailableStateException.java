package io.github.skywalker.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a machine that must be opened again before it can use its state, for example after a
 * lack of open files. The exception may also be the cause of another one.
 *
 * <p>Other exceptions of a query, a digest or a snapshot fail only that call. After this one, the
 * replica stops serving, and tries again from its own state and log, as after an exception of
 * {@link StateMachine#execute}. Clients ask another replica.
 */
public final class UnavailableStateException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message appears in the report of the replica. */
  public UnavailableStateException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns whether the failure or one of its causes is an {@code UnavailableStateException}. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    return Causes.include(failure, UnavailableStateException.class);
  }
}
