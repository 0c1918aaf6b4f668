package io.github.skywalker.examples.saber.ensemble;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the membership changes that the cards of the servers call for.
 *
 * <p>Any one file can be outdated. So a file removes a member only if a majority of the present
 * members has the same news in its files. A member that does not answer never counts for that
 * majority, because it may have crashed or be cut off. A witness has no file, and never counts.
 */
final class ChangePlanner {

  /**
   * The next step.
   *
   * @param waitsFor the missing condition of a change, for the operator; empty if there is none
   */
  record Plan(List<MembershipChange> changes, String waitsFor) {

    static final Plan NONE = new Plan(List.of(), "");

    static Plan waiting(String condition) {
      return new Plan(List.of(), condition);
    }
  }

  private final Member self;
  private final Card own;
  private final Cluster cluster;
  private final Predicate<Member> isWitness;
  private final CardReader reader;

  /**
   * Takes the view of a member at one moment.
   *
   * @param own the card of {@code self}
   */
  ChangePlanner(
      Member self, Card own, Cluster cluster, Predicate<Member> isWitness, CardReader reader) {
    this.self = self;
    this.own = own;
    this.cluster = cluster;
    this.isWitness = isWitness;
    this.reader = reader;
  }

  /** Replaces a node if possible; otherwise follows a new file. */
  Plan plan() throws InterruptedException {
    Plan replacing = Plan.NONE;
    for (Member member : cluster.members()) {
      if (member.nodeId() != self.nodeId()
          && Servers.find(cluster.followers(), Servers.idOf(member)).isPresent()) {
        replacing = replace(member);
        if (!replacing.changes().isEmpty()) {
          return replacing;
        }
      }
    }
    return own.hasNewFile() ? followFile() : replacing;
  }

  /**
   * Replaces a member by a follower of the same server. The member must answer at no address that
   * the log or a member's file has for the server. The follower must answer at the address in the
   * log, or at the addresses in the files of a majority.
   */
  private Plan replace(Member member) throws InterruptedException {
    int server = Servers.idOf(member);
    List<Member> inFiles =
        cardsOfMembers().stream()
            .flatMap(card -> Servers.find(card.listed(), server).stream())
            .toList();
    List<Member> places = Stream.concat(inFiles.stream(), Stream.of(member)).toList();
    Map<Address, Card> cards = reader.read(places);
    if (cards.values().stream().anyMatch(card -> card.belongsTo(member))) {
      return Plan.NONE;
    }
    List<Member> found =
        places.stream().flatMap(place -> candidate(place, cards).stream()).toList();
    for (Member follower : found) {
      long files = inFiles.stream().filter(place -> answers(follower, place, cards)).count();
      if (answers(follower, member, cards) || files >= cluster.membership().majority()) {
        return new Plan(List.of(new MembershipChange.Replace(member.nodeId(), follower)), "");
      }
    }
    return found.isEmpty()
        ? Plan.NONE
        : Plan.waiting(
            "Server "
                + server
                + " has a new node at another address. The members change when the files of a"
                + " majority of them list "
                + Address.of(found.get(0))
                + " for that server");
  }

  private static boolean answers(Member node, Member place, Map<Address, Card> cards) {
    Card card = cards.get(Address.of(place));
    return card != null && card.belongsTo(node);
  }

  /** Returns the node at the address of a server, if it has caught up and wants to vote. */
  private Optional<Member> candidate(Member place, Map<Address, Card> cards) {
    return Optional.ofNullable(cards.get(Address.of(place)))
        .filter(card -> card.phase() == Card.Phase.READY && card.server() == Servers.idOf(place))
        .filter(Card::listsItself)
        .map(card -> Servers.at(place, card.nodeId()))
        // The sets compare node ids. Any other node belongs to another ensemble.
        .filter(found -> cluster.followers().contains(found) || cluster.members().contains(found));
  }

  /** Returns the node of a line, if it is a witness that votes or follows. */
  private Optional<Member> witness(Member line) {
    return Stream.concat(cluster.members().stream(), cluster.followers().stream())
        .filter(node -> node.nodeId() == line.nodeId() && isWitness.test(node))
        .findFirst();
  }

  /**
   * Returns the changes that lead to the participants of the file, once all of them run with the
   * same list. Two different lists cannot both meet this condition for one server, so the
   * membership does not go back and forth during a rolling restart.
   */
  private Plan followFile() throws InterruptedException {
    Set<Integer> listed = Servers.idsOf(own.listed());
    Set<Integer> members = Servers.idsOf(cluster.members());
    List<Member> others =
        own.listed().stream().filter(other -> Servers.idOf(other) != own.server()).toList();
    Map<Address, Card> cards = reader.read(others);
    cards.values().removeIf(card -> !Servers.idsOf(card.listed()).equals(listed));
    List<Member> wanted =
        others.stream()
            .flatMap(other -> witness(other).or(() -> candidate(other, cards)).stream())
            // Only the method replace gives a member's place to another node of its server.
            .filter(
                node -> cluster.members().contains(node) || !members.contains(Servers.idOf(node)))
            .collect(Collectors.toCollection(ArrayList::new));
    if (wanted.size() < others.size()) {
      return waitingWithFile(
          "the servers "
              + Sets.difference(Servers.idsOf(others), Servers.idsOf(wanted))
              + " run with the same list, and have caught up");
    }
    if (!listed.containsAll(members)) {
      Set<Integer> agreeing = membersWithNewList(listed);
      if (agreeing.size() < cluster.membership().majority()) {
        return waitingWithFile(
            cluster.membership().majority()
                + " of them have been restarted with this list, and so far only "
                + agreeing
                + " have. To agree to its own removal, a server lists itself as an observer");
      }
    }
    if (own.listsItself()) {
      wanted.add(ownPlace(cards.values()));
    }
    return new Plan(Servers.changes(cluster.membership(), wanted), "");
  }

  private Plan waitingWithFile(String condition) {
    return Plan.waiting(
        "The file lists the participants "
            + Servers.idsOf(own.listed())
            + ", and the members are "
            + Servers.idsOf(cluster.members())
            + ". The members change when "
            + condition
            + ". If this file is outdated, restart this server with the present one");
  }

  /** An unchanged file does not count, because a {@code reconfig} leaves all files outdated. */
  private SortedSet<Integer> membersWithNewList(Set<Integer> listed) throws InterruptedException {
    return cardsOfMembers().stream()
        .filter(card -> card.hasNewFile() && Servers.idsOf(card.listed()).equals(listed))
        .map(Card::server)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The others may know the host of this server better than its own line. */
  private Member ownPlace(Collection<Card> others) {
    Member place =
        others.stream()
            .flatMap(card -> Servers.find(card.listed(), own.server()).stream())
            .findFirst()
            .orElse(self);
    return Servers.at(place, self.nodeId());
  }

  /**
   * Returns the card of this member, and then one card of each other member that answers at its
   * address in the log or in this file.
   */
  private List<Card> cardsOfMembers() throws InterruptedException {
    List<Member> others =
        cluster.members().stream().filter(member -> member.nodeId() != self.nodeId()).toList();
    List<Member> places = new ArrayList<>(others);
    others.forEach(other -> Servers.find(own.listed(), Servers.idOf(other)).ifPresent(places::add));
    Collection<Card> shown = reader.read(places).values();
    List<Card> cards = new ArrayList<>(List.of(own));
    for (Member other : others) {
      shown.stream().filter(card -> card.belongsTo(other)).findFirst().ifPresent(cards::add);
    }
    return cards;
  }
}
