/**
 * Managed groups: a layer above the groups of a node, which the protocol core does not know.
 *
 * <p>A node finds its cluster by {@code Joining}, and then hosts the catalog, an ordinary group
 * that holds the nodes and the wanted members of all groups. The master of the catalog plans moves.
 * Each node opens and removes its own replicas, and the master of each group changes its members.
 * All steps can be repeated.
 *
 * <p>{@link io.github.skywalker.paxos.managed.ManagedNode} builds the parts. This package also has
 * the joining, and the calls of operators. Its subpackages use each other in one direction: the
 * controllers {@code replicas}, {@code moves} and {@code couriers}, then {@code requests} and
 * {@code messages}, then {@code catalog}, and last {@code placement}.
 */
@NullMarked
package io.github.skywalker.paxos.managed;

import org.jspecify.annotations.NullMarked;
