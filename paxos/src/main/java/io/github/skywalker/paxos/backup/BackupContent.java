package io.github.skywalker.paxos.backup;

import io.github.skywalker.machine.TypeDescription;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The files of the machines in a backup, for tools. It changes no file. Thread: one. */
public final class BackupContent {

  /**
   * The files of one machine.
   *
   * @param types the description that its group stores; empty if there is none
   */
  public record Machine(int id, Path directory, Optional<String> types) {}

  /**
   * The state of one group.
   *
   * @param machines none if the group has no checkpoint
   * @param laterInstances the instances of the backup after the checkpoint. Only the machines can
   *     execute them.
   */
  public record State(List<Machine> machines, long laterInstances) {}

  private final BackupReader reader;

  /**
   * Reads the manifest of a backup.
   *
   * @throws IOException if the directory is no backup, or the backup is incomplete or damaged
   */
  public BackupContent(Path directory) throws IOException {
    this.reader = new BackupReader(directory);
  }

  /**
   * Returns the names of the groups by their ids, including those whose state the backup lacks. The
   * name of a static group is its id.
   */
  public SortedMap<Integer, String> groups() throws IOException {
    SortedMap<Integer, String> names = new TreeMap<>();
    reader.instances().keySet().forEach(id -> names.put(id, id.toString()));
    if (reader.manifest().isManaged()) {
      reader.catalog().getGroupsList().forEach(row -> names.put(row.getId(), row.getName()));
    }
    return names;
  }

  /**
   * Returns the state of a group, after it has compared its files with their checksums.
   *
   * @return empty if the backup lacks the group
   */
  public Optional<State> stateOf(int group) throws IOException {
    List<SavedGroup> found = reader.read(id -> id == group).groups();
    if (found.isEmpty()) {
      return Optional.empty();
    }
    SavedGroup saved = found.getFirst();
    SavedCheckpoint checkpoint = saved.checkpoint();
    List<Machine> machines = new ArrayList<>();
    if (checkpoint != null) {
      long instance = checkpoint.manifest().instance();
      for (int id : checkpoint.place().machines(instance)) {
        TypeDescription types = checkpoint.image().versions().descriptions().get(id);
        machines.add(
            new Machine(
                id,
                GroupCheckpoints.machineDirectory(checkpoint.place().directoryOf(instance), id),
                types == null ? Optional.empty() : Optional.of(types.text())));
      }
    }
    return Optional.of(new State(machines, saved.upTo() - saved.firstValue() + 1));
  }
}
