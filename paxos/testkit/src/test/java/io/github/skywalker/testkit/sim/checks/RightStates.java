package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.testkit.sim.checks.FaultyMachine.Bug;
import io.github.skywalker.testkit.sim.checks.FaultyMachine.State;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Gives the {@link FaultyMachine}s of one group their bugs, and checks that the right state keeps a
 * copy. Rules H8, H9, K2.
 *
 * <p>A copy is a right state in a machine, in its files or in a checkpoint, together with all later
 * commands in the logs of any hosts. The check reads these places, and asks no node for its
 * opinion. A state that is only kept for inspection is no copy.
 *
 * <p>The nodes cannot protect a state from a loss of data that shows no sign. So the last copy may
 * go while a bug has made a wrong state, no digests have differed, and no replica waits at a
 * command. The manual has this limit.
 */
@NullMarked
public final class RightStates {

  private final Script script;
  private final boolean areStored;
  private final Map<Host, FaultyMachine> machines = new HashMap<>();
  private final Map<Host, State> stored = new HashMap<>();

  /** The instances with commands. */
  private final NavigableSet<Long> commands = new TreeSet<>();

  /** The commands in the log of each host when it was last stopped. */
  private final Map<Host, List<Long>> stoppedLogs = new HashMap<>();

  /** The instance at which a machine of each host has thrown, until the host has passed it. */
  private final Map<Host, Long> thrownAt = new HashMap<>();

  /** The hosts that a decision, a skip or damage allows to pass a command by a checkpoint. */
  private final Set<Host> mayPass = new HashSet<>();

  private int group;
  private @Nullable Bug bug;
  private List<Host> victims = List.of();
  private int badRow;
  private long earlierDifferences;
  private boolean hasWrongState;
  private boolean isLost;

  public RightStates(Script script, boolean areStored) {
    this.script = script;
    this.areStored = areStored;
  }

  /** Creates the next machine of a host. */
  public FaultyMachine machine(Host host, int itsGroup) {
    group = itsGroup;
    FaultyMachine machine = new FaultyMachine(this, host, stored.getOrDefault(host, State.FIRST));
    machines.put(host, machine);
    return machine;
  }

  /** Deletes the files of the machine of a host. */
  public void deleteFiles(Host host) {
    script.fabric.trace().event(host.id(), "deletes the files of its machine");
    stored.remove(host);
    if (!Script.node(host).groups().contains(group)) {
      check();
      thrownAt.remove(host); // A later replica on this host is a new one.
    }
  }

  /* Faults. */

  /** Forgets the signs of earlier faults. All states must be right. */
  public void reset() {
    earlierDifferences = script.fabric.figures().of(Figures.DIFFERENCES);
    hasWrongState = false;
    thrownAt.clear();
    mayPass.clear();
  }

  /** Gives the machines of some hosts a bug, whose bad command adds a row. */
  public void strike(Bug next, List<Host> hosts, int row) {
    bug = next;
    victims = hosts;
    badRow = row;
  }

  /** Removes the bug. Wrong states and checkpoints stay. */
  public void correct() {
    bug = null;
  }

  /** Notes an operation that lets waiting replicas take another state. */
  public void allowPassing() {
    mayPass.addAll(script.hosts);
  }

  /** Notes that the process of a host is about to end. */
  public void stopping(Host host) {
    check();

    stoppedLogs.put(host, commands.stream().filter(each -> hasLogged(host, each)).toList());
  }

  /** Damages the checkpoints of a stopped host, and deletes the files of its machine. */
  public void damage(Host host) {
    stored.remove(host);
    mayPass.add(host);
    for (long instance : host.storage().checkpoints(group)) {
      try (Disk.DiskFile file = host.disk().open(directory(instance).resolve(FaultyMachine.FILE))) {
        file.write(ByteBuffer.allocate(1), 0);
        file.force();
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /* The calls of the machines. */

  boolean areStored() {
    return areStored;
  }

  boolean has(Host host, Bug which) {
    return bug == which && victims.contains(host);
  }

  boolean losesDataAt(Host host, int row) {
    return row == badRow && (has(host, Bug.LOSES_DATA) || has(host, Bug.MISSES_DUPLICATE));
  }

  boolean throwsAt(Host host, int row, boolean isRight) {
    return row == badRow && (has(host, Bug.THROWS) || (bug == Bug.MISSES_DUPLICATE && isRight));
  }

  void threw(Host host, long instance) {
    script.fabric.trace().event(host.id(), "throws at instance %d", instance);
    script.fabric.figures().count("machines that threw");
    commands.add(instance);
    thrownAt.put(host, instance);
  }

  void executed(Host host, State state) {
    commands.add(state.instance());
    reached(host, state);
  }

  void restored(Host host, State state) {
    script
        .fabric
        .trace()
        .event(
            host.id(),
            "loads a %s state of instance %d",
            state.isRight() ? "right" : "wrong",
            state.instance());
    if (passes(host, state) && !mayPass.contains(host)) {
      script
          .fabric
          .judge()
          .fail(
              "no foreign state passes a failed command",
              "host %d has thrown at instance %d, and loads instance %d",
              host.id(),
              thrownAt.get(host),
              state.instance());
    }
    reached(host, state);
  }

  private boolean passes(Host host, State state) {
    return state.instance() >= thrownAt.getOrDefault(host, Long.MAX_VALUE);
  }

  private void reached(Host host, State state) {
    hasWrongState |= !state.isRight();
    if (areStored) {
      stored.put(host, state);
    }
    if (passes(host, state)) {
      check();
      thrownAt.remove(host);
    }
  }

  /* The copies. */

  /** Whether digests have differed, or a replica waits at a command. */
  public boolean hasSign() {
    return !thrownAt.isEmpty()
        || script.fabric.figures().of(Figures.DIFFERENCES) > earlierDifferences;
  }

  /** Whether the last copy is gone. */
  public boolean isLost() {
    return isLost;
  }

  /** Whether the running machine of a host has a right state, with some rows. */
  public boolean runsRight(Host host, BitSet rows) {
    return running(host)
        .filter(state -> state.isRight() && rows.stream().allMatch(state.rows()::get))
        .isPresent();
  }

  /** Whether a new process of a host would begin with a right state. */
  public boolean startsRight(Host host) {
    return !has(host, Bug.WRITES_INCOMPLETE_CHECKPOINTS)
        && !has(host, Bug.LOADS_INCOMPLETE_CHECKPOINTS)
        && onDisk(host).allMatch(State::isRight);
  }

  /** Fails the run if the last copy is gone. A loss is permanent, so a later call finds it too. */
  public void check() {
    if (isLost
        || leadsToPresent(script.hosts.stream().flatMap(host -> running(host).stream()))
        || leadsToPresent(script.hosts.stream().flatMap(this::onDisk))) {
      return;
    }
    isLost = true;
    if (hasWrongState && !hasSign()) {
      script.fabric.figures().count("right states lost without a sign");
    } else {
      script
          .fabric
          .judge()
          .fail(
              "the right state keeps a copy",
              "no host has it, or a log that leads to it; %s",
              script.healths());
    }
  }

  private boolean leadsToPresent(Stream<State> states) {
    long newest = states.filter(State::isRight).mapToLong(State::instance).max().orElse(0);
    return commands.tailSet(newest, false).stream()
        .allMatch(instance -> script.hosts.stream().anyMatch(host -> hasLogged(host, instance)));
  }

  private boolean hasLogged(Host host, long instance) {
    return host.isUp()
        ? host.process().logged(group, instance) != null
        : stoppedLogs.getOrDefault(host, List.of()).contains(instance);
  }

  private Optional<State> running(Host host) {
    return Optional.ofNullable(machines.get(host)).flatMap(FaultyMachine::state);
  }

  private Stream<State> onDisk(Host host) {
    return Stream.concat(
        Stream.ofNullable(stored.get(host)),
        host.storage().checkpoints(group).stream().flatMap(each -> read(host, each).stream()));
  }

  private Optional<State> read(Host host, long instance) {
    try {
      return FaultyMachine.read(host.disk(), instance, directory(instance));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private Path directory(long instance) {
    Path ofGroup =
        Path.of("/data").toAbsolutePath().resolve(GroupCheckpoints.relativeDirectory(group));
    return GroupCheckpoints.machineDirectory(
        ofGroup.resolve("checkpoint-" + instance), FaultyMachine.ID);
  }
}
