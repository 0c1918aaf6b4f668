package io.github.skywalker.network.requests;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rule E16, with one group, a catalog that the test plays, and room for four requests. */
final class RequestSenderTest {
  private static final int ID = 7;
  private static final GroupKey BY_ID = GroupKey.of(ID);
  private static final GroupKey BY_NAME = GroupKey.of("a");

  private final ManualLoop loop = new ManualLoop();
  private final List<Integer> executed = new ArrayList<>();
  private final List<String> results = new ArrayList<>();
  private final List<CompletableFuture<Void>> catchUps = new ArrayList<>();
  private final RequestRouter<String> router =
      new RequestRouter<>(loop, loop, new Replica(), loop, new RequestRouter.Limits(4, 100), 1);
  private final RequestSender sender =
      new RequestSender(new Copy(), id -> router, loop, loop, refusal -> {});
  private boolean isKnown;
  private boolean isOld;
  private boolean isSilent;
  private boolean dropsLookups;
  private int proposed;
  private int lookups;
  private int searchesForIds;

  private final class Copy implements KnownGroups {
    @Override
    public int idOf(String name) {
      return isOld ? NO_ID : lastIdOf(name);
    }

    @Override
    public int lastIdOf(String name) {
      return isKnown && name.equals(BY_NAME.name()) ? ID : NO_ID;
    }

    @Override
    public String nameOf(int id) {
      searchesForIds++;
      return knows(id) ? BY_NAME.name() : null;
    }

    @Override
    public boolean knows(int id) {
      return isKnown && id == ID;
    }

    @Override
    public GroupOptions optionsOf(int id) {
      return null;
    }

    @Override
    public CompletableFuture<?> catchUp() {
      catchUps.add(new CompletableFuture<>());
      return catchUps.get(catchUps.size() - 1);
    }

    @Override
    public String describeAbsent(GroupKey group) {
      return "no " + group;
    }
  }

  private final class Replica implements Destinations<String> {
    @Override
    public String pick(GroupKey group, String preferred, String failed) {
      assertTrue(group.equals(BY_ID) || group.id() == Catalog.GROUP, group::toString);
      return "node";
    }

    @Override
    public String find(Member node) {
      return null;
    }

    @Override
    public void send(String node, GroupRequest whole) {
      if (isSilent || (dropsLookups && whole.getGroup() == Catalog.GROUP)) {
        return;
      }
      if (whole.getKind() == GroupRequest.Kind.FEED_CALL) { // Each lookup finds one more shard.
        ByteString count = FeedAnswer.newBuilder().setShards(++lookups).build().toByteString();
        GroupReply reply = Replies.to(whole, GroupReply.Kind.DONE).addOutput(count).build();
        loop.execute(() -> router.received(node, List.of(Reply.of(reply))));
        return;
      }
      for (GroupRequest request : Runs.divide(whole)) {
        boolean opens = request.getKind() == GroupRequest.Kind.OPEN;
        if (!opens) {
          executed.add((int) request.getValue().byteAt(0));
        }
        GroupReply reply =
            Replies.to(request, opens ? GroupReply.Kind.OPENED : GroupReply.Kind.DONE).build();
        loop.execute(() -> router.received(node, List.of(Reply.of(reply))));
      }
    }

    @Override
    public String trouble() {
      return "";
    }
  }

  private void propose(GroupKey... groups) {
    for (GroupKey group : groups) {
      int number = ++proposed;
      sender.propose(
          group,
          new byte[] {(byte) number},
          ProposeOptions.DEFAULT,
          ofSeconds(10),
          result -> results.add(number + " " + result.status()));
    }
    loop.run();
  }

  @Test
  void callsForTheNumberOfShardsShareTheFirstLookupThatBeginsAfterThem() {
    List<CompletableFuture<Integer>> counts =
        Stream.generate(() -> sender.countShards("s", new byte[0], ofSeconds(1))).limit(4).toList();

    loop.run();

    assertEquals(List.of(1, 2, 2, 2), counts.stream().map(count -> count.getNow(0)).toList());
  }

  @Test
  void proposalsByKeyThatFillTheBoundsLeaveRoomForTheirLookup() {
    isSilent = true;
    for (int i = 0; i < 6; i++) {
      sender.proposeByKey(
          "s",
          Shard.hashOf(new byte[1]),
          new byte[1],
          ProposeOptions.DEFAULT,
          ofSeconds(1),
          result -> results.add(result.status().name()));
    }
    List<String> refused = List.copyOf(results);
    assertEquals(List.of("OVERLOADED", "OVERLOADED"), refused);

    loop.advance(ofSeconds(2));

    assertEquals(Collections.nCopies(4, "CANCELLED"), results.subList(2, 6));
  }

  /** Otherwise a callback could wait for that future, which would block the group for good. */
  @Test
  void theFutureOfAHeldProposalBelongsToTheCallbacksOfItsLastId() {
    isKnown = true;
    isOld = true;
    List<Integer> asked = new ArrayList<>();
    RequestSender watched =
        new RequestSender(
            new Copy(),
            id -> {
              asked.add(id);
              return router;
            },
            loop,
            loop,
            refusal -> {});

    var _ = watched.newFuture(BY_NAME);

    assertEquals(List.of(ID), asked);
  }

  @Test
  void aCallToAGroupThatHasJustBecomeKnownFollowsThoseThatWait() {
    propose(BY_NAME, BY_ID, BY_NAME);
    isKnown = true;

    propose(BY_ID);

    assertEquals(List.of(1, 2, 3, 4), executed);
    assertEquals(List.of("1 OK", "2 OK", "3 OK", "4 OK"), results);
    propose(BY_ID, BY_ID, BY_ID, BY_ID);
    assertEquals(8, executed.size(), "all places are free again");
  }

  @Test
  void manyLookupsThatEndWithinAShortTimeShareTheScansOfTheQueue() {
    int names = 1000;
    RequestRouter<String> wide =
        new RequestRouter<>(
            loop, loop, new Replica(), loop, new RequestRouter.Limits(4 * names, 1 << 20), 1);
    RequestSender ofMany = new RequestSender(new Copy(), _ -> wide, loop, loop, _ -> {});
    isSilent = true;
    for (int i = 0; i < 2 * names; i++) {
      ofMany.proposeByKey(
          "s" + i % names,
          0,
          new byte[1],
          ProposeOptions.DEFAULT,
          ofSeconds(1),
          result -> results.add(result.status().name()));
      loop.advance(Duration.ofNanos(10_000));
    }
    // Each scan looks up the name of this id.
    ofMany.propose(BY_ID, new byte[1], ProposeOptions.DEFAULT, ofSeconds(9), _ -> {});

    loop.advance(ofMillis(1_050));

    assertEquals(Collections.nCopies(2 * names, "CANCELLED"), results);
    assertTrue(searchesForIds < names / 2, searchesForIds + " searches");
  }

  @Test
  void aNameFollowsAnUnknownIdThatWaitsBehindAProposalByKey() {
    isSilent = true;
    sender.proposeByKey(
        "s", 0, new byte[1], ProposeOptions.DEFAULT, ofSeconds(1), result -> isSilent = false);
    propose(BY_ID, BY_NAME);
    isKnown = true;
    propose(BY_NAME);

    loop.advance(ofSeconds(9));

    assertEquals(List.of(1, 2, 3), executed);
  }

  @Test
  void anUnknownIdFollowsTheProposalsByKeyToAllShardsThatAreLookedUp() {
    dropsLookups = true;
    sender.proposeByKey(
        "a", 0, new byte[1], ProposeOptions.DEFAULT, ofSeconds(4), _ -> results.add("own"));
    sender.proposeByKey(
        "other", 0, new byte[1], ProposeOptions.DEFAULT, ofSeconds(1), _ -> results.add("other"));
    propose(BY_ID);
    isKnown = true;

    loop.advance(ofSeconds(9));

    assertEquals(List.of("other", "own", "1 OK"), results);
  }

  @Test
  void aCloseEndsANameBeforeItsLaterIdThatWaitsBehindAProposalByKey() {
    isSilent = true;
    sender.proposeByKey("s", 0, new byte[1], ProposeOptions.DEFAULT, ofSeconds(1), result -> {});
    propose(BY_NAME, BY_ID);

    sender.close("closed");
    loop.run();

    assertEquals(List.of("1 UNAVAILABLE", "2 UNAVAILABLE"), results);
  }

  @Test
  void withoutTheCatalogANameGetsItsLastIdAfterHalfOfTheTimeout() {
    isKnown = true;
    isOld = true;
    propose(BY_NAME);
    loop.advance(ofMillis(4_900));
    assertEquals(List.of(), executed);

    loop.advance(ofMillis(200));

    assertEquals(List.of("1 OK"), results);
  }

  @Test
  void aCloseEndsAWaitingNameAfterTheEarlierCallsToItsId() {
    isKnown = true;
    isOld = true;
    isSilent = true;
    propose(BY_ID, BY_NAME);

    sender.close("closed");
    var _ = router.close("closed");
    loop.run();

    assertEquals(List.of("1 UNAVAILABLE", "2 UNAVAILABLE"), results);
  }

  @Test
  void anUnknownNameDelaysNoOtherGroup() {
    isKnown = true;

    propose(GroupKey.of("b"), BY_NAME);

    assertEquals(List.of("2 OK"), results);
  }

  @Test
  void aGroupIsAbsentOnlyIfTheCopyHasCaughtUpSinceTheCall() {
    propose(BY_NAME);
    propose(BY_NAME);
    catchUps.get(0).complete(null);
    loop.advance(ofMillis(100));
    assertEquals(List.of("1 INVALID_NODE"), results);

    isKnown = true;
    loop.advance(ofMillis(100));

    assertEquals(List.of("1 INVALID_NODE", "2 OK"), results);
  }

  @Test
  void proposalsThatWaitForTheCatalogAreBoundedAndEndInOrderAtTheirDeadline() {
    propose(BY_NAME, BY_ID, BY_NAME, BY_ID, BY_NAME);
    assertFalse(sender.hasRoom(BY_NAME));
    CompletableFuture<Void> room = sender.awaitRoom(BY_NAME);
    loop.advance(ofMillis(9_900));
    assertEquals(List.of("5 OVERLOADED"), results);
    assertFalse(room.isDone());

    loop.advance(ofMillis(200));

    assertEquals(
        List.of("5 OVERLOADED", "1 CANCELLED", "2 CANCELLED", "3 CANCELLED", "4 CANCELLED"),
        results);
    assertTrue(room.isDone());
  }

  @Test
  void aCloseEndsTheProposalsAndTheWaitsForRoom() {
    propose(BY_NAME, BY_NAME);
    CompletableFuture<Void> room = sender.awaitRoom(BY_NAME);

    sender.close("closed");
    var _ = router.close("closed");
    loop.run();
    propose(BY_NAME);

    assertEquals(List.of("1 UNAVAILABLE", "2 UNAVAILABLE", "3 INVALID_NODE"), results);
    assertTrue(room.isDone());
    assertTrue(sender.awaitRoom(BY_NAME).isDone());
  }
}
