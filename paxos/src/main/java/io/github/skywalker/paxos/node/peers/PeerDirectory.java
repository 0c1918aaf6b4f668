package io.github.skywalker.paxos.node.peers;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.paxos.group.GroupMembers;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.changes.Tally;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.ClusterNews;
import io.github.skywalker.proto.ClusterWanted;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes that are connected to this one, and the newest memberships that they have reported. It
 * also passes the known addresses of all nodes to the network.
 *
 * <p>A node may have been down while all members that it knows were replaced. Then it asks all
 * connected nodes, which may be seeds, followers or former members, for the newest membership, and
 * learns from those members (Rule M7). It votes only by memberships that it has executed itself.
 *
 * <p>No questions are sent for a group with a connected member, so idle groups cause no traffic.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class PeerDirectory {

  private static final Logger log = LoggerFactory.getLogger(PeerDirectory.class);

  /** The most groups about which one call of {@link #askForLost} asks other nodes. */
  private static final int MAX_ASKED = 100;

  /** The most followers that this node writes to one message, or reads from one. */
  private static final int MAX_FOLLOWERS = 64;

  /** The time of the next question about a group, and the pause before it. */
  private record Question(long at, long pauseNanos) {}

  /**
   * The nodes of one group.
   *
   * @param members those of the executed membership, and of a newer one that was reported
   * @param others the ids of the nodes that were heard of, or host the group, and do not vote
   */
  private record Known(List<Member> members, Set<Integer> others) {}

  private static final Interner<Known> SHARED = Interners.newWeakInterner();

  /** The nodes of all groups. */
  private static final class KnownNodes implements Tally.Sums<Known> {
    final Multiset<Member> members = LinkedHashMultiset.create();
    final Multiset<Integer> others = TreeMultiset.create();
    boolean hasChanged;

    @Override
    public void count(int group, Known share, int sign) {
      share.members.forEach(member -> members.setCount(member, members.count(member) + sign));
      share.others.forEach(node -> others.setCount(node, others.count(node) + sign));
      hasChanged = true;
    }
  }

  private final Member self;
  private final Labels labels;
  private final Network network;
  private final long firstPauseNanos;
  private final long longestPauseNanos;
  private final Map<Integer, Member> connected = new ConcurrentHashMap<>();

  /** The newest membership that was reported for each group, by group id. */
  private final Map<Integer, Membership> newest = new ConcurrentHashMap<>();

  private final Map<Integer, ? extends GroupMembers> groups;
  private final WorkList lost;

  /** Guarded by {@link #sums}. */
  private final Tally<Known> known;

  private final KnownNodes sums = new KnownNodes();

  /** The questions about groups without a connected member, by group id. */
  private Map<Integer, Question> questions = Map.of();

  /**
   * Creates the directory of a node.
   *
   * @param firstPauseNanos the pause before a question is repeated for the first time; each further
   *     pause is doubled, up to {@code longestPauseNanos}
   */
  public PeerDirectory(
      Member self,
      Network network,
      long firstPauseNanos,
      long longestPauseNanos,
      ChangedGroups changes,
      Map<Integer, ? extends GroupMembers> groups,
      Labels labels) {
    this.groups = groups;
    this.labels = labels;
    this.known = changes.subscribe("known nodes").tally(this::knownIn, sums);
    this.lost =
        changes
            .subscribe("lost groups")
            .withoutPeers()
            .dependingOn(() -> Set.copyOf(connected.keySet()))
            .list(this::isLost);
    this.self = self;
    this.network = network;
    this.firstPauseNanos = firstPauseNanos;
    this.longestPauseNanos = longestPauseNanos;
  }

  public void connected(Member node) {
    connected.put(node.nodeId(), node);
  }

  public void disconnected(int node) {
    connected.remove(node);
  }

  public void forget(int group) {
    newest.remove(group);
  }

  /* Addresses. */

  /** Tells the network the addresses in the founding memberships of the options. */
  public void addFounders(Collection<GroupOptions> groups) {
    Set<Member> founders = new LinkedHashSet<>();
    for (GroupOptions group : groups) {
      group.membership().ifPresent(founding -> founders.addAll(founding.members()));
    }
    founders.forEach(member -> network.know(member, AddressSource.FOUNDING));
  }

  private @Nullable Known knownIn(int id) {
    GroupMembers group = groups.get(id);
    if (group == null) {
      return null;
    }
    Membership executed = group.membership();
    List<Member> members = new ArrayList<>(executed.members());
    Membership heard = newest.get(id);
    // A node that joins has executed no membership, and may have heard of the founding one.
    if (heard != null && heard.version() >= executed.version()) {
      members.addAll(heard.members());
    }
    Set<Integer> others = new HashSet<>(group.heardOf());
    others.add(self.nodeId());
    others.removeIf(newest(group)::contains);
    return SHARED.intern(new Known(List.copyOf(members), Set.copyOf(others)));
  }

  /** Tells the network which nodes are members now. */
  private void tellMembers() {
    Set<Member> members;
    synchronized (sums) {
      known.update();
      if (!sums.hasChanged) {
        return;
      }
      sums.hasChanged = false;
      members = new LinkedHashSet<>(sums.members.elementSet());
    }
    network.setMembers(members);
  }

  /* Memberships and followers. */

  /** Returns the members and the followers of a group, as far as this node knows them. */
  public Cluster cluster(GroupMembers group) {
    return new Cluster(group.membership(), newest(group), followers(group));
  }

  /** Returns the connected nodes, including those that take part in no group. */
  public List<Member> connectedNodes() {
    return List.copyOf(connected.values());
  }

  /** Returns the members and followers of all groups. */
  public SortedSet<Member> nodes() {
    synchronized (sums) {
      known.update();
      SortedSet<Member> nodes = new TreeSet<>(sums.members.elementSet());
      for (int node : sums.others.elementSet()) {
        Member follower = node == self.nodeId() ? self : connected.get(node);
        if (follower != null) {
          nodes.add(follower);
        }
      }
      return nodes;
    }
  }

  /** Returns the members and followers of some groups. */
  public SortedSet<Member> nodesOf(Collection<? extends GroupMembers> groups) {
    SortedSet<Member> nodes = new TreeSet<>();
    for (GroupMembers group : groups) {
      nodes.addAll(group.membership().members());
      nodes.addAll(newest(group).members());
      nodes.addAll(followers(group));
    }
    return nodes;
  }

  /** Returns the newest membership that a replica has executed or heard of. */
  public Membership newest(GroupMembers group) {
    Membership executed = group.membership();
    Membership heard = newest.getOrDefault(group.id(), executed);
    return heard.version() > executed.version() ? heard : executed;
  }

  private SortedSet<Member> followers(GroupMembers group) {
    Membership voters = newest(group);
    SortedSet<Member> followers = new TreeSet<>();
    for (int node : group.heardOf()) {
      Member peer = connected.get(node);
      if (peer != null && !voters.contains(node)) {
        followers.add(peer);
      }
    }
    if (!voters.contains(self.nodeId())) {
      followers.add(self);
    }
    return followers;
  }

  /* Questions to other nodes. */

  /**
   * Asks for the newest memberships of all groups without a connected member, and tells the network
   * which nodes are members. Thread: heartbeat loop.
   */
  public void askForLost(long now) {
    tellMembers();
    Map<Integer, Question> open = new HashMap<>();
    int asked = 0;
    for (int group : lost.nextRound()) {
      // These groups reach none of their known members. Rule M7.
      Question before = questions.get(group);
      if (asked < MAX_ASKED && (before == null || before.at - now <= 0)) {
        long pause =
            before == null ? firstPauseNanos : Math.min(2 * before.pauseNanos, longestPauseNanos);
        open.put(group, new Question(now + pause, pause));
        ask(group);
        asked++;
      } else if (before != null) {
        open.put(group, before);
      }
    }
    questions = open;
  }

  /**
   * Returns whether none of the newest known members of a group is connected, but other nodes are.
   */
  private boolean isLost(GroupMembers group) {
    if (connected.isEmpty()) {
      return false;
    }
    return newest(group).members().stream()
        .map(Member::nodeId)
        .noneMatch(node -> node == self.nodeId() || connected.containsKey(node));
  }

  private boolean isLost(int id) {
    GroupMembers group = groups.get(id);
    return group != null && isLost(group);
  }

  private void ask(int group) {
    Envelope question =
        Envelope.newBuilder()
            .setGroup(group)
            .setClusterWanted(ClusterWanted.getDefaultInstance())
            .build();
    new TreeSet<>(connected.keySet())
        .forEach(node -> network.send(node, Network.Lane.PROMPT, question));
  }

  public void received(GroupMembers group, int from, Envelope message)
      throws MessageCodec.MalformedMessageException {
    if (message.hasClusterWanted()) {
      network.send(from, Network.Lane.PROMPT, answer(group));
    } else {
      learn(group, from, message.getClusterNews());
    }
  }

  private Envelope answer(GroupMembers group) {
    Membership known = newest(group);
    ClusterNews.Builder news = ClusterNews.newBuilder().setVersion(known.version());
    known.members().forEach(member -> news.addMembers(MessageCodec.write(member)));
    followers(group).stream()
        .limit(MAX_FOLLOWERS)
        .forEach(member -> news.addFollowers(MessageCodec.write(member)));
    return Envelope.newBuilder().setGroup(group.id()).setClusterNews(news).build();
  }

  /** Connects to the nodes in an answer, unless the group has a connected member by now. */
  private void learn(GroupMembers group, int from, ClusterNews news)
      throws MessageCodec.MalformedMessageException {
    Membership told;
    List<Member> followers;
    try {
      told = new Membership(news.getVersion(), new TreeSet<>(Members.read(news.getMembersList())));
      followers = Members.read(news.getFollowersList());
    } catch (IllegalArgumentException malformed) {
      throw new MessageCodec.MalformedMessageException(
          "a malformed CLUSTER_NEWS: " + malformed.getMessage(), malformed);
    }
    if (!isLost(group)) {
      return;
    }
    Membership before = newest(group);
    boolean isNewer = told.version() > before.version() || before.members().isEmpty();
    if (isNewer && !told.members().isEmpty() && !told.equals(newest.get(group.id()))) {
      newest.put(group.id(), told);
      known.changed(group.id());
      lost.changed(group.id());
      told.members().forEach(network::know);
      log.info(
          "Group {}: no known member is connected. Node {} reports version {} of the membership:"
              + " {}. This node learns from these members.",
          labels.ofGroup(group.id()),
          labels.ofNode(from),
          told.version(),
          told.members());
    }
    for (Member follower : followers.subList(0, Math.min(followers.size(), MAX_FOLLOWERS))) {
      if (!connected.containsKey(follower.nodeId())) {
        network.know(follower, AddressSource.PEERS);
      }
    }
  }
}
