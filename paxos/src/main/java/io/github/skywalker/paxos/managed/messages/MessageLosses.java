package io.github.skywalker.paxos.managed.messages;

import static com.google.common.collect.Range.openClosed;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.github.skywalker.api.LostMessages.Range;
import io.github.skywalker.api.LostMessages.Side;
import io.github.skywalker.machine.feed.MessageResults;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.WaitingMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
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

  private record Stream(int sender, String target) {}

  private final Tables own;
  private final Set<Integer> ids;
  private final Map<String, SentMessages> sent = new HashMap<>();
  private final Map<Integer, Long> executed = new HashMap<>();
  private final List<Range> lost = new ArrayList<>();

  /** The numbers of the messages that have got or will get {@code REPLY_LOST}. */
  private final Map<Stream, RangeSet<Long>> unverified = new LinkedHashMap<>();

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
    for (SentMessages sent : recovered.messages.getSentList()) {
      for (MessageRange range : sent.getUnverifiedList()) {
        losses.noteUnverified(sent, range.getSender(), range.getAfter(), range.getUpTo());
      }
    }
    partners.forEach(losses::compare);
    losses.unverified.forEach(losses::addUnverified);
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
        compareWaiting(partner.row, theirs);
      }
    }
  }

  /** Finds the waiting messages whose numbers the target has executed, and that get no result. */
  private void compareWaiting(CatalogGroup target, ReceivedMessages theirs) {
    SentMessages messages = sentTo(target);
    MessageRange range = theirs.getExecuted();
    long forgotten = range.getUpTo() - theirs.getResultsCount();
    long number = messages.getAnswered();
    for (WaitingMessage message : messages.getWaitingList()) {
      number++;
      if (number <= range.getUpTo()
          && Lineage.senderAt(own.row, message.getInstance()) == range.getSender()
          && (number <= forgotten
              || !MessageResults.isFor(
                  message.getChecksum(), theirs.getResults((int) (number - forgotten - 1))))) {
        noteUnverified(messages, range.getSender(), number - 1, number);
      }
    }
  }

  private void noteUnverified(SentMessages messages, int sender, long after, long upTo) {
    unverified
        .computeIfAbsent(new Stream(sender, messages.getTarget()), none -> TreeRangeSet.create())
        .add(openClosed(after, upTo));
  }

  private void addUnverified(Stream stream, RangeSet<Long> numbers) {
    for (var range : numbers.asRanges()) {
      lost.add(
          new Range(
              own.row.getName(),
              stream.sender,
              stream.target,
              range.lowerEndpoint() + 1,
              range.upperEndpoint(),
              Side.REPLY));
    }
  }

  /** Returns the messages to a target; none if its name is bound to another group. */
  private SentMessages sentTo(CatalogGroup target) {
    SentMessages messages = sent.get(target.getName());
    return messages == null
            || (messages.hasBound() && !Lineage.ids(target).contains(messages.getBound()))
        ? SentMessages.getDefaultInstance()
        : messages;
  }

  /** Returns the last number of the messages to a target that the group has kept of a former id. */
  private long lastKept(CatalogGroup target, int former) {
    SentMessages messages = sentTo(target);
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
