package io.github.skywalker.api;

/** A state machine that answers {@link Node#query}, and the queries of clients. */
public interface QueryMachine extends StateMachine {
  /**
   * Answers a question from the present state, and does not change that state. It runs between two
   * executions and delays the next one, so it must be fast. Thread: apply loop.
   *
   * @param question the bytes of the caller, which may be a client
   * @return the answer; the machine must not change the array afterwards
   * @throws Exception if the question is invalid. The caller gets its type and message in a {@link
   *     NodeException}, and the group continues.
   */
  byte[] query(byte[] question) throws Exception;
}
