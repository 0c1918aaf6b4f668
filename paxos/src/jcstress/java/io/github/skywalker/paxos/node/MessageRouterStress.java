package io.github.skywalker.paxos.node;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Learn;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.L_Result;

/** The message router, between the network loop and the thread that opens the node. */
public class MessageRouterStress {

  private static final Envelope[] MESSAGES = {message(1), message(2), message(3)};

  private MessageRouterStress() {}

  private static Envelope message(int group) {
    return Envelope.newBuilder().setGroup(group).setLearn(Learn.getDefaultInstance()).build();
  }

  /** Messages that arrive while the node opens are passed on once, in their order. */
  @JCStressTest
  @Outcome(id = "123", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN, desc = "a message was lost, repeated or overtaken")
  @State
  public static class OpenAndReceive {
    private final StringBuffer passed = new StringBuffer();

    private final MessageRouter router = new MessageRouter(NodeObserver.NONE);
    private final HeldHandlers held = new HeldHandlers(router, NodeObserver.NONE, 1 << 20);

    public OpenAndReceive() {
      held.handle(
          (node, boot, message) -> passed.append(message.getGroup()), Envelope.MessageCase.LEARN);
    }

    @Actor
    public void opens() {
      held.release();
    }

    @Actor
    public void network() {
      for (Envelope message : MESSAGES) {
        router.received(2, 1, message);
      }
    }

    @Arbiter
    public void after(L_Result result) {
      result.r1 = passed.toString();
    }
  }
}
