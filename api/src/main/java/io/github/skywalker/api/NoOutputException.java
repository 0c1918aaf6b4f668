package io.github.skywalker.api;

/**
 * A command was executed, but the caller gets no output: the output is lost, or cannot be decoded.
 * Do not propose the command again. Read the state with a query instead.
 *
 * <p>The proposal itself has not failed, so {@link #status} is {@link Status#OK}, with the fate
 * {@link Status.Fate#APPLIED} and the retry {@link Status.Retry#NEVER}. No other {@link
 * NodeException} has this status.
 */
public final class NoOutputException extends NodeException {

  private static final long serialVersionUID = 1L;

  /**
   * Created by the library.
   *
   * @param message why there is no output, and what to do
   */
  public NoOutputException(String message) {
    super(Status.OK, message);
  }
}
