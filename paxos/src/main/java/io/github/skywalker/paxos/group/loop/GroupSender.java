package io.github.skywalker.paxos.group.loop;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.network.EncodedEnvelope;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.services.Announcer;
import io.github.skywalker.paxos.group.services.ReadExchange;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.runtime.codec.AnnouncementCodec.Announcement;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.paxos.runtime.codec.Phase2Codec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.NotInlined;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one group, and omits most {@link Message.Chosen} messages of a busy master.
 *
 * <p>If only callers on this node wait for a value, its announcement is held back for a moment. The
 * next {@link Message.Accept} usually follows at once, and replaces it because it carries at least
 * the same count. Any other message of the replica sends the announcement first, so a read on
 * another node never waits for it.
 *
 * <p>Thread: group loop.
 */
final class GroupSender implements Announcer.Holder {

  /** The other parts of the replica, as far as its messages need them. */
  interface Source {
    /** Sends chosen values on the lane for catching up. */
    void serve(int node, Message.Learned answer);
  }

  private static final int[] NO_PEERS = {};

  private final int group;
  private final Network network;
  private final Source source;
  private final Announcer announcer;
  private final ReadExchange exchange;
  private final @Nullable MessageTrace trace;

  /* The last announcement that was held back, with its receivers. Only the count changes often. */
  private Ballot heldBallot = Ballot.ZERO;
  private int[] heldFor = NO_PEERS;
  private long heldUpTo;

  /** Whether that announcement is neither sent nor replaced. */
  private boolean isHeld;

  /** Whether the announcer will call {@link #release}. */
  private boolean isListed;

  GroupSender(
      int group,
      Network network,
      Source source,
      Announcer announcer,
      ReadExchange exchange,
      @Nullable MessageTrace trace) {
    this.group = group;
    this.network = network;
    this.source = source;
    this.announcer = announcer;
    this.exchange = exchange;
    this.trace = trace;
  }

  /** Sends the messages of a step that do not wait for the log. */
  @NotInlined
  void send(Ready step) {
    if (!mayBeHeld(step)) {
      send(step.sends);
      return;
    }
    releaseBefore(step.sends);
    hold(step.sends);
  }

  private void hold(List<Ready.Send> sends) {
    Message.Chosen chosen = (Message.Chosen) sends.get(0).message();
    if (sends.size() != heldFor.length || !replace(sends)) {
      heldBallot = chosen.ballot();
      heldFor = sends.stream().mapToInt(Ready.Send::to).toArray();
    }
    heldUpTo = chosen.upTo();
    isHeld = true;
    if (!isListed) {
      isListed = true;
      announcer.add(this);
    }
  }

  /** Sends messages at once. */
  void send(List<Ready.Send> sends) {
    if (!sends.isEmpty()) {
      releaseBefore(sends);
      transmit(sends);
    }
  }

  /** Returns whether a step only announces values whose callers are all on this node. */
  private static boolean mayBeHeld(Ready step) {
    if (step.sends.isEmpty() || step.outcomes.isEmpty()) {
      return false;
    }
    for (int i = 0; i < step.sends.size(); i++) {
      if (!(step.sends.get(i).message() instanceof Message.Chosen chosen)
          || !chosen.equals(step.sends.get(0).message())) {
        return false;
      }
    }
    for (int i = 0; i < step.outcomes.size(); i++) {
      if (!(step.outcomes.get(i) instanceof Outcome.Decided decided)
          || !decided.callers().coversAllEntries()) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void release(ObjIntConsumer<Announcement> out) {
    isListed = false;
    if (isHeld) {
      isHeld = false;
      Announcement announcement = new Announcement(group, new Message.Chosen(heldBallot, heldUpTo));
      if (trace != null) {
        trace.sent(heldSends());
      }
      for (int peer : heldFor) {
        out.accept(announcement, peer);
      }
    }
  }

  private List<Ready.Send> heldSends() {
    Message chosen = new Message.Chosen(heldBallot, heldUpTo);
    return Arrays.stream(heldFor).mapToObj(peer -> new Ready.Send(peer, chosen)).toList();
  }

  /** Sends the held announcement, unless the next messages replace it for all its receivers. */
  private void releaseBefore(List<Ready.Send> next) {
    if (isHeld) {
      isHeld = false;
      if (next.size() < heldFor.length || !replace(next)) {
        transmit(heldSends());
      }
    }
  }

  /** A later Accept or Chosen of the same ballot carries at least the same count. */
  private boolean replace(List<Ready.Send> next) {
    for (int i = 0; i < heldFor.length; i++) {
      Message later = next.get(i).message();
      boolean hasCount =
          (later instanceof Message.Accept accept && accept.ballot().equals(heldBallot))
              || (later instanceof Message.Chosen chosen && chosen.ballot().equals(heldBallot));
      if (next.get(i).to() != heldFor[i] || !hasCount) {
        return false;
      }
    }
    return true;
  }

  /** Passes messages to the network; one that goes to several nodes in a row is encoded once. */
  @NotInlined
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void transmit(List<Ready.Send> sends) {
    if (trace != null) {
      trace.sent(sends);
    }
    Message written = null;
    EncodedEnvelope encoded = null;
    Envelope envelope = Envelope.getDefaultInstance();
    for (int i = 0; i < sends.size(); i++) {
      Ready.Send send = sends.get(i);
      Message message = send.message();
      if (message instanceof Message.Learned answer && !answer.outvotes()) {
        source.serve(send.to(), answer);
        continue;
      }
      if (ReadExchange.takes(message)) {
        exchange.add(send.to(), group, message);
        continue;
      }
      if (message != written) {
        encoded = Phase2Codec.write(group, message);
        if (encoded == null) {
          envelope = MessageCodec.write(group, message);
        }
        written = message;
      }
      if (encoded != null) {
        network.sendEncoded(send.to(), encoded, message instanceof Message.Accepted);
      } else if (message instanceof Message.Urgent) {
        network.sendFirst(send.to(), envelope);
      } else {
        boolean isBulk = message instanceof Message.Learned;
        Network.Lane lane = isBulk ? Network.Lane.BULK : Network.Lane.PROMPT;
        network.send(send.to(), lane, envelope);
      }
    }
  }
}
