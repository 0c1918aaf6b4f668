package io.github.skywalker.paxos.managed.messages;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether copies of groups from different moments agree on their messages. For each pair,
 * these numbers must not fall: the results that the target has forgotten, the replies that the
 * sender has executed, the messages that the target has executed, and those that the sender has
 * sent. Rule G21.
 */
public final class MessageCut {

  /**
   * A copy that lacks the cause of something in another copy. A newer copy of the group has that
   * cause, unless a recovery has lost it.
   *
   * @param behind the group whose copy is too old or missing; may be the catalog
   * @param text names both groups and the cause, and does not depend on how far the copy is behind
   */
  public record Conflict(int behind, String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  private record Pair(int sender, int target) {}

  private final Map<Integer, MessageImage> copies;
  private final IntPredicate isNewerThanCatalog;

  /** The present id for each id that a group of the catalog has had. */
  private final Map<Integer, Integer> present;

  /** By the present ids of both groups. */
  private final Map<Pair, SentMessages> sent = new HashMap<>();

  /** By the id under which the messages were sent, and the present id of the target. */
  private final Map<Pair, Long> executed = new HashMap<>();

  private final Map<Integer, String> names = new HashMap<>();
  private final List<Conflict> conflicts = new ArrayList<>();

  private MessageCut(CatalogImage catalog, Map<Integer, MessageImage> copies) {
    this.copies = new TreeMap<>(copies);
    this.isNewerThanCatalog = newerThan(catalog);
    this.present = presentIds(catalog);
    catalog.getGroupsList().forEach(row -> names.put(row.getId(), row.getName()));
  }

  /** Returns a test for the groups that were created or converted after a copy of the catalog. */
  static IntPredicate newerThan(CatalogImage catalog) {
    return CatalogImages.staticGroups(catalog).or(id -> id >= catalog.getNextGroup());
  }

  /** Returns the present id for each id that a group of a catalog has had. */
  public static Map<Integer, Integer> presentIds(CatalogImage catalog) {
    Map<Integer, Integer> present = new HashMap<>();
    for (CatalogGroup row : catalog.getGroupsList()) {
      Lineage.ids(row).forEach(id -> present.put(id, row.getId()));
    }
    return present;
  }

  /**
   * Returns the reasons why a restore could lose a message, or execute one twice.
   *
   * @param copies the messages in each copied group of the catalog, also if it has none
   */
  public static List<Conflict> conflicts(CatalogImage catalog, Map<Integer, MessageImage> copies) {
    MessageCut cut = new MessageCut(catalog, copies);
    for (CatalogGroup row : catalog.getGroupsList()) {
      if (copies.containsKey(row.getId()) && !Lineage.isKnown(row)) {
        cut.add(Catalog.GROUP, row.getId(), "the end of a recovery");
      }
    }
    cut.copies.forEach(cut::index);
    cut.copies.forEach(
        (group, image) -> {
          image.getSentList().forEach(messages -> cut.checkSent(group, messages));
          image.getReceivedList().forEach(messages -> cut.checkReceived(group, messages));
        });
    return cut.conflicts;
  }

  private void index(int group, MessageImage image) {
    for (SentMessages messages : image.getSentList()) {
      Integer target = messages.hasBound() ? present.get(messages.getBound()) : null;
      if (target != null) {
        sent.put(new Pair(group, target), messages);
      }
    }
    for (ReceivedMessages messages : image.getReceivedList()) {
      MessageRange range = messages.getExecuted();
      executed.put(new Pair(range.getSender(), group), range.getUpTo());
    }
  }

  private void checkSent(int sender, SentMessages messages) {
    Integer target = messages.hasBound() ? copiedPartner(sender, messages.getBound()) : null;
    if (target == null) {
      return;
    }

    for (MessageRange answered : messages.getStreamsList()) {

      if (answered.getUpTo() > executed.getOrDefault(new Pair(answered.getSender(), target), 0L)) {
        add(target, sender, "the execution of " + message(answered, answered.getUpTo()));
      }
    }
  }

  private void checkReceived(int target, ReceivedMessages messages) {
    MessageRange range = messages.getExecuted();
    Integer sender = copiedPartner(target, range.getSender());
    if (sender == null) {
      return;
    }
    SentMessages source =
        sent.getOrDefault(new Pair(sender, target), SentMessages.getDefaultInstance());
    if (!source.hasBound()) { // The binding has not begun yet, or has ended.
      add(Catalog.GROUP, sender, "a possible deletion of " + name(target));
    }
    if (range.getUpTo() > source.getAnswered() + source.getWaitingCount()) {
      add(sender, target, message(range, range.getUpTo()));
    }
    long forgotten = range.getUpTo() - messages.getResultsCount();
    if (forgotten > source.getAnswered()) {
      add(sender, target, "the reply to " + message(range, forgotten));
    }
  }

  private void add(int behind, int ahead, String need) {
    String text =
        String.format(
            "the copy of %s lacks %s, on which the copy of %s depends",
            name(behind), need, name(ahead));
    conflicts.add(new Conflict(behind, text));
  }

  private String message(MessageRange range, long number) {
    return "message " + number + " of " + name(range.getSender());
  }

  private String name(int group) {
    Labels labels = names::get;
    return group == Catalog.GROUP ? "the catalog" : "group " + labels.ofGroup(group);
  }

  /**
   * Returns the present id of a partner; null if it is deleted, or is missing, which is a conflict.
   */
  private @Nullable Integer copiedPartner(int group, int partner) {
    Integer id = present.get(partner);
    if (id != null && copies.containsKey(id)) {
      return id;
    }
    if (id != null) {
      add(id, group, "the whole state");
    } else if (isNewerThanCatalog.test(partner)) {
      add(Catalog.GROUP, group, name(partner));
    }
    return null;
  }
}
