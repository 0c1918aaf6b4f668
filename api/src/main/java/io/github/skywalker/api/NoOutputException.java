package io.github.skywalker.api;

/**
 * A command was executed, but the caller gets no output: the output is lost, or cannot be decoded.
 * Do not propose the command again. Read the state with a query instead.
 *
 * <p>The proposal itself has not failed, so the {@linkplain Status#fate fate} of {@link #status} is
 * {@link Status.Fate#APPLIED}. No other {@link NodeException} has this fate.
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
