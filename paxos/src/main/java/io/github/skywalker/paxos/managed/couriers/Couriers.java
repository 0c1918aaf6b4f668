package io.github.skywalker.paxos.managed.couriers;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Master;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.feed.SentTable;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.managed.requests.ClientRights;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link Courier} for each target of each group that this node leads, while it has work.
 *
 * <p>Thread: the loop of the heartbeats, unless a method says otherwise.
 */
public final class Couriers {
  private static final long RETRY_NANOS = 200_000_000;
  private static final long WARNING_NANOS = 10_000_000_000L;

  /** The steps of all couriers use this fraction of the limit for the backlog. */
  private static final int BACKLOG_PARTS = 4;

  private static final long MIN_BUDGET_BYTES = 4 << 20;
  private static final Logger log = LoggerFactory.getLogger(Couriers.class);

  private final RunLoop loop;
  private final Clock clock;
  private final ClusterView view;
  private final CatalogAccess catalog;
  private final MessageCalls calls;
  private final ClientRights rights;
  private final DeliveryBudget budget;

  /** The replicas that have a feed. Thread: management loop. */
  private final Map<Integer, Sender> senders = new HashMap<>();

  private final WorkList due;

  /** The number of groups that were deleted, recovered or split. Thread: management loop. */
  private long removals;

  public Couriers(
      NodeResources resources, ClusterView view, CatalogAccess catalog, MessageCalls calls) {
    this.loop = resources.loops().ofHeartbeats();
    this.clock = resources.clock();
    this.view = view;
    this.catalog = catalog;
    this.calls = calls;
    this.rights = new ClientRights(resources.options().managed().orElseThrow());
    this.due = view.subscribe("couriers").withoutPeers().list(this::isDue);
    this.budget =
        new DeliveryBudget(
            Math.max(MIN_BUDGET_BYTES, resources.options().maxBacklogBytes() / BACKLOG_PARTS));
  }

  /**
   * Notes new replicas, new masters, and targets that were deleted or recovered. Thread: management
   * loop.
   */
  public void check() {
    long present = view.catalog().endings();
    if (present != removals) {
      removals = present;
      senders.keySet().forEach(due::changed);
    }
    for (int id : due.nextRound()) {
      Group group = withFeed(id);
      Sender sender = senders.get(id);
      if (group == null) {
        senders.remove(id);
        continue;
      }
      if (sender == null || !sender.group.equals(group)) {
        sender = new Sender(group);
        senders.put(id, sender);
      }
      sender.check();
    }
  }

  private @Nullable Group withFeed(int id) {
    Group group = view.local(id);
    return group != null
            && view.catalog().isManaged(id)
            && group.applier().machines().feed().machineId() != Entry.TOMBSTONE
        ? group
        : null;
  }

  /** Thread: management loop. */
  private boolean isDue(int id) {
    Group group = withFeed(id);
    Sender sender = senders.get(id);
    return sender == null ? group != null : !sender.group.equals(group) || sender.isDue();
  }

  /** The couriers of one replica. */
  private final class Sender {
    private final Group group;
    private final SentTable sent;
    private final Set<String> busy = new HashSet<>();
    private final Map<String, Long> offers = new HashMap<>();

    /** Takes true to check all targets, and false for those with waiting messages. */
    private final Batcher<Boolean> wakeUps = new Batcher<>(loop, all -> start(all.contains(true)));

    /** The removals of groups at the last check of all targets. Thread: management loop. */
    private long checkedAt = -1;

    Sender(Group group) {
      this.group = group;
      this.sent = group.applier().feed().sent();
      group
          .applier()
          .feed()
          .onMessages(() -> {
            if (group.view().leads()) {
              wakeUps.add(false);
              due.changed(group.id());
            }
          });
    }

    /** A replica that has ceased to deliver is due once more. Thread: management loop. */
    boolean isDue() {
      boolean mayDeliver = group.view().leads() && !group.life().view().isStopped();
      return mayDeliver ? checkedAt != removals || !sent.unanswered().isEmpty() : checkedAt != -1;
    }

    /** Thread: management loop. */
    void check() {
      boolean delivers = delivers() && view.catalog().own().contains(group.id());
      if (delivers && (checkedAt != removals || !sent.unanswered().isEmpty())) {
        wakeUps.add(checkedAt != removals);
      }
      checkedAt = delivers ? removals : -1;
    }

    /** A master that still replays its log would deliver old messages. Thread: any. */
    private boolean delivers() {
      return group.view().leads()
          && !group.applier().isStopped()
          && !group.life().view().isStopped()
          && group.equals(view.local(group.id()))
          && group.applier().appliedUpTo() >= group.view().master().map(Master::version).orElse(0L);
    }

    private void start(boolean all) {
      for (String target : all ? sent.targets() : sent.unanswered().keySet()) {
        if (busy.add(target)) {
          new Run(target).step();
        }
      }
    }

    /** Steps one courier until it has no work. */
    private final class Run {
      private final String target;
      private final Courier courier;
      private long progressAt = clock.nanos();
      private boolean hasFailed;
      private boolean hasWarned;

      Run(String target) {
        this.target = target;
        this.courier = new Courier(view, catalog, calls, rights, group, target, offers);
      }

      void step() {
        budget.submit(target, hasFailed, this::begin);
      }

      private long begin() {
        Courier.Step step = delivers() ? courier.step(hasFailed) : null;
        if (step == null) {
          busy.remove(target);
          return 0;
        }
        var _ =
            step.end()
                .whenComplete(
                    (result, failure) -> loop.execute(() -> ended(step.bytes(), failure)));
        return step.bytes();
      }

      private void ended(long bytes, @Nullable Throwable failure) {
        long now = clock.nanos();
        hasFailed = failure != null;
        budget.ended(target, bytes, hasFailed);
        if (failure == null) {
          progressAt = now;
          hasWarned = false;
          step();
          return;
        }
        if (!hasWarned && now - progressAt >= WARNING_NANOS) {
          hasWarned = true;
          log.warn(
              "Group {}: its messages to \"{}\" wait: {}",
              view.labels().ofGroup(group.id()),
              target.replaceAll("\\p{Cc}", "?"),
              ControlResult.ofFailure(failure).detail());
        }
        loop.at(now + RETRY_NANOS, this::step);
      }
    }
  }
}
