/**
 * The protocol of one group as a pure state machine. {@link
 * io.github.skywalker.paxos.protocol.core.Replica#step} takes an {@link
 * io.github.skywalker.paxos.protocol.core.Event} and the time, and returns a {@link
 * io.github.skywalker.paxos.protocol.core.Ready} with the messages to send, the records to write
 * and the outcomes. The package has no IO, threads, clocks or randomness of its own, so that the
 * simulator runs the same code as production. {@code paxos/PROTOCOL.md} defines the terms, and
 * numbers the rules that comments cite.
 *
 * <p>A message goes through {@code MessageDispatcher} to the roles of Paxos. {@code Acceptor}
 * promises and votes, and keeps its votes in {@code Instances}. {@code Learner} finds out which
 * values are chosen, and {@code ValueExecutor} executes them. {@code Proposer} runs one ballot at a
 * time. {@code ElectionTimer} decides when to contend, {@code CanvassRound} asks whether a majority
 * would promise the ballot, {@code Phase1} collects the {@code ReportedValues}, and {@code Phase2}
 * proposes values in the {@code Window} of open instances.
 *
 * <p>Requests of users wait in {@code OwnEntries}, {@code PendingChanges} and {@code Reads}. A node
 * that does not lead sends them to the leader, entries through {@code EntryForwarder}. The leader
 * puts entries into {@code EntryQueues}, and confirms reads with {@code ReadRounds}.
 *
 * <p>A group has a live {@link io.github.skywalker.paxos.protocol.core.Lease} while its node has
 * the {@link io.github.skywalker.paxos.protocol.heartbeats.Grants} of a majority. {@code
 * LeaseMonitor}, {@code Handover} and {@code BallotReleases} end a mastership in order.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.core;

import org.jspecify.annotations.NullMarked;
