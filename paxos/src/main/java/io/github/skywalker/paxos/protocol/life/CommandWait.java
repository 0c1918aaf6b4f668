package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.machine.MachineFailure;
import io.github.skywalker.util.Labels;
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
  private final Labels labels;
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
    this.labels = setup.labels();
    this.provesDamage = provesDamage;
    this.failure = failure;
    this.shortageAdvice = shortageAdvice(failure);
    this.since = now.nanos();
    this.expectsSkip = failure.first() != null;
    this.reason = failure.describe(labels) + advice(failure, setup.hasDisk());
  }

  private static String shortageAdvice(MachineFailure failure) {
    return failure
        .lackedResource()
        .map(lack -> ". If this process lacks " + lack + ", correct only this node. Otherwise,")
        .orElse("");
  }

  /** Begins the advice. A command can imitate any exception, so a local cause is never certain. */
  private String localAdvice(MachineFailure failure) {
    String shortage = shortageAdvice(failure);
    if (!shortage.isEmpty()) {
      return shortage;
    }
    Throwable thrown = failure.thrown();
    return provesDamage || thrown instanceof IOException || thrown instanceof UncheckedIOException
        ? ". If a file or the disk of this node is the cause, repair only this node. Otherwise,"
        : ";";
  }

  private String advice(MachineFailure failure, boolean canSkip) {
    String mend =
        localAdvice(failure)
            + " all nodes execute the same value, so the group probably halts on each of them";
    if (!canSkip) {
      return mend;
    }
    return mend
        + ". Deploy a corrected machine"
        + (failure.commands().isEmpty()
            ? ""
            : ", or skip the command: see \"skywalker failed-command "
                + labels.asArgument(failure.group())
                + '"');
  }

  /** Notes that an attempt has failed at the same instance, perhaps for another cause. */
  void failedAgain(MachineFailure next, boolean isProof) {
    provesDamage = isProof;
    failure = next;
    shortageAdvice = shortageAdvice(next);
    reason = next.describe(labels) + advice(next, true);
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
        + labels.asArgument(failure.group())
        + " "
        + labels.ofNode(source)
        + '"';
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

  void surveyed(Survey survey, int self, Situation now) {
    long instance = failure.instance();
    List<Integer> executors = survey.nodes(answer -> answer.hasExecuted(instance));
    if (executor == 0 && !executors.isEmpty()) {
      executor = executors.get(0);
      chosenByExecutor = Objects.requireNonNull(survey.answers().get(executor)).chosenUpTo();
    }
    source =
        survey.nodes(answer -> answer.runs() && answer.hasExecuted(instance)).stream()
            .findFirst()
            .orElse(0);
    boolean mayStillExecute =
        now.nanos() - since < PATIENCE_NANOS
            && !survey.nodes(answer -> answer.machines() == Survey.Machines.RUNNING).isEmpty();
    expectsSkip &=
        executor == 0
            && now.nanos() - since < PATIENCE_NANOS
            && now.fullMembers().stream()
                .allMatch(node -> node == self || survey.answers().containsKey(node));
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
    return failure.describe(labels)
        + "; node "
        + labels.ofNode(source == 0 ? executor : source)
        + " has executed this instance";
  }
}
