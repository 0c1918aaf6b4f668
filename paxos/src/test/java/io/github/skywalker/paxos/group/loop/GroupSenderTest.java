package io.github.skywalker.paxos.group.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Callers;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.services.Announcer;
import io.github.skywalker.paxos.group.services.ReadExchange;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.TestUser;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The announcements that a master holds back, replaces or sends to nodes 2 and 3. */
class GroupSenderTest {

  private static final Ballot BALLOT = new Ballot(0, 1, 1, 1);
  private static final long NOW = -123_456_789;

  private final List<String> sent = new ArrayList<>();
  private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
  private final Announcer announcer = new Announcer(new Recorder(), new Timers(), () -> NOW);
  private final ReadExchange exchange = new ReadExchange(new Recorder(), timers::add);
  private final GroupSender sender = senderOf(0);

  private GroupSender senderOf(int group) {
    GroupSender.Source source =
        new GroupSender.Source() {
          @Override
          public void serve(int node, Message.Learned answer) {
            throw new AssertionError("No test sends values for catching up");
          }
        };
    return new GroupSender(group, new Recorder(), source, announcer, exchange, null);
  }

  private static List<Ready.Send> toAll(Message message) {
    return List.of(new Ready.Send(2, message), new Ready.Send(3, message));
  }

  /** Announces a value with one entry of this node, and a number of forwarded ones. */
  private void choose(int forwarded) {
    choose(sender, forwarded);
  }

  private static void choose(GroupSender sender, int forwarded) {
    Callers tickets = Callers.of(1 + forwarded);
    tickets.put(0, TestUser.caller("caller"));
    Ready step = new Ready();
    step.sends = toAll(new Message.Chosen(BALLOT, 1));
    step.outcomes = List.of(new Outcome.Decided(1, Value.NOOP, 0, List.of(), tickets));
    sender.send(step);
  }

  @Test
  void theNextAcceptReplacesAnAnnouncement() {
    choose(0);
    sender.send(toAll(new Message.Accept(BALLOT, 2, Value.NOOP, 1, 0)));
    timers.remove().run();
    assertEquals(List.of("ACCEPT 2", "ACCEPT 3"), sent);
  }

  @Test
  void anAnnouncementLeavesSoonIfNothingFollows() {
    for (int round = 0; round < 2; round++) {
      sent.clear();
      choose(0);
      assertEquals(List.of(), sent);
      timers.remove().run();
      assertEquals(List.of("CHOSEN 2", "CHOSEN 3"), sent);
    }
  }

  @Test
  void groupsShareOneTimerAndOneMessageForEachPeer() {
    choose(senderOf(1), 0);
    choose(senderOf(2), 0);
    timers.remove().run();
    assertEquals(List.of("ANNOUNCEMENTS 2", "ANNOUNCEMENTS 3"), sent);

    assertTrue(timers.isEmpty());
  }

  @Test
  void theConfirmationsOfReadsShareOneMessageForEachPeer() {
    senderOf(1).send(toAll(new Message.Confirm(BALLOT, 1)));
    senderOf(2).send(toAll(new Message.Confirm(BALLOT, 5)));
    senderOf(3).send(List.of(new Ready.Send(2, new Message.Confirm(BALLOT, 0)))); // For a lease.
    timers.remove().run();
    assertEquals(List.of("CONFIRM 2", "CONFIRMATIONS 2", "CONFIRMATIONS 3"), sent);

    assertTrue(timers.isEmpty());
  }

  @Test
  void aForwardedEntryIsAnnouncedAtOnce() {
    choose(1);
    assertEquals(List.of("CHOSEN 2", "CHOSEN 3"), sent);
  }

  @Test
  void aReadOnAnotherNodeDoesNotWaitForAnAnnouncement() {
    choose(0);
    sender.send(List.of(new Ready.Send(2, new Message.ReadAt(7, 1))));
    assertEquals(List.of("CHOSEN 2", "CHOSEN 3", "READ_AT 2"), sent);
  }

  @Test
  void anAcceptToOnlyOneMemberReplacesNothing() {
    choose(0);
    sender.send(List.of(new Ready.Send(2, new Message.Accept(BALLOT, 1, Value.NOOP, 1, 0))));
    assertEquals(List.of("CHOSEN 2", "CHOSEN 3", "ACCEPT 2"), sent);
  }

  @Test
  void anAcceptOfAnotherBallotReplacesNothing() {
    choose(0);
    sender.send(toAll(new Message.Accept(new Ballot(0, 2, 1, 1), 2, Value.NOOP, 1, 0)));
    assertEquals(List.of("CHOSEN 2", "CHOSEN 3", "ACCEPT 2", "ACCEPT 3"), sent);
  }

  private final class Recorder implements Network {
    @Override
    public void send(int node, Lane lane, Envelope message) {
      sent.add(message.getMessageCase() + " " + node);
    }

    @Override
    public void know(Member peer) {}

    @Override
    public void forget(int node) {}

    @Override
    public void close() {}
  }

  private final class Timers implements RunLoop {
    @Override
    public Timer at(long nanos, Runnable task) {
      assertTrue(nanos > NOW && nanos <= NOW + Announcer.MAX_HOLD_NANOS);
      timers.add(task);
      return () -> timers.remove(task);
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void close() {}
  }
}
