package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedExecution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.testkit.sim.checks.Build;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.Divergences;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReleasedMachine;
import io.github.skywalker.testkit.sim.checks.TransferMachine;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One machine that is composed of the machines of other scenarios. It must be the only one of its
 * group, because only such a machine keeps its feed through an orderly close (Rule O2).
 *
 * <ul>
 *   <li>A {@link ReleasedMachine} compares each proposal with the chosen values, and throws.
 *   <li>A {@link TransferMachine} has the feed, the messages and the timer.
 *   <li>A {@link SegmentMachine} stores the numbers of the bookings in immutable files.
 *   <li>A {@link Divergences.Mark} tells whether a faulty build has made the state wrong.
 *   <li>A {@link MachineDisk} decides which stored state outlasts a crash.
 * </ul>
 */
@NullMarked
public final class MixedMachine implements QueryMachine, CloseableMachine, Checkpoint {

  private static final String SEGMENTS = "segments";

  /** The part that needs the chosen values, and the source of these. */
  public record Observed(
      ReleasedMachine machine, Supplier<ReferenceExecution> reference, Build build) {}

  private final SimProcess process;
  private final Disk disk;
  private final Fabric fabric;
  private final int version;
  private final TransferMachine transfers;
  private final Divergences.Mark mark;

  /** See {@link ReferenceExecution.Command#hasNoEffects}. */
  private final Predicate<ByteBuffer> hasNoEffects;

  /** Returns the part of the digest that depends on the host; empty if the run has no digests. */
  private final Supplier<Optional<Byte>> digestError;

  /** Null after a restore of the cluster, whose log is not observed. */
  private final @Nullable Observed observed;

  /** Null unless the machine stores its own state. */
  private final @Nullable MachineDisk stored;

  /** Returns a machine with a new directory; null if the run has no immutable files. */
  private final Supplier<@Nullable SegmentMachine> newSegments;

  private @Nullable SegmentMachine segments;

  /** The number of bookings in {@link #segments}. */
  private int bookingsInSegments;

  /** The instance of the last execution or checkpoint in the state. */
  private long executedUpTo;

  /** The number of bookings at that instance. */
  private int storedBookings;

  /** Whether the state is still the one that an earlier machine has stored. */
  private boolean isInherited;

  private int openQueries;

  /** The instance of the last call, and those of its commands that have no result yet. */
  private long presentInstance;

  private final List<Execution> unfinished = new ArrayList<>();

  private final int group;
  private final CheckpointBugs bugs;

  /** The result of {@link #digestError} at the last capture, for all machines of one factory. */
  private final AtomicReference<Optional<Byte>> capturedError;

  /** Whether this is the second machine of a trial, and the mark of that state. */
  private boolean isTrial;

  private byte triedState;

  /**
   * Whether a further machine has loaded nothing yet. The parts that it shares are not its state.
   */
  private boolean isEmpty;

  /** Whether the running machine has lost its state in a trial. */
  private boolean isSpoiled;

  public MixedMachine(
      SimProcess process,
      int group,
      CheckpointBugs bugs,
      Fabric fabric,
      int version,
      TransferMachine transfers,
      @Nullable Observed observed,
      @Nullable MachineDisk stored,
      Divergences.Mark mark,
      Predicate<ByteBuffer> hasNoEffects,
      Supplier<Optional<Byte>> digestError,
      Supplier<Path> newDirectory) {
    this.process = process;
    this.group = group;
    this.bugs = bugs;
    this.capturedError = new AtomicReference<>(Optional.empty());
    this.disk = process.host().disk();
    this.fabric = fabric;
    this.version = version;
    this.transfers = transfers;
    this.observed = observed;
    this.stored = stored;
    this.mark = mark;
    this.hasNoEffects = hasNoEffects;
    this.digestError = digestError;
    boolean hasFiles = process.host().swarm().has(Feature.IMMUTABLE_FILES);
    this.newSegments =
        () -> hasFiles ? new SegmentMachine(disk, newDirectory.get(), fabric.figures()) : null;
    continueAfter(stored == null ? 0 : stored.instance());
    this.isInherited = executedUpTo > 0;
  }

  /**
   * Creates a further machine of the same factory. It shares the observed parts of the first one,
   * and changes them only if it takes the place of the running machine.
   */
  public MixedMachine(MixedMachine first, TransferMachine transfers) {
    this.process = first.process;
    this.group = first.group;
    this.bugs = first.bugs;
    this.capturedError = first.capturedError;
    this.disk = first.disk;
    this.fabric = first.fabric;
    this.version = first.version;
    this.transfers = transfers;
    this.observed = first.observed;
    this.stored = null;
    this.mark = first.mark;
    this.hasNoEffects = first.hasNoEffects;
    this.digestError = first.digestError;
    this.newSegments = first.newSegments;
    this.isEmpty = true;
  }

  private void continueAfter(long instance) {
    transfers.continueAfter(instance);
    mark.rewind(instance);
    if (observed != null) {
      observed.machine.state.clear();
      if (instance > 0) {
        observed.machine.state.or(observed.reference.get().stateAfter(instance));
      }
    }
    segments = newSegments.get();
    bookingsInSegments = 0;
    reached(instance);
  }

  private void reached(long instance) {
    executedUpTo = instance;
    mark.reached(instance);
    storedBookings = transfers.bookings();
    isInherited = false;
  }

  private void sync() {
    if (stored != null) {
      stored.restored(executedUpTo, storedBookings);
    }
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public boolean storesOwnState() {
    return stored != null;
  }

  @Override
  public long executedUpTo() {
    return stored == null ? 0 : executedUpTo;
  }

  @Override
  public void discardStoredState() {
    continueAfter(0);
    sync();
  }

  @Override
  public void close() {
    if (openQueries != 0) {
      fabric
          .judge()
          .fail("no call of a closed machine", "%d captured queries are open", openQueries);
    }
    sync();
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return transfers.feedOptions();
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    if (isEmpty) {
      return Optional.empty();
    }
    byte state = isTrial ? triedState : (byte) (isSpoiled ? 2 : mark.isWrong() ? 1 : 0);
    return (isTrial ? Objects.requireNonNull(capturedError.get()) : presentError())
        .map(error -> () -> new byte[] {state, error});
  }

  /** The fault begins with the first state. An earlier change would stop the replica (Rule H19). */
  private Optional<Byte> presentError() {
    return digestError.get().map(error -> executedUpTo == 0 ? 0 : error);
  }

  @Override
  public boolean usesTime() {
    return transfers.usesTime();
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return transfers.wakeUpTime();
  }

  @Override
  public void wakeUp(Instant time, Effects effects) {
    transfers.wakeUp(time, effects);
  }

  @Override
  public byte[] query(byte[] question) {
    checkUnspoiled("query");
    if (observed != null) {
      observed.machine.checkUsable("query");
    }
    return mark.answer(question).orElseGet(() -> transfers.query(question));
  }

  /** Answers the queries after each second instance on the lane of queries. Rule R7. */
  @Override
  public Optional<CapturedQuery> captureQuery(byte[] question) {
    if (executedUpTo % 2 == 0) {
      return Optional.empty();
    }
    byte[] answer = query(question);
    openQueries++;
    fabric.figures().count("captured queries");
    return Optional.of(
        new CapturedQuery() {
          @Override
          public byte[] answer() {
            return answer;
          }

          @Override
          public void close() {
            openQueries--;
          }
        });
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public void executeEach(List<Execution> executions, Consumer<@Nullable Object> outputs) {
    if (isInherited) {
      count(Feature.STORED_STATE);
      fabric.figures().add("feeds kept through a close", feedOptions().isPresent() ? 1 : 0);
    }
    if (executions.isEmpty() && observed != null) {
      observed.machine.checkUsable("execute");
    }
    for (Execution execution : executions) {
      presentInstance = execution.instance();
      try {
        outputs.accept(run(execution));
        unfinished.add(execution);
      } catch (IllegalStateException failure) {
        failure.addSuppressed(new FailedExecution(execution));
        throw failure;
      }
    }
    unfinished.forEach(this::executed);
    unfinished.clear();
    reached(presentInstance);
    if (stored != null) {
      stored.called(executedUpTo, storedBookings);
    }
  }

  @Override
  public boolean hasUndoneFailure() {
    return observed != null && observed.machine.hasUndoneFailure();
  }

  @Override
  public byte[] execute(Execution execution) {
    byte[] output = run(execution);
    executed(execution);
    return output;
  }

  private static boolean isProposal(Execution execution) {
    return execution.sender().isEmpty() && execution.reply().isEmpty();
  }

  /** A call that throws has executed none of its commands, because none gets a result. */
  private void executed(Execution execution) {
    if (observed != null && isProposal(execution)) {
      observed.machine.executed(
          Objects.requireNonNull(observed.reference.get().find(execution.value())));
    }
  }

  private byte[] run(Execution execution) {
    checkUnspoiled("execute");
    if (execution.isDiskFull()) {
      count(Feature.FULL_DISKS);
    }
    boolean isProposal = isProposal(execution);
    if (observed != null && isProposal) {
      var command = observed.machine.run(execution);
      if (command.skippedAt != 0) {
        return new byte[0]; // A build without the bug has not learned of the skip yet. Rule K4.
      }
      if (command.triggers == observed.build && observed.build.bug() == Build.Bug.DIVERGES) {
        mark.diverge(execution.instance());
      }
      ChosenLog log = observed.reference.get().group().chosen();
      if (!observed.reference.get().members().contains(process.nodeId())
          && log.version() < execution.instance()) {
        count(Feature.FOLLOWERS);
      }
    }
    if (isProposal && hasNoEffects.test(execution.value())) {
      return new byte[0];
    }
    return transfers.execute(execution);
  }

  private void count(Feature feature) {
    fabric.figures().count(feature.figure());
  }

  /* Checkpoints. */

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public boolean needsTrial() {
    return bugs.areTried();
  }

  private void checkUnspoiled(String call) {
    if (isSpoiled) {
      fabric
          .judge()
          .fail("no use of a state that has failed its trial", "%s in group %d", call, group);
    }
  }

  @Override
  public Snapshot capture() throws IOException {
    checkUnspoiled("capture");
    capturedError.set(presentError());
    Snapshot files = captureSegments();
    List<Snapshot> parts =
        observed == null
            ? List.of(transfers.capture(), mark.capture())
            : List.of(transfers.capture(), mark.capture(), observed.machine.capture());
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        for (Snapshot part : parts) {
          part.writeTo(directory);
        }
        bugs.write(disk, directory);
        if (files != null) {
          disk.createDirectories(directory.resolve(SEGMENTS));
          files.writeTo(directory.resolve(SEGMENTS));
        }
      }

      @Override
      public boolean isImmutable(String name) {
        return name.startsWith(SEGMENTS + "/");
      }

      @Override
      public void close() {
        parts.forEach(Snapshot::close);
        if (files != null) {
          files.close();
        }
      }
    };
  }

  private @Nullable Snapshot captureSegments() throws IOException {
    if (segments == null || transfers.bookings() == 0) {
      return null;
    }
    while (bookingsInSegments < transfers.bookings()) {
      segments.add(executedUpTo, ++bookingsInSegments);
    }
    return segments.capture();
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    isEmpty = false;
    if (!String.valueOf(directory.getParent()).endsWith("taking-" + instance)) {
      bugs.load(process.host(), group, instance, directory);
    } else if (process.host().swarm().has(Feature.STORED_STATE)) {
      restoreInTrial(instance, directory);
      return;
    } else {
      CheckpointBugs.Defect defect = bugs.tried(disk, directory);
      isSpoiled = defect != CheckpointBugs.Defect.NONE;
      if (defect == CheckpointBugs.Defect.THROWS) {
        throw new IOException("the stream was not finished");
      }
    }
    transfers.restore(instance, directory);
    mark.restore(directory);
    if (observed != null) {
      observed.machine.restore(instance, directory);
    }
    restoreSegments(instance, directory.resolve(SEGMENTS));
    reached(instance);
    sync();
  }

  private void restoreInTrial(long instance, Path directory) throws IOException {
    isTrial = true;
    transfers.restore(instance, directory);
    triedState =
        switch (bugs.tried(disk, directory)) {
          case NONE -> (byte) (mark.isWrongIn(directory) ? 1 : 0);
          case OTHER_DIGEST -> 2;
          case THROWS -> throw new IOException("the stream was not finished");
        };
  }

  private void restoreSegments(long instance, Path directory) throws IOException {
    segments = newSegments.get();
    bookingsInSegments = transfers.bookings();
    if (segments == null || bookingsInSegments == 0) {
      return;
    }
    segments.restore(instance, directory);
    List<Long> values = segments.values();
    if (!values.equals(LongStream.rangeClosed(1, bookingsInSegments).boxed().toList())) {
      fabric
          .judge()
          .fail(
              "equal states at equal instances",
              "host %d restores %d bookings at %d, and the immutable files have %s",
              process.host().id(),
              bookingsInSegments,
              instance,
              values);
    }
    count(Feature.IMMUTABLE_FILES);
  }
}
