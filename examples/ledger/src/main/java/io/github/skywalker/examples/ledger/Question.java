package io.github.skywalker.examples.ledger;

/** A query of the ledger. Its answer has balances, in the order of their names. */
sealed interface Question {
  record One(String account) implements Question {}

  /** Asks for all balances at one moment. It is refused if they are too many. */
  record All() implements Question {}

  /** Asks for the next balances after a name. The answer is empty after the last account. */
  record Page(String after) implements Question {}
}
