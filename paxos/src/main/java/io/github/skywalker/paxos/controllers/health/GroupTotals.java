package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.FeedStatistics.Backlog;
import io.github.skywalker.api.FeedStatistics.Lag;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.changes.Subscription;
import io.github.skywalker.paxos.runtime.changes.Tally;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Keeps the figures of the statistics that are sums over all groups. Thread: any. */
public final class GroupTotals {

  /**
   * The sums at one moment.
   *
   * @param learning the instances that were chosen elsewhere, and are not learned
   * @param applying the instances that are learned, and not applied
   */
  record Figures(
      int open,
      int led,
      int hung,
      int rebuilding,
      int inDispute,
      long checkpointBytes,
      LongSummaryStatistics learning,
      LongSummaryStatistics applying,
      FeedStatistics feeds) {}

  /**
   * The part of one group.
   *
   * @param isMoving whether the figures can change without a step of the replica
   */
  private record Share(
      boolean isLed,
      boolean hangs,
      boolean isRebuilding,
      boolean isInDispute,
      long checkpointBytes,
      long unlearned,
      long unapplied,
      long feedBytes,
      List<Lag> lags,
      List<Backlog> backlogs,
      boolean isMoving) {}

  private static final class Sums implements Tally.Sums<Share> {
    int open;
    int led;
    int hung;
    int rebuilding;
    int inDispute;
    long checkpointBytes;
    long feedBytes;
    long laggingEvents;
    long unanswered;
    final Ranking<Lag> lags = new Ranking<>(Lag.WORST_FIRST);
    final Ranking<Backlog> backlogs = new Ranking<>(Backlog.LONGEST_FIRST);

    @Override
    public void count(int group, Share share, int sign) {
      open += sign;
      led += share.isLed ? sign : 0;
      hung += share.hangs ? sign : 0;
      rebuilding += share.isRebuilding ? sign : 0;
      inDispute += share.isInDispute ? sign : 0;
      checkpointBytes += sign * share.checkpointBytes;
      feedBytes += sign * share.feedBytes;
      for (Lag lag : share.lags) {
        laggingEvents += sign * lag.events();
        lags.count(lag.consumer(), lag, sign);
      }
      for (Backlog backlog : share.backlogs) {
        unanswered += (long) sign * backlog.messages();
        backlogs.count(backlog.target(), backlog, sign);
      }
    }

    @Override
    public boolean isMoving(Share share) {
      return share.isMoving;
    }
  }

  /** The entries of all groups for each name, with the worst first. */
  private static final class Ranking<T> {
    private final Comparator<T> order;
    private final Map<String, NavigableSet<T>> byName = new HashMap<>();

    Ranking(Comparator<T> order) {
      this.order = order;
    }

    void count(String name, T entry, int sign) {
      NavigableSet<T> entries = byName.computeIfAbsent(name, none -> new TreeSet<>(order));
      var _ = sign > 0 ? entries.add(entry) : entries.remove(entry);
      if (entries.isEmpty()) {
        byName.remove(name);
      }
    }

    List<T> worstOfEach() {
      return byName.values().stream().map(NavigableSet::first).toList();
    }
  }

  private final FactReader reader;
  private final Sums sums = new Sums();
  private final Tally<Share> tally;

  public GroupTotals(FactReader reader, Subscription changes) {
    this.reader = reader;
    this.tally = changes.tally(this::shareOf, sums);
  }

  synchronized Figures read() {
    LongSummaryStatistics learning = new LongSummaryStatistics();
    LongSummaryStatistics applying = new LongSummaryStatistics();
    learning.accept(0);
    applying.accept(0);
    for (int id : tally.update()) { // Each group that lags is moving.
      Share share = Objects.requireNonNull(tally.shareOf(id));
      learning.accept(share.unlearned);
      applying.accept(share.unapplied);
    }
    return new Figures(
        sums.open,
        sums.led,
        sums.hung,
        sums.rebuilding,
        sums.inDispute,
        sums.checkpointBytes,
        learning,
        applying,
        new FeedStatistics(
            sums.feedBytes,
            sums.laggingEvents,
            sums.unanswered,
            sums.lags.worstOfEach(),
            sums.backlogs.worstOfEach()));
  }

  private @Nullable Share shareOf(int id) {
    ReadOnlyGroup group = reader.groups().get(id);
    if (group == null) {
      return null;
    }
    GroupView view = group.view();
    long unlearned = reader.newestKnown(group) - view.chosenUpTo();
    long unapplied = Math.max(0, view.chosenUpTo() - group.appliedUpTo());
    boolean isLoading = group.isLoadingCheckpoint();
    boolean isLed = group.status().isMaster();
    FeedStatus feed = group.feed(); // After the progress, which shows whether it is final.
    List<Lag> lags = new ArrayList<>();
    feed.consumers()
        .forEach((name, position) ->
            lags.add(
                new Lag(
                    name,
                    id,
                    feed.newest().number() - position.number(),
                    Math.max(0, feed.oldest().number() - position.number()))));
    List<Backlog> backlogs = new ArrayList<>();
    group
        .unansweredMessages()
        .forEach((target, messages) -> backlogs.add(new Backlog(target, id, messages)));
    LifeView life = group.life();
    return new Share(
        isLed,
        group.status().hangs(),
        life.isRebuilding(),
        life.isInDispute(),
        group.checkpointBytes(),
        unlearned,
        unapplied,
        feed.bytes(),
        List.copyOf(lags),
        List.copyOf(backlogs),
        unlearned > 0 || unapplied > 0 || isLoading || life.isStopped() || view.leads() != isLed);
  }
}
