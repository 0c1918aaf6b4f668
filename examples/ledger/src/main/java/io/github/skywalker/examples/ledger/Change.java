package io.github.skywalker.examples.ledger;

/** A command of the ledger. Its result has the new balances of the accounts that it names. */
sealed interface Change {
  record Open(String account) implements Change {}

  record Deposit(String account, long amount) implements Change {}

  /** The target is an account of the same tenant, or {@code TENANT/ACCOUNT}. */
  record Transfer(String from, String to, long amount) implements Change {}

  /** Gives equal shares of an amount to all other accounts. The remainder stays at its source. */
  record Split(String from, long amount) implements Change {}
}
