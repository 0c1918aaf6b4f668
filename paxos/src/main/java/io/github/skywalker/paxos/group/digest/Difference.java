package io.github.skywalker.paxos.group.digest;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A difference between the states of one machine on several nodes, after the same instance.
 *
 * @param machine the id of the machine
 * @param nodes the nodes, in sets with equal states; the largest set comes first
 * @param isDecided whether the first set contains a majority of the members, so that the other
 *     nodes can be named as the ones that differ
 * @param versions the versions of the code on the nodes; empty if all have the same
 * @param loaded the nodes that have loaded a checkpoint since their start
 */
record Difference(
    int machine,
    List<SortedSet<Integer>> nodes,
    boolean isDecided,
    Map<Integer, String> versions,
    SortedSet<Integer> loaded) {

  /**
   * Compares the digests after one instance.
   *
   * @param members the ids of the members of the group
   * @return the difference of the first machine whose states differ; null if there is none
   */
  static @Nullable Difference find(Collection<NodeDigests> all, Set<Integer> members) {
    SortedSet<Integer> machines = new TreeSet<>();
    all.forEach(each -> machines.addAll(each.digests().keySet()));
    for (int machine : machines) {
      Map<ByteString, SortedSet<Integer>> sets = new HashMap<>();
      for (NodeDigests each : all) {
        ByteString digest = each.digests().get(machine);
        if (digest != null) {
          sets.computeIfAbsent(digest, _ -> new TreeSet<>()).add(each.node());
        }
      }
      if (sets.size() > 1) {
        return of(machine, new ArrayList<>(sets.values()), all, members);
      }
    }
    return null;
  }

  private static Difference of(
      int machine,
      List<SortedSet<Integer>> nodes,
      Collection<NodeDigests> all,
      Set<Integer> members) {
    nodes.sort(
        Comparator.<SortedSet<Integer>>comparingLong(set -> -votes(set, members))
            .thenComparing(set -> Collections.min(set)));
    boolean isDecided = Majority.isReached(votes(nodes.get(0), members), members.size());
    Map<Integer, String> versions = new TreeMap<>();
    SortedSet<Integer> loaded = new TreeSet<>();
    for (NodeDigests each : all) {
      if (each.digests().containsKey(machine)) {
        versions.put(each.node(), each.release());
        if (each.hasLoaded()) {
          loaded.add(each.node());
        }
      }
    }
    if (Set.copyOf(versions.values()).size() == 1) {
      versions.clear();
    }
    return new Difference(machine, nodes, isDecided, versions, loaded);
  }

  private static long votes(Set<Integer> nodes, Set<Integer> members) {
    return nodes.stream().filter(members::contains).count();
  }

  /** Returns the nodes that differ from the majority; all nodes if there is no majority. */
  SortedSet<Integer> suspects() {
    SortedSet<Integer> suspects = new TreeSet<>();
    for (SortedSet<Integer> differing : nodes.subList(isDecided ? 1 : 0, nodes.size())) {
      suspects.addAll(differing);
    }
    return suspects;
  }

  /** Returns the explanation and the remedy for the log. */
  String explanation(Labels labels) {
    List<String> sets = nodes.stream().map(each -> String.valueOf(labels.ofNodes(each))).toList();
    String text =
        isDecided
            ? "Nodes %s, a majority of the members, have equal states; nodes %s differ from them."
                .formatted(sets.getFirst(), labels.ofNodes(suspects()))
            : "These nodes have equal states: " + sets + ". None is a majority.";
    if (!versions.isEmpty()) {
      text += " The nodes run different versions of the code: " + versions + ".";
    }
    if (!loaded.isEmpty()) {
      text +=
          " Nodes "
              + labels.ofNodes(loaded)
              + " have loaded a checkpoint since their start, so the fault may also be in the code"
              + " that writes and loads checkpoints.";
    }
    return text
        + " A machine may depend only on its values, not on clocks, random numbers or the order of"
        + " a hash table. A majority can be wrong too, so all states are kept. Correct the machine,"
        + " see \"skywalker dispute GROUP\", and name the right state with \"skywalker"
        + " resolve-dispute GROUP NODE\".";
  }
}
