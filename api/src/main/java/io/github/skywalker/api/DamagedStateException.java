package io.github.skywalker.api;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a machine that has proof that its own copy of the state is damaged, such as a wrong
 * checksum. The replica then replaces its state with that of another replica. If there is none, new
 * machines begin as at a start: at once in a managed group, and otherwise after a restart. The
 * exception may also be the cause of another one.
 *
 * <p>Do not throw it in doubt, or for a lack of memory, open files or permissions. After any other
 * exception, the replica keeps its state.
 */
public final class DamagedStateException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the damaged file, and the proof. */
  public DamagedStateException(String message) {
    super(message);
  }

  /** Creates an exception whose message names the damaged file, and whose cause is the proof. */
  public DamagedStateException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns whether the failure or one of its causes is a {@code DamagedStateException}. */
  public static boolean isCauseOf(@Nullable Throwable failure) {
    return Causes.include(failure, DamagedStateException.class);
  }
}
