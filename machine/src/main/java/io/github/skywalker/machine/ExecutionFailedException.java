package io.github.skywalker.machine;

import org.jspecify.annotations.Nullable;

/** Thrown if the machines cannot execute a value. No later value may be applied then. */
class ExecutionFailedException extends Exception {

  private static final long serialVersionUID = 1L;

  ExecutionFailedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
