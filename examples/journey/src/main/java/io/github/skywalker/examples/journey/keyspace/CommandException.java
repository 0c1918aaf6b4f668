package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

/** The error reply of a command. The message begins with an error prefix, such as ERR. */
public final class CommandException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean isLimit;

  public CommandException(String message) {
    this(message, false);
  }

  private CommandException(String message, boolean isLimit) {
    super(message, null, false, false);
    this.isLimit = isLimit;
  }

  /** Returns the error for a limit that Redis does not have. It undoes a script or transaction. */
  public static CommandException limit(String message) {
    return new CommandException(message, true);
  }

  public boolean isLimit() {
    return isLimit;
  }

  /** Returns the error for an unknown or misplaced option. */
  public static CommandException syntax() {
    return new CommandException("ERR syntax error");
  }

  /** Returns the error for a key whose value has another type than the command needs. */
  public static CommandException wrongType() {
    return new CommandException(
        "WRONGTYPE Operation against a key holding the wrong kind of value");
  }

  /** Returns the error for a wrong number of arguments. */
  public static CommandException arity(String command) {
    return new CommandException("ERR wrong number of arguments for '" + command + "' command");
  }

  /** Returns the text of the reply. */
  public String text() {
    return requireNonNull(getMessage());
  }
}
