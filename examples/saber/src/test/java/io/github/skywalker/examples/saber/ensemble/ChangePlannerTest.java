package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.MembershipChange.Add;
import io.github.skywalker.api.MembershipChange.Remove;
import io.github.skywalker.api.MembershipChange.Replace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Shows cards to server 1, without a network. */
class ChangePlannerTest {

  private static final boolean NEW = true;
  private static final boolean UNCHANGED = false;

  /** A later node of server 3, at another address than the first one. */
  private static final Member MOVED = new Member(1_000_001_003, "elsewhere", 2888);

  private static final Member WITNESS = node(9);

  private final Map<Address, Card> running = new HashMap<>();
  private final SortedSet<Member> followers = new TreeSet<>();
  private List<Member> members = nodes(1, 2, 3);

  private static Member node(int id) {
    return new Member(id, "host-" + id, 2888);
  }

  private static List<Member> nodes(int... ids) {
    return IntStream.of(ids).mapToObj(ChangePlannerTest::node).toList();
  }

  private void run(Member node, boolean hasNewFile, List<Member> listed) {
    running.put(
        Address.of(node),
        new Card(
            Card.Phase.READY, node.nodeId(), 0, listed, members, Set.of(), Set.of(), hasNewFile));
    if (members.stream().noneMatch(member -> member.nodeId() == node.nodeId())) {
      followers.add(node);
    }
  }

  private ChangePlanner.Plan plan() throws InterruptedException {
    Membership present = Membership.founding(members);
    CardReader reader =
        places -> {
          Map<Address, Card> cards = new HashMap<>(running);
          cards.keySet().retainAll(places.stream().map(Address::of).toList());
          return cards;
        };
    Card own = running.get(Address.of(node(1)));
    Cluster cluster = new Cluster(present, present, followers);
    return new ChangePlanner(node(1), own, cluster, WITNESS::equals, reader).plan();
  }

  private void assertChanges(MembershipChange... expected) throws InterruptedException {
    assertEquals(List.of(expected), plan().changes());
  }

  @Test
  void removingMembersNeedsTheNewListOnAMajority() throws Exception {
    run(node(1), NEW, nodes(1));
    run(node(2), UNCHANGED, members);
    assertChanges();
    assertTrue(plan().waitsFor().contains("so far only [1] have"), plan().waitsFor());

    run(node(2), NEW, nodes(2));
    assertChanges();
    run(node(2), NEW, nodes(1));
    assertChanges(new Remove(2), new Remove(3));
  }

  @Test
  void aWitnessJoinsWithoutACardAndDoesNotAgreeToARemoval() throws Exception {
    List<Member> listed = List.of(node(1), node(2), WITNESS);
    nodes(1, 2).forEach(node -> run(node, NEW, listed));
    assertChanges();
    followers.add(WITNESS);
    assertChanges(new Add(WITNESS), new Remove(3));

    members = listed;
    followers.clear();
    run(node(1), NEW, List.of(node(1), WITNESS));
    assertChanges();
  }

  @Test
  void halfOfTheMembersAreNotEnough() throws Exception {
    members = nodes(1, 2, 3, 4);
    run(node(1), NEW, nodes(1, 2));
    run(node(2), NEW, nodes(1, 2));
    assertChanges();
    run(node(4), NEW, nodes(1, 2));
    assertChanges(new Remove(3), new Remove(4));
  }

  @Test
  void serversThatAreNotMembersDoNotCount() throws Exception {
    List<Member> others = nodes(1, 4, 5);
    others.forEach(node -> run(node, NEW, others));
    run(Servers.at(node(3), MOVED.nodeId()), NEW, nodes(1));
    assertChanges();
    run(node(2), NEW, others);
    assertChanges(new Add(node(4)), new Add(node(5)), new Remove(2), new Remove(3));
  }

  @Test
  void filesThatAReconfigHasLeftBehindDoNotCount() throws Exception {
    members = nodes(1, 2, 3, 4, 5);
    run(node(1), NEW, nodes(1, 2, 3));
    run(node(2), UNCHANGED, nodes(1, 2, 3));
    run(node(3), UNCHANGED, nodes(1, 2, 3));
    assertChanges();
  }

  @Test
  void aMemberThatAnswersAtTwoAddressesCountsOnce() throws Exception {
    members = nodes(1, 2, 3, 4, 5);
    List<Member> listed = List.of(node(1), new Member(2, "alias", 2888));
    listed.forEach(node -> run(node, NEW, listed));
    run(node(2), NEW, listed);
    assertChanges();
  }

  /** A server that was emptied cannot show that its file is new. */
  @Test
  void addingServersNeedsOnlyTheSameListOnAll() throws Exception {
    List<Member> four = nodes(1, 2, 3, 4);
    run(node(1), NEW, four);
    nodes(2, 4).forEach(node -> run(node, UNCHANGED, four));
    assertChanges();
    run(node(3), UNCHANGED, four);
    assertChanges(new Add(node(4)));
  }

  @Test
  void aNewNodeAtAnotherAddressNeedsTheFilesOfAMajority() throws Exception {
    List<Member> moved = List.of(node(1), node(2), Servers.at(MOVED, 3));
    run(MOVED, UNCHANGED, moved);
    run(node(1), UNCHANGED, moved);
    run(node(2), UNCHANGED, members);
    assertChanges();
    assertTrue(plan().waitsFor().contains("elsewhere:2888"), plan().waitsFor());

    run(node(2), UNCHANGED, moved);
    assertChanges(new Replace(3, MOVED));
    run(node(3), UNCHANGED, members);
    assertChanges();
  }

  @Test
  void aNewNodeAtTheLoggedAddressReplacesAMemberThatNoFileLeadsTo() throws Exception {
    Member successor = Servers.at(node(3), MOVED.nodeId());
    run(node(1), UNCHANGED, members);
    run(successor, UNCHANGED, members);
    assertChanges(new Replace(3, successor));

    List<Member> moved = List.of(node(1), node(2), Servers.at(MOVED, 3));
    run(node(2), UNCHANGED, moved);
    run(Servers.at(MOVED, 3), UNCHANGED, moved);
    assertChanges();
  }

  @Test
  void aNewListDoesNotReplaceARunningMemberByItsNamesake() throws Exception {
    List<Member> listed = List.of(node(1), node(2), Servers.at(MOVED, 3), node(4));
    List.of(node(1), node(2), MOVED, node(4)).forEach(node -> run(node, NEW, listed));
    run(node(3), UNCHANGED, members);
    assertChanges();
  }
}
