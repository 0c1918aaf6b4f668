package io.github.skywalker.examples.service.shell;

/** The failure of a shell command. The message is printed for the user. */
public final class ShellException extends Exception {

  private static final long serialVersionUID = 1L;

  public ShellException(String message) {
    super(message);
  }
}
