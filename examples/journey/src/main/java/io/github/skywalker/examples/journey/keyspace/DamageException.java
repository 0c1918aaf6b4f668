package io.github.skywalker.examples.journey.keyspace;

import java.io.IOException;

/** A database is damaged. */
public final class DamageException extends IOException {

  private static final long serialVersionUID = 1L;

  public DamageException(String message) {
    super(message);
  }
}
