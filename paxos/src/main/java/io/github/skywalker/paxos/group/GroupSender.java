package io.github.skywalker.paxos.group;

import io.github.skywalker.network.EncodedEnvelope;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.codec.MessageCodec;
import io.github.skywalker.paxos.codec.Phase2Codec;
import io.github.skywalker.paxos.core.Message;
import io.github.skywalker.paxos.core.Outcome;
import io.github.skywalker.paxos.core.Ready;
import io.github.skywalker.paxos.life.Decision;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import java.util.Collections;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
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
final class GroupSender {

  /**
   * The longest delay of an announcement. Timers fire at multiples of this time, so that all groups
   * share one wake-up.
   */
  static final long MAX_HOLD_NANOS = 5_000_000;

  private final int group;
  private final Network network;
  private final ObjIntConsumer<Message.Learned> catchUp;
  private final Supplier<Decision> decision;
  private final RunLoop loop;
  private final Clock clock;
  private final @Nullable MessageTrace trace;

  /** One announcement to each other member; empty if none is held back. */
  private List<Ready.Send> held = Collections.emptyList();

  private boolean hasTimer;

  GroupSender(
      int group,
      Network network,
      ObjIntConsumer<Message.Learned> catchUp,
      Supplier<Decision> decision,
      RunLoop loop,
      Clock clock,
      @Nullable MessageTrace trace) {
    this.group = group;
    this.network = network;
    this.catchUp = catchUp;
    this.decision = decision;
    this.loop = loop;
    this.clock = clock;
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
    held = step.sends;
    if (!hasTimer) {
      hasTimer = true;
      long now = clock.nanos();
      loop.at(now + MAX_HOLD_NANOS - Math.floorMod(now, MAX_HOLD_NANOS), this::timerFired);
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
    for (Ready.Send send : step.sends) {
      if (!(send.message() instanceof Message.Chosen)) {
        return false;
      }
    }
    for (Outcome outcome : step.outcomes) {
      if (!(outcome instanceof Outcome.Decided decided) || !decided.callers().coversAllEntries()) {
        return false;
      }
    }
    return true;
  }

  private void timerFired() {
    hasTimer = false;
    releaseBefore(Collections.emptyList());
  }

  /** Sends the held announcements, unless the next messages replace all of them. */
  private void releaseBefore(List<Ready.Send> next) {
    List<Ready.Send> announcements = held;
    held = Collections.emptyList();
    for (int i = 0; i < announcements.size(); i++) {
      if (i >= next.size() || !replaces(next.get(i), announcements.get(i))) {
        transmit(announcements);
        return;
      }
    }
  }

  /**
   * Returns whether a later message makes an announcement unnecessary. A later message of the same
   * ballot carries at least the same count.
   */
  private static boolean replaces(Ready.Send later, Ready.Send earlier) {
    var ballot = ((Message.Chosen) earlier.message()).ballot();
    return later.to() == earlier.to()
        && ((later.message() instanceof Message.Accept accept && accept.ballot().equals(ballot))
            || (later.message() instanceof Message.Chosen chosen
                && chosen.ballot().equals(ballot)));
  }

  /** The receiver learns of the last decision before it acts on the message. Rule H10. */
  private Envelope withDecision(Envelope message) {
    Decision last = decision.get();
    return last.round() == 0
        ? message
        : message.toBuilder().setDecision(DisputeCodec.write(last)).build();
  }

  /** Passes messages to the network; one that goes to several nodes in a row is encoded once. */
  @NotInlined
  private void transmit(List<Ready.Send> sends) {
    if (trace != null) {
      trace.sent(sends);
    }
    Message written = null;
    EncodedEnvelope encoded = null;
    Envelope envelope = Envelope.getDefaultInstance();
    for (Ready.Send send : sends) {
      Message message = send.message();
      if (message instanceof Message.Learned answer && !answer.outvotes()) {
        catchUp.accept(answer, send.to());
        continue;
      }
      if (message != written) {
        encoded = Phase2Codec.write(group, message);
        if (encoded == null) {
          envelope = withDecision(MessageCodec.write(group, message));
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
