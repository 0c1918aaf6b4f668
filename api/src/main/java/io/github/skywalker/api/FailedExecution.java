package io.github.skywalker.api;

import java.util.List;
import java.util.OptionalInt;

/**
 * Names the one execution at which {@link StateMachine#executeAll} or {@link
 * StateMachine#executeEach} has failed. Without it, {@link ClusterControl#failedCommand} lists all
 * commands of the call. It is never thrown, but added to the real exception:
 *
 * <pre>{@code
 * } catch (RuntimeException failure) {
 *   failure.addSuppressed(new FailedExecution(execution));
 *   throw failure;
 * }
 * }</pre>
 */
public final class FailedExecution extends Exception {

  private static final long serialVersionUID = 1L;

  /** Bounds the search, because causes can form a cycle. */
  private static final int MAX_CAUSES = 16;

  private final transient Execution execution;

  /**
   * Creates the note.
   *
   * @param execution an element of the list that the machine has received
   */
  public FailedExecution(Execution execution) {
    super("The command is one of instance " + execution.instance(), null, false, false);
    this.execution = execution;
  }

  /**
   * Returns the position of the execution that an exception or one of its causes names; empty if it
   * names none of these.
   */
  @SuppressWarnings("ReferenceEquality") // Two commands of an instance can be equal.
  public static OptionalInt find(Throwable failure, List<Execution> executions) {
    Throwable next = failure;
    for (int depth = 0; next != null && depth < MAX_CAUSES; depth++, next = next.getCause()) {
      for (Throwable note : next.getSuppressed()) {
        for (int i = 0; note instanceof FailedExecution named && i < executions.size(); i++) {
          if (executions.get(i) == named.execution) {
            return OptionalInt.of(i);
          }
        }
      }
    }
    return OptionalInt.empty();
  }
}
