package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/** Observes the groups on all nodes, and checks the invariants after each event. */
public final class Oracle {

  private final List<GroupOracle> groups = new ArrayList<>();
  private final Map<Integer, GroupOracle> byId = new HashMap<>();
  private final BiFunction<Integer, SortedSet<Integer>, GroupOracle> create;
  private final Figures figures;
  private final Trace trace;
  private final Judge judge;

  /** The managed groups with higher ids begin with copies, and are not observed. */
  private int lastObserved = Integer.MAX_VALUE;

  /** The groups with higher ids come from splits. */
  private int lastOriginal = Integer.MAX_VALUE;

  private boolean isCatalogReplaced;
  private BiPredicate<ObservedReplica, String> excusesHalt = (observed, reason) -> false;
  private BiPredicate<ObservedReplica, Long> excusesDeletion = (observed, instance) -> false;

  public Oracle(
      Swarm swarm,
      SortedSet<Integer> founders,
      Judge judge,
      Operations operations,
      Figures figures,
      Trace trace,
      Scheduler scheduler) {
    this.figures = figures;
    this.judge = judge;
    this.trace = trace;
    this.create =
        (group, members) ->
            new GroupOracle(
                group,
                swarm,
                members,
                judge,
                operations,
                figures,
                scheduler,
                (observed, reason) -> excusesHalt.test(observed, reason));
    for (int group = 0; group < swarm.allGroups() && !swarm.seed.scenario().isManaged(); group++) {
      add(group, founders);
      if (group < swarm.groups) {
        group(group).begin();
      }
    }
  }

  private GroupOracle add(int group, SortedSet<Integer> founders) {
    GroupOracle added = create.apply(group, founders);
    groups.add(added);
    byId.put(group, added);
    return added;
  }

  /** Begins to observe a managed group when its first replica is opened. */
  private void opened(int group, Replica replica) {
    if (!byId.containsKey(group)) {
      TreeSet<Integer> founders = new TreeSet<>();
      replica.state().founding().members().forEach(member -> founders.add(member.nodeId()));
      add(group, founders).begin();
    }
  }

  /** Expects that the groups with higher ids begin with the state of a parent. */
  public void expectSplitsAfter(int group) {
    lastOriginal = group;
  }

  private void noteFirstState(int group, Replica replica) {
    if (group > lastOriginal && group(group).chosen().size() == 0) {
      group(group).chosen().beginAfter(replica.chosenUpTo());
    }
  }

  /** Sets a test that gets each halt with its reason, and returns true if it is no error. */
  void excuseHalts(BiPredicate<ObservedReplica, String> excuses) {
    excusesHalt = excuses;
  }

  /** Observes no group that is created from now on. */
  public void ignoreLaterGroups() {
    lastObserved = Collections.max(byId.keySet());
  }

  /** Observes no group any longer, because a restore has replaced the cluster. */
  public void ignoreAllGroups() {
    lastObserved = -1;
  }

  /** Observes the catalog no longer, because its log begins again. */
  public void ignoreCatalog() {
    isCatalogReplaced = true;
  }

  private boolean observes(int group) {
    return group <= lastObserved && !(isCatalogReplaced && group == Catalog.GROUP);
  }

  public List<GroupOracle> groups() {
    return groups;
  }

  /** Returns a group; null for a managed one that no node has opened yet. */
  public GroupOracle group(int group) {
    return byId.get(group);
  }

  /** Checks the invariants that must hold after every event. */
  public void afterEvent() {
    for (GroupOracle group : groups) {
      if (group.leases().isContested()) {
        group.leases().check();
      }
    }
  }

  /**
   * Checks each deletion of a checkpoint on the disk of a host. A disk that replaces a lost one is
   * not checked, as its node has no votes.
   */
  public void watchDisk(Host host) {
    host.onDeletion((group, instance) -> {
      ObservedReplica observed = group(group).observed(host);
      if (!excusesDeletion.test(observed, instance)) {
        group(group).deleting(observed, instance);
      }
    });
  }

  /** Sets a test for the checkpoints that a node must delete, even if it has no other. Rule K5. */
  void excuseDeletions(BiPredicate<ObservedReplica, Long> excuses) {
    excusesDeletion = excuses;
  }

  /**
   * Returns a watcher for one process of a node. A node that has lost its disk is no longer an
   * acceptor, so its process is not checked. Neither are the processes of a {@code Script}.
   */
  public StepObserver watch(SimProcess process) {
    Host host = process.host();
    boolean isChecked = !host.mustNotVote() && !host.swarm().seed.scenario().isScripted();
    return new StepObserver() {
      @Override
      public void recovered(int group, Replica replica) {
        if (isChecked && observes(group)) {
          opened(group, replica);
          noteFirstState(group, replica);
          trace.line(
              host.id(),
              "[%d] recovered: promised %s, chosen up to %d",
              group,
              replica.promised(),
              replica.chosenUpTo());
          group(group).recovered(group(group).observed(host), process, replica);
        }
      }

      @Override
      public void damaged(int group, String damage) {
        if (isChecked && observes(group)) {
          trace.line(host.id(), "[%d] damaged: %s", group, damage);
          group(group).damaged(group(group).observed(host), process, damage);
        }
      }

      @Override
      public void stepped(int group, Replica replica, Event event, Ready ready) {
        boolean installs = ready.outcomes.stream().anyMatch(Outcome.Installed.class::isInstance);
        process.stepped(group, replica, event, ready, installs);
        trace.mix(event.getClass().getName().hashCode() * 31L + group);
        trace.mix(replica.chosenUpTo() * 31 + replica.promised().round());
        if (trace.keepsLines() && !(event instanceof Event.Synced && ready.isEmpty())) {
          note(host, group, event, ready);
        }
        if (!isChecked || !observes(group)) {
          return;
        }
        noteFirstState(group, replica);
        if (installs) {
          process.transfers().installed(host.id(), group);
        }
        group(group).stepped(group(group).observed(host), replica, event, ready);
      }

      @Override
      public void synced(int group, Ready ready) {
        if (isChecked && observes(group)) {
          if (trace.keepsLines() && !ready.afterSync.isEmpty()) {
            trace.line(host.id(), "[%d] synced, releases %s", group, ready.afterSync);
          }
          group(group).synced(group(group).observed(host), ready);
        }
      }

      @Override
      public void readAgain(int group, long instance) {
        figures.count("values read again for machines that lag");
      }

      @Override
      public void applied(int group, long instance) {
        process.reached(group, instance);
        if (isChecked && observes(group)) {
          group(group).applied(group(group).observed(host), instance);
        }
      }

      @Override
      public void restored(int group, long instance) {
        process.reached(group, instance);
        if (isChecked && observes(group)) {
          trace.line(host.id(), "[%d] restored at %d", group, instance);
          group(group).restored(group(group).observed(host), instance);
        }
      }

      @Override
      public void missed(String list, int group) {
        judge.fail(
            "each change that causes work is published",
            "host %d: the audit has found work for the %s in group %d",
            host.id(),
            list,
            group);
      }

      @Override
      public void rebuilt(int group) {
        figures.count("replicas rebuilt");
        if (isChecked && observes(group)) {
          group(group).observed(host).renewed();
        }
      }

      @Override
      public void exceedsLogBound(int group) {
        figures.count(Feature.BOUNDED_LOGS.figure());
      }

      @Override
      public void cleaned(int group, long upTo) {
        if (isChecked && observes(group)) {
          trace.line(host.id(), "[%d] log cleaned up to %d", group, upTo);
          group(group).cleaned(group(group).observed(host), upTo);
        }
      }
    };
  }

  private void note(Host host, int group, Event event, Ready ready) {
    StringBuilder line = new StringBuilder().append('[').append(group).append("] ");
    line.append(
        event instanceof Event.Propose some ? some.proposals().size() + " proposals" : event);
    if (!ready.sends.isEmpty()) {
      line.append("\n                      sends ").append(ready.sends);
    }
    if (!ready.writes.isEmpty()) {
      line.append("\n                      writes ").append(ready.writes);
    }
    if (!ready.afterSync.isEmpty()) {
      line.append("\n                      then sends ").append(ready.afterSync);
    }
    if (!ready.outcomes.isEmpty()) {
      line.append("\n                      tells ").append(ready.outcomes);
    }
    trace.line(host.id(), "%s", line);
  }
}
