package io.github.skywalker.api;

/**
 * A question together with the state at one moment. The library answers it on another thread, while
 * the machine executes further commands. See {@link QueryMachine#captureQuery}.
 */
public interface CapturedQuery extends AutoCloseable {

  /**
   * Returns the answer, like {@link QueryMachine#query}. Called at most once. Thread: a thread for
   * queries, which answers one query of a group at a time.
   *
   * @throws NodeException with {@link Status#UNAVAILABLE} if the captured state is gone, for
   *     example because the machine has loaded a checkpoint. A managed group then repeats the
   *     query.
   * @throws Exception if the question is invalid, as in {@link QueryMachine#query}
   */
  byte[] answer() throws Exception;

  /**
   * Releases the state. Called once, also without {@link #answer}, and before the machine is
   * closed. Thread: any.
   */
  @Override
  void close();
}
