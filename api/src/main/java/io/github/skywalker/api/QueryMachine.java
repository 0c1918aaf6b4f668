package io.github.skywalker.api;

import java.util.Optional;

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

  /**
   * Captures the present state for a question that takes long, so that it delays no command. The
   * answer has the same consistency, and the same position in the feed, as one of {@link #query}.
   * Thread: apply loop.
   *
   * @return empty if {@link #query} answers this question, which is the default
   * @throws Exception as {@link #query}
   */
  default Optional<CapturedQuery> captureQuery(byte[] question) throws Exception {
    return Optional.empty();
  }
}
