package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.Releases;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The commands of one client to a user's machine. The user chooses each from the last result. */
@NullMarked
final class Conversation {
  /** The user's choices need not end. */
  private static final int MAX_COMMANDS = 20;

  private static final long SHORT_PAUSE_NANOS = 10 * Scheduler.MILLIS;
  private static final long LONG_PAUSE_NANOS = 1000 * Scheduler.MILLIS;

  private final HostedMachines hosted;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final SimProcess process;
  private final SplittableRandom random;
  private HostedMachines.Key machine;
  private Releases.Drawn command;
  private int commands = 1;

  /** Draws the first command. */
  Conversation(
      HostedMachines hosted,
      Scheduler scheduler,
      Agenda agenda,
      SimProcess process,
      HostedMachines.Key machine,
      SplittableRandom random) {
    this.hosted = hosted;
    this.scheduler = scheduler;
    this.agenda = agenda;
    this.process = process;
    this.command = hosted.draw(process, machine.machine(), agenda.hasStopped(), random);
    this.machine = hosted.targetOfCommand(machine, command.command());
    this.random = hosted.hasNextCommands(machine.machine()) ? random.split() : random;
  }

  HostedMachines.Key machine() {
    return machine;
  }

  /** The command to propose now. */
  Releases.Drawn command() {
    return command;
  }

  /**
   * Continues after a result with {@code OK}, if the user chooses a further command.
   *
   * @param proposal the number of the answered proposal
   * @param propose proposes the new {@link #command}
   */
  void answered(long proposal, Runnable propose) {
    if (commands++ < MAX_COMMANDS) {
      hosted.next(machine, proposal, command, random).ifPresent(next -> later(next, propose));
    }
  }

  private void later(Releases.Drawn next, Runnable propose) {
    command = next;
    machine = hosted.targetOfCommand(machine, next.command());
    Host host = process.host();
    scheduler.after(
        random.nextLong(random.nextBoolean() ? SHORT_PAUSE_NANOS : LONG_PAUSE_NANOS),
        () ->
            host.call(() -> {
              if (host.process() == process && !agenda.hasStopped()) {
                propose.run();
              }
            }));
  }
}
