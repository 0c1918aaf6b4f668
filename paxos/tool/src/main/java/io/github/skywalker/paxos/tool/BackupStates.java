package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.tables.SavedTables;
import io.github.skywalker.machine.tables.StoredEntries;
import io.github.skywalker.machine.tables.StoredKeys;
import io.github.skywalker.paxos.admin.data.Keys;
import io.github.skywalker.paxos.admin.data.StateReads;
import io.github.skywalker.paxos.admin.data.States;
import io.github.skywalker.paxos.admin.data.Target;
import io.github.skywalker.paxos.backup.BackupContent;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The states of the groups in a backup. One of them is open at a time. Thread: one. */
final class BackupStates implements States, Closeable {
  private final Path directory;
  private final BackupContent content;
  private final Optional<String> givenTypes;
  private final Consumer<String> notes;

  private Target.@Nullable Group openGroup;
  private Optional<BackupContent.Machine> machine = Optional.empty();
  private @Nullable SavedTables tables;

  /**
   * Reads the manifest of a backup.
   *
   * @param givenTypes the description for the groups that store none
   * @param notes gets sentences for the operator
   */
  BackupStates(Path directory, Optional<String> givenTypes, Consumer<String> notes)
      throws IOException {
    this.directory = directory;
    this.content = new BackupContent(directory);
    this.givenTypes = givenTypes;
    this.notes = notes;
  }

  /** Finds the groups of a word, like {@link Target#of}. */
  Target targetOf(String word) throws IOException {
    List<Target.Group> all =
        content.groups().entrySet().stream()
            .map(each -> new Target.Group(each.getKey(), each.getValue(), List.of()))
            .toList();
    List<Target.Group> named = Target.select(all, Target.Group::name, Target.Group::id, word);
    if (named.isEmpty()) {
      throw new IllegalArgumentException(
          String.format(
              "The backup %s has no group \"%s\". Its first groups are %s",
              directory,
              word,
              all.stream().map(Target.Group::name).filter(n -> !n.isEmpty()).limit(10).toList()));
    }
    return new Target(word, named);
  }

  @Override
  public JsonObject read(Target.Group group, JsonObject request) {
    try {
      return stateOf(group).answer(request);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    }
  }

  /** Returns the types and entries of a group. They are valid until another group is read. */
  StateReads stateOf(Target.Group group) throws IOException {
    if (!group.equals(openGroup)) {
      open(group);
    }
    Optional<String> types = machine.flatMap(BackupContent.Machine::types).or(() -> givenTypes);
    if (types.isEmpty()) {
      throw new NodeException(
          Status.UNAVAILABLE,
          machine.isEmpty()
              ? "The backup has no checkpoint of the group " + group.name() + ", only its log."
              : "The backup has no description of the types of the group "
                  + group.name()
                  + ". If its machine has tables, pass the text of service().describe() with"
                  + " --types FILE.");
    }
    // After a split, a shard stores the keys of its sibling until it has deleted them.
    Optional<Shard> shard = Keys.declaredIn(types.get()).flatMap(_ -> Shard.ofGroup(group.name()));
    StoredEntries entries =
        (from, to, reader) ->
            tables()
                .ifPresent(saved ->
                    saved.scan(
                        from,
                        to,
                        (key, value) -> isForeign(key, shard) || reader.test(key, value)));
    return new StateReads(types.get(), entries);
  }

  private static boolean isForeign(byte[] stored, Optional<Shard> shard) {
    return shard
        .filter(own -> Shard.indexOf(StoredKeys.keyOf(stored), own.count()) != own.index())
        .isPresent();
  }

  private void open(Target.Group group) throws IOException {
    close();
    BackupContent.State state =
        content
            .stateOf(group.id())
            .orElseThrow(() ->
                new NodeException(
                    Status.UNAVAILABLE, "The backup lacks the group " + group.name() + "."));
    machine =
        state.machines().stream()
            .filter(each -> each.types().flatMap(StateReads::schemaOf).isPresent())
            .findFirst()
            .or(() -> state.machines().stream().findFirst());
    openGroup = group;
    if (state.laterInstances() > 0) {
      notes.accept(
          String.format(
              "The rows of %s are those of its checkpoint. The backup has %s later instances,"
                  + " which only a restore executes.",
              group.name(), state.laterInstances()));
    }
  }

  private Optional<SavedTables> tables() {
    try {
      if (tables == null && machine.isPresent()) {
        tables = SavedTables.open(machine.get().directory());
      }
      return Optional.ofNullable(tables);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
    }
  }

  @Override
  public void close() throws IOException {
    openGroup = null;
    if (tables != null) {
      tables.close();
      tables = null;
    }
  }
}
