package io.github.skywalker.paxos.group;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.util.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The membership changes that the users of this node request in one group. A change that is refused
 * because new members have not caught up is requested again for a while: this node's knowledge of
 * their progress is always slightly old.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
final class ChangeRequests implements ReconfigurableGroup {

  /** The longest time for which a change is requested again until its new members catch up. */
  private static final long CATCH_UP_NANOS = 2_000_000_000;

  /** The number of changes that may wait for an answer. Only one takes effect in each epoch. */
  static final int MAX_PENDING_CHANGES = 1_000;

  /** See {@link GroupCopies#checkOf}. */
  interface StateCheck {
    Supplier<Optional<String>> of(long version, List<MembershipChange> changes);
  }

  private final GroupContext context;
  private final int boot;
  private final GroupOptions options;
  private final Clock clock;
  private final Consumer<Event> step;
  private final Supplier<GroupView> view;
  private final IntFunction<Optional<String>> whyTooOld;
  private final StateCheck states;
  private final AtomicInteger pending = new AtomicInteger();
  private final List<CompletableFuture<Void>> pauses = new ArrayList<>();

  /**
   * The number of the last request. Numbers differ between boots, so that an answer to a request of
   * an earlier boot is not taken for an answer to this one.
   */
  private long lastNumber;

  /**
   * Creates the requests of one group.
   *
   * @param whyTooOld see {@code GroupVersions.whyTooOld}
   * @param step steps the replica of the group with an event; called on the group loop
   */
  ChangeRequests(
      GroupContext context,
      int boot,
      Supplier<GroupView> view,
      IntFunction<Optional<String>> whyTooOld,
      StateCheck states,
      Consumer<Event> step) {
    this.context = context;
    this.boot = boot;
    this.options = context.options();

    this.clock = context.clock();
    this.view = view;
    this.whyTooOld = whyTooOld;
    this.states = states;
    this.step = step;
    this.lastNumber = (long) boot << 40;
  }

  @Override
  public int id() {
    return options.id();
  }

  @Override
  public Membership membership() {
    return view.get().membership();
  }

  @Override
  public Map<Integer, Long> peers() {
    return view.get().peers();
  }

  @Override
  public long chosenUpTo() {
    return view.get().chosenUpTo();
  }

  @Override
  public long retryNanos() {
    return options.retryPeriod().toNanos();
  }

  @Override
  public long patienceNanos() {
    return options.proposeTimeout().toNanos();
  }

  @Override
  public Optional<String> whyTooOld(int node) {
    return whyTooOld.apply(node);
  }

  /** Requests a change, unless too many changes wait for an answer. Thread: any. */
  @Override
  public CompletableFuture<ProposeResult> changeMembership(
      long expected, List<MembershipChange> changes, boolean force) {
    List<MembershipChange> copied = List.copyOf(changes);
    if (pending.incrementAndGet() > MAX_PENDING_CHANGES) {
      pending.decrementAndGet();
      return CompletableFuture.completedFuture(
          ProposeResult.of(
              Status.OVERLOADED,
              MAX_PENDING_CHANGES
                  + " other membership changes wait in group "
                  + context.groupLabel()));
    }
    long patience = Math.min(CATCH_UP_NANOS, options.proposeTimeout().toNanos());

    Supplier<Optional<String>> obstacle = force ? Optional::empty : states.of(expected, copied);
    return requestUntil(
            done -> request(expected, copied, force, obstacle, done), clock.nanos() + patience)
        .whenComplete((result, fault) -> pending.decrementAndGet());
  }

  private CompletableFuture<ProposeResult> requestUntil(
      Consumer<ProposeCallback> request, long until) {
    CompletableFuture<ProposeResult> answer = new CompletableFuture<>();
    request.accept(answer::complete);
    return answer.thenCompose(result -> {
      long next = clock.nanos() + options.retryPeriod().toNanos();
      if (result.status() != Status.NOT_CAUGHT_UP || next - until > 0) {
        return CompletableFuture.completedFuture(result);
      }
      return pauseUntil(next).thenCompose(nothing -> requestUntil(request, until));
    });
  }

  /** Requests a change once. The caller has checked the states that remain. Thread: any. */
  void request(
      long expected, List<MembershipChange> changes, boolean force, ProposeCallback callback) {
    request(expected, changes, force, Optional::empty, callback);
  }

  private void request(
      long expected,
      List<MembershipChange> changes,
      boolean force,
      Supplier<Optional<String>> obstacle,
      ProposeCallback callback) {
    long deadline = clock.nanos() + options.proposeTimeout().toNanos();
    context
        .loop()
        .execute(() -> {
          Optional<ProposeResult> refused =
              changes.stream()
                  .map(this::refusal)
                  .flatMap(Optional::stream)
                  .findFirst()
                  .map(why -> ProposeResult.of(Status.CONFLICT, why))
                  .or(() -> obstacle.get().map(why -> ProposeResult.of(Status.NOT_CAUGHT_UP, why)));
          if (refused.isPresent()) {
            Executor executor =
                callback instanceof LibraryCallback ? context.loop() : context.callbacks();
            executor.execute(() -> callback.done(refused.get()));
            return;
          }
          Value.Change change =
              new Value.Change(expected, context.node(), boot, ++lastNumber, changes);
          step.accept(new Event.ChangeMembership(callback, Value.change(change), force, deadline));
        });
  }

  /** Returns why the node that a change adds must not become a member. Rule U6. */
  private Optional<String> refusal(MembershipChange change) {
    if (change instanceof MembershipChange.Add add) {
      return whyTooOld.apply(add.member().nodeId());
    }
    return change instanceof MembershipChange.Replace replace
        ? whyTooOld.apply(replace.by().nodeId())
        : Optional.empty();
  }

  /** Returns a future that completes at the given time, or when the group stops. Thread: any. */
  private CompletableFuture<Void> pauseUntil(long nanos) {
    CompletableFuture<Void> pause = new CompletableFuture<>();
    context
        .loop()
        .execute(() -> {
          pauses.removeIf(CompletableFuture::isDone);
          pauses.add(pause);
          context.loop().at(nanos, () -> pause.complete(null));
        });
    return pause;
  }

  /**
   * Ends all pauses, because the group has stopped. Each change that waits is then requested once
   * more, and the stopped group refuses it.
   */
  void end() {
    List.copyOf(pauses).forEach(pause -> pause.complete(null));
  }
}
