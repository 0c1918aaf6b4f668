package io.github.skywalker.api.records;

import org.jspecify.annotations.Nullable;

/**
 * A value is not encoded, because a constructor or an accessor of a record would make it come back
 * different, or not at all. A machine with tables refuses the command that meets this exception.
 */
public final class ChangedValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception. Its text has no part of the value, and is the same on all replicas.
   *
   * @param what names the value, as the subject of a sentence
   * @param cause the failure of decoding; null if the value has come back different
   */
  public ChangedValueException(String what, @Nullable Throwable cause) {
    super(
        what
            + " would not come back as it is stored. The accessors of a record must return its"
            + " fields, and its constructor must keep them when it gets them again. Move other"
            + " changes into a method of their own",
        cause);
  }
}
