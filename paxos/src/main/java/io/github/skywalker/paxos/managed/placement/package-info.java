/**
 * Chooses the nodes for replicas. Pure functions of the rows of the catalog, which use no other
 * part of a managed node.
 */
@NullMarked
package io.github.skywalker.paxos.managed.placement;

import org.jspecify.annotations.NullMarked;
