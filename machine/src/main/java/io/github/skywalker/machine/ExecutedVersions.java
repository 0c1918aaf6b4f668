package io.github.skywalker.machine;

import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a group at the instance that its machines have reached. It stops the machines of
 * a node that are too old, or have other types. Rules U1, U4, U9.
 *
 * <p>Thread: apply loop.
 */
final class ExecutedVersions {

  private static final int MAX_NAMED_CONFLICTS = 3;

  private final MachineVersions supported;
  private MachineVersions reached = MachineVersions.NONE;

  /** Why the types of this release do not fit the group; null if that is not known. Thread: any. */
  volatile @Nullable String typeConflict;

  /** Begins with version 0 for the machines of this node. */
  ExecutedVersions(List<StateMachine> machines) {

    this.supported = StateMachines.versionsOf(machines);
  }

  /** Returns the version in which a machine executes the present value. */
  int of(int machine) {
    return reached.isNone() ? 0 : reached.get(machine);
  }

  /** Returns the stored description of a machine's types; empty if there is none. */
  String typesOf(int machine) throws IOException {
    TypeDescription stored = reached.descriptions().get(machine);
    return stored == null ? "" : stored.text();
  }

  MachineVersions after(List<Entry> entries, List<Verdict> verdicts) {
    MachineVersions next = reached;
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).machine() == Entry.RAISE_VERSIONS && verdicts.get(i) == Verdict.EXECUTE) {
        next = next.max(VersionRaise.of(entries.get(i)).versions());
      }
    }
    return next;
  }

  /** Throws if a machine of this node is older than its version in the group, or does not fit. */
  @SuppressWarnings("ReferenceEquality") // The versions are replaced only when they change.
  void requireSupported(MachineVersions versions, StateMachines present)
      throws ExecutionFailedException {
    if (versions == reached) {
      return;
    }
    for (int machine : present.ids()) {
      if (supported.get(machine) < versions.get(machine)) {
        throw new ExecutionFailedException(
            String.format(
                "machine %s is too old: it has version %s on this node, and the group has reached"
                    + " version %s. Start this node with a release that has that version",
                machine, supported.get(machine), versions.get(machine)),
            null);
      }
      TypeDescription stored = versions.descriptions().get(machine);
      MachineTypes own = stored == null ? null : present.get(machine).machineTypes().orElse(null);
      if (stored != null && own != null) {
        requireFit(machine, own, stored);
      }
    }
  }

  private void requireFit(int machine, MachineTypes own, TypeDescription stored)
      throws ExecutionFailedException {
    List<String> conflicts;
    try {
      conflicts = own.conflictsWith(stored.text());
    } catch (IOException | IllegalArgumentException unreadable) {
      conflicts =
          List.of("The stored description cannot be read: " + unreadable.getMessage() + ".");
    }
    if (conflicts.isEmpty()) {
      return;
    }
    int named = Math.min(conflicts.size(), MAX_NAMED_CONFLICTS);
    String conflict =
        String.format(
            "the types of machine %s do not fit those of the group, so this release executes"
                + " nothing: %s%s Start the node with the former release, or with a corrected one",
            machine,
            String.join(" ", conflicts.subList(0, named)),
            named == conflicts.size() ? "" : " There are " + conflicts.size() + " such changes.");
    typeConflict = conflict;
    throw new ExecutionFailedException(conflict, null);
  }

  /** Sets the versions that apply after an instance, and tells each machine of a new one. */
  @SuppressWarnings("ReferenceEquality") // Storing the same reference is work for the collector.
  void set(MachineVersions versions, long instance, StateMachines called)
      throws ExecutionFailedException {
    if (reached == versions) {
      return;
    }
    MachineVersions before = reached;
    reached = versions;
    for (StateMachine machine : called.all()) {
      int id = machine.machineId();
      if (before.get(id) != versions.get(id) && !called.areStopped()) {
        called.calls().call(id, instance, () -> machine.onGroupVersion(versions.get(id)));
      }
    }
  }
}
