package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.paxos.Visits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the card of a running server, and makes two kinds of membership changes: it replaces the
 * node of a server that has returned with another directory, and it follows changed {@code
 * server.N} lines.
 *
 * <p>Each is an ordinary change of the library, which a majority of the present members chooses. So
 * an outdated card can cause a needless change, but cannot lose a write. Every member tries,
 * because the master may run version 0.2.0; the expected version lets one of them succeed.
 *
 * <p>Thread: that of {@link #review}, unless a method says otherwise.
 */
public final class Roster {

  private static final Logger LOG = LoggerFactory.getLogger(Roster.class);

  private final Settings settings;
  private final Identity identity;
  private final Node node;
  private final int group;
  private final Visits visits;
  private final Stopwatch sinceWarning = Stopwatch.createStarted();
  private String lastReport = "";

  /** Shows the card from now on. */
  public Roster(Settings settings, Identity identity, Node node, int group) {
    this.settings = settings;
    this.identity = identity;
    this.node = node;
    this.group = group;
    this.visits = Visits.of(node, admitted -> card(admitted).encode());
  }

  /** Thread: any. */
  private Card card(Set<Integer> admitted) {
    return new Card(
        node.health().isReady() ? Card.Phase.READY : Card.Phase.STARTED,
        node.self().nodeId(),
        0,
        settings.members(),
        List.copyOf(node.membership(group).members()),
        identity.founderTokens(),
        admitted);
  }

  /** Returns why a rolling restart must not continue; empty if it may. Thread: any. */
  public Optional<String> obstacle() {
    Membership present = node.membership(group);
    if (present.contains(node.self().nodeId())) {
      return Optional.empty();
    }
    if (present.members().isEmpty() || !node.health().isReady()) {
      return Optional.of(
          "This server is not a member, and has not caught up with a majority. If that lasts: "
              + Search.WITHOUT_MAJORITY);
    }
    return Servers.find(present.members(), settings.self().id())
        .filter(former -> !settings.isObserver())
        .map(
            former ->
                "This server has not replaced its former node "
                    + former
                    + " yet. That needs a member with a version after 0.2.0, and the former node"
                    + " must not run.");
  }

  /** Makes at most one change, and waits for its result. */
  public void review() throws IOException, InterruptedException, ExecutionException {
    warnOfObstacle();
    boolean isReady = node.health().isReady();
    Cluster cluster = node.cluster(group);
    Membership present = cluster.membership();
    if (!isReady || present.members().isEmpty()) {
      return;
    }
    identity.noteMembers(present.members());
    boolean hasNewFile = hasNewFile(present);
    if (!present.contains(node.self().nodeId())) {
      return;
    }
    List<MembershipChange> changes = replacements(cluster);
    if (changes.isEmpty() && hasNewFile) {
      changes = resizing(cluster);
    }
    if (!changes.isEmpty()) {
      ControlResult result =
          node.control().changeMembership(group, present.version(), changes).get();
      if (result.status() == Status.OK) {
        report("The members are now " + node.membership(group).members());
      } else if (result.status() != Status.CONFLICT) {
        report("The members cannot be changed yet: " + result.detail());
      }
    }
  }

  /**
   * Whether the operator has changed the participants in the file, and the membership has not
   * followed yet. An unchanged file has no effect, because it would undo a {@code reconfig}.
   */
  private boolean hasNewFile(Membership present) throws IOException {
    Set<Integer> listed = Servers.idsOf(settings.members());
    Set<Integer> members = Servers.idsOf(present.members());
    if (listed.equals(members)) {
      identity.noteSettled(listed);
    } else if (identity.settledServers().isEmpty()) {
      // Version 0.2.0 has required the founders in the file.
      identity.noteSettled(present.version() == 0 ? members : listed);
    }
    return !identity.settledServers().equals(listed);
  }

  /**
   * Returns the replacements of members by followers of the same server. The follower must answer
   * at the address of the server in the log or in this file, and the member at neither.
   */
  private List<MembershipChange> replacements(Cluster cluster) throws InterruptedException {
    List<MembershipChange> changes = new ArrayList<>();
    for (Member member : cluster.members()) {
      int server = Servers.idOf(member);
      if (member.nodeId() == node.self().nodeId()
          || Servers.find(cluster.followers(), server).isEmpty()) {
        continue;
      }
      Member inFile = Servers.find(settings.members(), server).orElse(member);
      Map<Address, Card> cards = cardsOf(List.of(member, inFile));
      if (cards.values().stream().noneMatch(card -> card.nodeId() == member.nodeId())) {
        Stream.of(inFile, member)
            .flatMap(place -> candidate(place, cards, cluster).stream())
            .findFirst()
            .ifPresent(by -> changes.add(new MembershipChange.Replace(member.nodeId(), by)));
      }
    }
    return changes;
  }

  /** Returns the node at the address of a server, if it has caught up and wants to vote. */
  private static Optional<Member> candidate(
      Member place, Map<Address, Card> cards, Cluster cluster) {
    return Optional.ofNullable(cards.get(Address.of(place)))
        .filter(card -> card.phase() == Card.Phase.READY && card.server() == Servers.idOf(place))
        .filter(card -> Servers.find(card.listed(), card.server()).isPresent())
        .map(card -> Servers.at(place, card.nodeId()))
        // The sets compare node ids. Any other node belongs to another ensemble.
        .filter(found -> cluster.followers().contains(found) || cluster.members().contains(found));
  }

  /**
   * Returns the changes that lead to the participants of the file, once all of them run with the
   * same list. Two different lists cannot both meet this condition for one server, so the
   * membership does not go back and forth during a rolling restart.
   */
  private List<MembershipChange> resizing(Cluster cluster) throws InterruptedException {
    int own = settings.self().id();
    Set<Integer> listed = Servers.idsOf(settings.members());
    List<Member> others =
        settings.members().stream().filter(other -> Servers.idOf(other) != own).toList();
    Map<Address, Card> cards = cardsOf(others);
    cards.values().removeIf(card -> !Servers.idsOf(card.listed()).equals(listed));
    List<Member> wanted = new ArrayList<>();
    others.forEach(other -> candidate(other, cards, cluster).ifPresent(wanted::add));
    if (wanted.size() < others.size()) {
      report(
          "The file lists the participants "
              + listed
              + ", and the members are "
              + Servers.idsOf(cluster.members())
              + ". The members change when the servers "
              + Sets.difference(Servers.idsOf(others), Servers.idsOf(wanted))
              + " run with the same list, and have caught up");
      return List.of();
    }
    if (listed.contains(own)) {
      // The others may know the host of this server better than its own line.
      Member place =
          cards.values().stream()
              .flatMap(card -> Servers.find(card.listed(), own).stream())
              .findFirst()
              .orElse(node.self());
      wanted.add(Servers.at(place, node.self().nodeId()));
    }
    return Servers.changes(cluster.membership(), wanted);
  }

  private Map<Address, Card> cardsOf(List<Member> places) throws InterruptedException {
    Map<Address, Card> cards = new LinkedHashMap<>();
    Answer.collect(visits, places.stream().map(Address::of).toList())
        .forEach(
            (address, answer) ->
                Optional.ofNullable(answer.card()).ifPresent(card -> cards.put(address, card)));
    return cards;
  }

  private void warnOfObstacle() {
    Optional<String> obstacle = obstacle();
    if (obstacle.isEmpty() || sinceWarning.elapsed().compareTo(Lobby.REPORT_PERIOD) >= 0) {
      obstacle.ifPresent(reason -> LOG.warn("{}", reason));
      sinceWarning.reset().start();
    }
  }

  private void report(String state) {
    if (!state.equals(lastReport)) {
      lastReport = state;
      LOG.info("{}", state);
    }
  }
}
