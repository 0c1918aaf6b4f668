package io.github.skywalker.paxos.protocol.heartbeats;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JJJ_Result;
import org.openjdk.jcstress.infra.results.JJ_Result;

/**
 * Concurrent calls of {@link Grants}, which the groups on several loops and the heartbeats share.
 * Rules L1, L3.
 */
public class GrantsStress {

  private static final long NOW = 10;
  private static final Ballot OF_TWO = new Ballot(0, 1, 2, 5);

  private GrantsStress() {}

  /**
   * A heartbeat grants node 2 a lease while a group lets a promise pass from node 2 to another
   * node. If the grant comes first, it forbids the passing. If it comes second, it carries the
   * raised number.
   */
  @JCStressTest
  @Outcome(id = "0, 90", expect = ACCEPTABLE, desc = "the grant is first, and the promise stays")
  @Outcome(
      id = "1, 0",
      expect = ACCEPTABLE,
      desc = "the promise passes first, and the grant has the new number")
  @Outcome(expect = FORBIDDEN, desc = "the promise has passed, and the grant counts")
  @State
  public static class GiveAndPass {
    private final Grants grants = Plain.grants(1, 3, Long.MIN_VALUE);

    @Actor
    public void heartbeat(JJ_Result result) {
      result.r1 = grants.give(2, 5, 100).number();
    }

    @Actor
    public void group(JJ_Result result) {
      result.r2 = grants.pass(OF_TWO, false, 3, NOW);
    }
  }

  /** Two groups let a promise pass from the same node at once. The number rises twice. */
  @JCStressTest
  @Outcome(id = "0, 0, 2", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN)
  @State
  public static class PassTwice {
    private final Grants grants = Plain.grants(1, 3, Long.MIN_VALUE);

    @Actor
    public void oneGroup(JJJ_Result result) {
      result.r1 = grants.pass(OF_TWO, false, 3, NOW);
    }

    @Actor
    public void otherGroup(JJJ_Result result) {
      result.r2 = grants.pass(OF_TWO, false, 4, NOW);
    }

    @Arbiter
    public void after(JJJ_Result result) {
      result.r3 = grants.stampFor(2).number();
    }
  }

  /**
   * A confirmation and a grant count together only with equal stamps. If a promise passes between
   * the two, their stamps differ.
   */
  @JCStressTest
  @Outcome(
      id = "0, 0, 0",
      expect = ACCEPTABLE,
      desc = "both come before, and the grant forbids the passing")
  @Outcome(id = "1, 1, 1", expect = ACCEPTABLE, desc = "both come after")
  @Outcome(
      id = "0, 1, 1",
      expect = ACCEPTABLE,
      desc = "the promise passes between them, and the stamps differ")
  @Outcome(expect = FORBIDDEN)
  @State
  public static class ConfirmGiveAndPass {
    private final Grants grants = Plain.grants(1, 3, Long.MIN_VALUE);

    @Actor
    public void confirmed(JJJ_Result result) {
      result.r1 = grants.stampFor(2).number();
      result.r2 = grants.give(2, 5, 100).number();
    }

    @Actor
    public void group() {
      grants.pass(OF_TWO, false, 3, NOW);
    }

    @Arbiter
    public void after(JJJ_Result result) {
      result.r3 = grants.stampFor(2).number();
    }
  }

  /** The end of a held grant is visible only with its own stamp. */
  @JCStressTest
  @Outcome(id = "50, 200", expect = ACCEPTABLE, desc = "the older grant is seen")
  @Outcome(id = "-9223372036854775808, 200", expect = ACCEPTABLE, desc = "the newer grant is seen")
  @Outcome(expect = FORBIDDEN)
  @State
  public static class HoldAndCount {
    private final Grants grants = Plain.grants(1, 3, Long.MIN_VALUE);
    private final GrantStamp older = new GrantStamp(7, 0);
    private final GrantStamp newer = new GrantStamp(7, 1);

    public HoldAndCount() {
      grants.hold(2, older, 0, 50, 0);
    }

    @Actor
    public void heartbeat() {
      grants.hold(2, newer, 1, 200, 1);
    }

    @Actor
    public void user(JJ_Result result) {
      result.r1 = grants.heldUntil(2, older);
    }

    @Arbiter
    public void after(JJ_Result result) {
      result.r2 = grants.heldUntil(2, newer);
    }
  }
}
