package io.github.skywalker.paxos.controllers.versions;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.VersionRaise;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.versions.GroupVersions;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the entries that raise the versions of machines, by itself or for an operator. It
 * watches only the groups that are below the versions of this node, or lack the description of
 * their types. Rules U3, U9.
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
public final class VersionRaiser {

  /** The most groups in which this node waits for its own automatic raise. */
  private static final int MAX_AT_ONCE = 1_000;

  private static final Logger log = LoggerFactory.getLogger(VersionRaiser.class);

  private final int self;
  private final Map<Integer, Group> open;
  private final Set<Integer> watched = new LinkedHashSet<>();

  /** Whether the groups have been looked at since they can store descriptions. */
  private boolean storesTypes;

  /** Thread: any. */
  private final Set<Integer> raising = ConcurrentHashMap.newKeySet();

  public VersionRaiser(int self, Map<Integer, Group> open) {
    this.self = self;
    this.open = open;
  }

  /** Called when a group was opened, or has changed. */
  public void changed(Group group) {
    if (mustWatch(group)) {
      watched.add(group.id());
    }
  }

  private static boolean mustWatch(Group group) {
    GroupVersions versions = group.versions();
    return versions.areTypesPending()
        || (versions.canRise() && (group.options().autoRaiseVersions() || versions.isNew()));
  }

  /** Raises the versions that can rise. Called after each heartbeat. */
  public void check() {
    if (!storesTypes
        && open.values().stream().limit(1).anyMatch(any -> any.versions().storesTypes())) {
      storesTypes = true;
      open.values().forEach(this::changed);
    }
    for (Iterator<Integer> ids = watched.iterator();
        ids.hasNext() && raising.size() < MAX_AT_ONCE; ) {
      int id = ids.next();
      Group group = open.get(id);
      if (group == null || !mustWatch(group)) {
        ids.remove();
        continue;
      }
      group.advanceTypes();
      boolean proposes = isInCharge(group) || group.versions().describesDuringRollout();
      VersionRaise raise = proposes ? group.versions().possibleRaise() : null;
      if (raise != null && raising.add(id)) {
        propose(group, raise, result -> raising.remove(id)); // A later check repeats a failure.
      }
    }
  }

  /** Without an election, any fixed member will do, because a raise needs all of them. */
  private boolean isInCharge(Group group) {
    GroupView view = group.view();
    SortedSet<Member> members = view.membership().members();
    return group.options().useMaster()
        ? view.leads()
        : !members.isEmpty() && members.first().nodeId() == self;
  }

  /** Carries out {@code ClusterControl.raiseVersions}. The future never fails. Thread: any. */
  public static CompletableFuture<ControlResult> raise(Group group) {
    VersionRaise raise;
    try {
      raise = group.versions().fullRaise();
    } catch (NodeException refused) {
      return CompletableFuture.completedFuture(ControlResult.ofFailure(refused));
    }
    if (raise == null) {
      return CompletableFuture.completedFuture(reached(group.view().versions()));
    }
    CompletableFuture<ProposeResult> answer = new CompletableFuture<>();
    propose(group, raise, answer::complete);
    return answer.thenApply(result ->
        switch (result.status()) {
          case OK -> reached(raise.versions());
          case CONFLICT ->
              ControlResult.of(
                  Status.UNAVAILABLE, "the members have changed meanwhile, so try again");
          default -> ControlResult.of(result);
        });
  }

  private static ControlResult reached(MachineVersions versions) {
    return ControlResult.of(Status.OK, "the group has " + versions);
  }

  private static void propose(Group group, VersionRaise raise, ProposeCallback callback) {
    boolean rises = !group.view().versions().covers(raise.versions());
    group
        .proposals()
        .raiseVersions(
            raise,
            result -> {
              if (result.status() == Status.OK && rises) {
                log.info("Group {} has risen to {}.", group.readOnly().label(), raise.versions());
              }
              callback.done(result);
            });
  }
}
