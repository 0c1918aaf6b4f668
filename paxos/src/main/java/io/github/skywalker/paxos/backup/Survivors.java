package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.group.copy.ValueConverter;
import io.github.skywalker.paxos.group.copy.Vote;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The surviving nodes of a cluster that has lost its majority. For each group, this class finds the
 * newest intact checkpoint, and the values after it, up to the first instance for which no node has
 * a value.
 *
 * <p>Like a proposer in Phase 1 (Rule P9), it takes for each instance the value that is known to be
 * chosen, else that of the highest ballot. The lost nodes may have chosen and acknowledged that
 * value. A witness contributes its values, but never a checkpoint (Rule W4).
 */
final class Survivors implements Closeable {

  private final List<SurvivingNode> nodes = new ArrayList<>();
  private final List<SavedGroup> groups = new ArrayList<>();
  private final List<Restore.Group> reports = new ArrayList<>();
  private final SortedSet<Integer> usedNodeIds = new TreeSet<>();
  private int highestBoot;

  /**
   * Opens the data directories, and reads their groups.
   *
   * @param wanted selects the groups if the cluster is managed
   * @throws IOException if a directory cannot be used, if the nodes are not of the same cluster or
   *     disagree, or if nothing can be recovered of a group
   */
  Survivors(Collection<Path> dataDirectories, IntPredicate wanted) throws IOException {
    try {
      for (Path directory : dataDirectories) {
        nodes.add(new SurvivingNode(directory));
      }
      checkNodes();
      SurvivorConflicts.checkDirectories(nodes);
      SortedSet<Integer> ids = new TreeSet<>();
      for (SurvivingNode node : nodes) {
        ids.addAll(node.groups());
      }
      boolean isManaged = nodes.get(0).cluster() != null;
      for (int group : ids) {
        if (!isManaged || wanted.test(group)) {
          add(group);
        }
      }
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  /** Reads the groups that a static cluster can take over. */
  static Survivors ofStaticGroups(Collection<Path> dataDirectories) throws IOException {
    Survivors survivors = new Survivors(dataDirectories, group -> group < Catalog.GROUP);
    SurvivingNode first = survivors.nodes.get(0);
    if (survivors.groups.isEmpty() && first.cluster() != null) {
      survivors.close();
      throw new IOException(
          first.directory()
              + " belongs to a managed cluster. Use ManagedSource to make a new cluster. To"
              + " continue the former one, use the command \"recover-group\" while the catalog has"
              + " a majority, and otherwise \"export-catalog\" and \"recover-catalog\" first.");
    }
    return survivors;
  }

  private void checkNodes() throws IOException {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("Name at least one data directory");
    }
    if (nodes.stream().allMatch(SurvivingNode::isWitness)) {
      throw new IOException(
          nodes.get(0).directory()
              + " belongs to a witness, which has no state. Also name the directory of a full node,"
              + " or restore a backup.");
    }
    Map<Integer, SurvivingNode> byId = new HashMap<>();
    SurvivingNode first = nodes.get(0);
    for (SurvivingNode node : nodes) {
      SurvivingNode same = byId.put(node.meta().nodeId(), node);
      if (same != null || !node.meta().clusterName().equals(first.meta().clusterName())) {
        throw new IOException(
            (same != null ? same : first).directory()
                + " and "
                + node.directory()
                + " do not belong to different nodes of the same cluster.");
      }
    }
  }

  SavedCluster content() {
    String name = nodes.get(0).meta().clusterName();
    return new SavedCluster(id(), name, groups, highestBoot, usedNodeIds, List.copyOf(reports));
  }

  List<Path> witnesses() {
    return nodes.stream().filter(SurvivingNode::isWitness).map(SurvivingNode::directory).toList();
  }

  /** Returns an id of the content. The id changes when one of the nodes is started again. */
  private String id() {
    StringBuilder text = new StringBuilder();
    for (SurvivingNode node : nodes) {
      text.append(HexFormat.of().formatHex(node.meta().encode()));
      text.append(' ').append(node.records().newestBatch()).append('\n');
    }
    groups.forEach(group -> text.append(group.id()).append(':').append(group.upTo()).append(' '));
    return text.toString();
  }

  private Decision lastDecision(int group) throws IOException {
    Decision last = Decision.NONE;
    for (SurvivingNode node : nodes) {
      Decision its = node.dispute(group).decision();
      last = its.supersedes(last) || (!last.isInLog() && its.round() > last.round()) ? its : last;
    }
    return last;
  }

  private void add(int group) throws IOException {
    List<SurvivingNode> hosts = new ArrayList<>();
    SavedCheckpoint checkpoint = null;
    Decision last = lastDecision(group);
    boolean isNamed = false;
    Membership founding = LogRecordCodec.NO_FOUNDERS;
    long cleanedUpTo = Long.MAX_VALUE;
    for (SurvivingNode node : nodes) {
      LogRecordCodec.State state = node.state(group);
      if (!node.groups().contains(group) || (state != null && state.dropped())) {
        continue; // The group was removed from this node, with all its values.
      }
      hosts.add(node);
      cleanedUpTo = Math.min(cleanedUpTo, node.records().cleanedUpTo(group));
      SavedCheckpoint found = node.isWitness() ? null : node.checkpoint(group);
      boolean hasState =
          !node.isWitness() && instanceOf(found) >= node.records().cleanedUpTo(group);
      DisputeState stored = node.dispute(group);
      boolean hasNamed =
          hasState
              && ((last.isInLog() && instanceOf(found) >= last.instance())
                  || (stored.decision().equals(last) && !stored.isOverruled()));
      // A newer checkpoint may hold a state that a decision has overruled. Rule H10.
      if (hasNamed == isNamed ? instanceOf(found) > instanceOf(checkpoint) : hasNamed) {
        checkpoint = found;
        isNamed = hasNamed;
      }
      if (state != null && founding.members().isEmpty()) {
        founding = state.founding();
      }
    }
    if (hosts.isEmpty()) {
      return;
    }
    // A full node stores nothing of a group without values.
    if (hosts.stream().allMatch(SurvivingNode::isWitness)
        && hosts.stream().anyMatch(host -> hasHadValues(host, group))) {
      throw new IOException(
          "Group "
              + group
              + " cannot be recovered: only the witness in "
              + hosts.get(0).directory()
              + " has it, and a witness has no state. Also name a full node that has the group. To"
              + " give the group up, leave out the witness.");
    }
    SurvivorConflicts.checkGroup(group, hosts);
    if (instanceOf(checkpoint) < cleanedUpTo) {
      throw new DamagedException(
          "Group "
              + group
              + " cannot be recovered: its log begins after instance "
              + cleanedUpTo
              + ", and there is no intact checkpoint of that instance or a later one.");
    }
    add(
        checkpoint != null ? SavedGroup.of(checkpoint) : SavedGroup.empty(group, founding),
        new Votes(group, hosts, instanceOf(checkpoint)));
  }

  private static boolean hasHadValues(SurvivingNode node, int group) {
    return node.records().last(group) > 0 || node.records().cleanedUpTo(group) > 0;
  }

  private static long instanceOf(@Nullable SavedCheckpoint checkpoint) {
    return checkpoint == null ? 0 : checkpoint.manifest().instance();
  }

  /** Finds the last instance that can be recovered, and executes the values up to it. */
  private void add(SavedGroup begin, Votes votes) throws IOException {
    ValueConverter converter = begin.converter();
    long upTo = begin.upTo();
    long bytes = 0;
    for (Value next = votes.read(upTo + 1); next != null; next = votes.read(upTo + 1)) {
      upTo++;
      converter.convert(upTo, next);
      bytes += next.bytes().length;
    }
    highestBoot = Math.max(highestBoot, converter.highestBoot());
    usedNodeIds.addAll(converter.origins().keySet());
    groups.add(begin.extended(upTo, votes::require, bytes));
    long last = Math.max(upTo, votes.last());
    long chosenUpTo = Math.max(begin.upTo(), votes.chosenUpTo());
    reports.add(new Restore.Group(begin.id(), upTo, chosenUpTo, last, votes.damage()));
  }

  /** The values of one group in the logs of all nodes that host it. */
  private static final class Votes {

    private final int group;

    /** The nodes, with the instance up to which each knows all instances to be chosen. */
    private final Map<SurvivingNode, Long> hints = new HashMap<>();

    Votes(int group, List<SurvivingNode> hosts, long from) throws IOException {
      this.group = group;
      for (SurvivingNode host : hosts) {
        hints.put(host, host.hint(group, from));
      }
    }

    /** Returns the value of an instance; null if no node has one. */
    @Nullable Value read(long instance) throws IOException {
      List<Vote> votes = new ArrayList<>();
      for (Map.Entry<SurvivingNode, Long> host : hints.entrySet()) {
        LogRecordCodec.Held held = host.getKey().value(group, instance);
        if (held != null) {
          votes.add(new Vote(held, instance <= host.getValue()));
        }
      }
      return votes.isEmpty() ? null : Vote.decide(votes);
    }

    Value require(long instance) throws IOException {
      Value value = read(instance);
      if (value == null) {
        throw new DamagedException(
            "The value of group " + group + " at instance " + instance + " can no longer be read.");
      }
      return value;
    }

    long last() {
      return hints.keySet().stream().mapToLong(node -> node.records().last(group)).max().orElse(0);
    }

    /** A witness may have deleted chosen values that no surviving checkpoint contains. */
    long chosenUpTo() {
      return hints.entrySet().stream()
          .mapToLong(host -> Math.max(host.getValue(), host.getKey().records().cleanedUpTo(group)))
          .max()
          .orElse(0);
    }

    /** Returns a description of damage to a log; null if all are intact. */
    @Nullable String damage() {
      for (SurvivingNode node : hints.keySet()) {
        String damage = node.records().damage().get(group);
        if (damage != null) {
          return damage;
        }
      }
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    for (SurvivingNode node : nodes) {
      node.close();
    }
  }
}
