/**
 * Copies the state of a group into a group with other founding members, for restores and
 * recoveries. A {@code SavedGroup} is a checkpoint with the values after it. The {@code
 * GroupWriter} stores it without the membership changes, masters and ballots of the former group.
 */
@NullMarked
package io.github.skywalker.paxos.group.copy;

import org.jspecify.annotations.NullMarked;
