package io.github.skywalker.machine;

import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.util.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a group, and the state machines that are built into every group:
 * membership, master, the table of origins, and the versions of the user's machines.
 *
 * <p>Deterministic and without side effects: the same values in the same order give the same state
 * on every node.
 */
public final class BuiltInState {

  /** The result of executing one entry of a value. */
  public enum Verdict {
    /** The entry is the next one of its origin. The user's machine executes it. */
    EXECUTE,
    /** The entry is the next one of its origin, and a tombstone. No machine executes it. */
    CANCEL,
    /**
     * The entry is the next one of its origin, but the mastership or membership that it requires is
     * over. No machine executes it. Rules E7, H9, U2.
     */
    FENCED,
    /**
     * The entry is not the next one of its origin, for example because it was executed before. It
     * has no effect.
     */
    SKIP
  }

  /** The bit of the {@link #tokenBase} that marks a group which began with a former state. */
  public static final long IS_COPY = 1;

  private static final List<Verdict> EXECUTE_ONE = Collections.nCopies(1, Verdict.EXECUTE);

  private final OriginTable origins = new OriginTable();
  private Membership founding;
  private Membership membership;
  private @Nullable Master master;
  private Ballot masterBallot = Ballot.ZERO;
  private long executedUpTo;
  private long time;
  private long tokenBase;
  private boolean lacksFeed;
  private long decidedAt;
  private MachineVersions versions = MachineVersions.NONE;

  /** Creates the state before the first instance. */
  public BuiltInState(Membership founding) {
    this.founding = founding;
    this.membership = founding;
  }

  /** Returns an independent copy. At least one instance must have been executed. */
  public BuiltInState copy() {
    BuiltInState copy = new BuiltInState(founding);
    if (executedUpTo() > 0) { // No image is valid before the first instance.
      copy.restore(image());
    }
    return copy;
  }

  /**
   * Returns whether the founding membership is unknown. A node that joins a group learns it from
   * another node.
   */
  public boolean isFoundingUnknown() {
    return founding.members().isEmpty();
  }

  /**
   * Sets the founding membership on a node that joins a group. Must be called before the first
   * instance is executed.
   */
  public void setFounding(Membership newFounding) {
    if (executedUpTo != 0 || !isFoundingUnknown()) {
      throw new IllegalStateException("The founding membership is already known");
    }
    founding = newFounding;
    membership = newFounding;
  }

  /**
   * Returns the state after the last executed instance. At least one instance must have been
   * executed.
   */
  public GroupImage image() {
    return new GroupImage(
        executedUpTo,
        founding,
        membership,
        master,
        masterBallot,
        origins.rows(),
        time,
        versions,
        tokenBase,
        lacksFeed,
        decidedAt);
  }

  /**
   * Returns whether further values can lead from this state to an image. If not, the image is of a
   * log that lacks values of this one.
   */
  public boolean canPrecede(GroupImage image) {
    boolean keepsOrigins =
        origins.rows().entrySet().stream()
            .allMatch(own -> !isAbove(own.getValue(), image.origins().get(own.getKey())));
    return keepsOrigins
        && time <= image.time()
        && image.versions().covers(versions)
        && membership.version() <= image.membership().version()
        && !masterBallot.above(image.masterBallot());
  }

  private static boolean isAbove(OriginTable.Row one, OriginTable.@Nullable Row other) {
    return other == null
        || (one.boot() == other.boot()
            ? one.sequence() > other.sequence()
            : one.boot() > other.boot());
  }

  /** Replaces this state by an image of a later instance. */
  public void restore(GroupImage image) {
    if (image.instance() <= executedUpTo) {
      throw new IllegalStateException(
          "An image of instance "
              + image.instance()
              + " cannot replace the state after instance "
              + executedUpTo);
    }
    if (!isFoundingUnknown() && !haveSameNodes(founding, image.founding())) {
      throw new IllegalStateException(
          "The image belongs to another group: its founding membership is different");
    }
    founding = image.founding();
    membership = image.membership();
    master = image.master();
    masterBallot = image.masterBallot();
    executedUpTo = image.instance();
    time = image.time();
    tokenBase = image.tokenBase();
    lacksFeed = image.lacksFeed();
    decidedAt = image.decidedAt();
    versions = image.versions();
    origins.restore(image.origins());
  }

  /**
   * Returns whether two memberships consist of the same nodes. Their addresses may differ: the
   * founding membership identifies a group by its nodes, and each node may have been founded with
   * other addresses for them.
   */
  public static boolean haveSameNodes(Membership one, Membership other) {
    return one.members().equals(other.members()); // The sets compare only the ids.
  }

  /** Returns the number that users see added to the version of each master. Rule L9. */
  public long tokenBase() {
    return tokenBase;
  }

  public Membership founding() {
    return founding;
  }

  /**
   * Executes the next value.
   *
   * @param instance the instance after {@link #executedUpTo}
   * @return one verdict for each entry of a batch, in order; empty for the other kinds. Immutable,
   *     because several threads read it.
   */
  public List<Verdict> execute(long instance, Value value) {
    Invariant.check(
        instance == executedUpTo + 1,
        "Instance %d cannot be executed after instance %d",
        instance,
        executedUpTo);
    executedUpTo = instance;
    switch (value.kind()) {
      case BATCH -> {
        time = Math.max(time, value.time());
        lacksFeed = value.marks().lacksFeed();
        return judge(value.entries());
      }
      case CHANGE -> change(instance, value.change());
      case MASTER -> elect(instance, value.mastership());
      case NOOP -> {}
    }
    return List.of();
  }

  private List<Verdict> judge(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      Verdict verdict = judge(entries.get(i));
      if (verdict != Verdict.EXECUTE) {
        List<Verdict> verdicts = new ArrayList<>(Collections.nCopies(i, Verdict.EXECUTE));
        verdicts.add(verdict);
        entries.subList(i + 1, entries.size()).forEach(entry -> verdicts.add(judge(entry)));
        return List.copyOf(verdicts);
      }
    }
    // The usual case needs no array.
    return entries.size() == 1 ? EXECUTE_ONE : Collections.nCopies(entries.size(), Verdict.EXECUTE);
  }

  private Verdict judge(Entry entry) {
    if (!origins.admit(entry)) {
      return Verdict.SKIP;
    }
    if (entry.isTombstone()) {
      return Verdict.CANCEL;
    }
    boolean fenced = entry.fence() != 0 && (master == null || master.version() != entry.fence());
    if (entry.machine() == Entry.SKIP) {
      Skip skip = Skip.of(entry);
      // A skip counts only at the instance that its survey has fixed. Rule K3.
      fenced |= skip == null || skip.decidedAt() != executedUpTo;
    }
    if (!fenced && entry.machine() == Entry.TIME_RESET) {
      // The next era makes the new timestamp the highest. Rule T1.
      time = Math.max(time, Timestamp.decode(entry.payload()));
    }
    if (!fenced && entry.machine() == Entry.RAISE_VERSIONS) {
      return raise(VersionRaise.of(entry));
    }
    if (!fenced && entry.machine() == Entry.DECISION && entry.length() > 0) {
      return decide(entry);
    }
    return fenced ? Verdict.FENCED : Verdict.EXECUTE;
  }

  /**
   * After another decision or a change of the members, the named checkpoint or the log after it may
   * be deleted. So a decision counts only if its call has seen the last of both. Rule H9.
   */
  private Verdict decide(Entry entry) {
    if (entry.length() < Long.BYTES
        || entry.payload().getLong() < Math.max(decidedAt, membership.version())) {
      return Verdict.FENCED;
    }
    decidedAt = executedUpTo;
    return Verdict.EXECUTE;
  }

  private Verdict raise(VersionRaise raise) {
    if (raise.epoch() != membership.version()) {
      return Verdict.FENCED;
    }
    versions = versions.max(raise.versions());
    return Verdict.EXECUTE;
  }

  private void change(long instance, Value.Change change) {
    if (change.expected() == membership.version()) {
      apply(membership, instance, change.steps()).ifPresent(changed -> membership = changed);
    }
  }

  private void elect(long instance, Value.Mastership mastership) {
    Optional<Member> member = membership.find(mastership.node());
    if (member.isPresent() && mastership.ballot().above(masterBallot)) {
      tokenBase = master == null ? mastership.tokenBase() : tokenBase;
      master = new Master(member.get(), instance);
      masterBallot = mastership.ballot();
    }
  }

  /**
   * Applies all steps of a membership change together.
   *
   * @param version the version of the new membership
   * @return the new membership; empty if a step adds a member that exists, if a step removes or
   *     replaces a member that does not exist, or if the result has no members or more than {@link
   *     Membership#MAX_MEMBERS}
   */
  public static Optional<Membership> apply(
      Membership from, long version, List<MembershipChange> steps) {
    SortedMap<Integer, Member> members = new TreeMap<>();
    from.members().forEach(member -> members.put(member.nodeId(), member));
    for (MembershipChange step : steps) {
      if (!apply(members, step)) {
        return Optional.empty();
      }
    }
    if (steps.isEmpty() || members.isEmpty() || members.size() > Membership.MAX_MEMBERS) {
      return Optional.empty();
    }
    return Optional.of(new Membership(version, new TreeSet<>(members.values())));
  }

  private static boolean apply(SortedMap<Integer, Member> members, MembershipChange step) {
    return switch (step) {
      case MembershipChange.Add(Member added) -> members.putIfAbsent(added.nodeId(), added) == null;
      case MembershipChange.Remove(int node) -> members.remove(node) != null;
      case MembershipChange.Replace(int node, Member by) ->
          members.remove(node) != null && members.putIfAbsent(by.nodeId(), by) == null;
    };
  }

  /**
   * Returns the {@link Timestamp} of the group after the last executed instance; 0 if it has none
   * yet. It never decreases: Rule T1.
   */
  public long time() {
    return time;
  }

  /** Returns the versions in which the machines execute the next instance. Rule U1. */
  public MachineVersions versions() {
    return versions;
  }

  /** Returns the last executed instance, or 0. */
  public long executedUpTo() {
    return executedUpTo;
  }

  /** Returns the present membership. Its version is the epoch. */
  public Membership membership() {
    return membership;
  }

  /** Returns the last executed mastership, or null if there was none. */
  public @Nullable Master master() {
    return master;
  }

  /**
   * Returns the ballot of the last executed mastership, or {@link Ballot#ZERO} if there was none.
   */
  public Ballot masterBallot() {
    return masterBallot;
  }

  public OriginTable origins() {
    return origins;
  }
}
