package io.github.skywalker.api;

/**
 * A failed call on a node or a client. Its {@link #status} tells the caller what to do next. Only
 * the subclass {@link NoOutputException} reports a command that was executed.
 */
public class NodeException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final Status status;

  /**
   * Created by the library.
   *
   * @param status the class of the failure
   * @param message what happened, where, and what to do
   */
  public NodeException(Status status, String message) {
    super(message);
    this.status = status;
  }

  /**
   * The class of the failure. It is {@link Status#OK} only in a {@link NoOutputException}: that
   * command was executed, and must not be proposed again.
   */
  public Status status() {
    return status;
  }
}
