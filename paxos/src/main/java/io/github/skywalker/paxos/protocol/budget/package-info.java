/**
 * The pure rules for the pace of background work. {@link
 * io.github.skywalker.paxos.protocol.budget.WorkBudget} divides the time that requests leave.
 * {@link io.github.skywalker.paxos.protocol.budget.DigestSchedule} and {@link
 * io.github.skywalker.paxos.protocol.budget.ComparisonAttempts} choose the instances with digests.
 * Rules Q18, Q19, H23.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.budget;

import org.jspecify.annotations.NullMarked;
