package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The new machines of one group on this node: those that may be missing on other nodes.
 *
 * <p>A node halts the group when it executes a value for a machine that it does not have. So a new
 * machine takes no proposals until all members and all connected followers have it. Members that
 * have been down since the start of this node are ignored. The nodes tell each other the ids of
 * their machines with the heartbeat. A machine is no longer new when a value for it was executed,
 * or when all these nodes have reported that they have it.
 *
 * <p>Thread: any.
 */
public final class NewMachines {

  /** The machines of a node whose heartbeat names none. Most groups have only this machine. */
  private static final Set<Integer> USUAL = Set.of(StateMachine.FIRST_USER_MACHINE_ID);

  /** Completes the files of a checkpoint. */
  @FunctionalInterface
  public interface Completion {

    /**
     * Writes further files.
     *
     * @param directory the directory of the checkpoint, to which all machines have written
     */
    void complete(Path directory) throws IOException;
  }

  /**
   * The machines of another node.
   *
   * @param boot the boot count of the process that has told them
   */
  private record Told(int boot, Set<Integer> machines, boolean isConnected) {}

  private final int node;
  private final int group;

  /**
   * The machines of this node. This set and the following ones are sorted, so that simulations can
   * be repeated. They are never changed, but replaced.
   */
  private final Set<Integer> own;

  /** The machines of this node that are new. */
  private volatile Set<Integer> unproven;

  /** The machines of this node that have not executed any value. */
  private volatile Set<Integer> unused;

  /** The machines that have executed values, and that this node does not have. */
  private Set<Integer> removed = Collections.emptySet();

  /** The machines of other nodes, by node id. Empty if this node has no new machine. */
  private Map<Integer, Told> others = Map.of();

  /**
   * Whether a node that has not reported its machines is assumed to have all of them. True from the
   * start if this process has founded the group, because all founding members have the same
   * machines. Otherwise true after {@link #ignoreSilent}.
   */
  private boolean ignoresSilent;

  /** Starts with all machines of a group as new. The group then replays its log. */
  public NewMachines(int node, GroupOptions options) {
    this.node = node;
    this.group = options.id();
    this.own =
        without(
            options.machines().stream().map(StateMachine::machineId).toList(),
            Collections.emptySet());
    this.unproven = own;
    this.unused = own;
  }

  /**
   * Notes that the group has replayed its log, and takes part from now on.
   *
   * @param isFounded whether the group is founded now
   */
  public synchronized void opened(boolean isFounded) {
    ignoresSilent = isFounded;
    if (unused.equals(own)) {
      // Each group is founded with at least one machine, which all nodes have. Until a value is
      // executed, the machine with the lowest id is assumed to be that founding machine.
      prove(Set.of(Collections.min(own)));
    }
  }

  /** Whether this node has a machine that may be missing on other nodes. */
  public boolean isAnyNew() {
    return !unproven.isEmpty();
  }

  /** Whether no machine of this node has executed a value. */
  public boolean areAllUnused() {
    return unused.size() == own.size();
  }

  /**
   * Stops waiting for members that have not reported their machines. Called when all running
   * members have had time to report. The other members must later be started with all machines.
   */
  public synchronized void ignoreSilent() {
    ignoresSilent = true;
  }

  /* Values and checkpoints. */

  /** Notes the machines of a value that is executed. Thread: group loop. */
  public void decided(Value value, List<Verdict> verdicts) {
    Set<Integer> waiting = unused;
    if (waiting.isEmpty()) {
      return;
    }
    List<Entry> entries = value.entries();
    for (int i = 0; i < entries.size(); i++) {
      int machine = entries.get(i).targetMachine();
      if (verdicts.get(i) == Verdict.EXECUTE && waiting.contains(machine)) {
        executed(Set.of(machine));
      }
    }
  }

  private synchronized void executed(Set<Integer> machines) {
    unused = without(unused, machines);
    prove(machines);
  }

  /**
   * Notes the machines of a checkpoint that this node loads.
   *
   * @return the machines of this node that must load it; the others are empty, and stay so
   */
  public synchronized Set<Integer> loaded(CheckpointMachines checkpoint) {
    Set<Integer> contained = new TreeSet<>(checkpoint.contained());
    own.stream().filter(checkpoint::contains).forEach(contained::add);
    // A checkpoint that version 0.1.0 has written does not tell the machines without files. Those
    // that have executed values here must load their empty state.
    contained.addAll(without(own, unused));
    Set<Integer> used = without(contained, checkpoint.unused());
    executed(used);
    prove(without(contained, checkpoint.unproven()));
    removed = without(used, own);
    contained.retainAll(own);
    return contained;
  }

  /**
   * Returns an action that completes a checkpoint of the last executed instance. Thread: group
   * loop; the action: any.
   *
   * @param checkpoints the earlier checkpoints of the group
   */
  public synchronized Completion completion(GroupCheckpoints checkpoints, Disk disk) {
    Set<Integer> copied = removed;
    Set<Integer> contained = new TreeSet<>(own);
    contained.addAll(copied);
    CheckpointMachines machines = new CheckpointMachines(contained, unused, unproven);
    return directory -> {
      copyRemoved(checkpoints, copied, disk, directory);
      machines.mark(disk, directory);
    };
  }

  /**
   * Copies the states of machines that this node does not have from its newest checkpoint to the
   * next one. So no state is lost when a release of the application is rolled back and installed
   * again.
   */
  private static void copyRemoved(
      GroupCheckpoints checkpoints, Set<Integer> machines, Disk disk, Path to) throws IOException {
    if (machines.isEmpty()) {
      return;
    }
    CheckpointManifest newest = checkpoints.manifest(checkpoints.newest());
    for (CheckpointManifest.Item file : newest.files()) {
      for (int machine : machines) {
        if (file.name().startsWith("machine-" + machine + "/")) {
          checkpoints.copy(newest.instance(), file, disk, to.resolve(file.name()));
        }
      }
    }
  }

  private void prove(Set<Integer> machines) {
    unproven = without(unproven, machines);
    if (unproven.isEmpty()) {
      others = Map.of();
    }
  }

  private static Set<Integer> without(Collection<Integer> all, Set<Integer> some) {
    Set<Integer> left = new TreeSet<>(all);
    left.removeAll(some);
    if (left.equals(USUAL)) {
      return USUAL;
    }
    return left.isEmpty() ? Collections.emptySet() : Collections.unmodifiableSet(left);
  }

  /* Other nodes. */

  /** Returns the machine ids for the heartbeat; empty if they equal {@link #USUAL}. */
  public Set<Integer> told() {
    return own.equals(USUAL) ? Collections.emptySet() : own;
  }

  /**
   * Notes the machines that another node has reported.
   *
   * @param boot the boot count of that node
   * @param members the present membership
   */
  public void heard(int from, int boot, Collection<Integer> machines, Membership members) {
    if (unproven.isEmpty()) {
      return;
    }
    synchronized (this) {
      Told before = others.get(from);
      if (before == null || before.boot <= boot) {
        Set<Integer> theirs = machines.isEmpty() ? USUAL : Set.copyOf(machines);
        note(from, new Told(boot, theirs, true));
      }
      for (int machine : unproven) {
        if (isEverywhere(machine, members)) {
          prove(Set.of(machine));
        }
      }
    }
  }

  /** Notes that another node is no longer connected. */
  public void disconnected(int from) {
    if (unproven.isEmpty()) {
      return;
    }
    synchronized (this) {
      Told told = others.get(from);
      if (told != null) {
        note(from, new Told(told.boot, told.machines, false));
      }
    }
  }

  private void note(int from, Told told) {
    Map<Integer, Told> changed = new TreeMap<>(others);
    changed.put(from, told);
    others = changed;
  }

  private boolean isEverywhere(int machine, Membership members) {
    return !members.members().isEmpty()
        && others.keySet().containsAll(othersIn(members))
        && nodesWithout(machine, members).isEmpty();
  }

  private Set<Integer> othersIn(Membership members) {
    Set<Integer> ids = new HashSet<>();
    members.members().forEach(member -> ids.add(member.nodeId()));
    ids.remove(node);
    return ids;
  }

  /** Returns the members and the connected followers that may not have a new machine. */
  private SortedSet<Integer> nodesWithout(int machine, Membership members) {
    Set<Integer> voters = othersIn(members);
    SortedSet<Integer> without = new TreeSet<>(ignoresSilent ? Set.of() : voters);
    others.forEach((id, told) -> {
      if (told.machines.contains(machine)) {
        without.remove(id);
      } else if (told.isConnected || voters.contains(id)) {
        without.add(id);
      }
    });
    return without;
  }

  /**
   * Returns why proposals to a machine are refused at present; null if they are admitted.
   *
   * @param members the present membership; empty if it is unknown
   */
  public @Nullable String refusal(int machine, Membership members, Labels labels) {
    if (!unproven.contains(machine)) {
      return null;
    }
    SortedSet<Integer> without;
    synchronized (this) {
      without = nodesWithout(machine, members);
      if (without.isEmpty() && (ignoresSilent || !members.members().isEmpty())) {
        return null;
      }
    }
    String obstacle =
        without.isEmpty()
            ? "This node does not know the members yet"
            : "Nodes "
                + labels.ofNodes(without)
                + " do not have it, or have not been connected since this node was started. Start"
                + " them with the machine in the options of the group";
    return "machine %s is new in group %s, and takes no proposals until all members have it. %s"
        .formatted(machine, labels.ofGroup(group), obstacle);
  }
}
