package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Sender;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The proposals to one managed group, and their executions on all replicas. Checks that proposals
 * are executed in order and once, and that their results are true. Rules E10, E11, E12.
 */
public final class GroupHistory {

  private static final class Proposal {
    final long number;
    final Sender sender;
    ProposeResult result;
    long instance;

    /** The number of executions up to this one; 0 if it is not executed. */
    int place;

    Proposal(long number, Sender sender) {
      this.number = number;
      this.sender = sender;
    }

    @Override
    public String toString() {
      return "proposal " + number + " of " + sender.name();
    }
  }

  private final int group;
  private final Judge judge;

  /**
   * A replica does not know the outputs that were in the stored state of its machine at a start.
   */
  private final boolean mayLoseOutputs;

  private final List<Proposal> proposals = new ArrayList<>();
  private final List<Proposal> executed = new ArrayList<>();
  private final Map<Sender, Proposal> lastExecuted = new HashMap<>();
  private final Map<Sender, Proposal> lastAnswered = new HashMap<>();

  public GroupHistory(int group, Judge judge, boolean mayLoseOutputs) {
    this.mayLoseOutputs = mayLoseOutputs;
    this.group = group;
    this.judge = judge;
  }

  /** Returns the id of the group in which the history has begun. */
  int group() {
    return group;
  }

  /** Returns the number of a new proposal. */
  public int proposed(Sender sender) {
    proposals.add(new Proposal(proposals.size(), sender));
    return proposals.size() - 1;
  }

  /** Returns the number of executions on the most advanced replica. */
  public int executions() {
    return executed.size();
  }

  /** Returns the number of executions up to an instance. */
  long executionsUpTo(long instance) {
    return executed.stream().filter(each -> each.instance <= instance).count();
  }

  /** Forgets the executions after an instance, which a restore has lost. */
  public void rewind(long instance) {
    executed.removeIf(each -> each.instance > instance);
  }

  /** Checks an execution on a replica that has executed a number of proposals before. */
  void executed(Host host, int before, long instance, long number) {
    Proposal proposal =
        number >= 0 && number < proposals.size() ? proposals.get((int) number) : null;
    if (proposal == null) {
      fail(
          "only proposed values are chosen",
          "host %d executes an unknown value at %d",
          host.id(),
          instance);
    } else if (before < executed.size()) {
      if (executed.get(before) != proposal || proposal.instance != instance) {
        fail(
            "equal states at equal instances",
            "host %d executes %s at %d, and another has executed %s",
            host.id(),
            proposal,
            instance,
            executed.get(before));
      }
    } else {
      executedFirst(proposal, instance);
    }
  }

  private void executedFirst(Proposal proposal, long instance) {
    Proposal last = lastExecuted.put(proposal.sender, proposal);
    if (proposal.place != 0) {
      fail(
          "execution without gap or repetition",
          "%s is executed at %d and %d",
          proposal,
          proposal.instance,
          instance);
    } else if (last != null && last.number > proposal.number) {
      fail("execution in the order of submission", "%s is executed after %s", proposal, last);
    } else if (proposal.result != null && proposal.result.fate() == Status.Fate.NEVER) {
      fail(
          "correct results",
          "%s was answered %s, and is executed at %d",
          proposal,
          proposal.result,
          instance);
    }
    executed.add(proposal);
    proposal.instance = instance;
    proposal.place = executed.size();
  }

  /**
   * Checks the result of a proposal.
   *
   * @param isRefusal whether it came before the call had returned, and so outside the order
   */
  public void answered(int number, ProposeResult result, boolean isRefusal) {
    Proposal proposal = proposals.get(number);
    Proposal last = isRefusal ? null : lastAnswered.put(proposal.sender, proposal);
    boolean isTrue =
        switch (result.fate()) {
          case APPLIED -> isResultOf(proposal, result);
          case NEVER -> proposal.place == 0;
          case UNKNOWN -> true;
        };
    if (proposal.result != null || !isTrue) {
      fail(
          "correct results",
          "%s gets %s; it had %s, and is execution %d, at %d",
          proposal,
          result,
          proposal.result,
          proposal.place,
          proposal.instance);
    } else if (last != null && last.number > number) {
      fail(
          "results in the order of submission",
          "%s gets %s after %s has got %s",
          proposal,
          result,
          last,
          last.result);
    }
    proposal.result = result;
  }

  /**
   * Checks the result of one attempt of a request with an id. A refusal says nothing about the
   * other attempts. Rule E8.
   */
  public void attemptAnswered(int number, ProposeResult result) {
    Proposal proposal = proposals.get(number);
    if (result.fate() == Status.Fate.APPLIED && !isResultOf(proposal, result)) {
      fail(
          "correct results",
          "%s gets %s, and is execution %d, at %d",
          proposal,
          result,
          proposal.place,
          proposal.instance);
    }
  }

  private boolean isResultOf(Proposal proposal, ProposeResult result) {
    return result.instance() == proposal.instance
        && (result.output() instanceof byte[] output
            ? ByteBuffer.wrap(output).getInt() == proposal.place
            : mayLoseOutputs && !result.isOutputKnown() && proposal.place != 0);
  }

  /** Describes a proposal of a running process that has no result; null if there is none. */
  public String unanswered() {
    return proposals.stream()
        .filter(each -> each.result == null && each.sender.isAlive())
        .findFirst()
        .map(each -> "the result of " + each + " in group " + group)
        .orElse(null);
  }

  private void fail(String invariant, String format, Object... arguments) {
    judge.fail(invariant, "group " + group + ": " + format, arguments);
  }
}
