package io.github.skywalker.examples.saber.ensemble;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.saber.config.ServerLine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server with an empty data directory founds an ensemble or joins one.
 *
 * <p>The server cannot know whether it has voted before. So it takes the node id of a founder only
 * if all participants of its file were empty at one moment, and no other node has called them. Two
 * successive rounds with the same tokens prove such a moment, because a token ends with its process
 * and a process never becomes empty again. A founder shows these tokens, so that the other
 * processes of that moment become founders too. Every other process joins.
 *
 * <p>Empty servers may also have lost their disks while the rest of their ensemble is silent. So
 * the first founder needs a permission, which the caller of {@link #decide} gives.
 *
 * <p>A witness takes no part in this. It shows no card, and calls the servers also when it is new.
 * It cannot hold the only copy of the tree, and it refuses a second founder with the same node id.
 *
 * <p>Thread: any.
 */
final class Search {

  static final String WITHOUT_MAJORITY =
      "Start the servers that have data. If a majority has lost its data, restore a backup or run"
          + " \"skywalker recover\". To discard the data instead, stop all servers and empty their"
          + " data directories.";

  /** The most callers that are visited. One is enough to prevent a founding. */
  private static final int MAX_CALLERS = 64;

  /**
   * The node that the server starts.
   *
   * @param founders empty if the server joins
   * @param members the nodes to connect to first
   */
  record Decision(
      Member self, List<Member> founders, Set<Long> founderTokens, List<Member> members) {}

  private final Member self;
  private final List<Member> listed;
  private final Predicate<Member> isWitness;
  private final boolean joins;
  private final boolean guessesHost;
  private final RandomGenerator random;
  private final long token;
  private final Set<Address> callers = new LinkedHashSet<>();

  private boolean isOwnIdCalled;
  private boolean hasListened;

  /** Never reset: an ensemble that has fallen silent may return. */
  private boolean hasFoundEnsemble;

  private Set<Long> lastTokens = Set.of();
  private String waitsFor = "it listens for the servers of an existing ensemble";

  /**
   * Begins the search.
   *
   * @param self the node with which the server would found
   * @param listed the participants and witnesses in the file; an observer is not among them
   * @param joins whether the operator has said that the server has an id that was never used
   * @param guessesHost whether the other servers know the host of this one better than its own file
   */
  Search(
      Member self,
      List<Member> listed,
      Predicate<Member> isWitness,
      boolean joins,
      boolean guessesHost,
      RandomGenerator random) {
    this.self = self;
    this.listed = listed;
    this.isWitness = isWitness;
    this.joins = joins;
    this.guessesHost = guessesHost;
    this.random = random;
    this.token = random.nextLong(1, Long.MAX_VALUE);
  }

  synchronized Card card() {
    Card.Phase phase = mayFound() ? Card.Phase.MAY_FOUND : Card.Phase.WAITING;
    return new Card(phase, self.nodeId(), token, listed, List.of(), Set.of(), Set.of(), false);
  }

  private boolean mayFound() {
    return hasListened && !hasFoundEnsemble && !joins && listed.contains(self);
  }

  /** Called when a node has connected, and expects a node with this id here. */
  synchronized void called(Member caller, int expectedNode) {
    if (ServerLine.idOf(expectedNode) == Servers.idOf(self)
        && !isWitness.test(caller)
        && callers.size() < MAX_CALLERS) {
      callers.add(Address.of(caller));
      isOwnIdCalled |= expectedNode == self.nodeId();
    }
  }

  /** Returns the addresses of the next round. */
  synchronized Set<Address> addresses() {
    Set<Address> addresses = new LinkedHashSet<>(callers);
    others().forEach(other -> addresses.add(Address.of(other)));
    return addresses;
  }

  private List<Member> others() {
    return listed.stream().filter(other -> !other.equals(self) && !isWitness.test(other)).toList();
  }

  /** Whether an ensemble may lack this server, so that no further server should be stopped. */
  synchronized boolean mayBeMissed() {
    return !hasListened || hasFoundEnsemble;
  }

  /** Returns why the last round has not decided, and what the operator can do. */
  synchronized String waitsFor() {
    return waitsFor;
  }

  /**
   * Takes the answers of a round, which has begun after the end of the round before.
   *
   * @param isLate whether the members of an ensemble had time to call before this round began
   * @param withheld why this server must not be the first founder now; null if it may
   */
  synchronized Optional<Decision> decide(
      Map<Address, Answer> round, boolean isLate, @Nullable String withheld) {
    List<Card> cards =
        round.values().stream().flatMap(answer -> Stream.ofNullable(answer.card())).toList();
    for (Card card : cards) {
      if (card.founderTokens().contains(token)) {
        return Optional.of(new Decision(self, listed, card.founderTokens(), listed));
      }
    }
    for (Card card : cards) {
      if (card.phase() == Card.Phase.READY) {
        return Optional.of(join(card, cards));
      }
    }
    hasListened |= isLate;
    hasFoundEnsemble |= !callers.isEmpty() || cards.stream().anyMatch(Card::hasNode);
    if (!mayFound()) {
      waitsFor = hasListened || hasFoundEnsemble ? whyNotJoined(round) : waitsFor;
      return Optional.empty();
    }
    return found(round, withheld);
  }

  private Decision join(Card ready, List<Card> cards) {
    int server = Servers.idOf(self);
    Member place =
        guessesHost
            ? Servers.find(ready.listed(), server)
                .or(() -> Servers.find(ready.members(), server))
                .filter(named -> ready.server() != server && named.port() == self.port())
                .orElse(self)
            : self;
    int nodeId = joins && !isOwnIdCalled && !isKnown(cards) ? self.nodeId() : newNodeId(cards);
    return new Decision(Servers.at(place, nodeId), List.of(), Set.of(), ready.members());
  }

  /** Whether a node of this server is or was part of the ensemble. */
  private boolean isKnown(List<Card> cards) {
    return knownNodes(cards).anyMatch(node -> ServerLine.idOf(node) == Servers.idOf(self));
  }

  private static Stream<Integer> knownNodes(List<Card> cards) {
    return cards.stream()
        .flatMap(card ->
            Stream.concat(card.knownNodes().stream(), card.members().stream().map(Member::nodeId)));
  }

  private int newNodeId(List<Card> cards) {
    int server = Servers.idOf(self);
    if (!Servers.joinsByItself(server)) {
      throw new IllegalArgumentException(
          "Server "
              + server
              + " has an empty data directory, and its ensemble exists. Only a server with an id"
              + " below "
              + Servers.REPLACEABLE_IDS
              + " joins by itself. Give it an id that was never used, start it with --join, and add"
              + " it with reconfig");
    }
    Set<Integer> known = knownNodes(cards).collect(Collectors.toSet());
    int nodeId;
    do {
      nodeId = Servers.drawNodeId(server, random);
    } while (known.contains(nodeId));
    return nodeId;
  }

  private String whyNotJoined(Map<Address, Answer> round) {
    List<String> states = new ArrayList<>();
    round.forEach((address, answer) -> states.add(address + ": " + describe(answer)));
    return "it can only join an ensemble that has a majority without it ("
        + String.join("; ", states)
        + "). "
        + WITHOUT_MAJORITY;
  }

  private static String describe(Answer answer) {
    Card card = answer.card();
    if (card == null) {
      return answer.failure();
    }
    return card.hasNode() ? "it has data, but no majority" : "it is empty";
  }

  private Optional<Decision> found(Map<Address, Answer> round, @Nullable String withheld) {
    Set<Long> tokens = new HashSet<>(Set.of(token));
    List<String> obstacles = new ArrayList<>();
    for (Member other : others()) {
      Answer answer = requireNonNull(round.get(Address.of(other)));
      Card card = answer.card();
      String obstacle = card == null ? answer.failure() : obstacle(card, other);
      if (obstacle != null) {
        obstacles.add(
            "server " + Servers.idOf(other) + " at " + Address.of(other) + ": " + obstacle);
      } else {
        tokens.add(requireNonNull(card).token());
      }
    }
    boolean isRepeated = tokens.equals(lastTokens) || others().isEmpty();
    lastTokens = obstacles.isEmpty() ? tokens : Set.of();
    if (!obstacles.isEmpty()) {
      waitsFor =
          "it has found no ensemble, and a new one needs all servers of the file ("
              + String.join("; ", obstacles)
              + "). Start them, with the same server.N lines, and each with the myid of its line."
              + (withheld == null ? "" : " " + withheld);
    } else if (withheld != null) {
      waitsFor = "it has found no ensemble, and all servers of the file are empty. " + withheld;
    }
    return obstacles.isEmpty() && isRepeated && withheld == null
        ? Optional.of(new Decision(self, listed, tokens, listed))
        : Optional.empty();
  }

  /** Returns why a server cannot found an ensemble with this one; null if it can. */
  private @Nullable String obstacle(Card card, Member expected) {
    if (card.nodeId() != expected.nodeId()) {
      return "the server there has myid " + card.server() + ", so that myid or this line is wrong";
    }
    if (!Servers.idsOf(card.listed()).equals(Servers.idsOf(listed))) {
      return "its file lists the participants " + Servers.idsOf(card.listed());
    }
    return card.phase() == Card.Phase.MAY_FOUND
        ? null
        : "it has just started, has --join, or has found an ensemble";
  }
}
