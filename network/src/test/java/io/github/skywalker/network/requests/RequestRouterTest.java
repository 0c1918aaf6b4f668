package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A router whose node, loop and clock are played by the test. */
final class RequestRouterTest {
  private static final GroupKey GROUP = GroupKey.of("a");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String NODE = "node";

  private final ManualLoop loop = new ManualLoop();
  private final OneNode destinations = new OneNode();
  private final RequestRouter<String> router =
      new RequestRouter<>(
          loop, loop, destinations, loop, new RequestRouter.Limits(1 << 16, 1 << 30), 1);

  private final class OneNode implements Destinations<String> {
    final List<GroupRequest> sent = new ArrayList<>();
    String lastPreferred;
    boolean takesRuns;

    List<GroupRequest> takeSent() {
      loop.run();
      List<GroupRequest> all = List.copyOf(sent);
      sent.clear();
      return all;
    }

    @Override
    public String pick(GroupKey group, String preferred, String failed) {
      lastPreferred = preferred;
      return NODE;
    }

    @Override
    public String find(io.github.skywalker.proto.Member node) {
      return NODE;
    }

    @Override
    public void send(String node, GroupRequest request) {
      sent.addAll(takesRuns ? List.of(request) : Runs.divide(request));
    }

    @Override
    public String trouble() {
      return "";
    }
  }

  /** Answers the requests that were sent, and returns their number. */
  private int answer(byte[] output) {
    List<GroupRequest> requests = destinations.takeSent();
    List<Reply> replies = new ArrayList<>();
    for (GroupRequest request : requests) {
      boolean opens = request.getKind() == GroupRequest.Kind.OPEN;
      GroupReply.Builder reply =
          Replies.to(request, opens ? GroupReply.Kind.OPENED : GroupReply.Kind.DONE);
      reply.addOutput(UnsafeByteOperations.unsafeWrap(output));
      replies.add(new Reply(reply.setOpened(request.getSession() + 1).build(), List.of(output)));
    }
    router.received(NODE, replies);
    loop.run();
    return requests.size();
  }

  /** Answers until no request is left, and returns the most that were sent at once. */
  private int answerAll(byte[] output) {
    int most = 0;
    for (int count = answer(output); count > 0; count = answer(output)) {
      most = Math.max(most, count);
    }
    return most;
  }

  private List<CompletableFuture<byte[]>> ask(int count, byte[] question) {
    return Stream.generate(() ->
            router.query(
                GROUP, OptionalInt.empty(), question, ReadConsistency.LINEARIZABLE, TIMEOUT))
        .limit(count)
        .toList();
  }

  private void propose(GroupKey group, ProposeCallback callback) {
    router.propose(group, new byte[0], ProposeOptions.DEFAULT, TIMEOUT, callback);
  }

  @Test
  void fewQueriesWithLargeAnswersAreSentAtOnce() {
    List<CompletableFuture<byte[]>> answers = ask(1_000, new byte[0]);
    byte[] large = new byte[1 << 20];
    assertEquals(64, answer(large));
    assertEquals(4, answerAll(large));
    answers.forEach(answer -> assertEquals(large, answer.getNow(null)));
  }

  @Test
  void fewLargeQuestionsAreSentAtOnce() {
    ask(100, new byte[1 << 20]);
    assertEquals(4, answerAll(new byte[0]));
  }

  @Test
  void manySmallQueriesAreSentAtOnce() {
    ask(10_000, new byte[1]);
    assertEquals(1_024, answerAll(new byte[1]));
  }

  /** The answers may have been too many for the connection. */
  @Test
  void afterALostConnectionOneQueryIsRepeatedFirst() {
    List<CompletableFuture<byte[]>> answers = ask(10, new byte[0]);
    destinations.takeSent();
    router.unreachable(NODE, "closed");
    assertEquals(1, answer(new byte[0]));
    answerAll(new byte[0]);
    answers.forEach(answer -> assertEquals(0, answer.getNow(null).length));
  }

  @Test
  void queriesThatWaitForAMajorityDelayNoOthersAndEndInTime() {
    List<CompletableFuture<byte[]>> waiting = ask(1_000, new byte[0]);
    destinations.takeSent();
    var _ = router.query(GROUP, OptionalInt.empty(), new byte[0], ReadConsistency.LOCAL, TIMEOUT);
    var _ =
        router.query(
            GroupKey.of("b"),
            OptionalInt.empty(),
            new byte[0],
            ReadConsistency.LINEARIZABLE,
            TIMEOUT);
    assertEquals(2, answer(new byte[0]));
    loop.advance(TIMEOUT);
    assertTrue(waiting.stream().allMatch(CompletableFuture::isCompletedExceptionally));
  }

  @Test
  void closingEndsTheQueriesThatWereNotSent() {
    List<CompletableFuture<byte[]>> waiting = ask(1_000, new byte[0]);
    var _ = router.close("closed");
    loop.run();
    assertTrue(waiting.stream().allMatch(CompletableFuture::isCompletedExceptionally));
  }

  @Test
  void groupsThatAreNoLongerUsedAreForgotten() {
    GroupKey proposedTo = GroupKey.of("proposed to");
    propose(proposedTo, result -> {});
    ask(1, new byte[0]);
    answerAll(new byte[0]);

    loop.advance(Duration.ofNanos(Session.MAX_IDLE_NANOS + 1));
    propose(GroupKey.of("later"), result -> {});
    answerAll(new byte[0]);

    propose(proposedTo, result -> {});
    loop.run();
    assertNull(destinations.lastPreferred);
    ask(1, new byte[0]);
    loop.run();
    assertNull(destinations.lastPreferred);
  }

  @Test
  void largeOutputsLimitTheProposalsInProgressUntilTheOutputsAreSmallAgain() {
    byte[] large = new byte[1 << 20];
    propose(GROUP, result -> {});
    answerAll(large);
    for (int i = 0; i < 100; i++) {
      propose(GROUP, result -> {});
    }
    assertEquals(4, answerAll(large));

    for (int i = 0; i < 2_000; i++) {
      propose(GROUP, result -> {});
    }
    assertTrue(answerAll(new byte[0]) > 1_000);
  }

  private void openSessionWithRuns() {
    propose(GROUP, result -> {});
    answerAll(new byte[0]);
    destinations.takesRuns = true;
  }

  private void answerRun(GroupRequest run, long sequence, List<String> outputs) {
    GroupReply.Builder reply = Replies.to(run, GroupReply.Kind.DONE).setSequence(sequence);
    router.received(
        NODE, List.of(new Reply(reply.setFurther(outputs.size() - 1).build(), outputs)));
    loop.run();
  }

  @Test
  void onlyProposalsWithTheSameMachineAndWithoutOtherOptionsShareARequest() {
    openSessionWithRuns();
    ProposeOptions plain = ProposeOptions.DEFAULT;
    ProposeOptions other = plain.withMachine(1002);
    for (ProposeOptions how :
        List.of(
            plain,
            plain,
            other,
            other,
            other,
            plain.withMasterVersion(1),
            plain.withRequiredVersion(1),
            plain,
            plain)) {
      router.propose(GROUP, new byte[1], how, TIMEOUT, result -> {});
    }
    router.propose(GROUP, new byte[Runs.MAX_BYTES], plain, TIMEOUT, result -> {});

    List<GroupRequest> sent = destinations.takeSent();
    assertEquals(List.of(2, 3, 1, 1, 2, 1), sent.stream().map(Runs::count).toList());
    assertEquals(
        List.of(2L, 4L, 7L, 8L, 9L, 11L), sent.stream().map(GroupRequest::getSequence).toList());
    assertEquals(1002, sent.get(1).getMachine());
  }

  @Test
  void callsShareARequestOnlyAfterAResultHasAllowedIt() {
    openSessionWithRuns();
    List<RequestId> ids = List.of(new RequestId(5, 9), new RequestId(7, 1));
    Runnable calls =
        () ->
            ids.forEach(id ->
                router.propose(
                    GROUP,
                    new byte[1],
                    ProposeOptions.DEFAULT.withRequestId(id).withRequiredVersion(2),
                    TIMEOUT,
                    _ -> {}));
    calls.run();
    List<GroupRequest> singles = destinations.takeSent();
    assertEquals(List.of(1, 1), singles.stream().map(Runs::count).toList());

    GroupReply.Builder reply = Replies.to(singles.getFirst(), GroupReply.Kind.DONE).setFurther(1);
    router.received(NODE, List.of(new Reply(reply.setTakesCalls(true).build(), List.of("", ""))));
    calls.run();
    propose(GROUP, _ -> {});

    List<GroupRequest> sent = destinations.takeSent();
    assertEquals(List.of(2, 1), sent.stream().map(Runs::count).toList());
    SessionRequest run = SessionRequest.of(sent.getFirst());
    assertEquals(ids, run.divide().stream().map(one -> one.how().requestId().get()).toList());
    assertEquals(
        run.divide().stream().map(SessionRequest::message).toList(), Runs.divide(sent.getFirst()));
    GroupRequest withoutIds = sent.getFirst().toBuilder().clearRequestIds().build();
    assertThrows(IllegalArgumentException.class, () -> SessionRequest.of(withoutIds));
  }

  @Test
  void proposalsUntilKnownNeedNoRequestIdsAndShareARequestWithPlainOnes() {
    openSessionWithRuns();
    RequestSender sender =
        new RequestSender(KnownGroups.NONE, id -> router, loop, loop, refusal -> {});
    GroupHandle group = new Handles(sender, null, null, null, TIMEOUT, false).group(GROUP.name());
    for (int i = 0; i < 50; i++) {
      var _ = group.propose(new byte[1], ProposeOptions.DEFAULT);
      var _ = group.propose(new byte[1]);
    }

    List<GroupRequest> sent = destinations.takeSent();

    assertEquals(List.of(100), sent.stream().map(Runs::count).toList());
    assertEquals(0, sent.get(0).getRequestMillis());
  }

  /** Answers the requests that were sent as a busy node does, and returns their number. */
  private int answerAsBusy() {
    List<GroupRequest> requests = destinations.takeSent();
    router.received(
        NODE,
        requests.stream()
            .map(each -> Reply.of(Replies.to(each, GroupReply.Kind.DONE).setIsBusy(true).build()))
            .toList());
    return requests.size();
  }

  @Test
  void aBusyNodeHalvesTheWindowInEachRoundTripAndGetsNoProposalTwice() {
    propose(GROUP, result -> {});
    answerAll(new byte[0]);
    List<Status> results = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      propose(GROUP, result -> results.add(result.status()));
    }

    List<Integer> busy = Stream.generate(this::answerAsBusy).limit(10).toList();
    List<Integer> free = Stream.generate(() -> answer(new byte[0])).limit(7).toList();

    assertEquals(List.of(4_096, 2_048, 1_024, 512, 256, 128, 64, 32, 16, 16), busy);
    assertEquals(List.of(16, 32, 64, 128, 256, 512, 800), free);
    assertEquals(10_000, results.stream().filter(Status.OK::equals).count());
  }

  private void proposeMany(int count) {
    for (int i = 0; i < count; i++) {
      propose(GROUP, result -> {});
    }
  }

  @Test
  void theWindowGrowsOnlyWhileItIsUsed() {
    propose(GROUP, result -> {});
    answerAll(new byte[0]);
    proposeMany(50_000);
    List<Integer> full = Stream.generate(() -> answer(new byte[0])).limit(5).toList();
    for (int round = 0; round < 3; round++) {
      proposeMany(1_000);
      answerAll(new byte[0]);
    }
    proposeMany(50_000);

    assertEquals(List.of(4_096, 8_192, 16_384, 16_384, 4_944), full);
    assertEquals(4_096, destinations.takeSent().size());
  }

  @Test
  void theOutputsOfAWindowHaveABoundAlsoFromALocalReplica() {
    openSessionWithRuns();
    proposeMany(20_000);
    for (int round = 0; round < 2; round++) {
      List<GroupRequest> runs = destinations.takeSent();
      assertEquals(4_096, runs.stream().mapToInt(Runs::count).sum());
      router.received(NODE, runs.stream().map(RequestRouterTest::withOutputsOf1KiB).toList());
    }
  }

  /** The sessions of a node share the memory for the outputs that a failover needs. */
  @Test
  void aWindowGrowsBeyondItsFirstSizeOnlyUpTo1MiBOfOutputs() {
    propose(GROUP, result -> {});
    answerAll(new byte[0]);
    proposeMany(50_000);

    List<Integer> windows = Stream.generate(() -> answer(new byte[128])).limit(4).toList();

    assertEquals(List.of(4_096, 8_192, 8_192, 8_192), windows);
  }

  private static Reply withOutputsOf1KiB(GroupRequest run) {
    GroupReply reply =
        Replies.to(run, GroupReply.Kind.DONE).setFurther(Runs.count(run) - 1).build();
    return new Reply(reply, Collections.nCopies(Runs.count(run), new byte[1 << 10]));
  }

  @Test
  void repliesThatOverlapAnswerEachProposalOfARunOnceWithItsOwnOutput() {
    openSessionWithRuns();
    List<Object> outputs = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      propose(GROUP, result -> outputs.add(result.output()));
    }
    GroupRequest run = destinations.takeSent().get(0);

    answerRun(run, 2, List.of("a", "b"));
    router.unreachable(NODE, "closed");
    assertEquals(4, destinations.takeSent().get(0).getSequence());
    answerRun(run, 3, List.of("b", "c", "d"));
    answerRun(run, 2, List.of("a", "b"));
    assertEquals(List.of("a", "b", "c", "d"), outputs);
    answerRun(run, 6, List.of("e"));
    assertEquals(List.of("a", "b", "c", "d", "e"), outputs);
  }

  @Test
  void aCallbackDoesNotInterruptTheNextOne() {
    List<Boolean> interrupted = new ArrayList<>();
    propose(GROUP, result -> Thread.currentThread().interrupt());
    propose(GROUP, result -> interrupted.add(Thread.currentThread().isInterrupted()));
    answerAll(new byte[0]);
    assertTrue(Thread.interrupted());
    assertEquals(List.of(false), interrupted);
  }
}
