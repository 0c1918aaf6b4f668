package io.github.skywalker.testkit.sim.world;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.RelayedRequests;
import io.github.skywalker.simulation.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Checks that idle groups are silent. An idle group must neither send messages nor take steps
 * without an effect. This class records the last time at which one did.
 */
public final class IdleGroups {

  private final Scheduler scheduler;
  private final NetworkConditions conditions;

  /** The group that has last asked for a probe, by the nodes at both ends. */
  private final Map<List<Integer>, Integer> probing = new HashMap<>();

  private BiPredicate<Integer, Integer> idle = (node, group) -> false;
  private long lastActivityNanos;
  private String lastActivity = "";

  IdleGroups(Scheduler scheduler, NetworkConditions conditions) {
    this.scheduler = scheduler;
    this.conditions = conditions;
  }

  /**
   * Begins to watch the idle groups.
   *
   * @param isIdle whether a group must be idle, by node and group
   */
  public void watch(BiPredicate<Integer, Integer> isIdle) {
    idle = isIdle;
    lastActivityNanos = scheduler.now();
  }

  /** Called when a node sends a message. */
  void sent(int from, int to, Envelope message) {
    if (message.hasAnnouncements()) {
      for (int group : message.getAnnouncements().getGroupsList()) {
        active(from, group, "an announcement to " + to);
      }
    } else if (message.hasConfirmations()) {
      for (int group : message.getConfirmations().getGroupsList()) {
        active(from, group, "a confirmation to " + to);
      }
    } else if (isOfGroup(message)) {
      active(from, message.getGroup(), message.getMessageCase() + " to " + to);
    } else if (message.hasLinkProbe() && probing.containsKey(List.of(from, to))) {
      active(from, probing.get(List.of(from, to)), "a probe to " + to);
    }
  }

  private static boolean isOfGroup(Envelope message) {
    return switch (message.getMessageCase()) {
      case HEARTBEAT, GRANT, CLUSTER_WANTED, CLUSTER_NEWS, UPGRADE, UPGRADE_ANSWER -> false;
      case LINK_PROBE, LINK_ECHO, BULK_MARK, BULK_RECEIPT -> false;

      case REQUESTS -> !hasOnly(message.getRequests().getRequestsList(), IdleGroups::asksForNodes);
      case REPLIES ->
          !hasOnly(
              message.getReplies().getRepliesList(),
              reply -> reply.getKind() == GroupReply.Kind.RUNNING_NODES);
      default -> true;
    };
  }

  private static <T> boolean hasOnly(List<T> all, Predicate<T> matches) {
    return !all.isEmpty() && all.stream().allMatch(matches);
  }

  /** An idle client keeps asking for the running nodes, and a node may relay that. Rule J6. */
  private static boolean asksForNodes(GroupRequest request) {
    try {
      return request.getKind() == GroupRequest.Kind.RELAYED
          && hasOnly(
              RelayedRequests.parseFrom(request.getValue()).getRequestsList(),
              each -> each.getKind() == GroupRequest.Kind.NODES);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("Relayed requests cannot be parsed", e);
    }
  }

  /**
   * Called when a group takes a step. A step without an effect breaks the silence, with two
   * exceptions. For a received message, only its sender is responsible. On slow links, grants may
   * run out and be renewed.
   */
  void stepped(int node, int group, Event event, Ready ready) {
    ready.probes.forEach(to -> probing.put(List.of(node, to), group));
    boolean hears = event instanceof Event.Received;
    boolean mayLapse = event instanceof Event.GrantsChanged && conditions.letsGrantsLapse();
    if (ready.isEmpty() && !hears && !mayLapse) {
      active(node, group, "a step for nothing, at " + event);
    }
  }

  private void active(int node, int group, String activity) {
    if (idle.test(node, group)) {
      lastActivityNanos = scheduler.now();
      lastActivity = "node " + node + ", group " + group + ": " + activity;
    }
  }

  /** How long all idle groups have been silent. */
  public long silentNanos() {
    return scheduler.now() - lastActivityNanos;
  }

  /** Describes the last message or step of an idle group. */
  public String lastActivity() {
    return lastActivity;
  }
}
