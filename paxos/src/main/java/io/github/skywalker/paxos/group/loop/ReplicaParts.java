package io.github.skywalker.paxos.group.loop;

import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.log.CatchUpServer;
import io.github.skywalker.paxos.group.log.ReplicaLog;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.reads.GroupReads;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.group.survey.Comparisons;
import io.github.skywalker.paxos.group.survey.ReplicaSurvey;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.GroupContext;
import org.jspecify.annotations.Nullable;

/**
 * The lower parts of a replica, from which the upper ones are built. None of them knows an upper
 * part. They reach the core only through events.
 *
 * @param checkpointing null if the node keeps its data in memory only
 * @param announce tells the peers, with the next heartbeat, the state of the replica
 * @param advance tells them only its progress
 */
public record ReplicaParts(
    GroupContext context,
    NodeServices services,
    ReplicaStatus status,
    LifeLoop life,
    ReplicaLog log,
    NewMachines newMachines,
    Proposals proposals,
    Applier applier,
    GroupReads reads,
    ReplicaSurvey survey,
    Comparisons comparisons,
    @Nullable GroupCheckpointing checkpointing,
    Runnable announce,
    Runnable advance)
    implements GroupSender.Source {

  public int id() {
    return context.options().id();
  }

  public GroupView view() {
    return status.view();
  }

  public MemberRoles roles() {
    return status.roles();
  }

  /** Returns the replica on a node, as heartbeats have reported it. */
  public ReplicaFacts factsOf(int node) {
    return services.peers().facts().find(node, id());
  }

  /** The last instance that is deleted from the log. */
  public long cleanedUpTo() {
    return services.resources().storage().log().cleanedUpTo(id());
  }

  /** The last instance that cannot be read from the log. */
  public long logBeginsAfter() {
    return Math.max(status.coveredUpTo(), cleanedUpTo());
  }

  public boolean isWitness() {
    return context.isWitness();
  }

  public @Nullable CheckpointScheduler checkpoints() {
    return checkpointing == null ? null : checkpointing.checkpoints();
  }

  CatchUpServer.Source source() {
    return new CatchUpServer.Source(
        id(),
        isWitness(),
        status,
        life,
        applier,
        survey::unlessLogIsKept,
        checkpointing,
        services.peers().grants());
  }

  @Override
  public void serve(int node, Message.Learned answer) {
    services.peers().catchUp().serve(source(), node, answer);
  }

  /** The instance up to which all chosen values can be read from the log. Thread: group loop. */
  public long readableUpTo() {
    return log.readableUpTo(view().chosenUpTo());
  }
}
