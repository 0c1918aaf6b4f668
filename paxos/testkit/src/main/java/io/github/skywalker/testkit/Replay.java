package io.github.skywalker.testkit;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.OfflineExecution;
import io.github.skywalker.paxos.backup.BackupContent;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Executes the log of one group on state machines, without a node, for example in a debugger. The
 * machines first load the checkpoint of the group. Then they get the same calls as on a replica:
 * with the same times and versions, and without skipped commands and repeated requests.
 *
 * <p>A replay changes no file of its source. It calls the machines only on the calling thread, and
 * does not close them. Not thread-safe.
 */
public final class Replay implements Closeable {

  private final ReplaySource source;
  private final OfflineExecution execution;
  private long next;

  /** Whether the execution of {@link #next} has begun and not ended. */
  private boolean hasFailed;

  private Replay(ReplaySource source, List<StateMachine> machines) throws IOException {
    this.source = source;
    this.execution = source.loadInto(machines);
    this.next = source.firstInstance();
  }

  /**
   * Loads a group from the backup of a static or managed cluster. Only the backup of a group that
   * waits at a command has a log; that of any other group is a checkpoint of its last instance.
   *
   * @param machines new machines without a state, one for each machine of the group
   * @throws IOException if the directory is no backup or is damaged, or if a machine cannot load
   *     the checkpoint. Other exceptions of a machine are passed on.
   * @throws IllegalArgumentException if the backup lacks the group, or the machines do not fit it
   */
  public static Replay ofBackup(Path backup, int group, StateMachine... machines)
      throws IOException {
    List<StateMachine> all = checked(machines);
    ReplaySource source = ReplaySource.inBackup(backup, group);
    String name = new BackupContent(backup).groups().get(group);
    if (name != null && !name.equals(Integer.toString(group))) { // A static group has only its id.
      all.forEach(machine -> machine.onGroupName(name));
    }
    return of(source, all);
  }

  /**
   * Loads a group from the data directory of a stopped node: its newest checkpoint, and the values
   * after it, also those after {@link #chosenUpTo}. The node cannot start until the replay is
   * closed. A node need not store the name of a managed group, so first pass it to {@link
   * StateMachine#onGroupName}, if the machines use it.
   *
   * @param machines new machines without a state, one for each machine of the group
   * @throws IOException if the directory is no data directory, is in use or is damaged, or if a
   *     machine cannot load the checkpoint. Other exceptions of a machine are passed on.
   * @throws IllegalArgumentException if the node lacks the group, or the machines do not fit it
   */
  public static Replay ofDataDirectory(Path dataDirectory, int group, StateMachine... machines)
      throws IOException {
    List<StateMachine> all = checked(machines);
    return of(ReplaySource.inDataDirectory(dataDirectory, group), all);
  }

  private static Replay of(ReplaySource source, List<StateMachine> machines) throws IOException {
    try {
      return new Replay(source, machines);
    } catch (IOException | RuntimeException | Error failed) {
      source.close();
      throw failed;
    }
  }

  private static List<StateMachine> checked(StateMachine... machines) {
    if (machines.length == 0) {
      throw new IllegalArgumentException("Pass a new machine for each machine of the group.");
    }
    Set<Integer> ids = new HashSet<>();
    for (StateMachine machine : machines) {
      if (!ids.add(machine.machineId())) {
        throw new IllegalArgumentException(
            "Two machines have the id " + machine.machineId() + ". Pass each machine once.");
      }
      if (machine.executedUpTo() != 0) {
        throw new IllegalArgumentException(
            "Machine "
                + machine.machineId()
                + " has stored the state of instance "
                + machine.executedUpTo()
                + ", which the replay would overwrite. Create it in an empty directory.");
      }
    }
    return List.of(machines);
  }

  /** The instance that is executed next. At first, it is the one after the checkpoint. */
  public long nextInstance() {
    return next;
  }

  /** The last instance of the source. It is that of the checkpoint if no log follows. */
  public long lastInstance() {
    return source.lastInstance();
  }

  /**
   * The last instance that is known to be chosen. In a backup, it is the last instance. In a data
   * directory, the node has voted for the later values, and the group may have chosen others.
   */
  public long chosenUpTo() {
    return source.chosenUpTo();
  }

  /**
   * Executes all remaining instances.
   *
   * @throws ReplayFailure if a machine fails; the replay cannot continue then
   * @throws IOException if the log cannot be read, or has a version that a machine lacks
   */
  public void run() throws IOException {
    runBefore(lastInstance() + 1);
  }

  /**
   * Executes the remaining instances before this one. A further call continues there.
   *
   * @param instance from {@link #nextInstance} up to the one after {@link #lastInstance}
   * @throws ReplayFailure if a machine fails; the replay cannot continue then
   * @throws IOException if the log cannot be read, or has a version that a machine lacks
   */
  public void runBefore(long instance) throws IOException {
    if (hasFailed) {
      throw new IllegalStateException(
          "The replay has failed at instance " + next + ". Begin another one with new machines.");
    }
    if (instance < next || instance > lastInstance() + 1) {
      throw new IllegalArgumentException(
          "The replay cannot stop before instance "
              + instance
              + ": the machines have the state of instance "
              + (next - 1)
              + ", and the last instance is "
              + lastInstance()
              + ".");
    }
    for (; next < instance; next++) {
      executeNext();
    }
  }

  private void executeNext() throws IOException {
    hasFailed = true;
    try {
      execution.execute(source.value(next));
    } catch (IOException stopped) {
      MachineFailure failure = execution.failure();
      if (failure == null) {
        throw stopped;
      }
      throw new ReplayFailure(failure);
    }
    hasFailed = false;
  }

  /** Releases the source. */
  @Override
  public void close() throws IOException {
    source.close();
  }
}
