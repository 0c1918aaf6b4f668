package io.github.skywalker.storage.disk;

import java.io.IOException;

/**
 * Thrown if a file does not have the expected content, or belongs to another node. The message says
 * what is wrong, in which file, and what to do. No file was changed.
 */
public final class DamagedException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names the problem, the file and the remedy. */
  public DamagedException(String message) {
    super(message);
  }
}
