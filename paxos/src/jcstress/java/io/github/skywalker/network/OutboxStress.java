package io.github.skywalker.network;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Learn;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.I_Result;

/** The outbox of a connection, between the threads that send and the network loop. */
public class OutboxStress {

  private static final OutgoingMessage MESSAGE =
      OutgoingMessage.of(
          Envelope.newBuilder().setGroup(1).setLearn(Learn.newBuilder().setFrom(7)).build());

  private OutboxStress() {}

  /** Takes all messages when it is woken, and then sleeps, like a connection. */
  private static class Box {
    final AtomicInteger wakes = new AtomicInteger();
    final Outbox outbox;
    int taken;

    Box(long maxBytes) {
      outbox = new Outbox(maxBytes, 1 << 20, wakes::incrementAndGet);
      outbox.accepting(true);
    }

    void takeIfWoken() {
      if (wakes.getAndSet(0) > 0) {
        do {
          taken += outbox.clear();
        } while (!outbox.sleep());
      }
    }
  }

  /** A message that is offered while the connection falls asleep is taken, or wakes it again. */
  @JCStressTest
  @Outcome(id = "2", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN, desc = "a message waits, and the connection is not woken")
  @State
  public static class NothingIsForgotten extends Box {
    public NothingIsForgotten() {
      super(1 << 20);
    }

    @Actor
    public void one() {
      outbox.offer(MESSAGE, false);
    }

    @Actor
    public void other() {
      outbox.offer(MESSAGE, false);
    }

    @Actor
    public void network() {
      takeIfWoken();
    }

    @Arbiter
    public void after(I_Result result) {
      takeIfWoken();
      result.r1 = taken;
    }
  }

  /** Of concurrent messages, only as many are admitted as the bound allows, and these are sent. */
  @JCStressTest
  @Outcome(id = "1, 1", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN)
  @State
  public static class TheBoundHolds extends Box {
    private final AtomicInteger refused = new AtomicInteger();

    public TheBoundHolds() {
      super(Outbox.MESSAGE_OVERHEAD_BYTES);
    }

    private void offer() {
      if (outbox.offer(MESSAGE, false) != null) {
        refused.incrementAndGet();
      }
    }

    @Actor
    public void one() {
      offer();
    }

    @Actor
    public void other() {
      offer();
    }

    @Arbiter
    public void after(II_Result result) {
      takeIfWoken();
      result.r1 = taken;
      result.r2 = refused.get();
    }
  }
}
