package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.time.SteadyClock;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Bounds;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A majority of the founders starts a cluster. Its clocks jump for a moment, and later for good, so
 * that the time of the group is ahead when they are corrected. An operator then resets the time,
 * while clients repeat their requests and nodes crash. Rules E9, S4, T1, T2.
 *
 * <p>The clocks jump by up to a year. The script checks the time of new values, the warnings of
 * {@code Health}, and that no request is executed twice.
 */
@NullMarked
final class ClockJumps {

  private static final long HOUR_MILLIS = 3_600_000;
  private static final long YEAR_MILLIS = 365 * 24 * HOUR_MILLIS;

  /** By how much the time of the group may differ from the expected one. Jumps are far larger. */
  private static final long TOLERANCE_MILLIS = 30_000;

  private record Request(RequestId id, long value) {}

  private final Script script;
  private final List<Host> hosts;
  private final SplittableRandom random;
  private final int majority;

  /** The time of each executed instance. */
  private final TreeMap<Long, Long> times = new TreeMap<>();

  /** The instance at which each value was executed. */
  private final Map<Long, Long> instances = new HashMap<>();

  /** The value of the last request. It counts down, and those of {@link Script} count up. */
  private long lastValue = Integer.MAX_VALUE;

  ClockJumps(Script script) {
    this.script = script;
    this.hosts = script.hosts.subList(0, script.swarm.founders);
    this.random = script.random;
    this.majority = hosts.size() / 2 + 1;
  }

  void play() {
    setClocks(hosts, 0);
    found();
    jumpForAMoment();
    List<Request> requests = new ArrayList<>(execute(0));
    long ahead = random.nextLong(2 * HOUR_MILLIS, YEAR_MILLIS);
    if (random.nextBoolean()) {
      jumpForGood(ahead - HOUR_MILLIS);
      requests.addAll(execute(ahead - HOUR_MILLIS)); // The group forgets these at the next jump.
    }
    jumpForGood(ahead);
    long aheadAt = trueMillis() + ahead;
    List<Request> remembered = execute(ahead);
    requests.addAll(remembered);
    correctClocks();
    reset();
    repeat(requests);
    var _ = execute(0);
    // The ids that were in the future become valid again.
    checkpoint();
    setClocks(hosts, aheadAt - trueMillis());
    restartAll();
    repeat(remembered);
  }

  private void found() {
    List<Host> first = some(majority);
    first.forEach(Host::start);
    script.await(
        "a ready founder",
        () -> first.stream().anyMatch(host -> Script.node(host).health().isReady()));
    for (Host host : first) {
      Node node = Script.node(host);
      check(
          !node.health().isReady() || node.formats().isFinalized(),
          "node %d is ready in %s",
          host.id(),
          node.formats());
    }
    script.write(first.get(0), 1);
    hosts.forEach(Host::start);
    script.awaitReady(hosts);
  }

  private void jumpForAMoment() {
    List<Host> wrong = some(random.nextInt(majority, hosts.size() + 1));
    setClocks(wrong, random.nextLong(HOUR_MILLIS, YEAR_MILLIS) * (random.nextInt(4) == 0 ? -1 : 1));
    checkTime(0);
    awaitWarning(wrong, "the clock has jumped");
    restart(any());
    checkTime(0);
    setClocks(wrong, 0);
    checkTime(0);
    awaitNoWarning();
  }

  private void jumpForGood(long ahead) {
    setClocks(hosts, ahead);
    switch (random.nextInt(5)) {
      case 0 -> {
        // Pauses save simulating most heartbeats. They are short, because the clocks drift
        // meanwhile.
        for (int i = 0; i < 10; i++) {
          script.pass(script.swarm.leaseNanos);
          hosts.forEach(host -> host.pause(false));
          script.pass(SteadyClock.HOLD_NANOS / 8);
          hosts.forEach(Host::resume);
        }
        script.fabric.figures().count("jumps that lasted");
      }
      case 1, 2 -> {
        callReset();
        script.fabric.figures().count("jumps that were confirmed");
      }
      default -> restartAll();
    }
    script.pass(script.swarm.longestNanos());
    checkTime(ahead);
  }

  private void correctClocks() {
    setClocks(hosts, 0);
    if (random.nextBoolean()) {
      restartAll();
    }
    awaitWarning(hosts, "ahead of the clocks");
    long before = presentTime();
    script.pass(2 * Scheduler.SECONDS);
    long passed = presentTime() - before;
    check(passed >= 1_500, "the time has advanced by %d ms in two seconds", passed);
  }

  private void reset() {
    Host wrong = any();
    wrong.clock().setAhead(-YEAR_MILLIS);
    Status status =
        answer(done -> thenCall(Script.node(wrong).control().resetTime(0), done)).status();
    check(status != Status.OK, "node %d resets the time to its wrong clock", wrong.id());
    setClocks(List.of(wrong), 0);
    callReset();
    checkTime(0);
    checkpoint();
    restart(any());
    checkTime(0);
    awaitNoWarning();
  }

  /** Resets the time while other values are on their way, and sometimes while a node crashes. */
  private void callReset() {
    if (random.nextInt(3) == 0) {
      Host first = any();
      thenCall(Script.node(first).control().resetTime(0), result -> {});
      script.pass(random.nextLong(script.swarm.retryNanos));
      restart(any());
    }
    untilOk(
        "a reset",
        done -> {
          thenCall(Script.node(any()).control().resetTime(0), done);
          for (int i = 0; i < 20; i++) {
            script.propose(any(), result -> {});
            script.pass(random.nextLong(1 + (script.swarm.retryNanos >> random.nextInt(8))));
          }
        });
    script.fabric.figures().count("resets of the time");
  }

  /** Executes some new requests, whose creator has a clock that is ahead by this much. */
  private List<Request> execute(long ahead) {
    List<Request> requests = new ArrayList<>();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      untilOk(
          "a new request",
          done -> {
            Request request =
                new Request(new RequestId(trueMillis() + ahead, random.nextLong()), --lastValue);
            requests.add(request);
            send(request, done);
          });
    }
    return requests.stream().filter(request -> instances.containsKey(request.value)).toList();
  }

  private void repeat(List<Request> requests) {
    for (Request request : requests) {
      var _ = answer(done -> send(request, done));
      script.fabric.figures().count("requests repeated after a reset");
    }
  }

  private void send(Request request, ProposeCallback done) {
    Host host = any();
    Bounds bounds = host.process().bounds();
    bounds.proposing(0, Payload.MIN_BYTES);
    Script.node(host)
        .propose(
            0,
            Payload.of(request.value, Payload.MIN_BYTES),
            ProposeOptions.DEFAULT.withRequestId(request.id),
            result -> {
              bounds.proposalAnswered(0, Payload.MIN_BYTES);
              done.done(result);
            });
  }

  /* Checks. */

  /** Checks an execution on any host. */
  void executed(Execution execution) {
    long instance = execution.instance();
    long time = execution.time().toEpochMilli();
    long value = Payload.operation(execution.value());
    check(
        times.computeIfAbsent(instance, none -> time) == time,
        "instance %d has two times",
        instance);
    long first = instances.computeIfAbsent(value, none -> instance);
    check(first == instance, "request %d is executed at %d and at %d", value, first, instance);
  }

  /** Checks the time of new values, with each of several masters. */
  private void checkTime(long ahead) {
    for (int i = 0; i < 2; i++) {
      long begin = trueMillis() + ahead;
      long time = presentTime();
      check(
          time >= begin - TOLERANCE_MILLIS && time <= trueMillis() + ahead + TOLERANCE_MILLIS,
          "the time is %d ms off",
          time - begin);
      for (Host host : hosts) {
        if (LocalReplica.of(Script.node(host), 0).isMaster()) {
          thenCall(Script.node(host).control().local().retireMaster(0), result -> {});
        }
      }
    }
  }

  private long presentTime() {
    script.write(any(), 1);
    return times.isEmpty() ? 0 : times.lastEntry().getValue();
  }

  private void awaitWarning(List<Host> some, String text) {
    script.await(
        "the warning \"" + text + '"',
        () -> some.stream().allMatch(host -> Script.node(host).health().toString().contains(text)));
  }

  private void awaitNoWarning() {
    script.await(
        "the end of all warnings",
        () -> hosts.stream().allMatch(host -> Script.node(host).health().warnings().isEmpty()));
  }

  private void check(boolean holds, String format, Object... arguments) {
    if (!holds) {
      script.fabric.judge().fail("the time survives wrong clocks", format, arguments);
    }
  }

  /* Steps. */

  private void setClocks(List<Host> some, long ahead) {
    some.forEach(host -> host.clock().setAhead(ahead + random.nextInt(300)));
  }

  private long trueMillis() {
    return hosts.get(0).clock().trueMillis();
  }

  private void checkpoint() {
    for (Host host : hosts) {
      if (random.nextInt(3) > 0) {
        CompletableFuture<Long> taken = Script.node(host).control().local().checkpoint(0);
        script.await("a checkpoint", taken::isDone);
      }
    }
  }

  private void restart(Host host) {
    script.crash(host);
    host.start();
    script.awaitReady(hosts);
  }

  private void restartAll() {
    hosts.forEach(script::crash);
    hosts.forEach(Host::start);
    script.awaitReady(hosts);
  }

  private void untilOk(String goal, Consumer<ProposeCallback> call) {
    long end =
        script.fabric.scheduler().now() + 60 * script.swarm.longestNanos() + 5 * Scheduler.SECONDS;
    ProposeResult result = answer(call);
    while (result.status() != Status.OK && !script.hasFailed()) {
      check(script.fabric.scheduler().now() < end, "%s keeps failing: %s", goal, result);
      script.pass(script.swarm.retryNanos);
      result = answer(call);
    }
  }

  private ProposeResult answer(Consumer<ProposeCallback> call) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    call.accept(result::complete);
    script.await("an answer", result::isDone);
    return result.getNow(ProposeResult.of(Status.TIMEOUT, "the run has failed"));
  }

  private static void thenCall(CompletableFuture<ControlResult> future, ProposeCallback done) {
    var _ = future.thenApply(ControlResult::toProposeResult).thenAccept(done::done);
  }

  private Host any() {
    return hosts.get(random.nextInt(hosts.size()));
  }

  private List<Host> some(int count) {
    List<Host> left = new ArrayList<>(hosts);
    while (left.size() > count) {
      left.remove(random.nextInt(left.size()));
    }
    return left;
  }
}
