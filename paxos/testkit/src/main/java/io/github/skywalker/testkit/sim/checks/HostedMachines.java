package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.Release;
import io.github.skywalker.testkit.sim.world.ScratchDirectory;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Trace;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Creates and closes the user's machines of a run. */
@NullMarked
public final class HostedMachines implements AutoCloseable {

  /** Identifies the machine with an id in a group. */
  public record Key(int group, int machine) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      return group != other.group
          ? Integer.compare(group, other.group)
          : Integer.compare(machine, other.machine);
    }
  }

  private record Home(int host, Key key) {}

  private record Replica(SimProcess process, int group) {}

  /**
   * The last change of the release on a host.
   *
   * @param former the process that ran at that time, with the other release; null if there was none
   */
  private record Installation(boolean isNew, @Nullable SimProcess former) {}

  final Judge judge;
  final Trace trace;
  final CommandText text;

  /** The calls of all groups, in the order in which any node has first made them. */
  final List<InvariantTrial.FirstCall> firstCalls = new ArrayList<>();

  private final Experiment experiment;
  private final Oracle oracle;
  private final Machines machines;

  private final ScratchDirectory scratch = new ScratchDirectory();
  private final Map<Key, ReplicaStates> states = new TreeMap<>();

  /** The directories of the machines, which survive restarts. */
  private final Map<Home, Path> homes = new HashMap<>();

  private final Set<StateMachine> created = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The machines that are not closed yet. */
  private final Map<Replica, List<StateMachine>> open = new LinkedHashMap<>();

  private final Outputs outputs;

  /** By machine id. */
  private final Map<Integer, Releases> releases = new HashMap<>();

  private final Map<Host, Installation> installations = new HashMap<>();

  public HostedMachines(
      Experiment experiment, Oracle oracle, Machines machines, Judge judge, Trace trace) {
    this.experiment = experiment;
    this.oracle = oracle;
    this.machines = machines;
    this.judge = judge;
    this.trace = trace;
    this.text = new CommandText(experiment.commandText());
    this.outputs = new Outputs(experiment, judge, text);
    experiment.subjects().forEach(each -> releases.put(each.id(), new Releases(each)));
    oracle.excuseHalts(this::isTooOld);
  }

  /** A move may reach a node before the cluster knows that it has the old release. Rule U4. */
  private boolean isTooOld(ObservedReplica observed, String reason) {
    return experiment.isManaged()
        && experiment.subjects().stream()
            .anyMatch(each ->
                each.version() < each.newestVersion()
                    && releaseOf(observed.process(), each.id()) == Release.OLD
                    && reason.contains("machine " + each.id() + " is too old"));
  }

  /** Changes the release of the later processes of a host. */
  public void install(Host host, boolean isNew) {
    installations.put(host, new Installation(isNew, host.process()));
  }

  /** Returns the releases of a machine, the old one first. */
  List<Release> releasesOf(int machine) {
    return experiment.subject(machine).newRelease() == null
        ? List.of(Release.ONLY)
        : List.of(Release.OLD, Release.NEW);
  }

  private Release releaseOf(SimProcess process, int machine) {
    Installation last = installations.get(process.host());
    boolean isNew = last != null && (process == last.former() ? !last.isNew() : last.isNew());
    List<Release> all = releasesOf(machine);
    return all.get(isNew ? all.size() - 1 : 0);
  }

  /**
   * Draws a command that a process proposes to a machine.
   *
   * @param isLast whether the faults have ended. The new release then draws only new commands, so
   *     that a short run has some too.
   */
  public Releases.Drawn draw(
      SimProcess process, int machine, boolean isLast, RandomGenerator random) {
    return releasesById(machine).draw(releaseOf(process, machine), isLast, random);
  }

  private Releases releasesById(int machine) {
    return Objects.requireNonNull(releases.get(machine));
  }

  /** Returns the states of each machine. */
  Map<Key, ReplicaStates> states() {
    return states;
  }

  /** Returns the groups that any node has opened. */
  public List<Integer> groups() {
    return states.keySet().stream().map(Key::group).distinct().toList();
  }

  List<Experiment.Subject> subjects() {
    return experiment.subjects();
  }

  /** Returns a machine in all groups, by the indexes of their shards or else by their ids. */
  List<Key> inOrderOfShards(int machine) {
    return states.keySet().stream()
        .filter(key -> key.machine() == machine)
        .sorted(
            Comparator.comparingInt(key ->
                Optional.ofNullable(statesOf(key).groupName)
                    .flatMap(Shard::ofGroup)
                    .map(Shard::index)
                    .orElse(0)))
        .toList();
  }

  /** Returns the shard of a command's key, or else the drawn group. */
  public Key targetOfCommand(Key drawn, byte[] command) {
    Optional<byte[]> key = experiment.subject(drawn.machine()).keys().ofCommand().apply(command);
    return findShard(drawn, key).orElseThrow(); // Commands begin when all groups are open.
  }

  /** Returns the shard of a question's key, or else the drawn group; empty if none is open yet. */
  public Optional<Key> targetOfQuestion(Key drawn, byte[] question) {
    Optional<byte[]> key = experiment.subject(drawn.machine()).keys().ofQuestion().apply(question);
    return findShard(drawn, key);
  }

  private Optional<Key> findShard(Key drawn, Optional<byte[]> key) {
    String shards = experiment.shards();
    if (shards == null || key.isEmpty()) {
      return Optional.of(drawn);
    }
    String name = Shard.of(shards, experiment.groups(), key.get()).group();
    return states.entrySet().stream()
        .filter(each -> name.equals(each.getValue().groupName))
        .map(each -> new Key(each.getKey().group(), drawn.machine()))
        .findFirst();
  }

  /** Creates the machine of the simulator that runs beside a user's machine. */
  public interface Recorders {
    /** Returns a machine that has executed the instances up to {@code durableUpTo}. */
    StateMachine create(int id, long durableUpTo);
  }

  /** Adds the machines of a static group. */
  public void addTo(GroupOptions.Builder options, SimProcess process) {
    GroupOracle checks = oracle.group(options.id());
    addTo(
        options,
        process,
        (id, durableUpTo) -> {
          MachineDisk held =
              durableUpTo == 0
                  ? null
                  : MachineDisk.holding(durableUpTo, checks.executions(id, durableUpTo));
          RecordingMachine recorder = checks.machine(id, process.host(), held);
          machines.add(process, options.id(), recorder);
          return recorder;
        });
  }

  /** Adds new machines to a group, in place of those that the process had for it. */
  public void addTo(GroupOptions.Builder options, SimProcess process, Recorders recorders) {
    process.atEnd(() -> ended(process));
    close(new Replica(process, options.id()));
    for (Experiment.Subject subject : experiment.subjects()) {
      options.machine(create(process, new Key(options.id(), subject.id()), recorders));
    }
  }

  private StateMachine create(SimProcess process, Key key, Recorders recorders) {
    Host host = process.host();
    Path home = homes.computeIfAbsent(new Home(host.id(), key), one -> scratch.fresh());
    ReplicaName replica = new ReplicaName("node " + host.id(), releaseOf(process, key.machine()));
    StateMachine machine = create(replica, key.machine(), home);
    open.computeIfAbsent(new Replica(process, key.group()), one -> new ArrayList<>()).add(machine);
    ReplicaStates all = statesOf(key);
    long durableUpTo = machine.executedUpTo();
    if (durableUpTo == 0) {
      all.created(replica, digest(replica, machine));
    } else {
      all.loaded(
          replica,
          durableUpTo,
          digest(replica, machine),
          "after a restart with the state of instance " + durableUpTo,
          "");
    }
    StateMachine recorder = recorders.create(key.machine(), durableUpTo);
    return new HostedMachine(host, replica, key.group(), machine, durableUpTo, recorder, this);
  }

  /** Closes the machines of a managed group that has left a node, and deletes their files. */
  public void removed(SimProcess process, int group) {
    close(new Replica(process, group));
    boolean hadFiles = false;
    for (Experiment.Subject subject : experiment.subjects()) {
      Path home = homes.remove(new Home(process.host().id(), new Key(group, subject.id())));
      if (home != null) {
        ScratchDirectory.delete(home);
        hadFiles = true;
      }
    }
    if (hadFiles) {
      trace.event(process.host().id(), "removes its replica of group %d", group);
    }
  }

  public ReplicaStates statesOf(Key key) {
    return states.computeIfAbsent(
        key,
        one ->
            new ReplicaStates(
                key.group(),
                judge,
                text,
                releasesById(key.machine()),
                first -> firstCalls.add(new InvariantTrial.FirstCall(key, first))));
  }

  /** Returns the last instance that a group has applied on a node. */
  long appliedUpTo(Host host, int group) {
    return oracle.group(group).observed(host).appliedUpTo();
  }

  public Outputs outputs() {
    return outputs;
  }

  /** Whether the clients of a machine choose commands from results. */
  public boolean hasNextCommands(int machine) {
    return experiment.subject(machine).next() != null;
  }

  /** Returns the command that a client chooses after the result of a proposal. */
  public Optional<Releases.Drawn> next(
      Key key, long proposal, Releases.Drawn last, RandomGenerator random) {
    return outputs
        .next(key, proposal, random)
        .map(command -> releasesById(key.machine()).drawn(command, last.requiredVersion()));
  }

  /** Returns how often the groups have woken a machine. */
  public long wakeUps() {
    return states.values().stream().mapToLong(ReplicaStates::wakeUps).sum();
  }

  /** Whether any machine waits for a wake-up. */
  public boolean hasTimers() {
    return states.values().stream().anyMatch(ReplicaStates::hasTimer);
  }

  /** Adds the numbers that the report of the run shows. */
  public void count(Figures figures) {
    figures.add(Experiment.EXECUTIONS, outputs.all().size());
    figures.add(Experiment.WAKE_UPS, wakeUps());
    states.values().forEach(each -> each.count(figures));
    for (Outputs.Output each : outputs.all()) {
      if (releasesById(each.machine()).isNew(each.command())) {
        figures.count(Experiment.NEW_COMMANDS);
      }
      if (each.isRefusal()) {
        figures.count(Experiment.REFUSALS);
      }
    }
    for (int group : groups()) {
      GroupOracle checks = oracle.group(group);
      figures.add(Experiment.MOVES, checks == null ? 0 : checks.chosen().memberships().size() - 1);
    }
  }

  private byte @Nullable [] digest(ReplicaName replica, StateMachine machine) {
    try {
      return ReplicaStates.digestOf(machine);
    } catch (Exception | Error thrown) {
      HostedMachine.failed(judge, replica, "stateDigest", thrown);
      throw new IllegalStateException(thrown);
    }
  }

  StateMachine create(ReplicaName replica, int id, Path directory) {
    try {
      StateMachine machine = experiment.subject(id).factoryOf(replica.release()).create(directory);
      if (!created.add(machine)
          && machine.machineScope() != MachineScope.STATELESS
          && hasFields(machine.getClass())) {
        throw new IllegalArgumentException(
            "The factory returned the same machine twice. Create a new one in each call, because"
                + " each start of a node begins with a new machine.");
      }
      return machine;
    } catch (Exception | Error thrown) {
      HostedMachine.failed(judge, replica, "the creation of a machine", thrown);
      throw new IllegalStateException(thrown);
    }
  }

  /** Returns whether objects of a class can have a state. */
  private static boolean hasFields(Class<?> type) {
    for (Class<?> each = type; each != null; each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          return true;
        }
      }
    }
    return false;
  }

  ScratchDirectory scratch() {
    return scratch;
  }

  /** Closes the machines of a process that has ended. */
  private void ended(SimProcess process) {
    groups().forEach(group -> close(new Replica(process, group)));
  }

  private void close(Replica replica) {
    closeAll(open.getOrDefault(replica, List.of()));
    open.remove(replica);
  }

  /** Closes machines that are closeable. */
  void closeAll(Collection<StateMachine> ended) {
    for (StateMachine machine : ended) {
      try {
        closeMachine(machine);
      } catch (Exception | Error thrown) {
        HostedMachine.failed(
            judge, new ReplicaName(machine.toString(), Release.ONLY), "close", thrown);
      }
    }
  }

  /** Closes a machine that a node would close, or that the user's program would close. */
  public static void closeMachine(StateMachine machine) throws Exception {
    if (machine instanceof CloseableMachine closeable) {
      closeable.close();
    } else if (machine instanceof AutoCloseable closeable) {
      closeable.close();
    }
  }

  /** Closes all machines and deletes their files. */
  @Override
  public void close() {
    open.values().forEach(this::closeAll);
    open.clear();
    scratch.close();
  }
}
