package io.github.skywalker.paxos.node.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The directory {@code imports} of a node: a directory for each staged state, and the notes of a
 * static founder. Thread: one at a time.
 */
record ImportDirectory(Disk disk, Path path) {
  /** The notes of a founder about a static group. Each is written only once. Rule G32. */
  enum Note {
    /** The state to which this node has agreed. */
    PLEDGE("pledge-"),
    /** The state that a majority has pledged, which this node was told to install. */
    CHOSEN("chosen-");

    private final String prefix;

    Note(String prefix) {
      this.prefix = prefix;
    }
  }

  private static final String STATE = "state-";
  private static final int KEY_CHARACTERS = 24;

  static ImportDirectory in(Disk disk, Path dataDirectory) {
    return new ImportDirectory(disk, dataDirectory.toAbsolutePath().resolve("imports"));
  }

  /** Returns the place of the files that a step concerns. */
  StagedState stateOf(ImportStep step) {
    String state = keyOf(step.getState().getFingerprint().toByteArray());
    return new StagedState(disk, path.resolve(prefixOf(step) + state));
  }

  private static String prefixOf(ImportStep step) {
    return STATE + keyOf((step.getGroup() + "/" + step.getName()).getBytes(UTF_8)) + "-";
  }

  private static String keyOf(byte[] bytes) {
    return Hashing.sha256().hashBytes(bytes).toString().substring(0, KEY_CHARACTERS);
  }

  /** Deletes all states for the group of a step, also those of earlier attempts. */
  void deleteStatesFor(ImportStep step) throws IOException {
    var _ = delete(prefixOf(step));
  }

  /** Deletes all states, and returns their number. */
  int deleteStates() throws IOException {
    return delete(STATE);
  }

  private int delete(String prefix) throws IOException {
    int count = 0;
    if (disk.exists(path)) {
      for (String name : disk.list(path)) {
        if (name.startsWith(prefix)) {
          new StagedState(disk, path.resolve(name)).delete();
          count++;
        }
      }
    }
    return count;
  }

  Optional<FirstState> read(Note note, int group) throws IOException {
    byte[] stored = DurableFiles.read(disk, path.resolve(note.prefix + group));
    return stored == null ? Optional.empty() : Optional.of(FirstState.parseFrom(stored));
  }

  /** Stores a note, unless the group has one of this kind. */
  void write(Note note, int group, FirstState state) throws IOException {
    if (read(note, group).isEmpty()) {
      DurableFiles.createDirectories(disk, path);
      DurableFiles.write(disk, path.resolve(note.prefix + group), state.toByteArray());
    }
  }
}
