/**
 * The pure rules for the pace of background work. {@link
 * io.github.skywalker.paxos.protocol.budget.WorkBudget} divides the time that requests leave, and
 * {@link io.github.skywalker.paxos.protocol.budget.DigestSchedule} chooses the instances with
 * digests. Rules Q18, Q19.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.budget;

import org.jspecify.annotations.NullMarked;
