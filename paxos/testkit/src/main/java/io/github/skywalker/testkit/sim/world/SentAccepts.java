package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.proto.Envelope;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that each Accept of a step is passed to the network: Rule A8. No other check would notice
 * a missing one, because the protocol repeats it.
 */
@NullMarked
final class SentAccepts {
  private record Expected(int toNode, int group, long instance) {}

  private final int node;
  private final Judge judge;
  private final List<Expected> missing = new ArrayList<>();

  SentAccepts(int node, Judge judge) {
    this.node = node;
    this.judge = judge;
  }

  /** Checks the earlier step of the process, and notes the messages of this one. */
  void stepped(int group, Ready ready) {
    if (!missing.isEmpty()) {
      judge.fail("each member is sent each value", "node %d has not sent %s", node, missing);
    }
    for (Ready.Send send : ready.sends) {
      if (send.message() instanceof Message.Accept accept) {
        missing.add(new Expected(send.to(), group, accept.instance()));
      }
    }
  }

  /** Notes a message that the process sends. */
  void sent(int toNode, Envelope message) {
    if (message.hasAccept()) {
      missing.remove(new Expected(toNode, message.getGroup(), message.getAccept().getInstance()));
    }
  }
}
