/**
 * A ledger with one managed group for each tenant. {@code Ledger} is the state machine, {@code
 * ServerCommand} runs a node, and {@code Main} has the commands of clients. {@code ClusterCommand}
 * starts several nodes on one machine.
 */
@NullMarked
package io.github.skywalker.examples.ledger;

import org.jspecify.annotations.NullMarked;
