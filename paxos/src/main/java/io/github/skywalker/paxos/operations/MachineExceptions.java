package io.github.skywalker.paxos.operations;

import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.WireText;

/**
 * Prepares texts of the library for a front end. Reports, problems and results quote the exception
 * of a machine as {@code java.lang.Error with the message "text"}. The message may contain the
 * command of a user. Thread: any.
 */
public final class MachineExceptions {

  private MachineExceptions() {}

  /** Returns a text with only the class of each exception, for a reader who may see no data. */
  public static String hide(String text) {
    return ExceptionText.withoutMessages(WireText.read(text));
  }

  /** Returns a text with each exception as {@code class: message}. */
  public static String show(String text) {
    return ExceptionText.withMessages(WireText.read(text));
  }
}
