package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.MachineFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/**
 * The wait of a replica at a command that has thrown. The surveys show whether another replica has
 * executed the command. Rules K1, K2.
 */
final class CommandWait {

  /** The time that running replicas get to reach the command, before the wait is reported. */
  private static final long PATIENCE_NANOS = 3_000_000_000L;

  private MachineFailure failure;
  private final long since;
  private final Setup setup;
  private String reason;
  private boolean provesDamage;

  /** The beginning of the advice if the failure shows a shortage; otherwise empty. */
  private String shortageAdvice;

  /** The first node that has reported that it has executed the instance; 0 if none has. */
  private int executor;

  /** The {@code chosenUpTo} of that node in that report. */
  private long chosenByExecutor;

  /** A node of the last survey that has executed the instance, and can be named; 0 for none. */
  private int source;

  private boolean isConfirmed;
  private boolean failsOnMajority;

  /** Whether an automatic skip may end the wait soon, so that nobody is told of it. Rule K8. */
  private boolean expectsSkip;

  CommandWait(MachineFailure failure, boolean provesDamage, Situation now, Setup setup) {
    this.setup = setup;
    this.since = now.nanos();
    this.expectsSkip = failure.first() != null;
    failed(failure, provesDamage);
  }

  /** Notes the first failure, or that of an attempt at the same instance. */
  void failed(MachineFailure thrown, boolean isProof) {
    failure = thrown;
    provesDamage = isProof;
    shortageAdvice =
        thrown
            .lackedResource()
            .map(lack -> ". If this process lacks " + lack + ", correct only this node. Otherwise,")
            .orElse("");
    reason =
        thrown.describe(setup.labels())
            + localAdvice()
            + " all nodes execute the same value, so the group probably halts on each of them"
            + (setup.hasDisk() ? remedy() : "");
  }

  /** Begins the advice. A command can imitate any exception, so a local cause is never certain. */
  private String localAdvice() {
    if (!shortageAdvice.isEmpty()) {
      return shortageAdvice;
    }
    Throwable thrown = failure.thrown();
    return provesDamage || thrown instanceof IOException || thrown instanceof UncheckedIOException
        ? ". If a file or the disk of this node is the cause, repair only this node. Otherwise,"
        : ";";
  }

  private String remedy() {
    String skip = ", or skip the command: see \"skywalker failed-command " + groupArgument() + '"';
    return ". Deploy a corrected machine" + (failure.commands().isEmpty() ? "" : skip);
  }

  private String groupArgument() {
    return setup.labels().asArgument(failure.group());
  }

  MachineFailure failure() {
    return failure;
  }

  String reason() {
    if (executor == 0) {
      return reason;
    } else if (source == 0) {
      return describeDifference()
          + ", but no replica with such a state runs now. Deploy a corrected machine";
    }
    return describeDifference()
        + (shortageAdvice.isEmpty() ? ". Either" : shortageAdvice + " either")
        + " state may be the wrong one. Remove the cause; only if that node is right,"
        + " take its state with \"skywalker resolve-dispute "
        + "%s %s\"".formatted(groupArgument(), setup.labels().ofNode(source));
  }

  /** Whether the other replicas have had their chance to execute the command, and none has. */
  boolean isConfirmed() {
    return isConfirmed;
  }

  boolean expectsSkip() {
    return expectsSkip;
  }

  boolean failsOnMajority() {
    return failsOnMajority;
  }

  void surveyed(Survey survey, Situation now) {
    int self = setup.node();
    long instance = failure.instance();
    List<Integer> executors = survey.nodes(answer -> answer.hasExecuted(instance));
    if (executor == 0 && !executors.isEmpty()) {
      executor = executors.get(0);
      chosenByExecutor = Objects.requireNonNull(survey.answers().get(executor)).chosenUpTo();
    }
    List<Integer> running = survey.nodes(answer -> answer.runs() && answer.hasExecuted(instance));
    source = running.isEmpty() ? 0 : running.getFirst();
    boolean isRecent = now.nanos() - since < PATIENCE_NANOS;
    boolean mayStillExecute = isRecent && !survey.nodes(Survey.Answer::serves).isEmpty();
    expectsSkip &=
        executor == 0
            && isRecent
            && survey.heard(self, now.fullMembers()) == now.fullMembers().size();
    isConfirmed = executor == 0 && !mayStillExecute && !expectsSkip;
    boolean isMajorityWithWitnesses =
        now.neededFullMembers() > 0
            && survey.failures(instance, self, now.fullMembers()) >= now.neededFullMembers();
    failsOnMajority =
        isConfirmed
            && (isMajorityWithWitnesses
                || survey.hasMajorityFailed(instance, self, now.fullMembers()));
  }

  /**
   * Returns whether another replica has executed the command. The other node may have loaded a
   * checkpoint in which the command is skipped, so this replica first learns all values of that
   * node.
   */
  boolean isExecutedElsewhere(Situation now) {
    return executor != 0 && now.chosenUpTo() >= chosenByExecutor;
  }

  /** Returns whether the machine has proof that its files are damaged. Rule H2. */
  boolean provesDamage() {
    return provesDamage;
  }

  String describeDifference() {
    String node = setup.labels().ofNode(source == 0 ? executor : source);
    return failure.describe(setup.labels()) + "; node " + node + " has executed this instance";
  }
}
