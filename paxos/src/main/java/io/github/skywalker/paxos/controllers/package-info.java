/**
 * Lets the work of a controller follow the changes of groups, and not their number.
 *
 * <p>Replicas, the catalog and the heartbeats publish the ids of groups in the {@link
 * io.github.skywalker.paxos.controllers.ChangedGroups} of their node. A controller has a {@link
 * io.github.skywalker.paxos.controllers.WorkList} with one condition, and visits only the groups
 * that meet it. It keeps its sums in a {@link io.github.skywalker.paxos.controllers.Tally}.
 *
 * <p>Each subpackage holds one controller: {@code versions}, {@code masters}, {@code health} and
 * {@code disk}. This package uses none of them. The controllers that need the catalog are below
 * {@code managed}.
 */
@NullMarked
package io.github.skywalker.paxos.controllers;

import org.jspecify.annotations.NullMarked;
