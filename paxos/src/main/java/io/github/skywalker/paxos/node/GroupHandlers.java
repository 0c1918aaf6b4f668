package io.github.skywalker.paxos.node;

import com.google.common.util.concurrent.Runnables;
import io.github.skywalker.api.Member;
import io.github.skywalker.paxos.controllers.disk.WitnessLog;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.services.PeerEvents;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.runtime.Mailbox;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.AnnouncementCodec;
import io.github.skywalker.paxos.runtime.codec.ConfirmationCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.paxos.runtime.codec.Phase2Codec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Envelope.MessageCase;
import io.github.skywalker.proto.StateDigests;
import io.github.skywalker.util.NotInlined;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The table of the messages that concern groups. They are passed on after {@link #open}.
 *
 * <p>Thread: any.
 */
final class GroupHandlers {

  /** The messages between replicas have the field numbers below this one. */
  private static final int FIRST_OF_NODES = 40;

  private interface GroupHandler {
    void received(Group group, int node, Envelope message) throws MalformedMessageException;
  }

  private final NodeResources resources;
  private final NodePeers peers;
  private final Map<Integer, Group> groups;
  private final HeartbeatLoop heartbeats;
  private final WitnessLog witnessLog;
  private final HeldHandlers held;
  private final PeerEvents events;
  private final EarlyMessages early;
  private final long maxBytes;

  GroupHandlers(
      NodeResources resources,
      NodePeers peers,
      Map<Integer, Group> groups,
      HeartbeatLoop heartbeats,
      WitnessLog witnessLog,
      PeerEvents events) {
    this.events = events;
    this.early = new EarlyMessages(resources.clock(), resources.options().lease().toNanos());
    this.witnessLog = witnessLog;
    this.resources = resources;
    this.peers = peers;
    this.groups = groups;
    this.heartbeats = heartbeats;
    this.maxBytes = resources.options().maxIncomingBytes();
    this.held = new HeldHandlers(peers.router, resources.observer(), maxBytes);
    CheckpointTransfers transfers =
        new CheckpointTransfers(
            resources, peers.sending, peers.shortages.disks(), peers.outrunCopies);

    held.handle(heartbeats::receivedHeartbeat, MessageCase.HEARTBEAT);
    held.handle(heartbeats::receivedGrant, MessageCase.GRANT);
    held.handle(this::announced, MessageCase.ANNOUNCEMENTS);
    held.handle(this::exchanged, MessageCase.CONFIRMATIONS);
    handle(this::toReplica, ofReplicas());
    handle(
        (group, node, message) -> transfers.received(group, node, message),
        MessageCase.CHECKPOINT_OFFER,
        MessageCase.PIECE_WANTED,
        MessageCase.PIECE,
        MessageCase.CHECKPOINT_GONE,
        MessageCase.CHECKPOINT_WANTED);
    handle(this::toDirectory, MessageCase.CLUSTER_WANTED, MessageCase.CLUSTER_NEWS);
    handle(this::toComparison, MessageCase.STATE_DIGESTS);
    handle(this::toSurvey, MessageCase.MACHINES_ASKED, MessageCase.MACHINES_TOLD);
  }

  private static MessageCase[] ofReplicas() {
    return Stream.of(MessageCase.values())
        .filter(kind -> kind.getNumber() > 0 && kind.getNumber() < FIRST_OF_NODES)
        .toArray(MessageCase[]::new);
  }

  private void handle(GroupHandler handler, MessageCase... kinds) {
    held.handle(
        (node, boot, message) -> {
          Group group = groups.get(message.getGroup());
          if (group == null) {
            if (resources.options().managed().isEmpty() || !early.keep(node, message)) {
              refuse(node, "group " + message.getGroup() + " is not open on this node");
            }
          } else if (group.heartbeats().isStranger(node)) {
            // Other founders mean another group with another log. Rule M8.
            refuse(node, "its group " + group.id() + " has other founding members");
          } else {
            handler.received(group, node, message);
          }
        },
        kinds);
  }

  /** Passes on the connections and messages so far, and all later ones. */
  void open() {
    peers.router.listen(this::connected, this::disconnected);
    held.release();
    peers.router.handleEncoded(this::receivedEncoded);
  }

  /** Passes a replica the messages of its first election that have arrived before it was open. */
  void started(Group group) {
    for (EarlyMessages.Kept kept : early.take(group.id())) {
      try {
        toReplica(group, kept.from(), kept.message());
      } catch (MalformedMessageException malformed) {
        refuse(kept.from(), String.valueOf(malformed.getMessage()));
      }
    }
  }

  private void connected(Member peer) {
    int node = peer.nodeId();
    peers.directory.connected(peer);
    heartbeats.connected(node);
    events.connected(node);
  }

  private void disconnected(int node) {
    peers.directory.disconnected(node);
    heartbeats.disconnected(node);
  }

  private boolean receivedEncoded(int node, byte[] bytes, int offset, int length) {
    Phase2Codec.Decoded decoded = Phase2Codec.read(bytes, offset, length);
    if (decoded == null) {
      return false;
    }
    Group group = groups.get(decoded.group());
    if (group == null || group.heartbeats().isStranger(node)) {
      return false;
    }
    step(group, node, decoded.message(), Mailbox.cost(length), Runnables.doNothing());
    return true;
  }

  private void announced(int node, int boot, Envelope message) throws MalformedMessageException {
    for (var each : AnnouncementCodec.read(node, message.getAnnouncements())) {
      stepIfOpen(each.group(), node, each.chosen());
    }
  }

  /** Each replica answers only for itself. Rule R8. */
  private void exchanged(int node, int boot, Envelope message) throws MalformedMessageException {
    for (var each : ConfirmationCodec.read(message.getConfirmations())) {
      stepIfOpen(each.group(), node, each.message());
    }
  }

  private void stepIfOpen(int id, int node, Message message) {
    Group group = groups.get(id);
    if (group != null && !group.heartbeats().isStranger(node)) {
      step(group, node, message, Mailbox.cost(0), Runnables.doNothing());
    }
  }

  private void toReplica(Group group, int node, Envelope message) throws MalformedMessageException {
    Message read = MessageCodec.read(message);
    Runnable news = group.survey().newsIn(message);
    if (read != null) {
      step(group, node, read, Mailbox.cost(message), news == null ? Runnables.doNothing() : news);
    }
  }

  private void toSurvey(Group group, int node, Envelope message) throws MalformedMessageException {
    if (dropsRepairForLog(group, node)) {
      return;
    }
    Mailbox mailbox = resources.loops().mailboxOf(group.id());
    group
        .survey()
        .received(node, message, task -> mailbox.offer(node, Mailbox.cost(message), task));
  }

  /**
   * Passes a message to the replica.
   *
   * @param first runs on the group loop just before the step, unless the message is dropped
   */
  @NotInlined
  private void step(Group group, int node, Message message, long cost, Runnable first) {
    if (dropsForLog(node) || dropsForSpace(group, node, message)) {
      return;
    }
    Event event = new Event.Received(node, message);
    Mailbox mailbox = resources.loops().mailboxOf(group.id());
    Runnable step =
        () -> {
          first.run();
          group.groupLoop().step(event);
        };
    if (message instanceof Message.Urgent) {
      mailbox.offerFirst(node, cost, step);
    } else {
      mailbox.offer(node, cost, step);
    }
  }

  /**
   * A survey can make the replica write. But it also precedes the deletion of a state that has
   * filled the disk. Rules Q3, H5.
   */
  private boolean dropsRepairForLog(Group group, int node) {
    boolean mayFreeSpace =
        resources.writer().lackOfSpace() != null && group.applier().machines().storeOwnState();
    return !mayFreeSpace && dropsForLog(node);
  }

  /** Refuses a message that may cause a write if too many bytes wait for the log. Rule Q3. */
  private boolean dropsForLog(int node) {
    boolean isFull = resources.writer().waitingBytes() > maxBytes;
    if (isFull) {
      refuse(node, "more than " + maxBytes + " bytes wait for the log");
    }
    return isFull;
  }

  /**
   * Refuses values for machines with their own files while the log lacks space. The machines do not
   * wait for a log that has stalled, so they would fill the disk (Rule C16). A witness refuses
   * values while its log exceeds its limit (Rule W3).
   */
  private boolean dropsForSpace(Group group, int node, Message message) {
    boolean stateLacksSpace =
        resources.writer().lackOfSpace() != null
            && resources.storage().log().keepsFree()
            && group.applier().machines().storeOwnState();
    boolean drops =
        (stateLacksSpace || (witnessLog.isOverfull() && group.isWitness()))
            && (message instanceof Message.Accept
                || message instanceof Message.Learned
                || message instanceof Message.Forward);
    if (drops) {
      refuse(node, "the disk has no space for further values");
    }
    return drops;
  }

  private void toDirectory(Group group, int node, Envelope message)
      throws MalformedMessageException {
    peers.directory.received(group.readOnly(), node, message);
  }

  /** Digests can begin a dispute, and so cause writes. Rule Q3. */
  private void toComparison(Group group, int node, Envelope message) {
    if (dropsForLog(node)) {
      return;
    }
    StateDigests digests = message.getStateDigests();
    if (digests.getWanted() > 0) {
      group.comparisons().asked(digests.getWanted(), digests.getIsUrgent());
    } else if (!group.isWitness()) {
      peers.comparison.received(
          group.id(), node, digests, Set.copyOf(group.status().roles().full()));
      group.comparisons().resume(); // Frees the digests later.
    }
  }

  private void refuse(int node, String why) {
    resources.observer().refused("node " + node, why);
  }
}
