package io.github.skywalker.network.feed;

import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.proto.Claim;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of a subscription for a named consumer. The catalog keeps the deleted groups of the
 * consumer until the listener has taken them. Rule O12. Thread: the loop.
 */
final class NamedConsumer {
  final String name;

  private final FeedReader reader;
  private final long subscriber;

  /** The highest number among the claims of this subscription. */
  private long since;

  private boolean hasRegistered;

  NamedConsumer(FeedReader reader, String name) {
    this.reader = reader;
    this.name = name;
    this.subscriber = reader.feeds.watches.newSubscription();
  }

  /**
   * Returns the call for the stored position in a group. In a later group, the claim has the age of
   * the subscription, so that it cannot replace a newer one. A subscription from before format 9
   * has no age, and makes no claim there. Rule O18.
   */
  FeedCall.Builder registration(boolean isLaterGroup) {
    FeedCall.Builder call = reader.selection.newCall();
    if (!isLaterGroup || since != 0 || !hasRegistered) {
      call.getClaimBuilder().setSubscriber(subscriber).setSince(isLaterGroup ? since : 0);
    }
    return call.setRegister(name)
        .setCheck(
            reader.selection.isOfType()
                ? FeedCall.Check.HISTORY // The listener has got the deletions of the type.
                : FeedCall.Check.HISTORY_AND_NAME);
  }

  /** Returns the claim from the answer to a registration. Before format 9, its number is 0. */
  Claim claimIn(FeedAnswer registered) {
    long granted = registered.getConsumers(0).getClaim().getSince();
    since = Math.max(since, granted);
    hasRegistered = true;
    return Claim.newBuilder().setSubscriber(subscriber).setSince(granted).build();
  }

  /** Ends the subscription, and drops the events that wait for its listener. */
  void replaced() {
    reader.queue.abort(
        new FeedException(Reason.REPLACED, "", "The subscription has ended: " + whyReplaced(name)));
  }

  static String whyReplaced(String name) {
    return "a newer subscription has the name of the consumer \""
        + name
        + "\". If both must run, give each its own name";
  }

  /** Thread: any. */
  boolean hasEnded() {
    return reader.queue.ended.isDone();
  }

  FeedCall.Builder commit(EventPosition position) {
    FeedCall.Builder call = reader.selection.newCall();
    call.getCommitBuilder().setName(name).setPosition(position);
    return call;
  }

  /* A single group serves without the catalog, so these calls are made only once. */

  /** Lists the consumer in the row of a group. */
  void attach(int group, Runnable then) {
    tryOnce(ConsumerChange.newBuilder().setAttach(group), then);
  }

  /** Notes that the subscriber learns of the deletion of its only group. */
  void toldOfDeletion(String group, Runnable then) {
    tryOnce(
        ConsumerChange.newBuilder().setTold(ConsumerChange.Told.newBuilder().setName(group)), then);
  }

  private void tryOnce(ConsumerChange.Builder change, Runnable then) {
    reader.attempt(send(change), answer -> then.run(), (reason, detail) -> then.run(), then);
  }

  private CompletableFuture<FeedAnswer> send(ConsumerChange.Builder change) {
    return reader.feeds.calls.changeConsumer(change.setConsumer(name));
  }

  /* A type. */

  /**
   * Passes the deletions that the consumer has missed to the listener, and notes that in the
   * catalog. A repeated deletion would discard the data of a new group with the same name, so new
   * groups are followed only afterwards.
   *
   * @param listing is older than the deletions
   * @param isFirst whether the subscription begins. A running one has seen all deletions itself.
   */
  void tellDeletions(FeedAnswer listing, boolean isFirst, Runnable then) {
    reader.call(
        () -> send(ConsumerChange.newBuilder().setJoin(reader.selection.type())),
        missed -> {
          if (missed.getGroupsCount() > 0) {
            tell(missed, () -> tellDeletions(listing, isFirst, then));
          } else if (missed.getHasUnknownDeletions()) {
            tellUnknown(listing, isFirst, then);
          } else if (isFirst && missed.getMayHaveNamesake()) {
            remind(listing, then);
          } else {
            then.run();
          }
        },
        (reason, detail) -> fail(detail));
  }

  private void tell(FeedAnswer missed, Runnable then) {
    ConsumerChange.Told.Builder told = ConsumerChange.Told.newBuilder();
    for (FeedAnswer.Listed group : missed.getGroupsList()) {
      reader.noteDeletion(group.getName(), group.getId());
      told.addGroups(group.getId());
    }
    reader.queue.add(() -> reader.onLoop(() -> note(told, then)));
  }

  /** An exception of the listener also counts as told, so that a restart of its program helps. */
  private void tellUnknown(FeedAnswer listing, boolean isFirst, Runnable then) {
    ConsumerChange.Told.Builder told =
        ConsumerChange.Told.newBuilder().setType(reader.selection.type());
    Set<String> present = namesIn(listing);
    reader.queue.add(() -> {
      try {
        if (isFirst) {
          reader.queue.listener.onUnknownDeletions(present);
        }
        reader.onLoop(() -> note(told, then));
      } catch (FeedException end) {
        reader.onLoop(() -> note(told, () -> reader.fail(end)));
      }
    });
  }

  /**
   * The catalog does not store whether it has told a consumer that follows only some groups. So
   * that one is told at each start, and the error of a default listener must not end each of them.
   */
  private void remind(FeedAnswer listing, Runnable then) {
    Set<String> present = namesIn(listing);
    reader.queue.add(() -> {
      try {
        reader.queue.listener.onUnknownDeletions(present);
      } catch (FeedException end) {
        if (end.reason() != Reason.HISTORY_CHANGED) {
          throw end;
        }
      }
      reader.onLoop(then);
    });
  }

  private static Set<String> namesIn(FeedAnswer listing) {
    Set<String> names = new TreeSet<>();
    listing.getGroupsList().forEach(group -> names.add(group.getName()));
    return names;
  }

  private void note(ConsumerChange.Told.Builder told, Runnable then) {
    reader.call(
        () -> send(ConsumerChange.newBuilder().setTold(told)),
        answer -> then.run(),
        (reason, detail) -> fail(detail));
  }

  private void fail(String detail) {
    reader.fail(new FeedException(Reason.REFUSED, "", "The subscription has ended: " + detail));
  }
}
