package io.github.skywalker.paxos.group.proposals;

import static io.github.skywalker.util.PrintableCopy.printable;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.EntryChecks;
import io.github.skywalker.machine.FeedEntries;
import io.github.skywalker.machine.RunEntry;
import io.github.skywalker.machine.SessionStep;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.machine.VersionRaise;
import io.github.skywalker.network.requests.Callbacks;
import io.github.skywalker.network.requests.HeldOutputs;
import io.github.skywalker.network.requests.ProposalCondition;
import io.github.skywalker.network.requests.SessionRequest;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.Interrupts;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RoomWaiters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proposals of users in one group: a queue that the group loop takes them from, and the
 * callbacks that get their results. Each proposal counts towards the bounds of {@link
 * ProposalCheck} from the call of {@code propose} until its callback.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class Proposals {

  private static final Logger log = LoggerFactory.getLogger(Proposals.class);

  private static final AtomicIntegerFieldUpdater<Proposals> IS_WOKEN =
      AtomicIntegerFieldUpdater.newUpdater(Proposals.class, "isWoken");

  /** The result of an accepted proposal. */
  public record Answer(Caller caller, ProposeResult result) {}

  /** Takes the place of an answer whose callback has begun. */
  private static final Answer CALLED =
      new Answer(new Caller(result -> {}, 0, 0, false), ProposeResult.of(Status.OK, ""));

  /**
   * Marks a callback that the thread with the result calls itself, for an entry with a number of
   * proposals.
   */
  private record OfLibrary(ProposeCallback callback, int proposals) implements ProposeCallback {
    @Override
    public void done(ProposeResult result) {
      callback.done(result);
    }
  }

  private final GroupOptions options;
  private final Labels labels;
  private final Clock clock;
  private final Executor executor;
  private final Callbacks callbacks;
  private final ResultCounter results;
  private final ProposalQueue queue = new ProposalQueue();
  private final Runnable wakeLoop;
  private final ProposalCheck check;
  private final CommandChecks commands;

  /** 1 if the loop is woken, and will take all proposals that wait; else 0. */
  private volatile int isWoken;

  /** The facts from the last view. Thread: group loop. */
  private boolean hasManyUnexecuted;

  /** Null until a client ends a session. */
  private volatile @Nullable EndedSessions endedSessions;

  /** Null until a caller waits for room. */
  private volatile @Nullable RoomWaiters waiters;

  /** Whether the group loop has ended, so that nothing takes proposals from the queue. */
  private volatile boolean ended;

  /** Whether any proposal has belonged to a session. Saves static groups a search for them. */
  private volatile boolean hasSessions;

  /**
   * Creates the queue of one group.
   *
   * @param callbacks runs the callbacks in order
   * @param wakeLoop wakes the group loop, which then calls {@link #drain}
   */
  public Proposals(
      GroupOptions options,
      ProposalCheck check,
      Clock clock,
      Executor callbacks,
      ResultCounter results,
      Runnable wakeLoop,
      Labels labels) {
    this.options = options;
    this.labels = labels;
    this.check = check;
    this.commands = CommandChecks.of(options.machines());
    this.clock = clock;
    this.executor = callbacks;
    this.callbacks = new Callbacks(callbacks, clock);
    this.results = results;
    this.wakeLoop = wakeLoop;
  }

  /** See {@link io.github.skywalker.api.LocalReplica#hasRoom}. */
  public boolean hasRoom() {
    return check.hasRoom();
  }

  /** Refuses commands as overloaded while the successor of this closing node lags. Rule G25. */
  public void setAwaitsSuccessor(boolean awaits) {
    check.setAwaitsSuccessor(awaits);
  }

  /** Offers the room of proposals that have timed out, which no callback does. */
  public void viewChanged(GroupView now) {
    boolean hadMany = hasManyUnexecuted;
    hasManyUnexecuted = check.hasManyUnexecuted(now);
    if (hadMany && !hasManyUnexecuted) {
      offerRoom();
    }
  }

  /** See {@link io.github.skywalker.api.LocalReplica#awaitRoom}. */
  public CompletableFuture<Void> awaitRoom() {
    CompletableFuture<Void> room = callbacks.newFuture();
    waiters().add(room);
    offerRoom();
    return room;
  }

  private synchronized RoomWaiters waiters() {
    if (waiters == null) {
      waiters = check.newWaiters(executor);
    }
    return waiters;
  }

  /** Call it after places were freed. */
  private void offerRoom() {
    if (waiters == null) {
      check.pending.line().advance();
    } else {
      waiters.offerSoon();
    }
  }

  /**
   * Queues a proposal. If it is refused, its callback is called at once by the calling thread.
   *
   * @throws IllegalArgumentException if the options do not name a machine of the group
   */
  public void propose(byte[] value, ProposeOptions how, ProposeCallback callback) {
    long now = clock.nanos();
    if (accept(value.length, how, callback, now)) {
      int machine = how.machineId().orElse(options.machines().get(0).machineId());
      byte[] own = value.clone(); // The caller may use its array again.
      enqueue(machine, own, commands.of(machine, own, how), own.length, how, callback, now);
    }
  }

  /**
   * Queues a proposal of a session, like {@link #propose}. The output of its result is a {@code
   * SessionResult}. The callback is called by the thread that has the result, and must not block.
   * Rule E10.
   *
   * @param answeredUpTo see {@link SessionStep}; to open the session, its owner
   * @param value the value for the machine; null to open the session, or to cancel a proposal
   */
  public void proposeInSession(
      long session,
      long sequence,
      long answeredUpTo,
      @Nullable ByteString value,
      ProposeOptions how,
      ProposeCallback callback) {
    long now = clock.nanos();
    int first = options.machines().get(0).machineId();
    int bytes = value == null ? 0 : value.size();
    ProposeResult refusal =
        check.acceptInSession(bytes, value == null ? how.withMachine(first) : how);
    if (isAccepted(refusal, callback, now)) {
      SessionStep step =
          new SessionStep(
              session,
              sequence,
              answeredUpTo,
              value == null ? Entry.TOMBSTONE : how.machineId().orElse(first));
      enqueue(
          Entry.SESSION,
          encode(step, value == null ? ByteString.EMPTY : value),
          value == null ? EntryChecks.NONE : commands.of(step.machine(), value, how),
          bytes,
          how,
          ofLibrary(callback),
          now);
    }
  }

  /**
   * Queues consecutive proposals of a session as one entry, like {@link #proposeInSession}. The
   * output of the result is a {@code RunResults}; a result without an output applies to all
   * proposals.
   *
   * @param first the step of the first proposal; its machine is 0 for the only one of the group
   * @return false if they cannot all be accepted. None is queued then, and nothing is called.
   */
  @NotInlined
  public boolean proposeRun(SessionStep first, SessionRequest run, ProposeCallback callback) {
    List<ByteString> values = run.values();
    long now = clock.nanos();
    long bytes = 0;
    int largest = 0;
    for (ByteString value : values) {
      bytes += value.size();
      largest = Math.max(largest, value.size());
    }
    if (RunEntry.size(values.size(), run.ids().size(), bytes) > options.maxValueBytes()
        || !check.acceptAll(values.size(), bytes, largest, run.how())) {
      return false;
    }
    int machine = first.machine() != 0 ? first.machine() : options.machines().get(0).machineId();
    EntryChecks checks = commands.ofRun(machine, values, run.how());
    if (checks == null) {
      check.pending.giveBack(values.size(), bytes);
      return false;
    }
    SessionStep step =
        new SessionStep(first.session(), first.sequence(), first.answeredUpTo(), machine);
    enqueue(
        Entry.RUN,
        RunEntry.encode(step, values, run.ids(), (int) bytes),
        checks,
        (int) bytes,
        run.how(),
        ofLibrary(callback, values.size()),
        now);
    return true;
  }

  /** Ends a session with the next proposal of this node. If that fails, the session expires. */
  public void endSession(long session) {
    long[] due = endedSessions().add(session);
    if (due.length > 0) {
      addEnds(due, queue::add);
      queued();
    }
  }

  private synchronized EndedSessions endedSessions() {
    if (endedSessions == null) {
      endedSessions = new EndedSessions();
    }
    return endedSessions;
  }

  private void addEnds(long[] sessions, Consumer<Event.Proposal> to) {
    for (int i = 0; i < sessions.length && check.acceptBuiltIn() == null; i++) {
      byte[] payload = SessionStep.end(sessions[i]).payload(0);
      to.accept(builtIn(Entry.SESSION, payload, ofLibrary(result -> {}), clock.nanos()));
    }
  }

  /**
   * Whether the sender of a session should keep fewer proposals in progress. Rule Q17.
   *
   * @param since when the proposal arrived that is answered now
   */
  public boolean isBusy(long since) {
    return check.isBusy(clock.nanos() - since);
  }

  private static byte[] encode(SessionStep step, ByteString value) {
    byte[] payload = step.payload(value.size());
    value.copyTo(payload, payload.length - value.size());
    return payload;
  }

  /** Queues a reset of the group's time. It is accepted like an empty proposal. Rule T1. */
  public void resetTime(long timestamp, ProposeCallback callback) {
    long now = clock.nanos();
    ProposeOptions how = ProposeOptions.DEFAULT.withMachine(options.machines().get(0).machineId());
    if (accept(0, how, callback, now)) {
      enqueueBuiltIn(Entry.TIME_RESET, Timestamp.encode(timestamp), callback, now);
    }
  }

  /** Queues an entry that raises the versions of the machines. Rule U2. */
  public void raiseVersions(VersionRaise raise, ProposeCallback callback) {
    long now = clock.nanos();
    if (isAccepted(check.acceptBuiltIn(), callback, now)) {
      enqueueBuiltIn(Entry.RAISE_VERSIONS, raise.encode(), callback, now);
    }
  }

  /**
   * Queues steps of the feed, until one is refused.
   *
   * @param machine see {@link FeedEntries#encode}
   * @param steps at least one
   * @return the result of the last step that was queued, or the refusal of the first. It is
   *     completed like a {@link LibraryCallback}.
   */
  public CompletableFuture<ProposeResult> proposeSteps(
      int machine, List<FeedStep> steps, ProposeOptions how) {
    long now = clock.nanos();
    CompletableFuture<ProposeResult> last = null;
    for (FeedStep step : steps) {
      byte[] payload = FeedEntries.encode(machine, step);
      // The bounds of the group have room for one proposal, and a message may be larger.
      int counted = Math.min(payload.length, options.maxProposalBytes());
      ProposeResult refused = check.acceptStep(machine, counted);
      if (refused != null) {
        return last != null ? last : CompletableFuture.completedFuture(refused);
      }
      last = new CompletableFuture<>();
      EntryChecks checks =
          step.hasDeliver()
              ? commands.of(machine, step.getDeliver().getCommand(), how)
              : EntryChecks.NONE;
      enqueue(Entry.FEED, payload, checks, counted, how, ofLibrary(last::complete), now);
    }
    return requireNonNull(last);
  }

  /**
   * Queues a value for the first machine. The future is completed like a {@link LibraryCallback}.
   */
  public CompletableFuture<ProposeResult> libraryPropose(byte[] value) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    propose(value, ProposeOptions.DEFAULT, ofLibrary(result::complete));
    return result;
  }

  /** See {@link io.github.skywalker.api.LocalReplica#proposeAsOperator}. */
  public CompletableFuture<ProposeResult> proposeAsOperator(int machine, byte[] command) {
    CompletableFuture<ProposeResult> result = callbacks.newFuture();
    ProposeOptions how = ProposeOptions.DEFAULT.withMachine(machine);
    long now = clock.nanos();
    if (accept(command.length, how, result::complete, now)) {
      EntryChecks valid = EntryChecks.of(Validity.VALID, false);
      enqueue(machine, command.clone(), valid, command.length, how, result::complete, now);
    }
    return result;
  }

  /** Queues the decision to skip a command. It is accepted although the machines have stopped. */
  public void skip(Skip skip, ProposeCallback callback) {
    decide(Entry.SKIP, skip.encode(), callback);
  }

  /** Queues an entry that ends a wait or a dispute, which is accepted in either. */
  public void decide(int machine, byte[] payload, ProposeCallback callback) {
    ProposeResult refused = check.acceptDecision();
    if (refused == null) {
      enqueueBuiltIn(machine, payload, callback, clock.nanos());
    } else {
      callback.done(refused);
    }
  }

  /** Like {@link #skip}, also if the proposals that wait for the skip have taken all places. */
  public void skipAutomatically(Skip skip, ProposeCallback callback) {
    check.pending.takeAnyway();
    enqueueBuiltIn(Entry.SKIP, skip.encode(), ofLibrary(callback), clock.nanos());
  }

  private ProposeCallback ofLibrary(ProposeCallback callback) {
    return ofLibrary(callback, 1);
  }

  private ProposeCallback ofLibrary(ProposeCallback callback, int proposals) {
    hasSessions = true;
    return new OfLibrary(callback, proposals);
  }

  /** Returns whether a proposal is accepted. If not, calls its callback. */
  private boolean accept(int bytes, ProposeOptions how, ProposeCallback callback, long now) {
    return isAccepted(check.accept(bytes, how, now), callback, now);
  }

  private boolean isAccepted(@Nullable ProposeResult refused, ProposeCallback callback, long now) {
    if (refused != null) {
      results.refused(refused);
      Interrupts interrupts = new Interrupts();
      call(callback, now, refused, interrupts);
      interrupts.restore();
    }
    return refused == null;
  }

  @NotInlined
  private void enqueue(
      int machine,
      byte[] value,
      EntryChecks checks,
      int acceptedBytes,
      ProposeOptions how,
      ProposeCallback callback,
      long now) {
    queue.add(proposal(machine, value, checks, acceptedBytes, how, callback, now));
    queued();
  }

  private void enqueueBuiltIn(int machine, byte[] payload, ProposeCallback callback, long now) {
    queue.add(builtIn(machine, payload, callback, now));
    queued();
  }

  /** Returns the proposal of an entry that has no command of a user. */
  private Event.Proposal builtIn(int machine, byte[] payload, ProposeCallback callback, long now) {
    return proposal(machine, payload, EntryChecks.NONE, 0, ProposeOptions.DEFAULT, callback, now);
  }

  private Event.Proposal proposal(
      int machine,
      byte[] value,
      EntryChecks checks,
      int acceptedBytes,
      ProposeOptions how,
      ProposeCallback callback,
      long now) {
    long timeout = how.timeout().orElse(options.proposeTimeout()).toNanos();
    return new Event.Proposal(
        new Caller(callback, now, acceptedBytes, how.requestId().isPresent()),
        machine,
        check.fenceOf(how),
        value,
        how.requestId().orElse(null),
        checks,
        now + timeout,
        timeout,
        ProposalCondition.of(how));
  }

  private void queued() {
    if (ended) {
      end();
    } else if (isWoken == 0 && IS_WOKEN.getAndSet(this, 1) == 0) {
      wakeLoop.run();
    }
  }

  /** Returns whether a machine needs the time of the group, which has none yet. Thread: any. */
  public boolean awaitsTime() {
    return check.awaitsTime();
  }

  /** Takes all proposals from the queue. Thread: group loop. */
  @NotInlined
  public List<Event.Proposal> drain() {
    isWoken = 0;
    List<Event.Proposal> proposals = queue.takeAll();
    if (!proposals.isEmpty() && endedSessions != null) {
      addEnds(endedSessions.take(), proposals::add);
    }
    return proposals;
  }

  /**
   * Ends the queue, after the group loop has ended. Proposals that are still in the queue, or
   * arrive later, are answered at once.
   */
  public void end() {
    ended = true;
    ProposeResult result = ProposeResult.of(Status.UNAVAILABLE, "the node was closed");
    List<Answer> answers =
        answerSessions(drain().stream().map(late -> new Answer(late.caller(), result)).toList());
    count(answers);
    Interrupts interrupts = new Interrupts();
    for (int i = 0; i < answers.size(); i++) {
      callAt(answers, i, interrupts);
    }
    interrupts.restore();
    offerRoom();
  }

  /** Calls the callback of an accepted proposal, after the callbacks of all earlier answers. */
  public void answer(Caller caller, ProposeResult result) {
    answerAll(List.of(new Answer(caller, result)));
  }

  /** As {@link #answer}, for many proposals in one task. */
  @NotInlined
  public void answerAll(List<Answer> all) {
    List<Answer> answers = hasSessions ? answerSessions(all) : all;
    if (!answers.isEmpty()) {
      executor.execute(() -> callAll(answers));
    }
  }

  /** Calls the callbacks of the proposals in sessions, and returns the other answers. */
  private List<Answer> answerSessions(List<Answer> answers) {
    List<Answer> others = List.of();
    long now = clock.nanos();
    Interrupts interrupts = new Interrupts();
    ResultCounter.Batch counted = results.begin(now);
    int proposals = 0;
    long since = now;
    for (int i = 0; i < answers.size(); i++) {
      Answer answer = answers.get(i);
      if (answer.caller().callback() instanceof OfLibrary own) {
        since = answer.caller().submittedNanos();
        counted.add(answer.result().status(), since, own.proposals);
        proposals += own.proposals;
      } else {
        others = others.isEmpty() ? new ArrayList<>() : others;
        others.add(answer);
      }
    }
    counted.end();
    if (proposals > 0) {
      check.answered(proposals, since, now);
    }
    for (int k = 0; k < answers.size(); k++) {
      Answer answer = answers.get(k);
      Caller caller = answer.caller();
      if (caller.callback() instanceof OfLibrary own) {
        check.pending.giveBack(own.proposals, caller.bytes());
        for (int i = 1; i < own.proposals && results.isObserved(); i++) {
          observe(caller.submittedNanos(), answer.result(), interrupts);
        }
        call(own, caller.submittedNanos(), answer.result(), interrupts);
      }
    }
    interrupts.restore();
    offerRoom();
    return others;
  }

  @NotInlined
  private void callAll(List<Answer> answers) {
    count(answers);
    Interrupts interrupts = new Interrupts();
    callbacks.callNow(answers.size(), index -> callAt(answers, index, interrupts));
    offerRoom();
    interrupts.restore();
  }

  private void count(List<Answer> answers) {
    long now = clock.nanos();
    ResultCounter.Batch counted = results.begin(now);
    long since = now;
    for (Answer answer : answers) {
      since = answer.caller().submittedNanos();
      counted.add(answer.result().status(), since, 1);
    }
    counted.end();
    check.answered(answers.size(), since, now);
  }

  private void callAt(List<Answer> answers, int index, Interrupts interrupts) {
    Caller waiting = answers.get(index).caller();

    check.pending.giveBack(1, waiting.bytes()); // Before the callback, which may propose again.
    ProposeResult result = answers.get(index).result();
    if (result.output() instanceof HeldBytes) {
      // The callback may keep the output, so the list must not keep the callback.
      answers.set(index, CALLED);
    }
    call(waiting.callback(), waiting.submittedNanos(), result, interrupts);
  }

  private void observe(long submittedNanos, ProposeResult result, Interrupts interrupts) {
    if (results.isObserved()) { // Saves reading the clock for most nodes.
      results.tellObserver(
          options.id(), result.status(), Math.max(0, clock.nanos() - submittedNanos));
      interrupts.clear();
    }
  }

  private void call(
      ProposeCallback callback, long submittedNanos, ProposeResult result, Interrupts interrupts) {
    observe(submittedNanos, result, interrupts);
    try {
      callback.done(HeldOutputs.read(result));
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      log.error(
          "A callback of a proposal in group {} failed.",
          labels.ofGroup(options.id()),
          printable(fault));
    }
    interrupts.clear();
  }

  /** Whether any callbacks are running, or will be called. */
  public boolean hasCallbacks() {
    return check.pending.taken() > 0 || callbacks.isRunning();
  }

  /** Returns the queue of the callbacks, for watching it. */
  public Callbacks callbacks() {
    return callbacks;
  }

  public int pending() {
    return check.pending.taken();
  }

  public long pendingBytes() {
    return check.pending.takenBytes();
  }
}
