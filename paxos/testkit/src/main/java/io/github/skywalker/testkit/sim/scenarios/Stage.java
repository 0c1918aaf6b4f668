package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.Machines;
import io.github.skywalker.testkit.sim.checks.Operations;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Script;

/**
 * The parts of a run that exist before its {@link ScenarioScript}. No node has started yet.
 *
 * @param machines the machines of a run with static groups and random loads
 * @param hosted the machines of a user; null in the tests of the protocol
 * @param step runs the next event
 */
record Stage(
    Script script,
    Agenda agenda,
    Oracle oracle,
    FaultInjector faults,
    Operations operations,
    Machines machines,
    HostedMachines hosted,
    RunOptions options,
    Runnable step) {}
