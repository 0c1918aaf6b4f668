package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The release on each host, the machines that its processes have created, and their halts. */
@NullMarked
public final class ReleasedMachines {

  /** The message of a load that throws although its checkpoint is intact. */
  public static final String FAILED_LOAD = "the release cannot read this checkpoint";

  /** A replica. A managed host gets a new node id with an empty disk. */
  private record Place(int node, int group) {
    Place(Host host, int group) {
      this(host.nodeId(), group);
    }
  }

  private record Halt(SimProcess process, String reason) {}

  private final Script script;
  private final Oracle oracle;
  private final boolean risesByItself;
  private final int firstVersion;
  private final boolean skipsByItself;

  /** Whether the machines undo a command that throws. Rule K9. */
  private final boolean undoes;

  /** The version for the next process of each host. */
  private final Map<Host, Integer> installed = new HashMap<>();

  private final Map<SimProcess, Integer> running = new HashMap<>();
  private final Map<SimProcess, Long> startedAt = new HashMap<>();
  private final Map<Integer, Integer> highestByNode = new HashMap<>();

  /** The oldest group for which each node has created a machine. */
  private final Map<Integer, Integer> firstGroups = new HashMap<>();

  private final Map<Integer, ReferenceExecution> references = new TreeMap<>();
  private final Map<Place, ReleasedMachine> machines = new HashMap<>();
  private final Map<Place, ReleasedMachine.Stored> files = new HashMap<>();
  private final Map<Place, Halt> halts = new HashMap<>();

  /** The replicas that have deleted a checkpoint because of a skip. */
  private final Set<Place> withoutCheckpoint = new HashSet<>();

  /** The processes in which each command throws that a corrected machine executes. */
  private final List<Predicate<SimProcess>> correctable = new ArrayList<>();

  private long lastFaultyStart = Long.MAX_VALUE;

  /** The groups with higher ids have other machines. */
  private int lastGroup = Integer.MAX_VALUE;

  public ReleasedMachines(Script script, Oracle oracle) {
    this.script = script;
    this.oracle = oracle;
    this.risesByItself = script.random.nextInt(3) != 0;
    this.firstVersion = script.swarm.has(Feature.VERSIONS) ? script.random.nextInt(2) : 0;
    SplittableRandom skips = new Draws(script.swarm.seed.number()).of("automatic skips");
    this.skipsByItself =
        script.swarm.isMixed() ? script.swarm.has(Feature.AUTOMATIC_SKIPS) : skips.nextBoolean();
    this.undoes = skipsByItself && skips.nextInt(3) != 0;
    oracle.excuseHalts(this::excusesHalt);
    oracle.excuseDeletions(this::excusesDeletion);
  }

  public boolean risesByItself() {
    return risesByItself;
  }

  public boolean skipsByItself() {
    return skipsByItself;
  }

  public int firstVersion() {
    return firstVersion;
  }

  /** Sets the version for the next process of a host. */
  public void install(Host host, int version) {
    installed.put(host, version);
  }

  /** Notes that a process starts, with the installed version. */
  public void starts(SimProcess process) {
    running.putIfAbsent(process, installed.getOrDefault(process.host(), firstVersion));
    startedAt.putIfAbsent(process, script.fabric.scheduler().now());
  }

  public int version(SimProcess process) {
    return running.getOrDefault(process, 0);
  }

  /**
   * Draws the processes in which a command throws: all of them, or, until a corrected machine is
   * released, those of one host, of all other hosts, or of all hosts.
   */
  public Predicate<SimProcess> drawBug(SplittableRandom random, ReferenceExecution group) {
    long correctedAt =
        script.fabric.scheduler().now() + random.nextLong(4 * script.swarm.leaseNanos);
    Predicate<SimProcess> isOld =
        process -> startedAt.getOrDefault(process, 0L) <= Math.min(correctedAt, lastFaultyStart);
    List<Integer> members = List.copyOf(group.members());
    int one = members.get(random.nextInt(members.size()));
    int kind = random.nextInt(6);
    if (kind > 2) {
      return process -> true;
    }
    Predicate<SimProcess> bug =
        isOld.and(process -> kind == 2 || (process.nodeId() == one) == (kind == 0));
    correctable.add(bug);
    return bug;
  }

  /** Gives all processes that start from now on the corrected machines. */
  public void releaseCorrections() {
    lastFaultyStart = script.fabric.scheduler().now() - 1;
  }

  /** Whether a command throws in a process that a corrected machine executes. */
  public boolean lacksCorrection(SimProcess process) {
    return correctable.stream().anyMatch(bug -> bug.test(process));
  }

  /** Notes that the groups which are created from now on have other machines. */
  public void ignoreLaterGroups() {
    lastGroup = oracle.groups().stream().mapToInt(GroupOracle::group).max().orElseThrow();
  }

  /** Returns the references of the groups that some node has opened, and that are not deleted. */
  public List<ReferenceExecution> groups() {
    return oracle.groups().stream()
        .filter(group -> group.isActive() && group.group() != Catalog.GROUP)
        .filter(group -> group.group() <= lastGroup)
        .map(group -> reference(group.group()))
        .toList();
  }

  /** Returns the reference of a group that some node has opened. */
  public ReferenceExecution reference(int group) {
    return references.computeIfAbsent(
        group,
        id ->
            new ReferenceExecution(
                oracle.group(id),
                script.fabric,
                highestByNode,
                risesByItself,
                skipsByItself,
                new OtherGroups()));
  }

  private final class OtherGroups implements ReferenceExecution.Type {
    @Override
    public boolean hasHadOtherReplica(int node, int group) {
      return firstGroups.getOrDefault(node, group) < group;
    }

    @Override
    public boolean mayHaveReached(int version, int group) {
      return references.entrySet().stream()
          .anyMatch(other -> other.getKey() != group && other.getValue().wasRaisedTo(version));
    }
  }

  /** Adds a new machine to the options of a group. */
  public GroupOptions.Builder addMachine(SimProcess process, GroupOptions.Builder options) {
    return options
        .autoRaiseVersions(risesByItself)
        .skipFailedCommands(skipsByItself)
        .machine(create(process, options.id(), script.swarm.durableMachines));
  }

  /** Creates the machine for a new replica in a process. */
  public ReleasedMachine create(SimProcess process, int group, boolean isDurable) {
    starts(process);
    Host host = process.host();

    int version = version(process);
    Place place = new Place(host, group);
    Figures figures = script.fabric.figures();
    ReleasedMachine machine =
        isDurable
            ? new ReleasedMachine.Durable(
                process,
                version,
                () -> reference(group),
                figures,
                files.computeIfAbsent(place, none -> new ReleasedMachine.Stored()))
            : new ReleasedMachine(process, version, () -> reference(group), figures, undoes);
    script.fabric.trace().line(host.id(), "[%d] creates a machine of version %d", group, version);
    machines.put(place, machine);
    halts.remove(place);
    firstGroups.merge(host.nodeId(), group, Math::min);
    highestByNode.merge(host.nodeId(), version, Math::max);
    if (oracle.group(group) != null) {
      oracle.group(group).observed(host).renewed();
    }
    return machine;
  }

  /** Returns the newest machine of a group in the running process of a host, or null. */
  public @Nullable ReleasedMachine machine(Host host, int group) {
    ReleasedMachine machine = machines.get(new Place(host, group));
    return machine != null && machine.process.isAlive() ? machine : null;
  }

  /** Returns the members of a group whose disks are intact. */
  public List<Host> soundMembers(ReferenceExecution group) {
    return script.hosts.stream()
        .filter(host -> host.isSound() && group.members().contains(host.nodeId()))
        .toList();
  }

  /**
   * Describes a member that lags; null if there is none. Compares the others with the reference.
   */
  public @Nullable String missingState(ReferenceExecution group) {
    int id = group.group().group();
    long last = group.group().chosen().size();
    for (Host host : soundMembers(group)) {
      if (host.isWitness()) {
        continue;
      }
      ReleasedMachine machine = machine(host, id);
      if (machine == null || group.group().observed(host).appliedUpTo() < last) {
        return "instance " + last + " of group " + id + " on host " + host.id();
      }
      String difference = group.difference(machine.state, last);
      if (difference != null) {
        group.fail(
            ReferenceExecution.EQUAL_STATES, "at the end, on host %d, %s", host.id(), difference);
      }
    }
    return null;
  }

  /** Deletes the files of the machine of a group. */
  public void deleteFiles(Host host, int group) {
    files.remove(new Place(host, group));
  }

  /** Returns why a replica in the running process of a host has stopped voting, or null. */
  public @Nullable String haltReason(Host host, int group) {
    Halt halt = halts.get(new Place(host, group));
    return halt != null && halt.process.isAlive() ? halt.reason : null;
  }

  private boolean excusesDeletion(ObservedReplica observed, long instance) {
    int group = observed.group();
    if (group == Catalog.GROUP || !reference(group).forbidsCheckpoint(instance)) {
      return false;
    }
    script.fabric.figures().count("checkpoints deleted for a skip");
    withoutCheckpoint.add(new Place(observed.host(), group));
    return true;
  }

  /** Whether the rules demand a halt. A replica whose machine throws must still vote. */
  private boolean excusesHalt(ObservedReplica observed, String reason) {
    Host host = observed.host();
    int group = observed.group();
    if (reason.contains("no intact checkpoint covers")) { // The replica fetches another one.
      return withoutCheckpoint.contains(new Place(host, group));
    }
    halts.put(new Place(host, group), new Halt(observed.process(), reason));
    if (reason.contains(FAILED_LOAD)) { // Nothing on the node replaces the checkpoint. Rule C27.
      return true;
    }
    ReleasedMachine machine = machine(host, group);
    if (machine == null) {
      return false;
    }
    ReferenceExecution reference = reference(group);

    Figures figures = script.fabric.figures();
    if (reason.contains(" is too old")) { // Rule U4.
      figures.count("replicas halted as too old");
      return machine.version() < reference.version();
    }
    return reason.contains("Delete the files of the machines")
        && group < Catalog.GROUP
        && reference.hasSkips();
  }
}
