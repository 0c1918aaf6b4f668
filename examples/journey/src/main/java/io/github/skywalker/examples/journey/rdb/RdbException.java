package io.github.skywalker.examples.journey.rdb;

import java.io.IOException;

/** The input is damaged, or has a format that is unknown. The message is a part of a sentence. */
public final class RdbException extends IOException {

  private static final long serialVersionUID = 1L;

  public RdbException(String problem) {
    super(problem);
  }

  /** Returns the error for a member or field that a collection has twice. */
  public static RdbException repeatedMember() {
    return new RdbException("a collection has a member twice");
  }

  static void require(boolean condition, String problem) throws RdbException {
    if (!condition) {
      throw new RdbException(problem);
    }
  }
}
