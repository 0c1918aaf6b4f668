package io.github.skywalker.examples.ledger;

/** The balance of one account. */
record Balance(String account, long amount) {}
