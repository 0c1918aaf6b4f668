package io.github.skywalker.examples.ledger;

/** The balance of one account, and the sum of its transfers on their way to other tenants. */
record Balance(String account, long amount, long outgoing) {}
