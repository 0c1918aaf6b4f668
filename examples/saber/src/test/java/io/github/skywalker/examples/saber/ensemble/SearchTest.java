package io.github.skywalker.examples.saber.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lets empty servers exchange their cards, without a network. */
class SearchTest {

  private static final List<Member> THREE = nodes(1, 2, 3);
  private static final Answer DOWN = new Answer(null, "Connection refused");

  private final Random random = new Random(1);

  private static Member node(int id) {
    return new Member(id, "host-" + id, 2888);
  }

  private static List<Member> nodes(int... ids) {
    return IntStream.of(ids).mapToObj(SearchTest::node).toList();
  }

  private Search search(int id, List<Member> listed, boolean joins) {
    return new Search(node(id), listed, node -> false, joins, false, random);
  }

  private static Answer empty(int id, List<Member> listed) {
    return Answer.of(
        new Card(Card.Phase.MAY_FOUND, id, id, listed, List.of(), Set.of(), Set.of(), false));
  }

  private static Answer running(int id, Card.Phase phase, Integer... knownNodes) {
    return Answer.of(new Card(phase, id, 0, THREE, THREE, Set.of(), Set.of(knownNodes), false));
  }

  /** Runs two rounds in which servers 1, 2, … give these answers. */
  private static Optional<Search.Decision> rounds(Search search, Answer... answers) {
    Map<Address, Answer> round = new HashMap<>();
    for (int id = 1; id <= answers.length; id++) {
      round.put(Address.of(node(id)), answers[id - 1]);
    }
    return search.decide(round, true, null).or(() -> search.decide(round, true, null));
  }

  @Test
  void aFoundingNeedsAllServersWithTheSameFile() {
    Search third = search(3, THREE, false);
    assertFalse(rounds(third, empty(1, THREE), DOWN).isPresent());
    assertTrue(third.waitsFor().contains("server 2 at host-2:2888: Connection refused"));
    assertFalse(third.mayBeMissed());
    assertFalse(rounds(third, empty(1, THREE), empty(2, nodes(1, 2))).isPresent());
    assertFalse(rounds(third, empty(1, THREE), empty(1, THREE)).isPresent());
    assertTrue(third.waitsFor().contains("server 2 at host-2:2888: the server there has myid 1"));
    assertEquals(THREE, rounds(third, empty(1, THREE), empty(2, THREE)).orElseThrow().founders());
  }

  @Test
  void emptyServersWithoutAPermissionWaitHoweverLongAllOthersAreSilent() {
    Search third = search(3, THREE, false);
    Map<Address, Answer> round =
        Map.of(Address.of(node(1)), empty(1, THREE), Address.of(node(2)), empty(2, THREE));
    for (int i = 0; i < 10; i++) {
      assertFalse(third.decide(round, true, "Run init.").isPresent());
    }
    assertTrue(third.waitsFor().endsWith("are empty. Run init."), third.waitsFor());
    assertFalse(third.mayBeMissed());
    assertEquals(THREE, third.decide(round, true, null).orElseThrow().founders());
  }

  @Test
  void aFoundingNeitherWaitsForAWitnessNorTakesItsCallsForAnEnsemble() {
    Search second = new Search(node(2), THREE, node(3)::equals, false, false, random);
    second.called(node(3), 2);
    assertEquals(Set.of(Address.of(node(1))), second.addresses());
    assertFalse(rounds(second, DOWN).isPresent());
    assertEquals(THREE, rounds(second, empty(1, THREE)).orElseThrow().founders());
  }

  /** Between two visits of one round, the first server may found, and the second lose its votes. */
  @Test
  void aFoundingNeedsTheSameProcessesInTwoRounds() {
    Search third = search(3, THREE, false);
    Map<Address, Answer> round = new HashMap<>();
    round.put(Address.of(node(1)), empty(1, THREE));
    round.put(Address.of(node(2)), empty(2, THREE));
    assertFalse(third.decide(round, true, null).isPresent());

    Card restarted =
        new Card(Card.Phase.MAY_FOUND, 2, 99, THREE, List.of(), Set.of(), Set.of(), false);
    round.put(Address.of(node(2)), Answer.of(restarted));
    assertFalse(third.decide(round, true, null).isPresent());
    assertEquals(
        Set.of(1L, 99L, third.card().token()),
        third.decide(round, true, null).orElseThrow().founderTokens());
  }

  @Test
  void aServerThatHasSeenDataNeverFounds() {
    Search third = search(3, THREE, false);
    assertFalse(rounds(third, empty(1, THREE), running(2, Card.Phase.STARTED)).isPresent());
    assertFalse(rounds(third, empty(1, THREE), empty(2, THREE)).isPresent());
    assertTrue(third.mayBeMissed());
    assertEquals(Card.Phase.WAITING, third.card().phase());
  }

  @Test
  void aSingleServerListensBeforeItFoundsAndACallPreventsThat() {
    Search alone = search(1, nodes(1), false);
    assertFalse(alone.decide(Map.of(), false, null).isPresent());
    assertTrue(alone.decide(Map.of(), true, null).isPresent());

    Search called = search(1, nodes(1), false);
    called.called(node(4), Servers.drawNodeId(1, random));
    assertEquals(Set.of(Address.of(node(4))), called.addresses());
    assertFalse(called.decide(Map.of(), true, null).isPresent());
  }

  @Test
  void anObserverNeverFounds() {
    assertFalse(rounds(search(2, nodes(1), false), empty(1, nodes(1))).isPresent());
  }

  @Test
  void aServerWithJoinKeepsItsIdOnlyIfNoNodeKnowsIt() {
    List<Member> four = nodes(1, 2, 3, 4);
    Answer stranger = running(1, Card.Phase.READY, 2, 3);
    assertEquals(node(4), rounds(search(4, four, true), stranger).orElseThrow().self());

    Answer acquaintance = running(1, Card.Phase.READY, 2, 3, 4);
    assertNotEquals(node(4), rounds(search(4, four, true), acquaintance).orElseThrow().self());
    assertNotEquals(node(3), rounds(search(3, four, true), stranger).orElseThrow().self());
    Search called = search(4, four, true);
    called.called(node(1), 4);
    assertNotEquals(node(4), rounds(called, stranger).orElseThrow().self());
  }

  @Test
  void aServerWithAWildcardHostTakesItsHostFromTheOthers() {
    Member guess = new Member(3, "guess", 2888);
    Search third =
        new Search(guess, List.of(node(1), node(2), guess), node -> false, false, true, random);
    Member self = rounds(third, running(1, Card.Phase.READY)).orElseThrow().self();
    assertEquals("host-3", self.host());
    assertEquals(3, Servers.idOf(self));
  }

  @Test
  void aServerWithALargeIdIsToldHowToJoin() {
    Search large = search(1000, nodes(1, 1000), false);
    Exception refusal =
        assertThrows(
            IllegalArgumentException.class, () -> rounds(large, running(1, Card.Phase.READY)));
    assertTrue(refusal.getMessage().contains("--join"));
  }

  @Test
  void aCardIsReadBackAndOtherBytesAreRefused() throws IOException {
    Card card =
        new Card(
            Card.Phase.READY,
            2,
            7,
            THREE,
            List.of(new Member(1, "::1", 1)),
            Set.of(5L),
            Set.of(1),
            true);
    assertEquals(card, Card.decode(card.encode()));
    assertThrows(IOException.class, () -> Card.decode(new byte[0]));
    assertThrows(IOException.class, () -> Card.decode(new byte[64]));
  }

  /** Visits, decisions, restarts and losses of disks happen one at a time, in a random order. */
  @Test
  void noNodeIdGetsASecondDirectoryUnlessAllServersWereEmptyInBetween() {
    int founders = 0;
    int joiners = 0;
    for (int seed = 0; seed < Integer.getInteger("seeds", 20); seed++) {
      Random order = new Random(seed);
      List<Model> servers = THREE.stream().map(self -> new Model(self, order)).toList();
      Set<Integer> used = new HashSet<>();
      int favourite = 0;
      for (int step = 0; step < 3000; step++) {
        // One server often runs for a while, as if the others were paused.
        favourite = order.nextInt(3) == 0 ? order.nextInt(3) : favourite;
        Model server = servers.get(favourite);
        if (order.nextInt(server.node == null ? 60 : 4) == 0) {
          server.empty();
        } else if (server.node == null && server.step(servers)) {
          assertTrue(used.add(server.node.nodeId()), "seed " + seed + ", step " + step);
          founders += server.node.founderTokens().isEmpty() ? 0 : 1;
          joiners += server.node.founderTokens().isEmpty() ? 1 : 0;
        }
        if (servers.stream().allMatch(each -> each.node == null)) {
          used.clear();
        }
      }
    }
    assertTrue(founders > 100 && joiners > 10, founders + " founders, " + joiners + " joiners");
  }

  /** A server with its disk. */
  private static final class Model {
    final Member self;
    final Random order;
    final Map<Address, Answer> round = new HashMap<>();
    Search search;

    /** Null while the disk is empty. */
    Card node;

    Model(Member self, Random order) {
      this.self = self;
      this.order = order;
      empty();
    }

    void empty() {
      node = null;
      round.clear();
      search = new Search(self, THREE, node -> false, false, false, order);
    }

    /** Makes one visit, or ends the round. Returns whether the server has started a node. */
    boolean step(List<Model> servers) {
      for (Model other : servers) {
        if (!other.self.equals(self) && !round.containsKey(Address.of(other.self))) {
          round.put(
              Address.of(other.self),
              Answer.of(other.node == null ? other.search.card() : other.node));
          return false;
        }
      }
      Card.Phase phase = order.nextBoolean() ? Card.Phase.READY : Card.Phase.STARTED;
      node =
          search
              .decide(round, true, null)
              .map(it ->
                  new Card(
                      phase,
                      it.self().nodeId(),
                      0,
                      THREE,
                      THREE,
                      it.founderTokens(),
                      Set.of(),
                      false))
              .orElse(null);
      round.clear();
      return node != null;
    }
  }
}
