package io.github.skywalker.paxos.node;

import static io.github.skywalker.paxos.runtime.Completions.failed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.paxos.controllers.health.ReplicaCheck;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupOpener;
import io.github.skywalker.paxos.group.HeartbeatState;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The groups that are open on a node. It opens the groups of the options at the start, and creates
 * and removes groups while the node runs.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class GroupRegistry {

  /**
   * The reconnect periods for which a sole founder waits at its first start. Members call an
   * address every four periods while nothing listens there.
   */
  private static final int CALL_PERIODS = 6;

  /** Up to this number of groups, the chosen values in memory have only the bound of one group. */
  private static final int GROUPS_WITH_FULL_SHARES = 4;

  private final NodeOptions options;
  private final NodeServices services;
  private final NodeResources resources;
  private final NodePeers peers;
  private final Map<Integer, Group> open;
  private final ReplicaCheck replicaCheck;
  private final BiConsumer<Group, HeartbeatState.News> onNews;
  private final AtomicInteger groupsAtLastShrink = new AtomicInteger();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** The static groups that were removed since the start, perhaps not in the log yet. */
  private final Set<Integer> removed = ConcurrentHashMap.newKeySet();

  /** The groups in the log that are neither open nor completely removed. */
  private final Set<Integer> stored = ConcurrentHashMap.newKeySet();

  GroupRegistry(
      NodeServices services,
      NodePeers peers,
      Map<Integer, Group> open,
      ReplicaCheck replicaCheck,
      BiConsumer<Group, HeartbeatState.News> onNews) {
    this.onNews = onNews;
    this.services = services;
    this.resources = services.resources();
    this.options = resources.options();
    this.peers = peers;
    this.open = open;
    this.replicaCheck = replicaCheck;
  }

  /** Refuses all requests from now on. Returns false if that was done before. */
  boolean close() {
    return closed.compareAndSet(false, true);
  }

  public boolean isClosed() {
    return closed.get();
  }

  /* Look-up. */

  /** Returns a group; null if it is not open. */
  public @Nullable Group get(int group) {
    return open.get(group);
  }

  /** Returns a group; null if it is not open, or if the node is being closed. */
  public @Nullable Group getUnlessClosed(int group) {
    return isClosed() ? null : get(group);
  }

  /**
   * Returns a group.
   *
   * @throws NodeException if it is not open
   */
  public Group find(int group) {
    Group found = get(group);
    if (found == null) {
      throw new NodeException(Status.INVALID_NODE, notOpen(group));
    }
    return found;
  }

  /** Makes a call in a group. The future fails if it is not open, or the node is being closed. */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      int group, Function<Group, CompletableFuture<T>> call) {
    Group found = getUnlessClosed(group);
    return found == null ? failed(Status.INVALID_NODE, notOpen(group)) : call.apply(found);
  }

  public Collection<Group> all() {
    return open.values();
  }

  /** Returns the ids of the groups in the log that are neither open nor completely removed. */
  Set<Integer> stored() {
    return stored;
  }

  public String notOpen(int group) {
    return ProposalCheck.notOpen(options.self().nodeId(), group, false, resources.labels())
        .detail();
  }

  /* Opening. */

  GroupOpener opener(GroupOptions group) {
    boolean isCatalog = options.managed().isPresent() && group.id() == Catalog.GROUP;
    return new GroupOpener(group, isCatalog ? services.withOwnQuotas(group) : services, onNews);
  }

  /**
   * Opens the groups of the start. They take part when their members have answered (Rule S4).
   *
   * @param started runs when they do
   */
  void openAll(List<GroupOptions> given, Runnable started) throws IOException {
    options.seeds().forEach(seed -> peers.network.know(seed, AddressSource.SEEDS));
    peers.directory.addFounders(given);
    List<GroupOptions> wanted = new ArrayList<>();
    List<Group> opened = new ArrayList<>();
    for (GroupOptions group : given) {
      // A group that was converted to a managed one may have left this node.
      if (options.managed().isEmpty() || !wasRemoved(group.id())) {
        wanted.add(group);
        resources.machines().of(group).requireNew();
        opened.add(opener(group).open(false));
      } else {
        MachineLife.discard(group.id(), group.machines(), resources.labels());
      }
    }
    noteStoredGroups();
    for (int i = 0; i < opened.size(); i++) {
      add(opened.get(i), wanted.get(i));
    }
    startWhenChecked(opened, wanted, started);
  }

  /** Finds the groups in the log that the options do not name, unless they were removed. */
  private void noteStoredGroups() throws IOException {
    Set<Integer> others = new TreeSet<>(resources.storage().log().groups());
    options.groups().forEach(group -> others.remove(group.id()));
    for (int group : others) {
      if (!wasRemoved(group)) {
        stored.add(group);
        if (options.managed().isEmpty() || group < Catalog.GROUP) {
          replicaCheck.stored(group);
        }
      } else if (options.managed().isPresent() && hasRemains(group)) {
        stored.add(group);
      }
    }
    if (options.managed().isPresent()) {
      // The copy of a recovery writes its checkpoint before its log, and may have been interrupted.
      for (int group : resources.storage().groupsWithDirectory().tailSet(Catalog.GROUP + 1)) {
        if (!others.contains(group) && hasRemains(group)) {
          stored.add(group);
        }
      }
    }
  }

  /**
   * Returns whether a removed group has values or files. The node has then stopped during the
   * removal, or after the group had returned and before its next promise. Rule D9.
   */
  private boolean hasRemains(int group) throws IOException {
    GroupCheckpoints checkpoints = resources.storage().checkpoints(group);
    return resources.storage().log().last(group) > 0
        || (checkpoints != null && checkpoints.hasFiles());
  }

  boolean wasRemoved(int group) throws IOException {
    try {
      LogRecord state = resources.storage().log().state(group);
      return state != null && LogRecordCodec.isDropped(state);
    } catch (DamagedException unknown) {
      return false; // Opening the group reports the damage.
    }
  }

  /**
   * Each group keeps chosen values within its share, which shrinks with each further group. An idle
   * group is told that whenever the number has doubled. Rule Q5.
   */
  private void shrinkTails() {
    int count = open.size();
    int before =
        groupsAtLastShrink.getAndUpdate(
            last -> hasDoubled(last, count) ? count : Math.min(last, count));
    if (hasDoubled(before, count)) {
      open.values().forEach(group -> group.groupLoop().fitTailShare());
    }
  }

  private static boolean hasDoubled(int before, int count) {
    return count >= 2 * Math.max(before, GROUPS_WITH_FULL_SHARES);
  }

  /** Makes an opened group available to users. It answers them when it takes part. */
  private void add(Group group, GroupOptions its) {
    its.followed().forEach(node -> peers.network.know(node, AddressSource.SEEDS));
    group.view().membership().members().forEach(peers.network::know);
    shrinkTails();
    open.put(group.id(), group);
    stored.remove(group.id());
    replicaCheck.opened(group.id());
    resources.changes().setOpen(group.id(), true);
    String excluded = peers.exclusion.reason();
    if (excluded != null) { // The node was excluded while it opened the group.
      group.shutdown().leave(excluded);
    }
  }

  private void start(Group group) {
    group.start();
    group.announce();
    if (group.newMachines().isAnyNew()) {
      long due = resources.clock().nanos() + options.lease().toNanos();
      resources.loops().ofGroup(group.id()).at(due, group.newMachines()::ignoreSilent);
    }
  }

  /** Starts groups when the cluster is founded, and this node is checked. Rule S9. */
  private void startWhenChecked(List<Group> opened, List<GroupOptions> theirs, Runnable started) {
    Runnable start =
        () -> {
          opened.forEach(this::start);
          started.run();
        };
    resources.founding().whenAllowed(() -> check(opened, theirs, start));
  }

  /** Runs a task when other nodes have had the chance to exclude this one. Rules S4, S5. */
  private void check(List<Group> opened, List<GroupOptions> theirs, Runnable then) {
    Runnable check =
        () -> peers.startCheck.whenAnswered(peersOf(opened), electionNanos(theirs), then);
    if (resources.storage().boot() == 1
        && opened.stream().anyMatch(group -> group.readOnly().isSoleMember())) {
      long calls = CALL_PERIODS * options.reconnectPeriod().toNanos();
      peers.startCheck.afterStart(calls, check);
    } else {
      check.run();
    }
  }

  private Set<Integer> peersOf(Collection<Group> all) {
    Set<Integer> ids = new TreeSet<>();
    all.forEach(group -> ids.addAll(Members.idsOf(group.view().membership())));
    ids.remove(options.self().nodeId());
    return ids;
  }

  private static long electionNanos(Collection<GroupOptions> all) {
    return all.stream().mapToLong(group -> group.maxElectionDelay().toNanos()).max().orElse(0);
  }

  /* Creation and removal. */

  /**
   * Creates a group on the running node; see {@link
   * io.github.skywalker.api.ClusterControl#createGroup}.
   */
  public CompletableFuture<Void> create(GroupOptions group) {
    Loops loops = resources.loops();
    return loops.report(
        CompletableFuture.completedFuture(group)
            .thenComposeAsync(
                its -> open(its, () -> openNew(its), opened -> {}), loops.ofOpening(group.id())));
  }

  private Group openNew(GroupOptions group) throws IOException {
    if (removed.contains(group.id())) {
      throw new IOException(
          "Group "
              + resources.labels().ofGroup(group.id())
              + " was removed from this node. Give the new group another id");
    }
    if (resources.storage().chooseFormat(group, resources.nodeId())) {
      // They learn the format when they connect again.
      peers.directory.connectedNodes().forEach(peer -> peers.network.disconnect(peer.nodeId()));
    }
    return opener(group).open(true);
  }

  /**
   * Opens a group on the running node. Thread: the loop that opens it.
   *
   * @param started called when the group takes part
   * @return completed when the group is open. If it fails, the machines are closed.
   */
  CompletableFuture<Void> open(
      GroupOptions group, Callable<Group> opener, Consumer<Group> started) {
    try {
      requireOpenable(group.id());
    } catch (IOException refused) {
      // The open group may have these options.
      MachineLife.discard(group.id(), group.machines(), resources.labels());
      return CompletableFuture.failedFuture(refused);
    }
    MachineLife life = resources.machines().of(group);
    CompletableFuture<Void> opening = life.beginOpening();
    Group opened;
    try {
      life.requireNew();
      opened = opener.call();
    } catch (Exception | Error failed) {
      MemoryAlarm.check(failed);
      return life.end().thenCompose(closed -> CompletableFuture.failedFuture(failed));
    } finally {
      opening.complete(null);
    }
    peers.directory.addFounders(List.of(group));
    add(opened, group);
    startWhenChecked(List.of(opened), List.of(group), () -> started.accept(opened));
    return CompletableFuture.completedFuture(null);
  }

  /** Throws unless a group can be opened now. Thread: the loop that opens it. */
  void requireOpenable(int group) throws IOException {
    if (isClosed() || open.containsKey(group)) {
      throw new IOException(
          "Group "
              + resources.labels().ofGroup(group)
              + " is open already, or the node is being closed");
    }
    String excluded = peers.exclusion.reason();
    if (excluded != null) {
      throw new IOException(excluded);
    }
  }

  /**
   * Takes a group that is being removed out of the table. Returns false if that was done before.
   */
  boolean forget(Group group) {
    if (options.managed().isEmpty() || group.id() < Catalog.GROUP) {
      removed.add(group.id()); // Before the group is gone, so that it cannot be created in between.
    }
    if (!open.remove(group.id(), group)) {
      return false;
    }
    peers.directory.forget(group.id());
    resources.changes().setOpen(group.id(), false);
    return true;
  }

  /**
   * Removes a group from this node; see {@link io.github.skywalker.api.NodeControl#removeGroup}.
   */
  public CompletableFuture<Void> remove(int group) {
    return call(group, this::remove);
  }

  private CompletableFuture<Void> remove(Group group) {
    String label = resources.labels().ofGroup(group.id());
    if (group.view().needs(resources.nodeId())) {
      return failed(
          Status.NOT_CAUGHT_UP,
          String.format(
              "The members of group %s may still need the vote of node %s for its own removal. Try"
                  + " again when the group has chosen another value",
              label, resources.selfLabel()));
    }
    Optional<String> obstacle = group.copies().whyNotDeleted();
    if (obstacle.isPresent()) {
      return failed(
          Status.NOT_CAUGHT_UP, "Group " + label + " is not removed, because " + obstacle.get());
    }
    if (!forget(group)) {
      return failed(Status.INVALID_NODE, notOpen(group.id()));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ =
        group.shutdown().drop().whenComplete((_, failure) -> reportRemoval(label, failure, done));
    return done;
  }

  private void reportRemoval(
      String group, @Nullable Throwable failure, CompletableFuture<Void> done) {
    String text = "The removal of group " + group + " could not be written: ";
    NodeException why =
        failure == null
            ? null
            : new NodeException(Status.HALTED, text + ExceptionText.rawMessage(failure));
    resources.loops().callbacks().execute(() -> Completions.complete(done, null, why));
  }
}
