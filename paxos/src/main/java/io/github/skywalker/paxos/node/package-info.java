/**
 * Builds a node in stages, connects its groups with the network, and closes it.
 *
 * <p>{@code peers} admits the other nodes, and knows their addresses. {@code calls} carries out the
 * calls of operators.
 */
@NullMarked
package io.github.skywalker.paxos.node;

import org.jspecify.annotations.NullMarked;
