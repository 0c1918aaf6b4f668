package io.github.skywalker.examples.journey.client;

import java.io.IOException;

/** A server needs a password, or has refused the given one. Another attempt does not help. */
final class PasswordException extends IOException {

  private static final long serialVersionUID = 1L;

  PasswordException(String problem) {
    super(
        problem
            + "; give it with --pass-file, --pass or in the environment variable "
            + RedisClient.PASSWORD_VARIABLE);
  }

  private PasswordException(Answer.Failure refusal) {
    super(refusal.text());
  }

  /** Fails if an answer is the refusal of a server in protected mode. */
  static void checkNotDenied(Answer answer) throws PasswordException {
    if (answer instanceof Answer.Failure failure && failure.text().startsWith("DENIED")) {
      throw new PasswordException(failure);
    }
  }
}
