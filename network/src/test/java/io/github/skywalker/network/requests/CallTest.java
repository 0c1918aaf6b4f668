package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The decisions of a call after each result of an attempt. Rule E19. */
class CallTest {
  private static final ProposeResult DONE =
      new ProposeResult(Status.OK, 7, new byte[1], Optional.empty(), "", true, false);
  private static final ProposeResult WITHOUT_OUTPUT =
      new ProposeResult(Status.OK, 7, null, Optional.empty(), "", false, false);

  private record Attempt(ProposeOptions options, ProposeCallback callback) {}

  private final ManualLoop loop = new ManualLoop();
  private final RepeatedCalls calls = new RepeatedCalls(loop, loop, loop, 1);
  private final List<Attempt> attempts = new ArrayList<>();

  private final GroupHandle group =
      (GroupHandle)
          Proxy.newProxyInstance(
              GroupHandle.class.getClassLoader(),
              new Class<?>[] {GroupHandle.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("propose")) {
                  attempts.add(
                      new Attempt((ProposeOptions) arguments[1], (ProposeCallback) arguments[2]));
                }
                return new CompletableFuture<>();
              });

  private CompletableFuture<ProposeResult> call() {
    return calls.begin(group, new byte[1], ProposeOptions.DEFAULT, null);
  }

  private Attempt newest() {
    return attempts.get(attempts.size() - 1);
  }

  /** Ends the newest attempt, and waits for the longest pause. */
  private void end(ProposeResult result) {
    newest().callback.done(result);
    pass(Duration.ofSeconds(1));
  }

  private void end(Status status) {
    end(ProposeResult.of(status, "why"));
  }

  private void pass(Duration time) {
    loop.advance(time);
  }

  private long distinctIds() {
    return attempts.stream().map(each -> each.options.requestId().orElseThrow()).distinct().count();
  }

  @Test
  void failuresThatPassAreRepeatedWithOneId() {
    CompletableFuture<ProposeResult> call = call();
    assertEquals(Optional.of(Duration.ofSeconds(30)), newest().options.timeout());
    Stream.of(Status.CANCELLED, Status.OVERLOADED, Status.TIMEOUT, Status.OVERLOADED)
        .forEach(this::end);
    end(DONE);
    assertEquals(DONE, call.getNow(null));
    assertEquals(5, attempts.size());
    assertEquals(1, distinctIds());
  }

  @Test
  void theRepetitionForALostOutputOutlastsFailuresThatPass() {
    CompletableFuture<ProposeResult> call = call();
    end(WITHOUT_OUTPUT);
    end(Status.OVERLOADED);
    end(Status.TIMEOUT);
    end(DONE);
    assertEquals(DONE, call.getNow(null));
    assertEquals(1, distinctIds());
  }

  @Test
  void anExecutedCallIsStillOkAtItsDeadline() {
    CompletableFuture<ProposeResult> call =
        calls.begin(group, new byte[1], ProposeOptions.DEFAULT, Duration.ofMillis(900));
    end(WITHOUT_OUTPUT);
    end(Status.OVERLOADED);
    assertEquals(WITHOUT_OUTPUT, call.getNow(null));
  }

  @Test
  void failuresThatNeedAPersonAreNotRepeated() {
    for (ProposeResult result :
        List.of(
            ProposeResult.ofLowVersion("why"),
            Proposal.SKIPPED,
            Session.UNWANTED,
            ProposeResult.of(Status.UNAVAILABLE, "why"),
            ProposeResult.of(Status.HALTED, "why"),
            ProposeResult.of(Status.STOPPED, "why"),
            ProposeResult.of(Status.CONFLICT, "why"))) {
      CompletableFuture<ProposeResult> call = call();
      end(result);
      assertEquals(result, call.getNow(null));
    }
    assertEquals(7, attempts.size());
    assertEquals(7, distinctIds());
  }

  @Test
  void aRefusalAfterAnUnknownOutcomeStaysUnknown() {
    CompletableFuture<ProposeResult> call = call();
    end(Status.TIMEOUT);
    end(Status.OVERLOADED);
    end(Status.INVALID_NODE);
    assertEquals(Status.Fate.UNKNOWN, call.getNow(DONE).fate());
  }

  @Test
  void refusalsUntilTheDeadlineHaveTheFateNever() {
    CompletableFuture<ProposeResult> call =
        calls.begin(group, new byte[1], ProposeOptions.DEFAULT, Duration.ofMillis(900));
    end(Status.OVERLOADED);
    end(Status.OVERLOADED);
    assertEquals(Status.OVERLOADED, call.getNow(DONE).status());
    assertEquals(2, attempts.size());
  }

  @Test
  void aGroupThatRefusesItsOwnTimeGetsAnIdWithoutOne() {
    CompletableFuture<ProposeResult> call = call();
    List.of(Replies.TOO_OLD, Replies.TOO_OLD, DONE).forEach(this::end);
    assertEquals(DONE, call.getNow(null));
    assertEquals(
        List.of(true, true, false),
        attempts.stream().map(each -> each.options.requestId().orElseThrow().hasTime()).toList());
  }

  @Test
  void anOutdatedIdIsReplacedOnlyIfNoAttemptCanHaveBeenExecuted() {
    CompletableFuture<ProposeResult> call = call();
    end(Replies.TOO_OLD);
    assertNotEquals(attempts.get(0).options.requestId(), newest().options.requestId());
    end(Status.TIMEOUT);
    end(Replies.TOO_OLD);
    assertEquals(Replies.TOO_OLD, call.getNow(null));
    assertEquals(2, distinctIds());

    ProposeOptions ofCaller = ProposeOptions.DEFAULT.withRequestId(new RequestId(1, 1));
    call = calls.begin(group, new byte[1], ofCaller, null);
    end(Replies.TOO_OLD);
    assertEquals(Replies.TOO_OLD, call.getNow(null));
  }

  @Test
  void aLostOutputIsAskedForOnceAndTheCallStaysExecuted() {
    for (ProposeResult second :
        List.of(DONE, WITHOUT_OUTPUT, Replies.TOO_OLD, ProposeResult.of(Status.HALTED, ""))) {
      CompletableFuture<ProposeResult> call = call();
      end(WITHOUT_OUTPUT);
      end(second);
      assertEquals(second.equals(DONE) ? DONE : WITHOUT_OUTPUT, call.getNow(null));
    }
  }

  @Test
  void theCallsThatPauseHaveOneBoundAndEndWithTheirSender() {
    byte[] value =
        new byte[(int) RepeatedCalls.MAX_PAUSED_BYTES / 4 - RepeatedCalls.OVERHEAD_BYTES];
    List<CompletableFuture<ProposeResult>> all = new ArrayList<>();
    ProposeResult overloaded = ProposeResult.of(Status.OVERLOADED, "why");
    for (int i = 0; i < 5; i++) {
      all.add(calls.begin(group, value, ProposeOptions.DEFAULT, null));
      newest().callback.done(overloaded);
    }
    assertEquals(overloaded, all.get(4).getNow(null));
    pass(Duration.ofSeconds(1));
    List.copyOf(attempts.subList(5, 9)).forEach(each -> each.callback.done(overloaded));
    assertFalse(all.subList(0, 4).stream().anyMatch(CompletableFuture::isDone));

    calls.close();
    calls.endPauses();
    loop.run();
    assertTrue(all.stream().allMatch(each -> overloaded.equals(each.getNow(null))));
    pass(Duration.ofSeconds(1));
    assertEquals(9, attempts.size());
  }
}
