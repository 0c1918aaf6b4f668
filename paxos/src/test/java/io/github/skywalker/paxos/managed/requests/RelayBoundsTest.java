package io.github.skywalker.paxos.managed.requests;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.paxos.managed.requests.RelayTickets.Ticket;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.storage.disk.SpillStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The memory of a node that relays. Rule Q20. */
final class RelayBoundsTest {
  private static final int NODE = 7;
  private static final int MAX_BYTES = 1 << 20;
  private static final int VALUE_BYTES = 10_000;

  /** Takes no large output until the test ends it. */
  private static final class SlowClient implements Requester {
    final List<GroupReply> replies = new ArrayList<>();
    final List<OutgoingReply> waiting = new ArrayList<>();

    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public Object connection() {
      return this;
    }

    @Override
    public void reply(GroupReply reply) {
      replies.add(reply);
    }

    @Override
    public void replyWhenRoom(OutgoingReply reply) {
      waiting.add(reply);
    }
  }

  private final RelayTickets tickets = new RelayTickets(MAX_BYTES, 1);
  private final SlowClient client = new SlowClient();

  private static GroupRequest.Builder request(GroupRequest.Kind kind, String group, long attempt) {
    return GroupRequest.newBuilder().setKind(kind).setName(group).setAttempt(attempt);
  }

  private static GroupRequest.Builder query(String group, long attempt) {
    return request(GroupRequest.Kind.QUERY, group, attempt)
        .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]));
  }

  private @Nullable Ticket tryOpen(GroupRequest.Builder request, long now) {
    return tickets.open(NODE, client, List.of(request.build()), now);
  }

  private Ticket open(GroupRequest.Builder request, long now) {
    return requireNonNull(tryOpen(request, now));
  }

  private static GroupReply.Builder reply(Ticket ticket, GroupReply.Kind kind) {
    return ticket.retry().setFurther(0).setKind(kind).setTicket(ticket.id);
  }

  private boolean passes(Requester sender, GroupRequest.Builder request) {
    return tickets.open(NODE, sender, List.of(request.build()), 0) != null;
  }

  private int fill(Requester sender, String group) {
    int count = 0;
    while (passes(sender, query(group, 1))) {
      count++;
    }
    return count;
  }

  private int fill(String group) {
    return fill(client, group);
  }

  @Test
  void aClientWithManySlowGroupsLeavesHalfOfTheRoomToOthers() {
    int all = 0;
    for (int i = 0; i < 1_000; i++) {
      all += fill("group " + i);
    }
    assertEquals(MAX_BYTES / 2.0, all * VALUE_BYTES, 3 * VALUE_BYTES);
    assertNotNull(tryOpen(request(GroupRequest.Kind.PROBE, "group 0", 1), 0));
    assertEquals(MAX_BYTES / 6.0, fill(new SlowClient(), "idle") * VALUE_BYTES, 3 * VALUE_BYTES);
  }

  @Test
  void aGroupThatDoesNotAnswerManyClientsGetsHalfOfTheRoom() {
    int all = 0;
    for (int i = 0; i < 1_000; i++) {
      all += fill(new SlowClient(), "hanging");
    }
    assertEquals(MAX_BYTES / 2.0, all * VALUE_BYTES, 3 * VALUE_BYTES);
  }

  @Test
  void aGroupThatDoesNotAnswerLeavesRoomForOthersWithinOneBound() {
    int first = fill("hanging");
    assertEquals(MAX_BYTES / 3.0, first * VALUE_BYTES, 3 * VALUE_BYTES);
    assertNotNull(tryOpen(request(GroupRequest.Kind.PROBE, "hanging", 1), 0));
    int ofOtherGroup = fill("working");
    assertTrue(ofOtherGroup > 0);
    int all = first + ofOtherGroup;
    for (int i = 0; i < 1_000; i++) {
      all += fill(new SlowClient(), "group " + i);
    }
    assertTrue(passes(new SlowClient(), request(GroupRequest.Kind.QUERY, "small", 1)));
    assertEquals(MAX_BYTES, all * VALUE_BYTES, 4 * VALUE_BYTES);

    assertEquals(all + 2, tickets.endAt(node -> node == NODE).size());
    assertEquals(first, fill("hanging"));
  }

  @Test
  void oneRequestAboveTheBoundPassesBesideTheSmallOnesOfOtherClients() {
    ByteString value = ByteString.copyFrom(new byte[2 * MAX_BYTES]);
    open(query("small", 1), 0);
    Ticket large = open(query("large", 2).setValue(value), 0);
    assertNull(tryOpen(query("other", 3), 0));
    assertTrue(passes(new SlowClient(), query("other", 4)));
    assertFalse(passes(new SlowClient(), query("other", 5).setValue(value)));

    tickets.end(NODE, large.id);
    assertTrue(passes(new SlowClient(), query("other", 5).setValue(value)));
  }

  @Test
  void eachProposalOfARunIsAnsweredOnce() {
    GroupRequest.Builder run = request(GroupRequest.Kind.PROPOSE_RUN, "g", 1).setSequence(1);
    for (int i = 0; i < 5; i++) {
      run.addValues(ByteString.EMPTY);
    }
    Ticket ticket = open(run, 0);
    GroupReply firstThree = reply(ticket, GroupReply.Kind.DONE).setFurther(2).build();

    assertNull(tickets.answered(NODE + 1, firstThree, 0));
    assertEquals(ticket, tickets.answered(NODE, firstThree, 0));
    assertNull(tickets.answered(NODE, firstThree, 0));
    assertEquals(List.of(ticket), tickets.endLost(RelayTickets.LOST_NANOS + 1));
    assertEquals(2, Runs.count(ticket.retry().build()));
    assertTrue(tickets.isEmpty());
  }

  @Test
  void eachQueryOfARunHasItsOwnAttempt() {
    long later = RelayTickets.LOST_NANOS;
    List<ByteString> questions = List.of(ByteString.EMPTY, ByteString.EMPTY);
    Ticket run = open(request(GroupRequest.Kind.QUERY_RUN, "g", 1_024).addAllValues(questions), 0);
    GroupRequest.Builder probe = request(GroupRequest.Kind.PROBE, "g", 1_025);

    assertEquals(GroupReply.Kind.WORKING, requireNonNull(tickets.answer(probe.build())).getKind());
    tickets.answered(NODE, reply(open(probe, later), GroupReply.Kind.WORKING).build(), later);

    assertEquals(List.of(), tickets.endLost(later + 1));
    assertEquals(List.of(run), tickets.endLost(2 * later + 1));
    assertNull(tickets.answer(probe.build()));
  }

  @Test
  void aSlowQueryKeepsItsPlaceWhileItsNodeConfirmsIt() {
    long later = RelayTickets.LOST_NANOS;
    Ticket slow = open(query("g", 1), 0);
    Ticket lost = open(query("g", 2), 0);
    Ticket ofSlow = open(request(GroupRequest.Kind.PROBE, "g", 1), later);
    Ticket ofLost = open(request(GroupRequest.Kind.PROBE, "g", 2), later);
    tickets.answered(NODE, reply(ofSlow, GroupReply.Kind.WORKING).build(), later);
    tickets.answered(NODE, reply(ofLost, GroupReply.Kind.NOT_WORKING).build(), later);

    assertEquals(List.of(lost), tickets.endLost(later + 1));
    assertEquals(List.of(slow), tickets.endLost(2 * later + 1));
  }

  @Test
  void aProbeGetsTheAnswerToTheOneBefore() {
    GroupRequest.Builder probe = request(GroupRequest.Kind.PROBE, "g", 1);
    assertNull(tickets.answer(probe.build()));
    Ticket first = open(query("g", 1), 0);
    assertEquals(GroupReply.Kind.WORKING, tickets.answer(probe.build()).getKind());

    GroupReply.Builder computes = reply(open(probe, 0), GroupReply.Kind.WORKING);
    tickets.answered(NODE, computes.setIsComputing(true).build(), 0);
    assertTrue(tickets.answer(probe.build()).getIsComputing());

    tickets.answered(NODE, reply(open(probe, 0), GroupReply.Kind.NOT_WORKING).build(), 0);
    open(query("g", 1), 0);
    assertEquals(GroupReply.Kind.NOT_WORKING, tickets.answer(probe.build()).getKind());
    tickets.end(NODE, first.id);
    assertEquals(GroupReply.Kind.WORKING, tickets.answer(probe.build()).getKind());
  }

  @Test
  void aSlowClientGetsAllOutputsButOnlyItsShareOfAnswers() {
    SpillStore store = SpillStore.onHeap();
    RelayedReplies replies = new RelayedReplies(store, 10 * VALUE_BYTES);
    ByteString large = ByteString.copyFrom(new byte[VALUE_BYTES]);
    for (int attempt = 1; attempt <= 10; attempt++) {
      Ticket query = open(query("g", attempt), 0);
      replies.pass(query, reply(query, GroupReply.Kind.DONE).addOutput(large).build());
    }
    assertEquals(3 * VALUE_BYTES, store.heapBytes());
    assertEquals(7, client.replies.size());
    client.replies.forEach(each -> assertEquals(GroupReply.Kind.RETRY, each.getKind()));

    Ticket proposal = open(request(GroupRequest.Kind.PROPOSE, "g", 11).setSequence(1), 0);
    replies.pass(proposal, reply(proposal, GroupReply.Kind.DONE).addOutput(large).build());
    assertEquals(4, client.waiting.size());
    assertEquals(GroupReply.Kind.WORKING, answerToProbe(replies, 11));

    client.waiting.forEach(OutgoingReply::end);
    assertEquals(0, store.heapBytes());
    assertEquals(GroupReply.Kind.NOT_WORKING, answerToProbe(replies, 11));
  }

  /** Returns the answer that the client gets, when the serving node has sent all its replies. */
  private GroupReply.Kind answerToProbe(RelayedReplies replies, long attempt) {
    GroupRequest.Builder probe = request(GroupRequest.Kind.PROBE, "g", attempt);
    replies.pass(open(probe, 0), Replies.to(probe.build(), GroupReply.Kind.NOT_WORKING).build());
    return client.replies.get(client.replies.size() - 1).getKind();
  }
}
