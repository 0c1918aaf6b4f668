package io.github.skywalker.paxos.node.imports;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.TypeDescription;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.versions.GroupVersions;
import io.github.skywalker.paxos.managed.CatalogImports;
import io.github.skywalker.paxos.node.GroupRegistry;
import io.github.skywalker.paxos.node.imports.ImportDirectory.Note;
import io.github.skywalker.paxos.node.imports.StateTrial.UnfitException;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.ImportAnswer;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.proto.ImportedGroup;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the steps of imports on this node, one after the other. Each step can be repeated.
 *
 * <p>Thread: any for the public methods, and otherwise the loop of imports.
 */
public final class ImportSteps {
  private static final Logger log = LoggerFactory.getLogger(ImportSteps.class);

  /** After this time without a step, the files of callers that have gone are deleted. */
  private static final Duration KEPT_TIME = Duration.ofDays(1);

  /** After this time without a step, the heap is freed of their states. */
  private static final Duration HELD_TIME = Duration.ofMinutes(10);

  private static final int MAX_PIECE_BYTES = 1 << 20;

  /** The queue to a peer holds twice the pieces that a caller sends at a time. */
  private static final int PIECES_IN_QUEUE = 32;

  private final NodeResources resources;
  private final NodeOptions options;
  private final GroupRegistry groups;

  /** Null if the node is not managed. */
  private final @Nullable CatalogImports catalog;

  private final Supplier<RunLoop> loop;
  private final BackgroundSync sync;
  private final AtomicBoolean hasFileTimer = new AtomicBoolean();
  private final AtomicBoolean hasHeapTimer = new AtomicBoolean();
  private final ImportHeap heap = ImportHeap.ofProcess();
  private final PieceWriter pieces = new PieceWriter();
  private volatile long usedAt;

  /** Completes when the last step has ended. Guarded by this object. */
  private CompletableFuture<?> lastStep = completedFuture(true);

  public ImportSteps(
      NodeResources resources, GroupRegistry groups, @Nullable CatalogImports catalog) {
    this.resources = resources;
    this.options = resources.options();
    this.groups = groups;
    this.catalog = catalog;
    this.loop = lazyLoop(resources, "import");
    Supplier<RunLoop> syncLoop = lazyLoop(resources, "import-sync");
    this.sync = new BackgroundSync(task -> syncLoop.get().execute(task));
    try {
      if (hasDisk() && resources.world().disk().exists(directory().path())) {
        noteUse();
      }
    } catch (IOException failed) {
      log.warn("The files of earlier imports cannot be listed: {}", failed.toString());
    }
  }

  private static Supplier<RunLoop> lazyLoop(NodeResources resources, String name) {
    return Suppliers.memoize(
        () -> resources.world().onDemandLoop(resources.loops().threadPrefix() + name));
  }

  private boolean hasDisk() {
    return options.storage() != NodeOptions.Storage.MEMORY;
  }

  private ImportDirectory directory() {
    return ImportDirectory.in(resources.world().disk(), options.dataDirectory());
  }

  /* The steps for the whole cluster. */

  /** Returns the members of the groups. */
  public CompletableFuture<ImportResult> plan(ImportStep step) {
    int inFrame = Math.min(MAX_PIECE_BYTES, options.maxFrameBytes() / 4);
    long pieceBytes = Math.min(inFrame, options.maxOutgoingBytes() / PIECES_IN_QUEUE);
    ImportResult.Builder plan = ImportResult.newBuilder().setPieceBytes((int) pieceBytes);
    if (!step.getName().isEmpty()) {
      return catalog().plan(step).thenApply(planned -> plan.addAllGroups(planned).build());
    }
    Membership founding = staticGroup(step.getGroup()).view().founding();
    if (founding.members().isEmpty()) {
      throw new NodeException(Status.INVALID_NODE, "This node is no founder. Call one that is");
    }
    plan.addGroups(ImportedGroup.newBuilder().addAllMembers(Members.idsOf(founding)));
    return completedFuture(plan.build());
  }

  /** Adds the groups to the catalog. */
  public CompletableFuture<ImportResult> create(ImportStep step) {
    return catalog().create(step).thenApply(id -> ImportResult.newBuilder().setGroup(id).build());
  }

  private CatalogImports catalog() {
    if (catalog == null) {
      throw new NodeException(
          Status.INVALID_NODE, "This node is not managed. Name a static group by its id");
    }
    return catalog;
  }

  private Group staticGroup(int id) {
    Group group = groups.find(id);
    if (catalog != null && catalog.isManaged(id)) {
      throw new NodeException(Status.CONFLICT, "The id " + id + " belongs to a managed group");
    }
    return group;
  }

  /* The steps for this node. */

  /** Carries out a step. The future never fails: the answer has the refusal. */
  public CompletableFuture<ImportAnswer> carryOut(ImportStep step) {
    noteUse();
    boolean isPiece = step.getKind() == ImportStep.Kind.WRITE;
    return inTurn(() -> isPiece ? run(step) : afterSync(() -> run(step)))
        .exceptionally(failure -> ImportAnswer.newBuilder().setRefusal(Request.reason(failure)))
        .thenApply(answer -> answer.setNode(resources.nodeId()).build());
  }

  private interface Task<T> {
    CompletableFuture<T> start() throws IOException;
  }

  private synchronized <T> CompletableFuture<T> inTurn(Task<T> task) {
    CompletableFuture<T> result = after(lastStep, task);
    lastStep = result.handle((value, failure) -> true);
    return result;
  }

  /** Continues the present step when no sync runs, so that it may delete files or rely on them. */
  private <T> CompletableFuture<T> afterSync(Task<T> task) {
    return after(
        sync.ended(),
        () -> {
          sync.check();
          return task.start();
        });
  }

  private <T> CompletableFuture<T> after(CompletableFuture<?> earlier, Task<T> task) {
    return earlier.thenComposeAsync(
        ended -> {
          try {
            requireRunning();
            return task.start();
          } catch (IOException failed) {
            return CompletableFuture.<T>failedFuture(failed);
          }
        },
        loop.get());
  }

  private void requireRunning() throws IOException {
    if (groups.isClosed()) {
      throw new IOException("the node was closed");
    }
  }

  private CompletableFuture<ImportAnswer.Builder> run(ImportStep step) throws IOException {
    if (options.witness() || !hasDisk()) {
      throw new IOException("it stores no state of machines");
    }
    StagedState state = directory().stateOf(step);
    ImportAnswer.Builder answer = ImportAnswer.newBuilder();
    if (step.getKind() == ImportStep.Kind.DISCARD) {
      pieces.reset();
      heap.release(keyOf(step));
      state.delete();
      return completedFuture(answer);
    }
    boolean isStatic = step.getName().isEmpty();
    CatalogGroup row = isStatic ? null : catalog().rowOf(step.getName(), step.getState());
    Group group =
        isStatic ? staticGroup(step.getGroup()) : row == null ? null : groups.get(row.getId());
    boolean awaits = group != null && group.view().awaitsState(); // First: it may end at any time.
    if (group != null && group.view().chosenUpTo() > 0) {
      heap.release(keyOf(step));
      return afterSync(() -> {
        directory().deleteStatesFor(step);
        return completedFuture(withNotes(step, answer.setHasBegun(true)));
      });
    }
    if (isStatic && !awaits) {
      throw new IOException(
          "its replica waits for no state. It needs GroupOptions.beginsFromState from its first"
              + " start on");
    }
    try {
      switch (step.getKind()) {
        case OFFER -> {
          pieces.reset();
          if (isStatic && group != null) {
            var _ = StateTrial.suppliersOf(group.options());
          }
          requireRoom(step.getBytes() - state.bytes());
        }
        case WRITE -> {
          if (!state.isLoaded()) {
            requireRoom(step.getData().size());
            pieces.write(state, step.getFile(), step.getOffset(), step.getData());
            if (BackgroundSync.isDue(step.getOffset(), step.getData().size())) {
              return afterSync(() -> {
                sync.start(state, step.getFile());
                return completedFuture(withNotes(step, answer));
              });
            }
          }
        }
        case LOAD -> load(step, state, isStatic ? group : null, answer);
        case PLEDGE -> directory().write(Note.PLEDGE, step.getGroup(), step.getState());
        case INSTALL -> {
          heap.dropMachines(keyOf(step));
          if (isStatic) {
            directory().write(Note.CHOSEN, step.getGroup(), step.getState());
          }
          if (group != null) {
            FirstState chosen = row == null ? step.getState() : row.getFirstState();
            Executor files = resources.loops().ofCheckpoints(group.id());
            return Completions.run(files, () -> install(group, state, chosen))
                .thenApply(_ -> answer);
          }
        }
        default -> throw new IOException("it does not know the step. Upgrade the node");
      }
    } catch (UnfitException unfit) {
      heap.release(keyOf(step));
      requireRunning(); // Machines fail when the program closes their resources.
      state.delete();
      return completedFuture(answer.setRefusal(Request.reason(unfit)).setIsFinal(true));
    }
    return completedFuture(withNotes(step, answer.setHasFiles(state.isLoaded())));
  }

  private ImportAnswer.Builder withNotes(ImportStep step, ImportAnswer.Builder answer)
      throws IOException {
    if (step.getName().isEmpty()) {
      directory().read(Note.PLEDGE, step.getGroup()).ifPresent(answer::setPledge);
      directory().read(Note.CHOSEN, step.getGroup()).ifPresent(answer::setChosen);
    }
    return answer;
  }

  private void requireRoom(long bytes) throws IOException {
    long free = resources.freeBytes();
    if (bytes > 0 && bytes > free) {
      throw new IOException(
          String.format(
              "its disk has room for %s further bytes, and the state needs %s. Free some space",
              Math.max(0, free), bytes));
    }
  }

  private static String keyOf(ImportStep step) {
    return step.getGroup() + "/" + step.getName();
  }

  /** Answers with the versions of the machines that have loaded the state. */
  private void load(
      ImportStep step, StagedState state, @Nullable Group staticGroup, ImportAnswer.Builder answer)
      throws IOException {
    heap.begin(keyOf(step));
    StateTrial trial =
        new StateTrial(
            resources,
            heap,
            keyOf(step),
            groups.all(),
            state,
            pieces.verify(state, step.getState().getFingerprint(), bytes -> requireRunning()));
    if (staticGroup != null) {
      trial.run(staticGroup.options());
    } else {
      GroupType type = options.managed().orElseThrow().groupTypes().get(step.getType());
      if (type == null) {
        throw new IOException("it lacks the type \"" + step.getType() + "\"");
      }
      trial.run(type);
    }
    state.markLoaded(trial.loaded());
    FirstState.Builder loaded =
        FirstState.newBuilder()
            .setFingerprint(step.getState().getFingerprint())
            .putAllVersions(trial.versions());
    if (resources.storage().directory().finalizedFormat() >= GroupVersions.FORMAT_WITH_TYPES) {
      loaded.putAllDescriptions(trial.descriptions());
    }
    answer.setIsEmpty(trial.isEmpty()).setLoaded(loaded);
  }

  /**
   * Gives a replica the state as if it had received it from another one. Rule G30. Thread: the loop
   * of its checkpoints.
   */
  private void install(Group group, StagedState state, FirstState chosen) throws IOException {
    GroupCheckpoints kept = Objects.requireNonNull(group.checkpoints());
    if (!group.equals(groups.getUnlessClosed(group.id())) || !group.view().awaitsState()) {
      return;
    }
    MachineVersions versions =
        new MachineVersions(
            new TreeMap<>(chosen.getVersionsMap()),
            Maps.transformValues(
                chosen.getDescriptionsMap(),
                bytes -> TypeDescription.ofBytes(bytes.toByteArray())));
    GroupImage image = GroupImage.ofFounders(1, group.view().founding(), 0, versions);
    if (kept.newest() == 0) {
      state.sealIn(kept, group.options().machines(), image.encode());
      log.info("Group {}: it begins with an imported state.", kept.label());
    }
    if (kept.newest() == 1) {
      group.groupLoop().post(new Event.Install(0, image, OptionalInt.empty()));
    }
  }

  /* The files of callers that have gone. */

  private void noteUse() {
    usedAt = resources.clock().nanos();
    if (hasDisk() && hasFileTimer.compareAndSet(false, true)) {
      whenUnusedFor(KEPT_TIME, this::expireFiles);
    }
    if (hasHeapTimer.compareAndSet(false, true)) {
      whenUnusedFor(HELD_TIME, this::expireMachines);
    }
  }

  private void whenUnusedFor(Duration time, Runnable action) {
    long used = usedAt;
    Runnable check =
        () -> {
          if (used == usedAt) {
            action.run();
          } else {
            whenUnusedFor(time, action);
          }
        };
    resources.loops().slowTasks().at(used + time.toNanos(), check);
  }

  private void expireMachines() {
    hasHeapTimer.set(false);
    var _ =
        inTurn(() -> {
          heap.dropAllMachines();
          return completedFuture(true);
        });
  }

  private void expireFiles() {
    hasFileTimer.set(false);
    var _ =
        inTurn(
                () -> {
                  heap.releaseAll();
                  return completedFuture(directory().deleteStates());
                })
            .whenComplete(ImportSteps::expired);
  }

  private static void expired(@Nullable Integer states, @Nullable Throwable failure) {
    if (failure != null) {
      log.warn("The files of unfinished imports are not deleted: {}", Request.reason(failure));
    } else if (states != null && states > 0) {
      log.info("The files of {} unfinished imports are deleted.", states);
    }
  }
}
