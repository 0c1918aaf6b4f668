package io.github.skywalker.testkit;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.OfflineExecution;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.group.life.StoredLife;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The checkpoint and the values of a group, in a backup or in a data directory. */
final class ReplaySource implements Closeable {

  private final SavedGroup group;
  private final long chosenUpTo;

  /** The skips that a node has stored. It may have heard of one that its log lacks. Rule K4. */
  private final Skips storedSkips;

  private final Closeable files;

  private ReplaySource(SavedGroup group, long chosenUpTo, Skips storedSkips, Closeable files) {
    this.group = group;
    this.chosenUpTo = chosenUpTo;
    this.storedSkips = storedSkips;
    this.files = files;
  }

  /** Reads and verifies a group in a backup. */
  static ReplaySource inBackup(Path given, int id) throws IOException {
    Path backup = given.toAbsolutePath().normalize();
    List<BackupManifest.Group> all = BackupManifest.read(backup).groups();
    for (BackupManifest.Group each : all) {
      if (each.id() == id) {
        SavedGroup saved = SavedGroup.inBackup(backup, id, each.instance(), each.checksum());
        return new ReplaySource(saved, saved.upTo(), Skips.NONE, () -> {});
      }
    }
    throw lacksGroup(backup, id, all.stream().map(BackupManifest.Group::id).toList());
  }

  /** Locks a data directory, and reads a group in it. */
  static ReplaySource inDataDirectory(Path directory, int id) throws IOException {
    if (Files.exists(directory.resolve(BackupManifest.FILE))) {
      throw new IOException(directory + " is a backup. Use Replay.ofBackup.");
    }
    SurvivingNode node = new SurvivingNode(directory);
    try {
      SavedGroup begin = beginOf(node, id);
      long chosenUpTo = Math.max(begin.upTo(), node.hint(id, begin.upTo()));
      // Only a later record marks a value as chosen, and a failed command is often the last one.
      long upTo = chosenUpTo;
      while (node.value(id, upTo + 1) != null) {
        upTo++;
      }
      SavedGroup saved = begin.extended(upTo, instance -> read(node, id, instance), 0);
      Skips skips = StoredLife.readSkips(GroupCheckpoints.openReadOnly(node.directory(), id));
      return new ReplaySource(saved, chosenUpTo, skips, node);
    } catch (IOException | RuntimeException failed) {
      node.close();
      throw failed;
    }
  }

  /** Returns the state before the log. */
  private static SavedGroup beginOf(SurvivingNode node, int id) throws IOException {
    if (node.isWitness()) {
      throw new IOException(
          node.directory() + " belongs to a witness, which has no state. Use a full node.");
    }
    if (!node.groups().contains(id)) {
      throw lacksGroup(node.directory(), id, node.groups());
    }
    LogRecordCodec.State state = node.state(id);
    if (state != null && state.dropped()) {
      throw new IllegalArgumentException(
          "Group " + id + " was removed from " + node.directory() + ". Use another node.");
    }
    SavedCheckpoint checkpoint = node.checkpoint(id);
    return checkpoint != null
        ? SavedGroup.of(checkpoint)
        : SavedGroup.empty(id, state == null ? LogRecordCodec.NO_FOUNDERS : state.founding());
  }

  private static Value read(SurvivingNode node, int id, long instance) throws IOException {
    LogRecordCodec.Held held = node.value(id, instance);
    if (held == null) {
      throw new DamagedException(
          node.directory()
              + " has neither an intact checkpoint nor a value for instance "
              + instance
              + " of group "
              + id
              + ". Use another node.");
    }
    return held.value();
  }

  private static IllegalArgumentException lacksGroup(
      Path directory, int id, Collection<Integer> groups) {
    List<Integer> shown = groups.stream().limit(20).toList();
    int rest = groups.size() - shown.size();
    return new IllegalArgumentException(
        directory
            + " contains no group "
            + id
            + ". Its groups are "
            + shown
            + (rest > 0 ? " and " + rest + " more." : "."));
  }

  /** The instance after the checkpoint. */
  long firstInstance() {
    return group.firstValue();
  }

  long lastInstance() {
    return group.upTo();
  }

  long chosenUpTo() {
    return chosenUpTo;
  }

  Value value(long instance) throws IOException {
    return group.values().read(instance);
  }

  /** Loads the checkpoint into new machines, and returns the execution of the values after it. */
  OfflineExecution loadInto(List<StateMachine> machines) throws IOException {
    Set<Integer> given = new TreeSet<>();
    machines.forEach(machine -> given.add(machine.machineId()));
    Skips skips = scanLog(given);
    OfflineExecution execution;
    SavedCheckpoint saved = group.checkpoint();
    if (saved == null) {
      execution = new OfflineExecution(group.id(), machines, firstState(), null);
    } else {
      requireUsable(saved, skips);
      try (ReplayedCheckpoint checkpoint = new ReplayedCheckpoint(saved)) {
        // A checkpoint also keeps the machines that were removed, so not all of them are needed.
        Set<Integer> contained = checkpoint.machines();
        if (!contained.isEmpty() && Collections.disjoint(contained, given)) {
          throw lacksMachine("a checkpoint of the machines " + contained, given);
        }
        execution = new OfflineExecution(group.id(), machines, firstState(), checkpoint);
      }
    }
    execution.skip(skips);
    return execution;
  }

  /** A checkpoint between a command and its skip may contain the command. Rule K5. */
  private void requireUsable(SavedCheckpoint saved, Skips skips) throws IOException {
    if (skips.span(saved.image().instance())) {
      throw new IOException(
          "The checkpoint of group "
              + group.id()
              + " at instance "
              + saved.image().instance()
              + " contains a command that was skipped later. Use another node.");
    }
  }

  /**
   * Returns all skips, because each follows its command in the log. Also checks that each command
   * has a machine.
   */
  private Skips scanLog(Set<Integer> given) throws IOException {
    Skips skips = storedSkips;
    BuiltInState state = firstState();
    for (long instance = firstInstance(); instance <= lastInstance(); instance++) {
      Value value = value(instance);
      List<Verdict> verdicts = state.execute(instance, value);
      for (Skip skip : Skips.in(value, verdicts).all()) {
        skips = skips.with(skip);
      }
      for (int i = 0; i < verdicts.size(); i++) {
        int machine = value.entries().get(i).targetMachine();
        if (verdicts.get(i) == Verdict.EXECUTE
            && machine >= StateMachine.FIRST_USER_MACHINE_ID
            && !given.contains(machine)) {
          throw lacksMachine(
              "a command for machine " + machine + " at instance " + instance, given);
        }
      }
    }
    return skips;
  }

  private IllegalArgumentException lacksMachine(String content, Set<Integer> given) {
    return new IllegalArgumentException(
        "Group "
            + group.id()
            + " has "
            + content
            + ", and the given machines have the ids "
            + given
            + ". Pass all machines of the group.");
  }

  private BuiltInState firstState() {
    BuiltInState state = new BuiltInState(group.founding());
    SavedCheckpoint checkpoint = group.checkpoint();
    if (checkpoint != null) {
      state.restore(checkpoint.image());
    }
    return state;
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
