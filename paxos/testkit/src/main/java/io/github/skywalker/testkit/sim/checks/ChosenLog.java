package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Value;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Scenario;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The chosen values of one group, with the result of executing them. The oracle counts them from
 * votes. This class relies neither on reports of nodes nor on the production code that executes
 * values.
 */
public final class ChosenLog {

  /**
   * An operation that the machine of every node must execute at this instance.
   *
   * @param time the time of the group, in milliseconds since 1970
   */
  record Due(long instance, long time, Operation operation) {}

  private record Chosen(Value value, Ballot ballot, List<Verdict> verdicts) {}

  private record OriginRow(int boot, long sequence) {}

  private final int group;
  private final Judge judge;
  private final Operations operations;
  private final Figures figures;

  /** Whether {@link #operations} has each proposal and change of the group. */
  private final boolean knowsCalls;

  private final List<Chosen> log = new ArrayList<>();
  private final TreeMap<Long, SortedSet<Integer>> memberships = new TreeMap<>();
  private final Map<Integer, OriginRow> origins = new HashMap<>();
  private final TreeMap<Integer, List<Due>> due = new TreeMap<>();
  private final Map<Integer, Operation> lastOf = new HashMap<>();
  private long time;
  private long masterVersion;
  private long decidedAt;
  private Ballot masterBallot = Ballot.ZERO;

  ChosenLog(
      int group,
      SortedSet<Integer> founders,
      Scenario scenario,
      Judge judge,
      Operations operations,
      Figures figures) {
    // Otherwise a GroupHistory or a ReferenceExecution checks the proposals.
    this.knowsCalls = group < Catalog.GROUP && scenario != Scenario.RELEASES;
    this.group = group;
    this.judge = judge;
    this.operations = operations;
    this.figures = figures;
    memberships.put(0L, founders);
  }

  /** Returns the number of chosen instances, which have no gap. */
  public long size() {
    return log.size();
  }

  public Value value(long instance) {
    return log.get((int) instance - 1).value;
  }

  Ballot ballot(long instance) {
    return log.get((int) instance - 1).ballot;
  }

  List<Verdict> verdicts(long instance) {
    return log.get((int) instance - 1).verdicts;
  }

  /** Returns the members in a version of the membership, or null if there is no such version. */
  public SortedSet<Integer> members(long version) {
    return memberships.get(version);
  }

  /** Returns all memberships so far, by version. */
  public SortedMap<Long, SortedSet<Integer>> memberships() {
    return memberships;
  }

  /** Returns the version of the newest membership. */
  public long version() {
    return memberships.lastKey();
  }

  /** Returns the version of the membership after this instance. */
  public long versionAfter(long instance) {
    return memberships.floorKey(instance);
  }

  /** Returns the version of the newest mastership, or 0 if there was none. */
  long masterVersion() {
    return masterVersion;
  }

  /** Returns the operations that a machine must execute, in order. */
  List<Due> due(int machine) {
    return due.computeIfAbsent(machine, id -> new ArrayList<>());
  }

  /** Lets the log of a new shard begin after the instances of its parent. Rule Z2. */
  void beginAfter(long instance) {
    while (size() < instance) {
      log.add(new Chosen(Value.NOOP, Ballot.ZERO, List.of()));
    }
  }

  /** Adds a value that a ballot has chosen, and executes it. */
  void chosen(long instance, Value value, Ballot ballot) {
    if (instance <= size()) {
      if (!value(instance).equals(value)) {
        judge.fail(
            "one chosen value for each instance",
            "group %d, instance %d: %s was chosen in %s, and now %s in %s",
            group,
            instance,
            value(instance),
            ballot(instance),
            value,
            ballot);
      }
      return;
    }
    if (instance != size() + 1) {
      judge.fail(
          "one chosen value for each instance",
          "group %d: %s is chosen at %d in %s, and nothing at %d",
          group,
          value,
          instance,
          ballot,
          size() + 1);
      return;
    }
    if (ballot.epoch() != version()) {
      judge.fail(
          "a new Phase 1 after each membership change",
          "group %d, instance %d was chosen in %s, under membership %d",
          group,
          instance,
          ballot,
          version());
      return;
    }
    figures.count("instances chosen");
    log.add(new Chosen(value, ballot, execute(instance, value)));
  }

  private List<Verdict> execute(long instance, Value value) {
    List<Verdict> verdicts = new ArrayList<>();
    switch (value.kind()) {
      case NOOP -> figures.count("no-ops chosen");
      case MASTER -> elect(instance, value.mastership());
      case CHANGE -> change(instance, value.change());
      case BATCH -> {
        time = Math.max(time, value.time());
        value.entries().forEach(entry -> verdicts.add(execute(instance, entry)));
      }
    }
    return verdicts;
  }

  private void elect(long instance, Value.Mastership mastership) {
    Ballot ballot = mastership.ballot();
    if (ballot.node() != mastership.node()) {
      judge.fail(
          "only proposed values are chosen",
          "group %d, instance %d makes %d master, in %s",
          group,
          instance,
          mastership.node(),
          ballot);
    }
    if (members(version()).contains(mastership.node()) && ballot.above(masterBallot)) {
      figures.count("masterships");
      masterVersion = instance;
      masterBallot = ballot;
    }
  }

  private void change(long instance, Value.Change change) {
    if (knowsCalls && operations.all().stream().noneMatch(each -> isRequestedBy(each, change))) {
      judge.fail(
          "only proposed values are chosen",
          "group %d, instance %d is a change that no client requested: %s",
          group,
          instance,
          change);
    }
    if (change.expected() != version()) {
      return;
    }
    TreeSet<Integer> members = new TreeSet<>(members(version()));
    for (MembershipChange step : change.steps()) {
      if (!apply(members, step)) {
        return;
      }
    }
    if (members.isEmpty() || change.steps().isEmpty()) {
      return;
    }
    figures.count("membership changes");
    memberships.put(instance, members);
    operations.all().stream()
        .filter(each -> isRequestedBy(each, change) && each.requests.contains(change.number()))
        .forEach(each -> each.executedAt = instance);
  }

  private boolean isRequestedBy(Operation each, Value.Change change) {
    return each.kind == Operation.Kind.CHANGE
        && each.group == group
        && each.process.host().id() == change.node()
        && each.process.boot() == change.boot()
        && each.expectedVersion == change.expected()
        && each.steps.equals(change.steps());
  }

  private static boolean apply(SortedSet<Integer> members, MembershipChange step) {
    if (step instanceof MembershipChange.Add add) {
      return members.add(add.member().nodeId());
    }
    if (step instanceof MembershipChange.Remove remove) {
      return members.remove(remove.nodeId());
    }
    MembershipChange.Replace replace = (MembershipChange.Replace) step;
    Member by = replace.by();
    return members.remove(replace.nodeId()) && members.add(by.nodeId());
  }

  private Verdict execute(long instance, Entry entry) {
    Operation operation = null;
    boolean isRaise = entry.machine() == Entry.RAISE_VERSIONS;
    if (!entry.isTombstone() && knowsCalls && !isRaise) {
      operation = operations.find(Payload.operation(entry.payload()));
      if (operation == null
          || operation.group != group
          || operation.process.host().id() != entry.node()
          || operation.process.boot() != entry.boot()
          || operation.machine != entry.machine()) {
        judge.fail(
            "only proposed values are chosen",
            "group %d, instance %d holds %s, which does not match %s",
            group,
            instance,
            entry,
            operation);
        return Verdict.SKIP;
      }
    }
    OriginRow row = origins.getOrDefault(entry.node(), new OriginRow(0, 0));
    boolean next =
        entry.boot() == row.boot
            ? entry.sequence() == row.sequence + 1
            : entry.boot() > row.boot && entry.sequence() == 1;
    if (!next) {
      figures.count("entries passed over");
      return Verdict.SKIP;
    }
    origins.put(entry.node(), new OriginRow(entry.boot(), entry.sequence()));
    if (entry.isTombstone()) {
      figures.count("entries cancelled");
      return Verdict.CANCEL;
    }
    if (isFenced(instance, entry)) {
      figures.count("entries fenced off");
      return Verdict.FENCED;
    }
    if (isRaise && entry.payload().getLong() != version()) {
      // A member that was added meanwhile has not been asked. Rule U2.
      return Verdict.FENCED;
    }
    if (entry.machine() == Entry.DECISION && entry.length() > 0) {
      if (entry.payload().getLong() < Math.max(decidedAt, version())) {
        return Verdict.FENCED; // Rule H9.
      }
      decidedAt = instance;
    }
    if (operation != null) {
      execute(instance, operation);
    }
    if (entry.machine() == Entry.RUN) {
      figures.count(entry.request() == null ? "entries with a run" : "entries with a run of calls");
    }
    return Verdict.EXECUTE;
  }

  /** Whether an entry names another mastership, or a skip another instance. Rules E7, K3. */
  private boolean isFenced(long instance, Entry entry) {
    return (entry.fence() != 0 && entry.fence() != masterVersion)
        || (entry.machine() == Entry.SKIP && Skip.of(entry).decidedAt() != instance);
  }

  private void execute(long instance, Operation operation) {
    figures.count("entries executed");
    if (operation.executedAt != 0) {
      judge.fail(
          "execution without gap or repetition",
          "%s was executed at %d, and again at %d",
          operation,
          operation.executedAt,
          instance);
    }
    if (operation.status != null && operation.status.fate() == Status.Fate.NEVER) {
      judge.fail(
          "correct results",
          "%s was answered %s, and is executed at %d",
          operation,
          operation.status,
          instance);
    }
    Operation before = lastOf.put(operation.process.host().id(), operation);
    if (before != null && before.number > operation.number) {
      judge.fail(
          "execution in the order of submission",
          "%s is executed after %s, at %d",
          operation,
          before,
          instance);
    }
    operation.executedAt = instance;
    List<Due> ofMachine = due(operation.machine);
    operation.place = ofMachine.size();
    ofMachine.add(new Due(instance, time, operation));
  }
}
