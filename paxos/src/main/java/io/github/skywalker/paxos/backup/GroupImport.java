package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.backup.ImportProgress.Stage;
import io.github.skywalker.paxos.managed.catalog.GroupCreation;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.proto.ImportStep.Kind;
import io.github.skywalker.proto.ImportedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Creates groups from an existing state: a directory that {@link
 * io.github.skywalker.api.Checkpoint#restore} of their machine can read.
 *
 * <pre>{@code
 * GroupImport.of(node, Path.of("export")).createGroup("orders", "ledger", 3);
 * }</pre>
 *
 * <p>The files are needed only on this computer, and are only read. Each member that runs gets a
 * copy, and loads and {@linkplain io.github.skywalker.api.Checkpoint#verify verifies} it in a
 * trial. If a trial fails, or the states would overfill the heap of a member, nothing is created. A
 * call returns when a majority of the members has the state on disk, as the checkpoint of instance
 * 1. The group begins in the {@linkplain io.github.skywalker.api.StateMachine#version version} of
 * these machines. For a group with several machines, the directory has a subdirectory {@code
 * machine-ID} for each.
 *
 * <p>After any failure, also after the end of a process, repeat the call with the same files. It
 * also succeeds if the group was created from them before, and then changes nothing. Its heap does
 * not depend on the size of the files.
 *
 * <p>The calls block, so they must not run on a thread of a node. Not thread-safe.
 */
public final class GroupImport {

  private final ImportChannel channel;
  private final Path directory;
  private Consumer<ImportProgress> receiver = progress -> {};
  private boolean allowsEmpty;

  private GroupImport(ImportChannel channel, Path directory) {
    this.channel = channel;
    this.directory = Objects.requireNonNull(directory, "directory");
  }

  /** Returns an import through a node of this process. For a static group, it must be a founder. */
  public static GroupImport of(Node node, Path directory) {
    return new GroupImport(ImportChannel.to(node), directory);
  }

  /** Returns an import through a node of another process. */
  public static GroupImport through(ImportTarget target, Path directory) {
    return new GroupImport(ImportChannel.through(target), directory);
  }

  /** Sets the receiver of the progress. It is called often, on the calling thread. */
  public GroupImport onProgress(Consumer<ImportProgress> progress) {
    this.receiver = Objects.requireNonNull(progress, "progress");
    return this;
  }

  /**
   * Sets whether groups are created although their machines find nothing in the directory, which
   * usually means that it is the wrong one. Some of the shards, or some of the machines of a group,
   * may always be empty. Default: false.
   */
  public GroupImport allowEmpty(boolean allow) {
    this.allowsEmpty = allow;
    return this;
  }

  /**
   * Creates a managed group, with the arguments of {@link Catalog#createGroup}. For the trial, the
   * type configures a group with the id {@link Integer#MAX_VALUE}, and then removes it.
   *
   * @return the id of the group
   * @throws IOException if the state cannot be read or loaded, no majority of the members takes it,
   *     or the group exists and was not created from this state
   * @throws IllegalArgumentException if an argument is invalid
   */
  public int createGroup(String name, String type, int replicas) throws IOException {
    ImportStep group = managed(GroupCreation.checkName(name), type, replicas);
    return create(group, List.of(new ImportedState(channel, group, directory)));
  }

  /**
   * Creates all {@link io.github.skywalker.api.Shards} with a name in one step, or none. The
   * directory has the subdirectories {@code shard-0-of-COUNT}, {@code shard-1-of-COUNT} and so on,
   * each with the keys that {@link Shard#indexOf} gives it.
   *
   * @throws IOException as {@link #createGroup}
   */
  public void createShards(String name, String type, int count, int replicas) throws IOException {
    List<String> names = new Shard(name, 0, count).allGroups();
    List<ImportedState> states = new ArrayList<>();
    for (String shard : names) {
      Path own = directory.resolve(shard.substring(name.length() + 1));
      if (!Files.isDirectory(own)) {
        throw new IOException(own + " is missing. Write the state for " + count + " shards");
      }
      states.add(new ImportedState(channel, managed(shard, type, replicas), own));
    }
    var _ =
        create(
            managed(names.get(0), type, replicas).toBuilder().setHasShards(true).build(), states);
  }

  /**
   * Gives a static group its state. All founders must have opened the group with {@link
   * io.github.skywalker.api.GroupOptions#beginsFromState}. Of several calls with different states,
   * at most one succeeds.
   *
   * @throws IOException as {@link #createGroup}
   */
  public void createStaticGroup(int group) throws IOException {
    ImportStep named = ImportStep.newBuilder().setGroup(group).build();
    var _ = create(named, List.of(new ImportedState(channel, named, directory)));
  }

  private static ImportStep managed(String name, String type, int replicas) {
    return ImportStep.newBuilder()
        .setName(name)
        .setType(Catalog.checkName("the type of a group", type))
        .setReplicas(GroupCreation.checkReplicas(replicas))
        .build();
  }

  private int create(ImportStep whole, List<ImportedState> states) throws IOException {
    long bytes = 0;
    for (ImportedState state : states) {
      bytes += state.measure(allowsEmpty);
    }
    Meter reading = new Meter(Stage.READING, bytes);
    for (ImportedState state : states) {
      state.read(reading::add);
    }
    ImportResult plan = plan(whole, states);
    Meter starting = new Meter(Stage.STARTING, bytes);
    int id = whole.getGroup();
    try {
      copy(states, plan, bytes);
      requireContent(states);
      starting.add(0);
      if (whole.getName().isEmpty()) {
        states.get(0).agree();
      } else {
        id = channel.run(withGroups(whole, Kind.CREATE, states)).getGroup();
      }
    } catch (IOException failed) {
      discard(states, failed);
      throw failed;
    }
    for (ImportedState state : states) {
      state.install();
      starting.add(state.bytes());
    }
    return id;
  }

  private ImportResult plan(ImportStep whole, List<ImportedState> states) throws IOException {
    ImportResult plan = channel.run(withGroups(whole, Kind.PLAN, states));
    if (plan.getGroupsCount() != states.size()) { // A founder of 0.8.0 still chooses its format.
      throw new IOException(
          "The cluster is not founded yet. Start a majority of its founders, and repeat the call");
    }
    return plan;
  }

  private static ImportStep.Builder withGroups(
      ImportStep whole, Kind kind, List<ImportedState> states) {
    ImportStep.Builder step = whole.toBuilder().setKind(kind);
    var first = states.getFirst().describe().getState().getDescriptionsMap();
    for (ImportedState state : states) {
      ImportedGroup.Builder group = state.describe().toBuilder();
      // A copy for each of 1,024 shards would not fit into a command of the catalog.
      if (step.getGroupsCount() > 0
          && !first.isEmpty()
          && first.equals(group.getState().getDescriptionsMap())) {
        group.setHasFirstDescriptions(true).getStateBuilder().clearDescriptions();
      }
      step.addGroups(group);
    }
    return step;
  }

  /** Copies and tries all states. */
  private void copy(List<ImportedState> states, ImportResult plan, long bytes) throws IOException {
    Meter copying = new Meter(Stage.COPYING, bytes);
    Meter loading = new Meter(Stage.LOADING, bytes);
    for (int i = 0; i < states.size(); i++) {
      ImportedState state = states.get(i);
      state.copyTo(plan.getGroups(i).getMembersList(), plan.getPieceBytes(), copying::add);
      loading.add(0);
      state.load();
      loading.add(state.bytes());
    }
  }

  private void requireContent(List<ImportedState> states) throws IOException {
    if (!allowsEmpty && states.stream().allMatch(ImportedState::isEmpty)) {
      throw new IOException(
          "The machine finds nothing in "
              + directory
              + ". Name the directory that has its state. To begin empty, set allowEmpty, or"
              + " --allow-empty");
    }
  }

  private static void discard(List<ImportedState> states, IOException cause) {
    try {
      for (ImportedState state : states) {
        state.discard();
      }
    } catch (IOException notDiscarded) { // The nodes delete the copies after a day.
      cause.addSuppressed(notDiscarded);
    }
  }

  /** Reports the progress of one stage. */
  private final class Meter {
    private final Stage stage;
    private final long bytes;
    private long doneBytes;

    Meter(Stage stage, long bytes) {
      this.stage = stage;
      this.bytes = bytes;
    }

    void add(long more) {
      doneBytes += more;
      receiver.accept(new ImportProgress(stage, doneBytes, bytes));
    }
  }
}
