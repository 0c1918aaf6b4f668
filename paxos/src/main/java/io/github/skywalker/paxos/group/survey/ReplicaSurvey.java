package io.github.skywalker.paxos.group.survey;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Survey;
import io.github.skywalker.paxos.protocol.life.Survey.Machines;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.paxos.runtime.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.proto.CheckpointWanted;
import io.github.skywalker.proto.DisputeRecord;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesAsked;
import io.github.skywalker.proto.MachinesTold;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other replicas of a group how far their machines have come, and answers their questions.
 * The answers also carry the skipped commands. Questions and answers spread a dispute and its
 * decision. Rules K2, K4, K7, H8, H9.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class ReplicaSurvey {

  /** The longest wait for a node that sends heartbeats. */
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private static final long MIN_PAUSE_NANOS = 2_000_000;

  private final GroupContext context;
  private final NodeServices services;
  private final NodeServices.Peers peers;
  private final ReplicaStatus status;
  private final LifeLoop life;
  private final Applier applier;

  /** Null if the node keeps its data in memory. */
  private final @Nullable CheckpointScheduler scheduler;

  /** Null until the first survey. Thread: group loop. */
  private @Nullable Inquiries<MachinesTold> inquiries;

  /** Null until a call waits between two surveys. */
  private @Nullable CompletableFuture<Void> ended;

  /** The checkpoint that a deciding node waits for; null if there is none. */
  private @Nullable CompletableFuture<Long> saving;

  public ReplicaSurvey(
      GroupContext context,
      NodeServices services,
      ReplicaStatus status,
      LifeLoop life,
      Applier applier,
      @Nullable CheckpointScheduler scheduler) {
    this.scheduler = scheduler;
    this.context = context;
    this.services = services;
    this.peers = services.peers();
    this.status = status;
    this.life = life;
    this.applier = applier;
  }

  public StoredWaits waits() {
    return new StoredWaits(context, services, status, life);
  }

  /* Questions. */

  /** Asks the members and followers, and passes on their answers by node id. */
  public void ask(Consumer<SortedMap<Integer, MachinesTold>> then) {
    waits().forgetGone();
    ask(this::runningReplicas, then);
  }

  /** Like {@link #ask(Consumer)}, and no replica tries its failed command for a time. Rule K3. */
  public void askBeforeSkip(Consumer<SortedMap<Integer, MachinesTold>> then) {
    ask(this::runningReplicas, MachinesAsked.newBuilder().setPlansSkip(true).build(), then);
  }

  /** Asks some nodes, and passes on their answers by node id. */
  public void ask(
      Supplier<? extends Collection<Integer>> nodes,
      Consumer<SortedMap<Integer, MachinesTold>> then) {
    ask(nodes, MachinesAsked.getDefaultInstance(), then);
  }

  /** Like {@link #ask(Supplier, Consumer)}, with a question that this replica may get too. */
  public void askWithSelf(
      Collection<Integer> nodes,
      MachinesAsked question,
      Consumer<SortedMap<Integer, MachinesTold>> then) {
    ask(
        () -> runningReplicas().stream().filter(nodes::contains).toList(),
        question,
        answers -> {
          if (nodes.contains(context.node())) {
            answers.put(context.node(), answer(question).build());
          }
          then.accept(answers);
        });
  }

  private void ask(
      Supplier<? extends Collection<Integer>> nodes,
      MachinesAsked question,
      Consumer<SortedMap<Integer, MachinesTold>> then) {
    long pause = Math.min(context.options().retryPeriod().toNanos(), PATIENCE_NANOS);
    if (inquiries == null) {
      inquiries =
          new Inquiries<>(context.loop(), context.clock(), services.resources().storage().boot());
    }
    inquiries.ask(
        nodes,
        (node, id) -> sendQuestion(node, question.toBuilder().setId(id)),
        Inquiries.Timing.repeated(PATIENCE_NANOS, pause),
        result -> then.accept(result.answers()));
  }

  private void sendQuestion(int node, MachinesAsked.Builder question) {
    LifeView now = life.view();
    MachineFailure failure = now.failure();
    // The catalog ends a replica that fails alone, so no replica keeps its log for one.
    if (now.isWaiting() && failure != null && context.options().id() != Catalog.GROUP) {
      question.setWaitsAt(failure.instance());
    }
    question.setGeneration(life.generation()).setDispute(DisputeCodec.write(now.dispute()));
    send(node, Envelope.newBuilder().setMachinesAsked(question));
  }

  /** Runs the next survey of a call that has begun at a time. The pauses grow with its age. */
  public void pollLater(long since, Runnable poll) {
    long now = context.clock().nanos();
    context.loop().at(now + Math.clamp((now - since) / 4, MIN_PAUSE_NANOS, PATIENCE_NANOS), poll);
  }

  /** Returns the other running nodes with a replica that executes commands. */
  private Set<Integer> runningReplicas() {
    GroupView view = status.view();
    Set<Integer> nodes = new TreeSet<>(view.peers().keySet());
    view.membership().members().forEach(member -> nodes.add(member.nodeId()));
    nodes.addAll(life.view().dispute().waiters().nodes());
    nodes.removeIf(node ->
        node == context.node() || peers.grants().isWitness(node) || !peers.facts().isUp(node));
    return nodes;
  }

  /** Converts answers for the life of the replica. Thread: any. */
  public static Survey read(Map<Integer, MachinesTold> answers) {
    SortedMap<Integer, Survey.Answer> read = new TreeMap<>();
    answers.forEach((node, answer) -> read.put(node, read(answer)));
    return new Survey(read);
  }

  public static Survey.Answer read(MachinesTold answer) {
    DisputeState dispute = DisputeCodec.read(answer.getDispute());
    Machines machines =
        switch (answer.getState()) {
          case RUNNING -> dispute.isOutvoted() ? Machines.OUTVOTED : Machines.RUNNING;
          case FAILED -> Machines.FAILED;
          case HALTED -> Machines.ENDED;
          case OUTDATED, UNRECOGNIZED ->
              dispute.lacksNamedState() ? Machines.OVERRULED : Machines.OUTDATED;
        };
    return new Survey.Answer(
        machines,
        answer.getAppliedUpTo(),
        answer.getChosenUpTo(),
        answer.getDeletedUpTo(),
        answer.getFailedAt(),
        answer.getMayDelete(),
        dispute,
        answer.getGeneration());
  }

  /**
   * Asks whether the machines of a full replica have executed an instance, and have failed nowhere
   * unless this replica has too. Thread: any.
   */
  public CompletableFuture<Boolean> keepsUp(int node, long instance) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    context
        .loop()
        .execute(() -> ask(answers -> result.complete(keepsUp(answers.get(node), instance))));
    return result;
  }

  private boolean keepsUp(@Nullable MachinesTold answer, long instance) {
    if (answer == null || answer.getAppliedUpTo() < instance) {
      return false;
    }
    MachineFailure own = life.view().failure();
    return answer.getState() == MachinesTold.State.RUNNING
        || (answer.getState() == MachinesTold.State.FAILED
            && own != null
            && own.instance() == answer.getFailedAt());
  }

  /** See {@code CatchUpServer.Offers}. Thread: any. */
  public void unlessLogIsKept(int node, long from, Runnable offer, Executor later) {
    if (from == 1 || !waits().mayInclude(node, runningReplicas())) {
      offer.run();
      return;
    }
    context
        .loop()
        .execute(() ->
            ask(answers -> {
              Waiters own = life.view().dispute().waiters();
              if (!read(answers)
                  .mayKeepLogFor(node, from, context.node(), status.roles().full(), own)) {
                later.execute(offer);
              }
            }));
  }

  /** Asks a node to offer a checkpoint of an instance, or of a later one. */
  public void askForCheckpoint(int node, long instance) {
    var wanted = CheckpointWanted.newBuilder().setInstance(instance);
    send(node, Envelope.newBuilder().setCheckpointWanted(wanted));
  }

  /** Ends all rounds with the answers so far, because the group ends. */
  public void end() {
    if (inquiries != null) {
      inquiries.stopAll();
    }
    if (ended != null) {
      ended.complete(null);
    }
  }

  /** Runs a task at {@link #end}. */
  public void whenEnded(Runnable task) {
    ended = ended == null ? new CompletableFuture<>() : ended;
    var _ = ended.thenRun(task);
  }

  /* Messages. */

  /**
   * Takes a question or an answer. Thread: any.
   *
   * @param mailbox runs a task on the group loop, or drops it; the survey then asks again
   */
  public void received(int node, Envelope message, Executor mailbox)
      throws MalformedMessageException {
    if (message.hasMachinesAsked()) {
      mailbox.execute(() -> answer(node, message.getMachinesAsked()));
      return;
    }
    MachinesTold answer = message.getMachinesTold();
    Runnable learning = learning(answer.getSkips());
    mailbox.execute(() -> {
      learning.run();
      var _ = learn(answer.getDispute());
      if (inquiries != null) {
        inquiries.received(node, answer.getId(), answer);
      }
    });
  }

  private void answer(int node, MachinesAsked question) {
    DisputeState told = learn(question.getDispute());
    if (!context.isWitness() && (question.getWaitsAt() > 0 || !told.waiters().isEmpty())) {
      var its = new Waiters.Waiter(node, question.getGeneration(), question.getWaitsAt(), false);
      life.step(on -> on.waitsHeard(its, told));
    }
    if (question.getPlansSkip()) {
      long planned = Math.max(told.skipPlannedAt(), status.view().chosenUpTo() + 1);
      life.step(on -> on.skipPlanned(planned));
    }
    send(node, Envelope.newBuilder().setMachinesTold(answer(question)));
  }

  private MachinesTold.Builder answer(MachinesAsked question) {
    if (question.getStrandedCount() > 0) {
      List<Integer> stranded = List.copyOf(question.getStrandedList());
      life.step(on -> on.rescueAllowed(question.getNamed(), stranded, question.getAfter()));
    }
    MachinesTold.Builder answer = describe().setId(question.getId());
    if (scheduler != null && question.getSavesFrom() > 0) {
      answer.setSaving(save(scheduler, question));
    } else if (scheduler != null && scheduler.claimsTrial()) {
      answer.getSavingBuilder().setIsRunning(true); // Rule C29.
    }
    return answer;
  }

  /** Saves the state before a decision, and reports the end of each attempt once. Rule H9. */
  private MachinesTold.Saving.Builder save(CheckpointScheduler scheduler, MachinesAsked question) {
    MachinesTold.Saving.Builder answer = MachinesTold.Saving.newBuilder();
    if (question.getNamed() == 0) { // A node of 0.8.0 would decide beside the log.
      return answer.setFailure("its release takes part in decisions only after the upgrade");
    }
    boolean isNamed = question.getNamed() == context.node();
    long wanted = question.getSavesFrom();
    boolean hasCaughtUp = status.view().chosenUpTo() >= wanted;
    boolean isSaved = scheduler.newest() >= wanted || life.view().isRevocable();
    CompletableFuture<Long> last = saving;
    if (last != null && last.isDone()) {
      saving = null;
      if (last.isCompletedExceptionally() && !isSaved) {
        answer.setFailure(String.valueOf(last.exceptionNow().getMessage()));
      }
    } else if (last == null && !isSaved && !life.view().isPinned() && (hasCaughtUp || !isNamed)) {
      saving = isNamed ? scheduler.take() : scheduler.takeIfPossible();
    }
    Decision known = life.view().dispute().decision();
    boolean pins =
        isNamed
            && hasCaughtUp
            && (isSaved || life.view().isPinned())
            && !scheduler.isRunning()
            && (!known.isInLog() || known.instance() <= question.getAfter());
    if (pins) {
      life.step(Life.Transition::named);
    }
    return answer
        .setIsPinned(pins && life.view().isPinned())
        .setCheckpoint(scheduler.newest())
        .setChecksum(scheduler.newestChecksum())
        .setIsRunning(scheduler.isRunning() || (saving != null && !isNamed));
  }

  private DisputeState learn(DisputeRecord record) {
    DisputeState told = DisputeCodec.read(record);
    if (!context.isWitness() && !told.equals(DisputeState.NONE)) {
      life.step(on -> on.disputeLearned(told));
    }
    return told;
  }

  /**
   * Reads the decision and the skips that precede their entries. Rules K4, H11. Thread: any.
   *
   * @return a task for the group loop, which must precede the handling of the message; null if the
   *     message has no news
   */
  public @Nullable Runnable newsIn(Envelope message) throws MalformedMessageException {
    ByteString skips = message.getLearned().getSkips();
    if (skips.isEmpty() && !message.hasDecision()) {
      return null;
    }
    Runnable skipping = learning(skips);
    return () -> {
      var _ = learn(DisputeRecord.newBuilder().setDecision(message.getDecision()).build());
      skipping.run();
    };
  }

  /**
   * Reads the skips that another node has sent. Rule K4. Thread: any.
   *
   * @return a task for the group loop, which adds those that this replica has not reached
   */
  private Runnable learning(ByteString encoded) throws MalformedMessageException {
    Skips skips;
    try {
      skips = Skips.decode(encoded.toByteArray());
    } catch (MalformedValueException malformed) {
      throw new MalformedMessageException(String.valueOf(malformed.getMessage()), malformed);
    }
    return () -> {
      long chosenUpTo = status.view().chosenUpTo();
      for (Skip skip : skips.all()) {
        if (!context.isWitness() && skip.decidedAt() > chosenUpTo) {
          life.step(on -> on.skipLearned(skip, chosenUpTo, 0));
        }
      }
    };
  }

  /** Describes this replica. Thread: any. */
  public MachinesTold.Builder describe() {
    // In this order, the applied instance counts only with the skips and the state it belongs to.
    LifeView before = life.view();
    MachinesTold.Builder state = MachinesTold.newBuilder().setAppliedUpTo(applier.appliedUpTo());
    long chosenUpTo = status.view().chosenUpTo();
    long cleanedUpTo = services.resources().storage().log().cleanedUpTo(context.options().id());
    LifeView present = before.isStopped() ? before : life.view();
    state
        .setChosenUpTo(chosenUpTo)
        .setSkips(ByteString.copyFrom(applier.skips().recent().encode()))
        .setDeletedUpTo(Math.max(status.coveredUpTo(), cleanedUpTo))
        .setMayDelete(present.mayDelete())
        .setDispute(DisputeCodec.write(present.dispute()))
        .setGeneration(life.generation())
        .setIsRevocable(present.isRevocable());
    MachineFailure failure = present.failure();
    if (failure != null) {
      if (present.allowsSkip()) {
        state.setFirstFailureOf(services.resources().storage().boot());
      }
      return state
          .setState(MachinesTold.State.FAILED)
          .setFailedAt(failure.instance())
          .addAllCommands(failure.numbers())
          .setDetail(failure.problem());
    }
    if (present.isStopped() && !present.isOutvoted()) {
      boolean isOutdated = present.stopReason() != null;
      state.setState(isOutdated ? MachinesTold.State.OUTDATED : MachinesTold.State.HALTED);
      state.setDetail(String.valueOf(present.reason()));
    }
    return state;
  }

  /** Thread: any. */
  private void send(int node, Envelope.Builder message) {
    message.setGroup(context.options().id());
    peers.network().send(node, Network.Lane.PROMPT, message.build());
  }
}
