package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.LostMessages.Range;
import io.github.skywalker.api.LostMessages.Side;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the messages that a recovered group has lost, by comparing its tables with those of its
 * partners.
 */
final class MessageLosses {
  /** A group with its messages. */
  record Tables(CatalogGroup row, MessageImage messages) {}

  private final Tables own;
  private final Set<Integer> ids;
  private final Map<String, SentMessages> sent = new HashMap<>();
  private final Map<Integer, Long> executed = new HashMap<>();
  private final List<Range> lost = new ArrayList<>();

  private MessageLosses(Tables own) {
    this.own = own;
    this.ids = Lineage.ids(own.row);
    own.messages.getSentList().forEach(each -> sent.put(each.getTarget(), each));
    own.messages.getReceivedList().stream()
        .map(ReceivedMessages::getExecuted)
        .forEach(range -> executed.put(range.getSender(), range.getUpTo()));
  }

  /**
   * Returns the losses of a group.
   *
   * @param partners must be read before the recovered group, so that it lacks only lost messages
   */
  static List<Range> of(Tables recovered, List<Tables> partners) {
    MessageLosses losses = new MessageLosses(recovered);
    for (ReceivedMessages received : recovered.messages.getReceivedList()) {
      for (MessageRange gap : received.getLostList()) {
        losses.add(received.getName(), recovered.row.getName(), gap, 0, Side.TARGET);
      }
    }
    partners.forEach(losses::compare);
    return losses.lost;
  }

  private void compare(Tables partner) {
    for (SentMessages theirs : partner.messages.getSentList()) {
      if (theirs.hasBound() && ids.contains(theirs.getBound())) {
        for (MessageRange answered : theirs.getStreamsList()) {
          add(
              partner.row.getName(),
              own.row.getName(),
              answered,
              executed.getOrDefault(answered.getSender(), 0L),
              Side.TARGET);
        }
      }
    }
    for (ReceivedMessages theirs : partner.messages.getReceivedList()) {
      MessageRange range = theirs.getExecuted();
      if (range.getSender() != own.row.getId() && ids.contains(range.getSender())) {
        add(
            own.row.getName(),
            partner.row.getName(),
            range,
            lastKept(partner.row, range.getSender()),
            Side.SENDER);
      }
    }
  }

  /** Returns the last number of the messages to a target that the group has kept of a former id. */
  private long lastKept(CatalogGroup target, int former) {
    SentMessages messages = sent.getOrDefault(target.getName(), SentMessages.getDefaultInstance());
    if (messages.hasBound() && !Lineage.ids(target).contains(messages.getBound())) {
      return 0;
    }
    for (int i = messages.getWaitingCount(); i > 0; i--) {
      if (Lineage.senderAt(own.row, messages.getWaiting(i - 1).getInstance()) == former) {
        return messages.getAnswered() + i;
      }
    }
    return messages.getStreamsList().stream()
        .filter(range -> range.getSender() == former)
        .mapToLong(MessageRange::getUpTo)
        .max()
        .orElse(0);
  }

  /** Notes the part of a range after a number. */
  private void add(String sender, String target, MessageRange range, long kept, Side side) {
    long first = Math.max(kept, range.getAfter()) + 1;
    if (first <= range.getUpTo()) {
      lost.add(new Range(sender, range.getSender(), target, first, range.getUpTo(), side));
    }
  }
}
