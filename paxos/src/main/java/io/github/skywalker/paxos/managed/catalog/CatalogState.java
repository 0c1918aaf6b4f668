package io.github.skywalker.paxos.managed.catalog;

import com.google.common.collect.BiMap;
import com.google.common.collect.Collections2;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Maps;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Shard;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.proto.MessageHold;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.proto.SplitStage;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and groups in the catalog, with indexes.
 *
 * <p>Thread: apply loop for changes, any for reading. Each row is immutable, but a reader may see
 * rows of different instances.
 */
public final class CatalogState {
  private static final int MAX_DELETED_NAMES = 1_000;

  private final int self;
  private final NavigableMap<Integer, CatalogNode> nodes = new ConcurrentSkipListMap<>();
  private final NavigableMap<Integer, CatalogGroup> groups = new ConcurrentSkipListMap<>();
  private final Map<String, CatalogGroup> byName = new ConcurrentHashMap<>();
  private final Set<String> sortedNames = new ConcurrentSkipListSet<>(Layout.NAME_ORDER);
  private final Set<Integer> adopted = new ConcurrentSkipListSet<>();

  /** The groups in which this node is a member, or the target of a move. */
  private final Set<Integer> own = new ConcurrentSkipListSet<>();

  /** For each node, the number of groups in which it is a member, or the target of a move. */
  private final Map<Integer, Integer> replicas = new ConcurrentHashMap<>();

  /** For each deleted group whose replicas must be kept, the group that recovers it. */
  private final Map<Integer, Integer> recoveredBy = new ConcurrentHashMap<>();

  /** For each group that was ever recovered, the replica that the present group has copied. */
  private final Map<Integer, KeptReplica> copied = new ConcurrentHashMap<>();

  /** The groups that name failed replicas. */
  private final Set<Integer> failing = new ConcurrentSkipListSet<>();

  private final Map<String, Set<Integer>> groupsByType = new ConcurrentHashMap<>();

  /** For each name of shards, their groups. Rule G28. */
  private final Map<String, Set<Integer>> groupsOfShards = new ConcurrentHashMap<>();

  /** The ids and names of the shards that were split, while their name has shards. Rule Z3. */
  private final BiMap<Integer, String> ancestors = Maps.synchronizedBiMap(HashBiMap.create());

  /** The number of rows whose shards are replaced. */
  private final AtomicInteger replaced = new AtomicInteger();

  private final Map<Long, MessageHold> messageHolds = new ConcurrentSkipListMap<>();

  /** For each node, the size of the groups in which it is a member. */
  private final Map<Integer, Long> bytes = new ConcurrentHashMap<>();

  /** The names of the groups that were deleted last, for the texts about their end. */
  private final Map<Integer, String> deletedNames =
      Collections.synchronizedMap(new LinkedHashMap<>());

  private final IntConsumer scanned;
  private final CatalogConsumers consumers;
  private volatile int nextGroup;
  private volatile boolean isPaused;

  /** The groups whose rows have changed since {@link #publishChanges}. Thread: apply loop. */
  private final Set<Integer> unpublished = new TreeSet<>();

  public CatalogState(int self, CatalogImage image) {
    this(self, image, group -> {});
  }

  /** Creates a state that reports each group which an iteration of {@link #groups} returns. */
  CatalogState(int self, CatalogImage image, IntConsumer scanned) {
    this.scanned = scanned;
    this.self = self;
    image.getNodesList().forEach(this::put);
    image.getGroupsList().forEach(this::put);
    adopted.addAll(image.getAdoptedList());
    unpublished.addAll(adopted);
    nextGroup = image.getNextGroup();
    isPaused = image.getPaused();
    image.getHoldsList().forEach(hold -> messageHolds.put(hold.getHolder(), hold));
    this.consumers = new CatalogConsumers(this, image);
  }

  /** Returns the state before the first command. */
  static CatalogImage founded(List<PlacedNode> founders) {
    CatalogImage.Builder image = CatalogImage.newBuilder().setNextGroup(Catalog.GROUP + 1);
    CatalogGroup.Builder catalog = CatalogGroup.newBuilder().setId(Catalog.GROUP);
    for (PlacedNode founder : founders) {
      image.addNodes(Members.rowOf(founder));
      catalog.addFounders(founder.getMember().getNode()).addMembers(founder.getMember().getNode());
    }
    return image.addGroups(catalog).build();
  }

  public CatalogImage image() {
    CatalogImage.Builder image = CatalogImage.newBuilder();
    consumers.addTo(image);
    return image
        .addAllNodes(nodes.values())
        .addAllGroups(groups.values())
        .addAllAdopted(adopted)
        .setNextGroup(nextGroup)
        .setPaused(isPaused)
        .addAllHolds(messageHolds.values())
        .build();
  }

  /* Nodes. */

  /** Returns a node, also a removed one; null if it is unknown. */
  public @Nullable CatalogNode node(int id) {
    return nodes.get(id);
  }

  /** Returns the nodes that are not removed. */
  public Stream<CatalogNode> nodes() {
    return nodes.values().stream().filter(node -> node.getState() != CatalogNode.State.REMOVED);
  }

  public Collection<CatalogNode> allNodes() {
    return nodes.values();
  }

  boolean isWitness(int id) {
    CatalogNode node = nodes.get(id);
    return node != null && node.getWitness();
  }

  /** Returns the members of a group that are not witnesses. */
  public List<Integer> fullMembers(CatalogGroup group) {
    return MemberRoles.of(group.getMembersList(), this::isWitness).full();
  }

  /**
   * Whether a move keeps the {@link WitnessBounds}.
   *
   * @param works whether a member votes
   */
  public boolean allows(CatalogGroup group, CatalogMove move, Predicate<Integer> works) {
    List<Integer> after = new ArrayList<>(group.getMembersList());
    after.removeAll(List.of(move.getFrom(), move.getSecond()));
    if (move.getTo() != 0) {
      Stream.of(move.getTo(), move.getSecond()).filter(node -> node != 0).forEach(after::add);
    }
    return WitnessBounds.allow(group.getMembersList(), after, this::isWitness, works);
  }

  public int replicasOn(int node) {
    return replicas.getOrDefault(node, 0);
  }

  long bytesOn(int node) {
    return bytes.getOrDefault(node, 0L);
  }

  public void put(CatalogNode node) {
    nodes.put(node.getMember().getNode(), node);
  }

  /** Changes the row of a node, if there is one. */
  void editNode(int id, UnaryOperator<CatalogNode.Builder> change) {
    CatalogNode node = node(id);
    if (node != null) {
      put(change.apply(node.toBuilder()).build());
    }
  }

  /* Groups. */

  public @Nullable CatalogGroup group(int id) {
    return groups.get(id);
  }

  public @Nullable CatalogGroup group(String name) {
    return byName.get(name);
  }

  /**
   * Returns the name of a group, also for a while after its deletion; null if it is unknown. Nodes
   * differ in that, so commands must not call this method.
   */
  @Nullable String lastNameOf(int id) {
    CatalogGroup group = groups.get(id);
    return group != null ? group.getName() : deletedNames.get(id);
  }

  /** Returns the groups with some ids, as far as they exist. */
  public Stream<CatalogGroup> rowsOf(Collection<Integer> ids) {
    return ids.stream().map(groups::get).filter(Objects::nonNull);
  }

  /** Returns the names and addresses in this state. */
  public Labels labels() {
    return new CatalogLabels(() -> this);
  }

  /** Returns all groups, with the catalog itself. */
  public Collection<CatalogGroup> groups() {
    return Collections2.transform(
        groups.values(),
        group -> {
          scanned.accept(group.getId());
          return group;
        });
  }

  /** Returns the first groups in the order of their names, beginning with the catalog. */
  Stream<CatalogGroup> firstByName(int count) {
    return Stream.concat(
            Stream.ofNullable(group(Catalog.GROUP)), sortedNames.stream().map(name -> group(name)))
        .limit(count)
        .filter(Objects::nonNull);
  }

  public NavigableSet<Integer> groupIds() {
    return groups.navigableKeySet();
  }

  /** Tells the groups that were added, changed or deleted since the last call. */
  void publishChanges(IntConsumer to) {
    unpublished.forEach(to::accept);
    unpublished.clear();
  }

  public Collection<CatalogGroup> groupsFrom(int id) {
    return groups.tailMap(id).values();
  }

  /** Returns a group, or the one with its name that has recovered it; null if there is neither. */
  public @Nullable CatalogGroup successor(int id, String name) {
    CatalogGroup same = group(id);
    CatalogGroup named = group(name);
    return named != null
            && named.getCopiedCount() > 0
            && named.getCopiedList().stream().anyMatch(former -> former.getGroup() == id)
        ? named
        : same;
  }

  /** Returns a number that grows with each group that is added. */
  public long additions() {
    return (long) nextGroup + adopted.size();
  }

  /** Grows with each deletion, recovery and restore, and is 0 before the first one. */
  public long removals() {
    return additions() - namedGroups() - (Catalog.GROUP + 1);
  }

  public int namedGroups() {
    return byName.size();
  }

  int groupsOfType(String type) {
    return groupsByType.getOrDefault(type, Set.of()).size();
  }

  /** Returns the types that have groups, in the order of their names. */
  public List<String> types() {
    return groupsByType.keySet().stream().filter(type -> !type.isEmpty()).sorted().toList();
  }

  /** Returns the groups of a type, in no order. */
  public Stream<CatalogGroup> groupsOf(String type) {
    return rowsOf(groupsByType.getOrDefault(type, Set.of()))
        .filter(row -> row.getId() != Catalog.GROUP);
  }

  /** Returns the groups of the shards with a name, ordered by id. */
  public Stream<CatalogGroup> shardsOf(String name) {
    return rowsOf(groupsOfShards.getOrDefault(name, Set.of()));
  }

  /** Like {@link #shardsOf}, without the shards that their children have replaced. */
  public Stream<CatalogGroup> servingShardsOf(String name) {
    return shardsOf(name).filter(CatalogState::serves);
  }

  /** Whether a group is no shard that its children have replaced. */
  public static boolean serves(CatalogGroup row) {
    return row.getSplit() != SplitStage.REPLACED;
  }

  /**
   * Whether the children of a shard have replaced it. It may be deleted. Commands must not call
   * this.
   */
  public boolean isSplit(int id) {
    CatalogGroup row = group(id);
    return row != null ? !serves(row) : ancestors.containsKey(id);
  }

  /** See {@link #isSplit(int)}. */
  public boolean isSplit(GroupKey group) {
    return group.hasId() ? isSplit(group.id()) : isSplit(group.name());
  }

  /** See {@link #isSplit(int)}. */
  public boolean isSplit(String name) {
    CatalogGroup row = group(name);
    return row != null ? !serves(row) : ancestors.containsValue(name);
  }

  /** Like {@link #removals}, and a shard counts as soon as its children have replaced it. */
  public long endings() {
    return removals() + replaced.get();
  }

  /** Returns the group with a name, or else the groups of the shards with that name. */
  public List<CatalogGroup> groupOrShards(String name) {
    CatalogGroup group = group(name);
    return group != null ? List.of(group) : shardsOf(name).toList();
  }

  /** See {@link Catalog#namesOf}. */
  public List<String> namesOf(String type) {
    return groupsOf(type).filter(CatalogState::serves).map(CatalogGroup::getName).sorted().toList();
  }

  public Set<Integer> own() {
    return own;
  }

  /** Whether an id belongs to a managed group, or can belong to one later. */
  public boolean isManaged(int id) {
    return id >= Catalog.GROUP || adopted.contains(id);
  }

  /** Whether a group has existed and was deleted. No later state contradicts that. */
  public boolean isDeleted(int id) {
    boolean hasExisted = id >= Catalog.GROUP ? id < nextGroup : adopted.contains(id);
    return hasExisted && !groups.containsKey(id);
  }

  /** Returns the group for which the replicas of a deleted one are kept; null if there is none. */
  public @Nullable CatalogGroup recoveryOf(int deleted) {
    // The next recovery may replace the group between the two look-ups.
    for (Integer id = recoveredBy.get(deleted); id != null; id = recoveredBy.get(deleted)) {
      CatalogGroup group = groups.get(id);
      if (group != null) {
        return group;
      }
    }
    return null;
  }

  /** Returns the replica of a deleted group that its recovery has copied; null if there is none. */
  public @Nullable KeptReplica copiedFrom(int deleted) {
    return copied.get(deleted);
  }

  /** Returns the groups that name failed replicas. */
  public Stream<CatalogGroup> failing() {
    return rowsOf(failing);
  }

  public int nextGroup() {
    return nextGroup;
  }

  /** Adds a new group. Its row must be visible before its id counts as used. */
  void add(CatalogGroup group) {
    Invariant.check(
        group.getId() >= Catalog.GROUP ? group.getId() >= nextGroup : !isManaged(group.getId()),
        "The id %d of a new group was used before; the next one is %d",
        group.getId(),
        nextGroup);
    Invariant.check(
        Set.copyOf(group.getMembersList()).size() == group.getMembersCount(),
        "A new group has a member twice");
    put(group);
    if (group.getId() >= Catalog.GROUP) {
      nextGroup = group.getId() + 1;
    } else {
      adopted.add(group.getId());
    }
  }

  public void put(CatalogGroup row) {
    // All rows of a type share its name, and all indexes share one boxed id.
    CatalogGroup group = row.toBuilder().setType(row.getType().intern()).build();
    Integer id = group.getId();
    CatalogGroup before = groups.put(id, group);
    unpublished.add(id);
    countBytes(group, 1);
    countBytes(before, -1);
    replaced.addAndGet((serves(group) ? 0 : 1) - (before == null || serves(before) ? 0 : 1));
    group.getAncestorsList().forEach(each -> ancestors.forcePut(each.getId(), each.getName()));
    if (before == null) {
      groupsByType.computeIfAbsent(group.getType(), type -> ConcurrentHashMap.newKeySet()).add(id);
      ShardNames.shardOf(group)
          .map(shard ->
              groupsOfShards.computeIfAbsent(shard.name(), name -> new ConcurrentSkipListSet<>()))
          .ifPresent(same -> same.add(id));
    }
    group.getFormerList().forEach(former -> recoveredBy.put(former, id));
    if (before != null && group.getFormerCount() == 0) {
      before.getFormerList().forEach(recoveredBy::remove);
    }
    group.getCopiedList().forEach(replica -> copied.put(replica.getGroup(), replica));
    var _ = group.getFailedCount() > 0 ? failing.add(id) : failing.remove(id);
    // A new size must not let readers see a count that is too low for a moment.
    if (before == null
        || !before.getMembersList().equals(group.getMembersList())
        || !before.getMove().equals(group.getMove())) {
      count(before, -1);
      count(group, 1);
    }
    if (id != Catalog.GROUP && byName.put(group.getName(), group) == null) {
      sortedNames.add(group.getName());
    }
    var _ = holds(group, self) ? own.add(id) : own.remove(id);
  }

  /** Changes the row of a group, if there is one that meets a condition. */
  void editGroup(
      int id, Predicate<CatalogGroup> condition, UnaryOperator<CatalogGroup.Builder> change) {
    CatalogGroup row = group(id);
    if (row != null && condition.test(row)) {
      put(change.apply(row.toBuilder()).build());
    }
  }

  void remove(CatalogGroup group) {
    Invariant.check(group.getId() != Catalog.GROUP, "The catalog deletes its own group");
    CatalogGroup named = byName.get(group.getName());
    if (named != null && named.getId() == group.getId()) { // Otherwise a recovery has the name.
      byName.remove(group.getName());
      sortedNames.remove(group.getName());
      group.getCopiedList().forEach(replica -> copied.remove(replica.getGroup()));
    }
    unpublished.add(group.getId());
    failing.remove(group.getId());
    group.getFormerList().forEach(former -> recoveredBy.remove(former, group.getId()));
    deletedNames.put(group.getId(), group.getName());
    if (deletedNames.size() > MAX_DELETED_NAMES) {
      deletedNames.remove(deletedNames.keySet().iterator().next());
    }
    CatalogGroup removed = groups.remove(group.getId());
    count(removed, -1);
    countBytes(removed, -1);
    removeFrom(groupsByType, group.getType(), group.getId());
    String shards = ShardNames.shardOf(group).map(Shard::name).orElse(null);
    if (shards != null) {
      removeFrom(groupsOfShards, shards, group.getId());
    }
    own.remove(group.getId());
    replaced.addAndGet(serves(group) ? 0 : -1);
    if (shards != null && !groupsOfShards.containsKey(shards)) {
      ancestors.values().removeIf(name -> Shard.ofGroup(name).orElseThrow().name().equals(shards));
    }
  }

  private static void removeFrom(Map<String, Set<Integer>> index, String key, int id) {
    index.computeIfPresent(key, (_, same) -> same.remove(id) && same.isEmpty() ? null : same);
  }

  /** Whether a node should have a replica of a group. */
  public static boolean holds(CatalogGroup group, int node) {
    return group.getMembersList().contains(node) || group.getMove().getTo() == node;
  }

  private void count(@Nullable CatalogGroup group, int change) {
    if (group != null) {
      for (int node : group.getMembersList()) {
        int count = replicas.merge(node, change, Integer::sum);
        Invariant.check(count >= 0, "The catalog counts on node %d %d replicas", node, count);
      }
      replicas.merge(group.getMove().getTo(), change, Integer::sum);
    }
  }

  private void countBytes(@Nullable CatalogGroup group, int sign) {
    if (group != null && group.hasSize()) {
      group
          .getMembersList()
          .forEach(node -> bytes.merge(node, sign * group.getSize().getBytes(), Long::sum));
    }
  }

  public boolean isPaused() {
    return isPaused;
  }

  public void setPaused(boolean paused) {
    isPaused = paused;
  }

  public CatalogConsumers consumers() {
    return consumers;
  }

  /** Returns the holds of messages by their holders. Only commands change the map. */
  public Map<Long, MessageHold> messageHolds() {
    return messageHolds;
  }
}
