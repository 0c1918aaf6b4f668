package io.github.skywalker.paxos.group.feed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedResults;
import io.github.skywalker.proto.FeedResults.Result;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of one subscriber at this node. Events are read only while a poll waits, so a slow
 * subscriber takes no memory for them. Rules O3, O4. Thread: the loop of the {@link WatchServer}.
 */
final class WatchLine {
  private static final int MAX_WATCHES = 2 * Catalog.MAX_GROUPS;

  /** The most bytes that are read for one reply, apart from the last watch. */
  private static final int MAX_REPLY_BYTES = 512 << 10;

  /** The approximate memory of a watch in addition to its message. */
  private static final int WATCH_OVERHEAD_BYTES = 384;

  private static final int RESULT_OVERHEAD_BYTES = 64;
  private static final int MAX_SILENT_TICKS = 10;

  /** Under a policy, a subscriber of a type lists its groups again after this many ticks. */
  private static final int LISTING_TICKS = 10;

  private static final Logger log = LoggerFactory.getLogger(WatchLine.class);

  final long id;
  private final WatchServer server;
  private final Map<Long, Watch> watches = new LinkedHashMap<>();

  /** The watches that may have a result. */
  private final Set<Watch> due = new LinkedHashSet<>();

  /** The watches that wait for the disk. One is served at a time. */
  private final Set<Watch> cold = new LinkedHashSet<>();

  private Requester from;

  /** The beginning of the reply to the poll that waits; null if none does. */
  private GroupReply.@Nullable Builder reply;

  private long polls;
  private int silentTicks;
  private boolean isAnswerDue;
  private boolean isLoading;

  WatchLine(WatchServer server, long id, Requester from) {
    this.server = server;
    this.id = id;
    this.from = from;
  }

  /** Returns false if the poll is not the next one. */
  boolean take(Requester sender, GroupRequest poll) {
    if (poll.getAttempt() != id
        || poll.getSequence() != polls + 1
        || watches.size() > 2 * MAX_WATCHES) {
      return false;
    }
    polls++;
    silentTicks = 0;
    poll.getPoll().getRemovedList().forEach(this::remove);
    for (FeedPoll.Watch added : poll.getPoll().getAddedList()) {
      remove(added.getId());
      Watch watch = new Watch(added);
      watches.put(added.getId(), watch);
      due.add(watch);
    }
    answer(true);
    from = sender;
    reply = Replies.to(poll, GroupReply.Kind.DONE);
    answer(false);
    return true;
  }

  private void remove(long watchId) {
    Watch watch = watches.remove(watchId);
    if (watch != null) {
      due.remove(watch);
      cold.remove(watch);
      watch.waitAt(null);
      server.release(watch.reservedBytes);
    }
  }

  /**
   * Answers the poll, and checks that this node can still serve each watch. Returns false if the
   * line has ended.
   */
  boolean tick() {
    if (++silentTicks > MAX_SILENT_TICKS) {
      end();
      return false;
    }
    watches.values().forEach(watch -> watch.ticks++);
    due.addAll(watches.values());
    answer(true);
    return true;
  }

  void groupsChanged() {
    watches.values().stream()
        .filter(watch ->
            watch.wanted.hasAdditions()
                || (watch.replica != null && watch.replica.applier().feed().split().isSealed()))
        .forEach(Watch::run);
  }

  void end() {
    List.copyOf(watches.keySet()).forEach(this::remove);
    if (reply != null) {
      from.reply(reply.build());
      reply = null;
    }
  }

  private void answer(boolean evenIfEmpty) {
    GroupReply.Builder open = reply;
    if (open == null) {
      return;
    }
    FeedResults.Builder results = FeedResults.newBuilder();
    Set<Member> named = new LinkedHashSet<>();
    for (long bytes = 0; !due.isEmpty() && bytes < MAX_REPLY_BYTES; ) {
      Watch watch = due.iterator().next();
      due.remove(watch);
      Result.Builder result = watch.check(named);
      bytes += watch.cursor.readBytes();
      if (result != null) {
        bytes += RESULT_OVERHEAD_BYTES + result.getDetail().length();
        results.addResults(result.setWatch(watch.wanted.getId()));
        remove(watch.wanted.getId());
      }
    }
    if (results.getResultsCount() > 0 || evenIfEmpty || !due.isEmpty()) {
      reply = null;
      from.reply(open.setPolled(results).addAllNodes(named).build());
    }
    loadNext();
  }

  private void loadNext() {
    if (isLoading || cold.isEmpty()) {
      return;
    }
    isLoading = true;
    Watch watch = cold.iterator().next();
    Group group = requireNonNull(watch.replica);
    long number = watch.cursor.number();
    server.background.execute(() -> {
      boolean isLoaded = load(group, number);
      server.loop.execute(() -> {
        isLoading = false;
        cold.remove(watch);
        watch.resume(isLoaded ? null : result(Result.Kind.ELSEWHERE, ""));
      });
    });
  }

  /** Thread: background. */
  private static boolean load(Group group, long number) {
    try {
      group.applier().feed().events().load(number);
      return true;
    } catch (IOException failed) {
      log.warn(
          "Group {}: events cannot be read, so their subscriber must use another replica: {}",
          group.readOnly().label(),
          failed.toString());
      return false;
    }
  }

  private static Result.Builder result(Result.Kind kind, String detail) {
    return Result.newBuilder().setKind(kind).setDetail(detail);
  }

  /** One watch. Running it makes it due. */
  private final class Watch implements Runnable {
    final FeedPoll.Watch wanted;
    final EventCursor cursor;
    @Nullable Group replica;

    /** After a tick, a new position is a result even without selected events. */
    int ticks;

    /** The result that ends the watch without events; null if there is none yet. */
    private Result.@Nullable Builder verdict;

    private boolean isCatchingUp;
    private int reservedBytes;

    Watch(FeedPoll.Watch wanted) {
      this.wanted = wanted;
      this.cursor = new EventCursor(wanted);
      if (from.isClient() && !server.allowsClients) {
        verdict = result(Result.Kind.REFUSED, WatchServer.NOT_ALLOWED);
      } else if (watches.size() >= MAX_WATCHES
          || wanted.getSerializedSize() > 2 * Feed.MAX_PREFIX_BYTES) {
        verdict =
            result(
                Result.Kind.REFUSED,
                "a node or client follows at most "
                    + MAX_WATCHES
                    + " groups at one node, with prefixes of up to "
                    + Feed.MAX_PREFIX_BYTES
                    + " bytes");
      } else if (from.isClient()) {
        int bytes = WATCH_OVERHEAD_BYTES + wanted.getSerializedSize();
        if (server.reserve(bytes)) {
          reservedBytes = bytes;
        } else {
          verdict = result(Result.Kind.ELSEWHERE, WatchServer.FULL);
        }
      }
    }

    @Override
    public void run() {
      if (equals(watches.get(wanted.getId()))) {
        due.add(this);
      }
      if (!isAnswerDue) {
        isAnswerDue = true;
        server.loop.execute(() -> {
          isAnswerDue = false;
          answer(false);
        });
      }
    }

    void resume(Result.@Nullable Builder found) {
      verdict = found;
      isCatchingUp = false;
      run();
    }

    void waitAt(@Nullable Group next) {
      if (!Objects.equals(replica, next)) {
        if (replica != null) {
          server.waitersOf(replica.applier().feed()).remove(this);
        }
        if (next != null) {
          server.waitersOf(next.applier().feed()).add(this);
        }
        replica = next;
      }
    }

    /** Returns the result; null if there is none yet. Adds the node that it names to a set. */
    Result.@Nullable Builder check(Set<Member> named) {
      if (verdict != null) {
        return verdict;
      }
      if (wanted.hasAdditions()) {
        long additions = server.groups.additions();
        boolean mayHaveNewRights = ticks >= LISTING_TICKS && server.groups.hasChangingRights(from);
        return additions == wanted.getAdditions() && !mayHaveNewRights
            ? null
            : result(additions < 0 ? Result.Kind.ELSEWHERE : Result.Kind.EVENTS, "");
      }
      WatchedGroups.Place place = server.groups.find(wanted, from);
      if (place.refusal() != null) {
        return result(Result.Kind.REFUSED, place.refusal()).setIsDenial(true);
      } else if (place.isGone()) {
        return place.isSplit()
            ? result(Result.Kind.SPLIT, "the shard was split")
            : result(Result.Kind.NO_GROUP, "the group was deleted");
      }
      Group group = place.replica();
      Result.Builder result =
          group == null || group.applier().isStopped()
              ? result(Result.Kind.ELSEWHERE, "")
              : read(group);
      boolean lacksEvents = result != null && result.getKind() == Result.Kind.FELL_BEHIND;
      Member better =
          lacksEvents && group != null ? server.groups.nextReplica(group.id()) : place.better();
      if (result != null && better != null) {
        named.add(better);
        result.setBetter(better.getNode());
      }
      return result;
    }

    private Result.@Nullable Builder read(Group group) {
      if (group.applier().feed().isReplaced(wanted.getConsumer(), wanted.getClaim())) {
        return result(Result.Kind.REPLACED, "");
      }
      waitAt(group); // Before the read, so that no event is missed.
      Result.Builder events = Result.newBuilder().setKind(Result.Kind.EVENTS);
      EventCursor.Stop stop = cursor.read(group.applier().feed().events(), events::addEvents);
      if (cursor.readBytes() > server.maxResultBytes && events.getEventsCount() > 0) {
        return result(
            Result.Kind.REFUSED,
            "an event is too large for the node. Set NodeOptions.maxFrameBytes to 8 MiB or more");
      }
      boolean hasMoved = cursor.number() > wanted.getAfter().getNumber();
      if (events.getEventsCount() > 0
          || (hasMoved && (ticks > 0 || stop != EventCursor.Stop.END))) {
        return events.setGroup(group.id()).setUpTo(cursor.position());
      }
      switch (stop) {
        case FELL_BEHIND ->
            verdict =
                result(
                    Result.Kind.FELL_BEHIND,
                    "the event "
                        + (cursor.number() + 1)
                        + " is no longer kept"
                        + (cursor.number() == 0
                            ? ", or the group had commands before its feed"
                            : "")
                        + ". Read the state again, and follow from its position");
        case HISTORY_CHANGED -> verdict = historyChanged();
        case AHEAD -> catchUp(group);
        case COLD -> cold.add(this);
        case END, LIMIT -> {}
      }
      return verdict;
    }

    private Result.Builder historyChanged() {
      return result(
          Result.Kind.HISTORY_CHANGED,
          "its event "
              + cursor.number()
              + " is not in the history of the group, which was restored, recovered or created"
              + " again. Discard the data from the group, and read its state again");
    }

    /**
     * Only a linearizable read tells a replica that lags from a group that has lost the position.
     */
    private void catchUp(Group group) {
      if (!isCatchingUp) {
        isCatchingUp = true;
        long number = cursor.number();
        var _ =
            group
                .reads()
                .libraryRead(ReadConsistency.LINEARIZABLE, group.applier().feed().events()::newest)
                .whenCompleteAsync(
                    (newest, failure) -> {
                      if (failure != null) {
                        resume(result(Result.Kind.ELSEWHERE, ""));
                      } else {
                        resume(newest.getNumber() < number ? historyChanged() : null);
                      }
                    },
                    server.loop);
      }
    }
  }
}
