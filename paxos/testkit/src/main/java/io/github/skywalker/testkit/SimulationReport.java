package io.github.skywalker.testkit;

import java.util.List;

/**
 * The result of a {@link Simulation} that has found no error.
 *
 * @param seed the seed of the run
 * @param executions the number of commands that were chosen and executed
 * @param checkpointsLoaded how often a node has loaded a checkpoint
 * @param unchecked a sentence for each check that was not possible, because a machine has no {@code
 *     stateDigest()} or no {@code checkpoint()}
 * @param trace the events in their order, one per line, each with its virtual time and its node
 * @param queries the number of queries that were answered
 * @param moves how often a managed group has changed its members
 * @param rollbacks how often a node has returned from the new release to the old one
 * @param newCommands the number of executed commands that only the new release knows
 * @param events the number of events that the groups have emitted
 * @param messages the number of messages between groups that their targets have executed
 * @param refused the number of the executed commands that a {@link
 *     io.github.skywalker.api.RefusingMachine} has refused
 * @param wakeUps how often a group has woken a machine
 */
public record SimulationReport(
    long seed,
    long executions,
    long checkpointsLoaded,
    List<String> unchecked,
    List<String> trace,
    long queries,
    long moves,
    long rollbacks,
    long newCommands,
    long events,
    long messages,
    long refused,
    long wakeUps) {}
