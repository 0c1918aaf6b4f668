package io.github.skywalker.paxos.group;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.proposals.ResultCounter;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RequestBounds;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.III_Result;
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.I_Result;

/** The queue of proposals between the threads of users and the group loop. */
public class ProposalsStress {

  private static final byte[] VALUE = new byte[10];

  private static final Membership ALONE =
      Membership.founding(List.of(new Member(1, "127.0.0.1", 7001)));

  private ProposalsStress() {}

  private static GroupOptions options(int maxPending, long maxBytes) {
    return GroupOptions.builder(0)
        .membership(ALONE)
        .machine(new Nothing())
        .maxPendingProposals(maxPending)
        .maxPendingBytes(maxBytes)
        .build();
  }

  private static ProposalCheck check(GroupOptions options) {
    GroupView view =
        new GroupView(
            new Replica(
                Plain.options(1, 1, true, 8, 10_000, 100, 0, 1_000, () -> 0, 1),
                Ballot.ZERO,
                ALONE,
                Plain.grants(1, 1, Long.MIN_VALUE),
                Plain.wallClocks(),
                Plain.shortages(),
                new ElectionLimit(1),
                Labels.NONE));
    RequestBounds ofNode = new RequestBounds("proposals on this node", 100, 1 << 20);
    return new ProposalCheck(
        1,
        options,
        ofNode,
        new Leading(view),
        new NewMachines(1, options),
        (machine, required) -> null,
        0,
        Labels.NONE);
  }

  private static final class Nothing implements io.github.skywalker.api.StateMachine {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(io.github.skywalker.api.Execution execution) {
      return 0;
    }
  }

  /** A queue of proposals, and the loop that takes them when it is woken. */
  private static class Queue {
    final AtomicInteger wakes = new AtomicInteger();
    final AtomicInteger refused = new AtomicInteger();
    final Proposals proposals;
    int drained;

    Queue(GroupOptions options) {
      proposals =
          new Proposals(
              options,
              check(options),
              () -> 0,
              Runnable::run,
              new ResultCounter(NodeObserver.NONE),
              wakes::incrementAndGet,
              Labels.NONE);
    }

    void propose() {
      proposals.propose(
          VALUE,
          ProposeOptions.DEFAULT,
          result -> {
            if (result.status() == Status.OVERLOADED) {
              refused.incrementAndGet();
            }
          });
    }

    void drainIfWoken() {
      if (wakes.getAndSet(0) > 0) {
        drained += proposals.drain().size();
      }
    }
  }

  private static final GroupOptions ROOMY = options(1_000, 1 << 20);
  private static final GroupOptions ONE_PLACE = options(1, 1 << 20);

  /** A proposal that arrives while the loop takes others is taken, too, or wakes the loop again. */
  @JCStressTest
  @Outcome(id = "2", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN, desc = "a proposal is in the queue, and the loop is not woken")
  @State
  public static class NoProposalIsMissed extends Queue {
    public NoProposalIsMissed() {
      super(ROOMY);
    }

    @Actor
    public void oneUser() {
      propose();
    }

    @Actor
    public void otherUser() {
      propose();
    }

    @Actor
    public void loop() {
      drainIfWoken();
    }

    @Arbiter
    public void after(I_Result result) {
      drainIfWoken();
      result.r1 = drained;
    }
  }

  /** Of two concurrent proposals for one place, one is accepted and the other refused. */
  @JCStressTest
  @Outcome(id = "1, 1, 1", expect = ACCEPTABLE)
  @Outcome(expect = FORBIDDEN)
  @State
  public static class OnePlace extends Queue {
    public OnePlace() {
      super(ONE_PLACE);
    }

    @Actor
    public void oneUser() {
      propose();
    }

    @Actor
    public void otherUser() {
      propose();
    }

    @Arbiter
    public void after(III_Result result) {
      drainIfWoken();
      result.r1 = drained;
      result.r2 = refused.get();
      result.r3 = proposals.pending();
    }
  }

  /** An answer frees its place exactly once while another proposal arrives. */
  @JCStressTest
  @Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "answered first: the proposal is accepted")
  @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "proposed first: the proposal is refused")
  @Outcome(expect = FORBIDDEN)
  @State
  public static class AnswerAndPropose extends Queue {
    private final Caller caller;

    public AnswerAndPropose() {
      super(ONE_PLACE);
      propose();
      caller = proposals.drain().get(0).caller();
    }

    @Actor
    public void loop() {
      proposals.answer(caller, ProposeResult.of(Status.STOPPED, "for a test"));
    }

    @Actor
    public void user() {
      propose();
    }

    @Arbiter
    public void after(II_Result result) {
      for (Event.Proposal each : proposals.drain()) {
        drained += each.payload().length / VALUE.length;
      }
      result.r1 = drained;
      result.r2 = (int) (proposals.pendingBytes() / VALUE.length);
    }
  }
}
