package io.github.skywalker.examples.torture.node;

import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;

/**
 * Proposals of one sender that do not wait for each other. They append the numbers 0, 1, 2, … to a
 * new key.
 *
 * @param key the key
 * @param length the number of proposals
 * @param pauseMillis the time between two proposals
 * @param timeoutMillis the timeout of each proposal
 */
public record Sequence(String key, int length, int pauseMillis, int timeoutMillis) {
  /**
   * The result of one proposal.
   *
   * @param number the number that it appends
   * @param type its fate
   */
  public record Outcome(int number, Step.Type type) {}

  Command command(int number) {
    return new Command(OperationKind.APPEND, key, Integer.toString(number), "", 0);
  }
}
