package io.github.skywalker.paxos.group;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.paxos.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesTold;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the machines of a replica have stopped, and why. The replica then refuses proposals and
 * reads, but votes and learns. So its group can be moved, and can decide to skip a command.
 *
 * <pre>
 * RUNNING  --a machine throws-------------------------> FAILED    (Rule K1)
 * FAILED   --another replica has executed the instance--> the replica halts
 * any      --a passed command turns out to be skipped--> OUTDATED  (Rule K4)
 * FAILED   --a checkpoint is installed----------------> OUTDATED
 * OUTDATED --new machines, or a restart---------------> RUNNING
 * RUNNING  --an immutable file is damaged-------------> DAMAGED   (Rule C12)
 * DAMAGED  --they load a checkpoint of another node---> RUNNING
 * </pre>
 *
 * <p>Thread: group loop, or the thread that opens the group, unless a method says otherwise.
 */
public final class MachineStop {
  /** The first format whose nodes answer a survey and know the entry that skips a command. */
  private static final int FORMAT = 4;

  private static final long MAX_PAUSE_NANOS = 2_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(MachineStop.class);

  /** One stop. Two stops with the same reason are different. */
  private static final class Cause {
    final String reason;

    /** The failed call; null if the machines are outdated or damaged. */
    final @Nullable MachineFailure failure;

    final boolean isDamage;

    Cause(String reason, @Nullable MachineFailure failure) {
      this(reason, failure, false);
    }

    Cause(String reason, @Nullable MachineFailure failure, boolean isDamage) {
      this.isDamage = isDamage;
      this.reason = reason;
      this.failure = failure;
    }
  }

  private final GroupContext context;
  private final NodeResources resources;
  private final Group group;
  private final @Nullable GroupCheckpoints kept;
  private final ReplicaSurvey survey;

  /** Null while the machines run. Thread: any. */
  private final AtomicReference<@Nullable Cause> cause = new AtomicReference<>();

  /** The time of the last failure of a command. */
  private volatile long failedAt;

  /** The cause that reads and listeners were told of last. */
  private @Nullable Cause told;

  /** The first node that has reported that it has executed the failed instance; or null. */
  private Map.@Nullable Entry<Integer, MachinesTold> executedBy;

  private volatile boolean failsOnMajority;

  /** The cause for which the disk says that the machines' own files must not be trusted. */
  private volatile @Nullable Cause stored;

  MachineStop(
      GroupContext context, NodeServices services, Group group, @Nullable GroupCheckpoints kept) {
    this.context = context;
    this.resources = services.resources();
    this.group = group;
    this.kept = kept;
    this.survey =
        new ReplicaSurvey(context, services.peers(), group::view, resources.storage().boot());
  }

  /* The state. Thread: any. */

  /** Returns why the machines have stopped; null while they run. Thread: any. */
  public @Nullable String reason() {
    Cause present = cause.get();
    return present == null ? null : present.reason;
  }

  /** Returns the failed call, also after a halt; null if there is none. Thread: any. */
  @Nullable MachineFailure failure() {
    Cause present = cause.get();
    return present == null ? null : present.failure;
  }

  /** Whether a call of a machine has failed, also after a halt. Thread: any. */
  public boolean hasFailed() {
    return failure() != null;
  }

  /** Whether a machine has failed, and no replica is known to have done better. Thread: any. */
  public boolean waitsAtCommand() {
    return failure() != null && group.view().phase() != Phase.HALTED;
  }

  /** Whether the replica waits at a command that has failed after a time. Thread: any. */
  boolean hasFailedAfter(long nanos) {
    return waitsAtCommand() && failedAt - nanos > 0;
  }

  /** Whether a majority of the members has reported the same failed instance. Thread: any. */
  public boolean failsOnMajority() {
    return failsOnMajority && waitsAtCommand();
  }

  /** Whether the replica continues as soon as it gets new machines. Thread: any. */
  public boolean needsNewMachines() {
    Cause present = cause.get();
    return present != null && present.equals(stored) && group.view().phase() != Phase.HALTED;
  }

  /** Whether the cluster has the format in which a replica can wait at a command. Thread: any. */
  boolean canWait() {
    return kept != null && resources.storage().directory().finalizedFormat() >= FORMAT;
  }

  ReplicaSurvey survey() {
    return survey;
  }

  /* A machine fails. */

  /** Called when a machine has failed. Thread: apply loop. */
  void failed(MachineFailure failure) {
    Cause failed = new Cause(failure.describe() + advice(failure), failure);
    failedAt = context.clock().nanos();
    if (cause.compareAndSet(null, failed)) {
      group.announce();
      context.loop().execute(() -> begin(failed));
    }
  }

  private String advice(MachineFailure failure) {
    boolean mayBeLocal =
        failure.thrown() instanceof IOException || failure.thrown() instanceof UncheckedIOException;
    String mend =
        (mayBeLocal
                ? ". If a file or the disk of this node is the cause, repair only this node."
                    + " Otherwise,"
                : ";")
            + " all nodes execute the same value, so the group probably halts on each of them";
    if (!canWait()) {
      return mend;
    }
    return mend
        + ". Deploy a corrected machine"
        + (failure.commands().isEmpty()
            ? ""
            : ", or skip the command: see \"skywalker failed-command " + failure.group() + '"');
  }

  private void begin(Cause failed) {
    if (canWait()) {
      tell(failed);
      watch(failed, context.options().retryPeriod().toNanos());
    } else {
      group.groupLoop().step(new Event.Halt(failed.reason));
    }
  }

  private void tell(Cause present) {
    if (present.equals(cause.get())
        && !present.equals(told)
        && group.view().phase() != Phase.HALTED) {
      log.error("Group {} stops on node {}: {}.", group.id(), context.node(), present.reason);
      group.reads().suspend(present.reason);
      if (told == null) {
        group.outcomes().tellHalted(present.reason);
      }
      told = present;
    }
  }

  /** Whether the listeners know already that the replica serves nothing. */
  boolean hasTold() {
    return told != null;
  }

  /** Asks the other replicas until the wait ends. Rule K2. */
  private void watch(Cause failed, long pauseNanos) {
    if (!failed.equals(cause.get()) || !waitsAtCommand()) {
      return;
    }
    survey.ask(
        answers -> {
          judge(failed, answers);
          context
              .loop()
              .at(
                  context.clock().nanos() + pauseNanos,
                  () -> watch(failed, Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)));
        });
  }

  private void judge(Cause failed, SortedMap<Integer, MachinesTold> answers) {
    MachineFailure failure = failed.failure;
    if (failure == null || !failed.equals(cause.get())) {
      return;
    }
    failsOnMajority = isMajority(failure, answers);
    if (executedBy == null) {
      executedBy =
          answers.entrySet().stream()
              .filter(answer -> hasExecuted(answer.getValue(), failure))
              .findFirst()
              .orElse(null);
    }
    // That node may have loaded a checkpoint in which the command is skipped.
    if (executedBy != null && group.view().chosenUpTo() >= executedBy.getValue().getChosenUpTo()) {
      halt(
          failure.describe()
              + "; node "
              + executedBy.getKey()
              + " has executed this instance, so the fault is one of this replica");
    }
  }

  /**
   * Whether a majority of the full members has failed at the instance, by the answers of the
   * others.
   */
  boolean isMajority(MachineFailure failure, Map<Integer, MachinesTold> answers) {
    int lead = 0;
    for (Member member : group.view().membership().members()) {
      if (survey.isWitness(member.nodeId())) {
        continue;
      }
      MachinesTold answer = answers.get(member.nodeId());
      boolean hasFailed =
          member.nodeId() == context.node()
              || (answer != null && answer.getFailedAt() == failure.instance());
      lead += hasFailed ? 1 : -1;
    }
    return lead > 0;
  }

  /** Whether a replica has executed the instance of a failure. */
  static boolean hasExecuted(MachinesTold answer, MachineFailure failure) {
    return answer.getState() != MachinesTold.State.OUTDATED
        && answer.getAppliedUpTo() >= failure.instance();
  }

  /**
   * Asks whether the machines of another replica have executed an instance, and have failed nowhere
   * unless this replica has too. Thread: any.
   */
  public CompletableFuture<Boolean> keepsUp(int node, long instance) {
    if (survey.isWitness(node)) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    context
        .loop()
        .execute(
            () -> survey.ask(answers -> result.complete(keepsUp(answers.get(node), instance))));
    return result;
  }

  private boolean keepsUp(@Nullable MachinesTold answer, long instance) {
    if (answer == null || answer.getAppliedUpTo() < instance) {
      return false;
    }
    MachineFailure own = failure();
    return answer.getState() == MachinesTold.State.RUNNING
        || (answer.getState() == MachinesTold.State.FAILED
            && own != null
            && own.instance() == answer.getFailedAt());
  }

  /** Halts the replica. */
  void halt(String reason) {
    group.groupLoop().step(new Event.Halt(reason));
  }

  /* A file is damaged. */

  /** Whether the machines wait for a {@link DamageRepair}. Thread: any. */
  boolean isDamaged() {
    Cause present = cause.get();
    return present != null && present.isDamage && group.view().phase() != Phase.HALTED;
  }

  /**
   * Stops the machines until they are repaired. The listeners are not told, because a program that
   * ends at a halt would never be repaired.
   *
   * @return false if the machines have stopped for another cause
   */
  boolean stopForDamage(String reason) {
    Cause damage = new Cause(reason, null, true);
    if (!damage.equals(cause.updateAndGet(was -> was == null || was.isDamage ? damage : was))) {
      return false;
    }
    group.applier().stop();
    group.reads().suspend(reason);
    group.announce();
    return true;
  }

  /* A command is skipped. */

  /** Takes the decisions in the value that follows an instance. */
  void decided(Skips decisions, long addedUpTo) {
    for (int i = 0; i < decisions.all().size(); i++) {
      learn(decisions.all().get(i), addedUpTo);
    }
  }

  /**
   * Adds a decision. Rule K4.
   *
   * @param addedUpTo the last instance that was added to the applier
   */
  private void learn(Skip skip, long addedUpTo) {
    Applier applier = group.applier();
    Skips known = applier.skips().with(skip);
    if (known.equals(applier.skips())) {
      return;
    }
    // A machine with its own state is ahead of a log that has failed or stalled before a crash.
    boolean isPassed = skip.instance() <= addedUpTo || skip.spans(applier.heldUpTo());
    // The machines stop first, because they may not have reached the command yet.
    Cause outdated =
        isPassed
            ? outdate(
                "command " + skip.command() + " of instance " + skip.instance() + " is skipped")
            : null;
    applier.skip(known);
    store(outdated);
  }

  /** Called when a checkpoint has replaced the executed state. */
  void installed(long instance) {
    Cause present = cause.get();
    boolean isSkipped = group.applier().skips().span(instance);
    if (present != null && present.isDamage && !isSkipped) {
      // A new stop, so that a reload that has begun does not use an older checkpoint.
      var unused = stopForDamage(present.reason);
    } else if (present != null || isSkipped) {
      store(outdate("this node has received the checkpoint of instance " + instance));
    }
  }

  private Cause outdate(String why) {
    Cause outdated =
        new Cause(
            why
                + ", so group "
                + group.id()
                + " needs new machines on this node. A managed group gets them by itself. For a"
                + " static group, restart the node",
            null);
    cause.set(outdated); // First: see Applier.restart.
    group.applier().stop();
    failsOnMajority = false;
    executedBy = null;
    group.announce();
    context.loop().execute(() -> tell(outdated));
    return outdated;
  }

  /**
   * Writes the skipped commands to disk.
   *
   * @param outdated if not null, the files of the machines are first marked as not to be trusted
   */
  private void store(@Nullable Cause outdated) {
    GroupCheckpoints place = kept;
    if (place == null) {
      return;
    }
    Skips known = group.applier().skips();
    context
        .checkpointLoop()
        .execute(
            () -> {
              try {
                if (outdated != null) {
                  place.noteLoading(0);
                }
                place.noteSkipped(known.encode());
                stored = outdated != null ? outdated : stored;
              } catch (IOException failed) {
                group
                    .groupLoop()
                    .post(new Event.Halt("its skipped commands cannot be stored: " + failed));
              }
            });
  }

  /**
   * Returns an object that identifies the present stop, for {@link #resume}; null while the
   * machines run. Thread: any.
   */
  @Nullable Object identity() {
    return cause.get();
  }

  /**
   * Ends a stop, because new machines begin to replay. Thread: apply loop.
   *
   * @return false if there is a newer stop
   */
  boolean resume(Object stop) {
    boolean isOver = stop instanceof Cause over && cause.compareAndSet(over, null);
    group.announce();
    return isOver;
  }

  /** Called when the group has new listeners, which know of no stop. */
  void forgetTold() {
    told = null;
  }

  /* Messages. */

  /**
   * Takes a message of a survey. Thread: any.
   *
   * @param mailbox runs a task on the group loop, or drops it; the survey then asks again
   */
  public void received(int node, Envelope message, Executor mailbox)
      throws MalformedMessageException {
    if (message.hasMachinesAsked()) {
      long id = message.getMachinesAsked().getId();
      survey.send(node, Envelope.newBuilder().setMachinesTold(state().setId(id)));
      return;
    }
    MachinesTold answer = message.getMachinesTold();
    Runnable learning = learning(answer.getSkips());
    mailbox.execute(
        () -> {
          learning.run();
          survey.received(node, answer);
        });
  }

  /**
   * Reads the skips that another node has sent. Rule K4. Thread: any.
   *
   * @return a task for the group loop, which adds those that this replica has not reached
   */
  public Runnable learning(ByteString encoded) throws MalformedMessageException {
    Skips skips;
    try {
      skips = Skips.decode(encoded.toByteArray());
    } catch (MalformedValueException malformed) {
      throw new MalformedMessageException(String.valueOf(malformed.getMessage()), malformed);
    }
    return () -> {
      GroupView view = group.view();
      for (Skip skip : skips.all()) {
        if (!group.isWitness()
            && view.phase() != Phase.HALTED
            && skip.decidedAt() > view.chosenUpTo()) {
          learn(skip, view.chosenUpTo());
        }
      }
    };
  }

  /** Describes this replica. Thread: any. */
  MachinesTold.Builder state() {
    // In this order, the applied instance counts only with the skips and the state it belongs to.
    Cause before = cause.get();
    MachinesTold.Builder state =
        MachinesTold.newBuilder().setAppliedUpTo(group.applier().appliedUpTo());
    GroupView view = group.view();
    Cause present = before != null ? before : cause.get();
    state
        .setChosenUpTo(view.chosenUpTo())
        .setSkips(ByteString.copyFrom(group.applier().skips().encode()));
    if (present == null) {
      return view.phase() == Phase.HALTED
          ? state.setState(MachinesTold.State.HALTED).setDetail(String.valueOf(view.haltReason()))
          : state;
    }
    MachineFailure failure = present.failure;
    return failure == null
        ? state.setState(MachinesTold.State.OUTDATED).setDetail(present.reason)
        : state
            .setState(MachinesTold.State.FAILED)
            .setFailedAt(failure.instance())
            .addAllCommands(failure.numbers())
            .setDetail(failure.problem());
  }
}
