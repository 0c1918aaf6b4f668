package io.github.skywalker.paxos.protocol.life;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether a node serves a group, and whether it is fit although it does not. Rule I8. */
public final class Readiness {
  private Readiness() {}

  /** The kinds of faults. */
  public enum Kind {
    /** The replica waits at a command, or needs a restart of the node. */
    STUCK,
    /** The replica replaces its state, and needs no operator. */
    REBUILDS,
    /** The group has no master, or this node is not connected to it. */
    NO_MASTER,
    /** The group has a master, but this node refuses proposals, for example on a full disk. */
    REFUSES,
    /** The machines of this node lag behind the group. */
    LAGS,
    /** Another node holds a different chosen value, and the members have not settled that. */
    DISAGREES
  }

  /** The reasons why a node does not serve a group. The first one that applies is reported. */
  public enum Fault {
    HALTED(Kind.STUCK),
    REBUILDS(Kind.REBUILDS),
    DISAGREES(Kind.DISAGREES),
    WITNESS_REFUSES(Kind.REFUSES),
    NO_MASTER(Kind.NO_MASTER),
    NO_PROPOSER(Kind.NO_MASTER),
    REFUSES(Kind.REFUSES),
    NO_FORMAT(Kind.REFUSES),
    NO_TIME(Kind.REFUSES),
    NO_VERSIONS(Kind.LAGS),
    NO_FULL_MEMBER(Kind.NO_MASTER),
    LAGS(Kind.LAGS),
    /** See {@link GroupFacts#misses}. */
    MISSED(Kind.REFUSES);

    public final Kind kind;

    Fault(Kind kind) {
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
            || isExpected(group, fault.kind, grace)
            || (!isMissed && isShared(group, node, fault.kind)));
  }

  private static boolean isExpected(GroupFacts group, Kind kind, Grace grace) {
    boolean hearsMajority = group.members().isEmpty() || group.most(ReplicaFacts::isUp);
    return switch (grace) {
      case NONE -> false;
      case FAILED_COMMAND -> kind == Kind.STUCK;
      case NEW_GROUP ->
          hearsMajority && (kind == Kind.NO_MASTER || kind == Kind.REFUSES || kind == Kind.LAGS);
      case IMPORT -> hearsMajority;
    };
  }

  /**
   * One broken group must not take all nodes out of service. And an orchestrator must be able to
   * roll out the release that corrects it.
   */
  private static boolean isShared(GroupFacts group, int node, Kind kind) {
    return switch (kind) {
      case STUCK, REBUILDS -> group.isBroken(node);
      case NO_MASTER -> group.isBlocked(node);
      case LAGS -> group.on(node).hasStopped() && group.isBroken(node);
      case REFUSES, DISAGREES -> false;
    };
  }
}
