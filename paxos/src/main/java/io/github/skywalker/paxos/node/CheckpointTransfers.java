package io.github.skywalker.paxos.node;

import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointFetcher;
import io.github.skywalker.paxos.group.checkpoint.CheckpointSender;
import io.github.skywalker.paxos.group.checkpoint.CheckpointSpace;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.PacedQueue;
import io.github.skywalker.proto.CheckpointOffer;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.PieceWanted;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the messages of checkpoint transfers to the sender or the fetcher of their group. It
 * bounds the number of messages that wait, and of checkpoints that are received at the same time.
 *
 * <p>Thread: the loop for slow tasks, unless a method says otherwise.
 */
final class CheckpointTransfers {

  /** The number of messages that may wait. Others are dropped, and the receiver asks again. */
  private static final int MAX_WAITING = 1024;

  /** The size of the pieces that may wait. */
  private static final int MAX_WAITING_BYTES = 64 << 20;

  /** The number of checkpoints of which pieces are requested at the same time. */
  private static final int MAX_FETCHING = 4;

  /** A checkpoint is worth renewing if its machines have deleted this part of its files. */
  private static final int OBSOLETE_PART = 4;

  private final NodeResources resources;
  private final OutrunCopies outrun;
  private final PacedQueue receiving;
  private final FullDisks disks;

  /** Runs the tasks that send pieces, within the limit of bytes per second. */
  private final PacedQueue pace;

  /** The fetchers that have had an offer, and may still be active. */
  private final Map<Group, CheckpointFetcher> fetchers = new LinkedHashMap<>();

  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong waitingBytes = new AtomicLong();

  /** The requests that are not answered yet, so that a repeated request is answered only once. */
  private final Set<PieceRequest> requests = ConcurrentHashMap.newKeySet();

  private record PieceRequest(int group, int node, PieceWanted wanted) {}

  private record Offer(int node, CheckpointOffer offer) {}

  /** An offer for each group that waits for the end of another transfer, oldest first. */
  private final Map<Group, Offer> postponed = new LinkedHashMap<>();

  /**
   * The node that has sent the last piece. Its offers are preferred: its window is open already.
   */
  private int lastSender;

  CheckpointTransfers(
      NodeResources resources, PacedQueue pace, FullDisks disks, OutrunCopies outrun) {
    Loops loops = resources.loops();
    this.resources = resources;
    this.outrun = outrun;
    this.receiving = new PacedQueue(loops.slowTasks(), resources.clock(), loops.work());
    this.disks = disks;
    this.pace = pace;
  }

  /** Receives a message from another node. Thread: any. */
  void received(Group group, int from, Envelope message) {
    GroupCheckpointing checkpointing = group.checkpointing();
    if (checkpointing == null) {
      return;
    }
    if (waiting.incrementAndGet() > MAX_WAITING || waitingBytes.get() > MAX_WAITING_BYTES) {
      waiting.decrementAndGet();
      return;
    }
    if (message.hasPieceWanted()) {
      PieceRequest request = new PieceRequest(group.id(), from, message.getPieceWanted());
      if (!requests.add(request)) {
        waiting.decrementAndGet();
        return;
      }
      pace.execute(
          BackgroundJob.TRANSFER,
          () -> {
            waiting.decrementAndGet();
            requests.remove(request);
            answer(group, checkpointing, from, request.wanted);
          });
    } else {
      int bytes = message.getPiece().getData().size();
      waitingBytes.addAndGet(bytes);
      receiving.execute(
          BackgroundJob.TRANSFER,
          () -> {
            waiting.decrementAndGet();
            waitingBytes.addAndGet(-bytes);
            pass(group, checkpointing.fetching(), from, message);
          });
    }
  }

  /**
   * Sends a piece. A node without room for the files asks for their lists again and again, and
   * waits for a smaller checkpoint. Rule C19.
   */
  private void answer(Group group, GroupCheckpointing parts, int from, PieceWanted wanted) {
    boolean mayLackRoom =
        wanted.getFile() <= CheckpointSender.LAST_LIST
            && disks.spaceOf(from) != FullDisks.Space.AMPLE;
    long bytes = parts.sending().wanted(from, wanted, mayLackRoom);
    pace.sent(bytes);
    if (bytes > 0
        && resources.storage().log().cleanedUpTo(group.id()) > wanted.getName().getInstance()) {
      outrun.sent(group.id(), from, bytes, group.view().chosenUpTo());
    }
    CheckpointSpace space = parts.checkpoints().space();
    if (mayLackRoom && space.linkedBytes() > 0) {
      resources.machineShare().wantDeletedSpace();
      if (space.obsoleteBytes() > space.linkedBytes() / OBSOLETE_PART) {
        resources.loops().ofGroup(group.id()).execute(parts.checkpoints()::renew);
      }
    }
  }

  private void pass(Group group, CheckpointFetcher fetching, int from, Envelope message) {
    boolean wasActive = fetching.isActive();
    if (message.hasPiece()) {
      lastSender = from;
      fetching.arrived(from, message.getPiece());
    } else if (message.hasCheckpointGone()) {
      fetching.gone(from, message.getCheckpointGone().getName());
    } else if (message.hasCheckpointWanted()) {
      offerCheckpoint(group, from, message.getCheckpointWanted().getInstance());
    } else if (wasActive || hasRoom()) {
      postponed.remove(group);
      offer(group, new Offer(from, message.getCheckpointOffer()));
    } else {
      postponed.merge(group, new Offer(from, message.getCheckpointOffer()), this::preferred);
    }
    if (wasActive && !fetching.isActive()) {
      beginPostponed();
    }
  }

  private Offer preferred(Offer earlier, Offer later) {
    return earlier.node == lastSender && later.node != lastSender ? earlier : later;
  }

  /** Answers the request of another node for a checkpoint. */
  private void offerCheckpoint(Group group, int node, long instance) {
    GroupCheckpointing parts = group.checkpointing();
    if (parts != null && instance > 0 && parts.offersStateTo(node)) {
      parts.sending().offer(node, instance);
      resources.loops().ofGroup(group.id()).execute(() -> parts.checkpoints().takeFrom(instance));
    }
  }

  /** Begins the next transfer now, so that the link is not idle until its group asks again. */
  private void beginPostponed() {
    while (!postponed.isEmpty() && hasRoom()) {
      Group group = postponed.keySet().iterator().next();
      Offer next = Objects.requireNonNull(postponed.remove(group));
      if (group.view().participation() != Participation.ENDED) {
        offer(group, next);
      }
    }
  }

  private void offer(Group group, Offer offer) {
    CheckpointFetcher fetching = Objects.requireNonNull(group.checkpointing()).fetching();
    fetching.offered(offer.node, offer.offer);
    fetchers.put(group, fetching);
    resources.changes().progressed(group.id());
  }

  private boolean hasRoom() {
    fetchers
        .entrySet()
        .removeIf(each -> !each.getValue().isActive() || each.getKey().life().view().hasEnded());
    return fetchers.size() < MAX_FETCHING;
  }
}
