package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.api.NodeReport.ProblemKind;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a node serves a group, and whether it is fit although it does not. Rule I8. */
public final class Readiness {
  private Readiness() {}

  /** The reasons why a node does not serve a group. The first one that applies is reported. */
  public enum Fault {
    /** The replica waits at a command, or needs a restart of the node. */
    HALTED(ProblemKind.HALTED),
    /** The replica replaces its state, and needs no operator. */
    REBUILDS(ProblemKind.HALTED),
    /** Another node holds a different chosen value, and the members have not settled that. */
    DISAGREES(ProblemKind.DISPUTED),
    WITNESS_REFUSES(ProblemKind.REFUSES),
    NO_MASTER(ProblemKind.NO_MASTER),
    NO_PROPOSER(ProblemKind.NO_MASTER),
    REFUSES(ProblemKind.REFUSES),

    NO_TIME(ProblemKind.REFUSES),
    NO_VERSIONS(ProblemKind.LAGS),
    NO_FULL_MEMBER(ProblemKind.NO_MASTER),
    /** A machine has hung for a long time, while another member executes. */
    HANGS(ProblemKind.OTHER),
    LAGS(ProblemKind.LAGS),
    /** A release with a higher version has not read the whole state yet. Rule U10. */
    CHECKS_STATE(ProblemKind.LAGS),
    /** See {@link GroupFacts#misses}. */
    MISSED(ProblemKind.REFUSES);

    public final ProblemKind kind;

    Fault(ProblemKind kind) {
      this.kind = kind;
    }
  }

  /** A time in which faults are expected. Without it, all members would be unfit at once. */
  public enum Grace {
    NONE,
    /** A command has just failed, and the peers may not have reported their failures yet. */
    FAILED_COMMAND,
    /** The group was just opened on a running node, and its first election may not have ended. */
    NEW_GROUP,
    /** No member has the first state, so only the import can help. Rule G30. */
    IMPORT
  }

  /**
   * The judgement of one replica.
   *
   * @param fault null if the node serves the group
   * @param isFit whether the node can do as much for the group as its peers can
   */
  public record Verdict(@Nullable Fault fault, boolean isFit) {}

  /**
   * Judges the replica on a node.
   *
   * @param symptoms the faults that the replica notices by itself
   */
  public static Verdict judge(GroupFacts group, int node, Set<Fault> symptoms, Grace grace) {
    boolean isMissed = group.misses(node);
    Fault fault = symptoms.stream().sorted().findFirst().orElse(isMissed ? Fault.MISSED : null);
    return new Verdict(
        fault,
        fault == null
            || isExpected(group, fault, grace)
            || (!isMissed && isShared(group, node, fault.kind)));
  }

  private static boolean isExpected(GroupFacts group, Fault fault, Grace grace) {
    boolean hearsMajority = group.members().isEmpty() || group.most(ReplicaFacts::isUp);
    return switch (grace) {
      case NONE -> false;
      case FAILED_COMMAND -> fault == Fault.HALTED || fault == Fault.REBUILDS;
      case NEW_GROUP ->
          hearsMajority && fault.kind != ProblemKind.HALTED && fault != Fault.DISAGREES;
      case IMPORT -> hearsMajority;
    };
  }

  /**
   * One broken group must not take all nodes out of service. And an orchestrator must be able to
   * roll out the release that corrects it.
   */
  private static boolean isShared(GroupFacts group, int node, ProblemKind kind) {
    return switch (kind) {
      case HALTED -> group.isBroken(node);
      case NO_MASTER -> group.isBlocked(node);
      case LAGS -> group.on(node).hasStopped() && group.isBroken(node);
      case REFUSES, DISPUTED, OTHER -> false;
    };
  }
}
