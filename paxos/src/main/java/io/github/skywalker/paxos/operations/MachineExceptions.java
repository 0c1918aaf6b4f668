package io.github.skywalker.paxos.operations;

import io.github.skywalker.util.ExceptionText;

/**
 * Prepares texts of the library for a front end. Reports, problems and results quote the exception
 * of a machine between marks, because its message may contain the command of a user. Thread: any.
 */
public final class MachineExceptions {

  private MachineExceptions() {}

  /** Returns a text with only the class of each exception, for a reader who may see no data. */
  public static String hide(String text) {
    return ExceptionText.withoutMessages(text);
  }

  /** Returns a text with the class and the message of each exception, without the marks. */
  public static String show(String text) {
    return ExceptionText.withoutMarks(text);
  }
}
