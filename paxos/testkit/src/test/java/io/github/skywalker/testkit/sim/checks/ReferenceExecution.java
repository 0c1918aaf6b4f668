package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.VersionRaise;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Sender;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the chosen values of one group which commands its machines must execute, and in
 * which versions. It does not use the production code that executes values. A state is the set of
 * the positions of the executed commands. Rules K3, K8, U1 to U3, U5.
 */
@NullMarked
public final class ReferenceExecution {

  public static final String EQUAL_STATES = "states equal the reference execution";

  /** A proposal, and its place in the log once it is chosen. */
  public static final class Command {
    public final int id;
    public final Sender proposer;
    final int requiredVersion;

    /** The processes in which it throws. */
    final Predicate<SimProcess> throwsIn;

    /** The nodes on which it was executed without an exception. */
    final Set<Integer> executors = new HashSet<>();

    /** The nodes on which it has thrown. */
    private final Set<Integer> throwers = new HashSet<>();

    /** Whether it has thrown on each full member before any member had executed it. */
    private boolean hasThrownEverywhere;

    /** The build whose bug it triggers; null if there is none. */
    public @Nullable Build triggers;

    /**
     * Whether it changes only the state of the {@link ReleasedMachine}. A skip recalls no event and
     * no message of a replica that has executed the command.
     */
    public boolean hasNoEffects;

    public @Nullable ProposeResult result;

    /** Its index among the chosen commands; -1 until it is chosen. */
    int position = -1;

    public long instance;

    /** Its number within the instance; see {@link Skip#command}. */
    public int number;

    int version;

    /** The instance of its first skip; 0 if there is none. */
    public long skippedAt;

    private Command(int id, Sender proposer, int requiredVersion, Predicate<SimProcess> throwsIn) {
      this.id = id;
      this.proposer = proposer;
      this.requiredVersion = requiredVersion;
      this.throwsIn = throwsIn;
    }

    @Override
    public String toString() {
      return "proposal " + id + " (command " + number + " of instance " + instance + ")";
    }
  }

  /**
   * A call of {@code skipCommand}.
   *
   * @param objectors the nodes that had executed the command before, and were not named as down
   */
  private record SkipCall(int node, Command command, Set<Integer> objectors) {}

  /** The other groups with the same machines. */
  interface Type {
    /** Whether a node has had a machine of an older group. */
    boolean hasHadOtherReplica(int node, int group);

    /** Whether the operator has raised another group to a version. */
    boolean mayHaveReached(int version, int group);
  }

  private final Type type;
  private final GroupOracle group;
  private final ChosenLog log;
  private final Judge judge;
  private final Figures figures;

  /** The highest version that each node has ever run. */
  private final Map<Integer, Integer> highestVersions;

  private final List<Command> proposed = new ArrayList<>();
  private final List<Command> chosen = new ArrayList<>();
  private final List<Command> skipped = new ArrayList<>();
  private final List<SkipCall> skipCalls = new ArrayList<>();
  private final BitSet acknowledged = new BitSet();

  /** The last sequence number of each session. No session ends within a run. */
  private final Map<Long, Long> sessions = new HashMap<>();

  /** The ids of the requests in the log. None is forgotten within a run. */
  private final Set<RequestId> requests = new HashSet<>();

  /** The version of the group after each instance that has raised it. */
  private final TreeMap<Long, Integer> versions = new TreeMap<>(Map.of(0L, 0));

  private long readUpTo;
  private boolean mayRise;
  private final boolean skipsByItself;

  ReferenceExecution(
      GroupOracle group,
      Fabric fabric,
      Map<Integer, Integer> highestVersions,
      boolean risesByItself,
      boolean skipsByItself,
      Type type) {
    this.skipsByItself = skipsByItself;
    this.type = type;
    this.mayRise = risesByItself;
    this.group = group;
    this.log = group.chosen();
    this.judge = fabric.judge();
    this.figures = fabric.figures();
    this.highestVersions = highestVersions;
  }

  public GroupOracle group() {
    return group;
  }

  /** Returns the newest members. */
  public Set<Integer> members() {
    return log.members(log.version());
  }

  /* Calls of clients and of the operator. */

  /** Returns a new command, which the caller proposes. */
  public Command propose(Sender proposer, int requiredVersion, Predicate<SimProcess> throwsIn) {
    Command command = new Command(proposed.size(), proposer, requiredVersion, throwsIn);
    proposed.add(command);
    return command;
  }

  /** Checks the result of a proposal. */
  public void answered(Command command, ProposeResult result) {
    update();
    boolean isTrue =
        switch (result.fate()) {
          // The instance is unknown if a loaded checkpoint covers the command.
          case APPLIED ->
              !command.executors.isEmpty()
                  && (result.instance() == command.instance
                      || (result.instance() == 0 && result.output() == null));
          case NEVER -> command.position < 0 || command.skippedAt != 0;
          case UNKNOWN -> true;
        };
    if (command.result != null || !isTrue) {
      fail("correct results", "%s gets %s, and had %s", command, result, command.result);
    } else if (result.status() == Status.OK) {
      acknowledged.set(command.position);
    }
    command.result = result;
  }

  /** Returns a command of a running process that has no result; null if there is none. */
  public @Nullable Command unanswered() {
    return proposed.stream()
        .filter(each -> each.result == null && each.proposer.isAlive())
        .findFirst()
        .orElse(null);
  }

  /** Returns the positions of the commands that were answered with {@link Status#OK}. */
  public BitSet acknowledged() {
    return (BitSet) acknowledged.clone();
  }

  /** Notes that the operator calls {@code skipCommand} on a node. */
  public void skipRequested(int node, Command command, Set<Integer> down) {
    Set<Integer> objectors = new HashSet<>(command.executors);
    objectors.removeAll(down);
    skipCalls.add(new SkipCall(node, command, objectors));
  }

  /** Notes that a command has thrown on a node. */
  void thrown(Command command, int node) {
    command.throwers.add(node);
    command.hasThrownEverywhere |=
        log.members(log.versionAfter(command.instance)).stream()
            .filter(member -> !group.hasWitness(member))
            .allMatch(each -> command.throwers.contains(each) && !command.executors.contains(each));
  }

  /** Notes that the version may rise from now on, because the operator has asked. */
  public void allowRaises() {
    update();
    mayRise = true;
  }

  /* The reference. */

  /** Returns the command in a payload; null if it was never proposed. */
  public @Nullable Command find(ByteBuffer payload) {
    long id = Payload.operation(payload.slice());
    return id >= 0 && id < proposed.size() ? proposed.get((int) id) : null;
  }

  /** Returns the version of the group after all chosen values. */
  public int version() {
    update();
    return versions.lastEntry().getValue();
  }

  /** Whether the operator has asked for a raise that has led to a version. */
  boolean wasRaisedTo(int version) {
    return mayRise && version() >= version;
  }

  /** Whether an instance lies between a skipped command and its skip. Rule K5. */
  boolean forbidsCheckpoint(long instance) {
    update();
    return skipped.stream()
        .anyMatch(each -> each.instance <= instance && instance < each.skippedAt);
  }

  boolean hasSkips() {
    update();
    return !skipped.isEmpty();
  }

  /** Returns the first of some commands that a state lacks and that is not skipped, or null. */
  public @Nullable Command missing(BitSet state, BitSet expected) {
    update();
    BitSet lacking = (BitSet) expected.clone();
    lacking.andNot(state);
    return lacking.stream()
        .mapToObj(chosen::get)
        .filter(each -> each.skippedAt == 0)
        .findFirst()
        .orElse(null);
  }

  /** Returns the state after an instance, if no replica has executed a skipped command. */
  public BitSet stateAfter(long instance) {
    update();
    BitSet state = new BitSet();
    chosen.stream()
        .filter(each -> each.instance <= instance && each.skippedAt == 0)
        .forEach(each -> state.set(each.position));
    return state;
  }

  /** Describes how a state differs from the one after an instance; null if it does not. */
  public @Nullable String difference(BitSet state, long instance) {
    update();
    int count = chosen.size();
    while (count > 0 && chosen.get(count - 1).instance > instance) {
      count--;
    }
    return difference(state, count, instance);
  }

  /** Describes how a state differs from the one before a command; null if it does not. */
  @Nullable String differenceBefore(BitSet state, Command command) {
    return difference(state, command.position, command.instance);
  }

  /** Before the instance of its skip, a state may contain a skipped command. */
  private @Nullable String difference(BitSet state, int commands, long instance) {
    if (state.length() > commands) {
      return "it contains the later " + chosen.get(state.length() - 1);
    }
    for (int at = state.nextClearBit(0); at < commands; at = state.nextClearBit(at + 1)) {
      if (chosen.get(at).skippedAt == 0) {
        return "it lacks " + chosen.get(at);
      }
    }
    for (Command each : skipped) {
      if (each.skippedAt <= instance && state.get(each.position)) {
        return "it contains " + each + ", which instance " + each.skippedAt + " has skipped";
      }
    }
    return null;
  }

  /** Reads the values that were chosen since the last call. */
  public void update() {
    while (readUpTo < log.size()) {
      long instance = ++readUpTo;
      List<Verdict> verdicts = log.verdicts(instance);
      for (int i = 0, number = 0; i < verdicts.size(); i++) {
        if (verdicts.get(i) == Verdict.EXECUTE) {
          number += read(instance, number + 1, log.value(instance).entries().get(i));
        }
      }
    }
  }

  /** Reads an entry whose first command has a number. Returns how many commands it holds. */
  private int read(long instance, int number, Entry entry) {
    ByteBuffer payload = entry.payload();
    switch (entry.machine()) {
      case Entry.TIME_RESET, Entry.FEED, Entry.DECISION -> {}
      case Entry.RAISE_VERSIONS -> raise(instance, VersionRaise.of(entry));
      case Entry.SKIP -> skip(instance, entry.node(), payload.getLong(), payload.getInt());
      case Entry.SESSION, Entry.RUN -> {
        return readSession(instance, number, entry);
      }
      default -> add(instance, number, payload, entry.request());
    }
    return 1;
  }

  /** Reads the proposals in an entry of a session, and returns their number. Rule E10. */
  private int readSession(long instance, int number, Entry entry) {
    ByteBuffer payload = entry.payload();
    boolean isRun = entry.machine() == Entry.RUN;
    long session = payload.getLong();
    long sequence = payload.getLong();
    int machine = payload.position(payload.position() + Long.BYTES).getInt();
    int count = 0;
    do {
      RequestId request =
          isRun && entry.request() != null
              ? new RequestId(payload.getLong(), payload.getLong())
              : entry.request();
      int length = isRun ? payload.getInt() : payload.remaining();
      ByteBuffer value = payload.slice(payload.position(), length);
      payload.position(payload.position() + length);
      if (sequence + count == sessions.getOrDefault(session, 0L) + 1) {
        sessions.put(session, sequence + count);
        if (machine != Entry.TOMBSTONE) {
          add(instance, number + count, value, request);
        }
      }
      count++;
    } while (payload.hasRemaining());
    return count;
  }

  private void add(long instance, int number, ByteBuffer payload, @Nullable RequestId request) {
    if (request != null && !requests.add(request)) {
      return; // Rule E8.
    }
    Command command = find(payload);
    if (command == null || command.position >= 0) {
      fail("execution without gap or repetition", "instance %d holds %s", instance, command);
      return;
    }
    command.position = chosen.size();
    command.instance = instance;
    command.number = number;
    command.version = versions.lowerEntry(instance).getValue();
    chosen.add(command);
    if (command.result != null && command.result.fate() == Status.Fate.NEVER) {
      fail("correct results", "%s was answered %s", command, command.result);
    } else if (command.version < command.requiredVersion) {
      fail(
          "no execution below the required version",
          "%s requires version %d, and is chosen in %d",
          command,
          command.requiredVersion,
          command.version);
    } else if (command.requiredVersion > 0) {
      figures.count("commands that require a version");
    }
  }

  private void raise(long instance, VersionRaise raise) {
    int version = raise.versions().get(StateMachine.FIRST_USER_MACHINE_ID);
    boolean isNew = chosen.isEmpty() && group.group() > Catalog.GROUP; // Rule U7.
    for (int member : log.members(raise.epoch())) {
      // A new group does not wait for a member whose versions the cluster may never have seen.
      boolean counts =
          !group.hasWitness(member) && !(isNew && !type.hasHadOtherReplica(member, group.group()));
      if (highestVersions.getOrDefault(member, 0) < version && counts) {
        fail(
            "a version rises only when all members have it",
            "instance %d raises it to %d, which node %d has never had",
            instance,
            version,
            member);
      }
    }
    if (!mayRise && !(isNew && type.mayHaveReached(version, group.group()))) {
      fail("a version rises only as the options say", "instance %d raises it", instance);
    }
    if (version > versions.lastEntry().getValue()) {
      figures.count("versions raised");
      versions.put(instance, version);
    }
  }

  private void skip(long decidedAt, int node, long instance, int number) {
    List<SkipCall> calls =
        skipCalls.stream()
            .filter(call -> call.node == node)
            .filter(call -> call.command.instance == instance && call.command.number == number)
            .toList();
    Set<Integer> members = log.members(log.versionAfter(decidedAt));
    boolean isAutomatic =
        calls.stream().allMatch(call -> call.objectors.stream().anyMatch(members::contains));
    Command command =
        isAutomatic ? skippableAt(instance, number).orElse(null) : calls.getFirst().command;
    if (command == null) {
      fail(
          "no skip of an executed command",
          "instance %d skips command %d of instance %d, after the calls %s",
          decidedAt,
          number,
          instance,
          calls);
      return;
    }
    if (command.skippedAt == 0) {
      command.skippedAt = decidedAt;
      skipped.add(command);
      figures.count((isAutomatic ? Feature.AUTOMATIC_SKIPS : Feature.SKIPS).figure());
      figures.add(
          "skipped commands that a replica had executed", command.executors.isEmpty() ? 0 : 1);
    }
  }

  /** Returns the command at a place if the group may skip it by itself. */
  private Optional<Command> skippableAt(long instance, int number) {
    return chosen.stream()
        .filter(each -> each.instance == instance && each.number == number)
        .filter(each -> each.hasThrownEverywhere && !acknowledged.get(each.position))
        .filter(_ -> skipsByItself && log.value(instance).marks().isFormat9())
        .findAny();
  }

  public void fail(String invariant, String format, @Nullable Object... arguments) {
    judge.fail(invariant, "group " + group.group() + ": " + format, arguments);
  }
}
