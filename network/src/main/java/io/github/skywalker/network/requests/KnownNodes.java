package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import io.github.skywalker.proto.Member;
import io.github.skywalker.util.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The addresses that a client knows, and their last failures. Thread: the client's loop. */
final class KnownNodes {
  /** The time after a failure in which a node is not tried again. */
  static final long PAUSE_NANOS = 200_000_000;

  /** The most nodes, besides the configured ones, that are remembered. */
  private static final int MAX_LEARNED = 64;

  /** Ends the host of an address that is never dialled. No real name has this domain. */
  private static final String NO_HOST = ".invalid";

  private record Failure(String reason, long atNanos) {}

  private final Clock clock;
  final List<Address> configured;
  private final Map<Address, Failure> failures = new HashMap<>();

  /** The nodes that were named last, the newest at the end. */
  private final SequencedSet<Address> learned = new LinkedHashSet<>();

  /** The ids of the learned nodes. A node that has moved has only its last address here. */
  private final Map<Address, Integer> ids = new HashMap<>();

  /** The node behind each open connection for which {@link #isDetour} holds. */
  private final Map<Address, Integer> detours = new HashMap<>();

  KnownNodes(Clock clock, List<Address> configured) {
    this.clock = clock;
    this.configured = configured;
  }

  /** Returns the address of a node that a message names; null if it is invalid. */
  private static @Nullable Address addressOf(Member node) {
    boolean isValid = !node.getHost().isBlank() && node.getPort() >= 1 && node.getPort() <= 65_535;
    return isValid ? new Address(node.getHost(), node.getPort()) : null;
  }

  Stream<Address> all() {
    return Stream.concat(configured.stream(), learned.stream()).distinct();
  }

  boolean contains(Address node) {
    return learned.contains(node) || configured.contains(node);
  }

  /** Remembers the nodes that a node of the client's cluster has named. */
  void learn(List<Member> named) {
    named.forEach(this::learn);
  }

  /** Remembers a node, and returns its address for requests; null if that is invalid. */
  @Nullable Address learn(Member named) {
    Address node = addressOf(named);
    if (node == null) {
      return null;
    }
    if (detours.getOrDefault(node, named.getNode()) != named.getNode()) {
      node = new Address("node-" + named.getNode() + NO_HOST, node.port());
    }
    learn(node);
    if (idAt(node) != named.getNode()) {
      ids.values().remove(named.getNode());
      ids.put(node, named.getNode());
    }
    return node;
  }

  /** Returns the id of the node that was last named with an address; 0 if there is none. */
  int idAt(Address node) {
    return ids.getOrDefault(node, 0);
  }

  /** Whether an address only stands for a node whose own address leads to another one. */
  static boolean isStandIn(Address node) {
    return node.host().startsWith("node-") && node.host().endsWith(NO_HOST);
  }

  /** Notes the node that has answered at an address, until {@link #failed}. */
  void reached(Address node, Member answering) {
    if (answering.getNode() == 0 || node.equals(addressOf(answering))) {
      detours.remove(node);
    } else {
      detours.put(node, answering.getNode());
    }
  }

  /** Whether the node that has answered at an address states another one, as behind a balancer. */
  boolean isDetour(Address node) {
    return detours.containsKey(node);
  }

  void learn(Address node) {
    learned.addLast(node);
    if (learned.size() > MAX_LEARNED) {
      ids.remove(learned.removeFirst());
      failures.keySet().removeIf(failed -> !contains(failed));
    }
  }

  void failed(Address node, String reason) {
    detours.remove(node);
    failures.put(node, new Failure(reason, clock.nanos()));
  }

  void succeeded(Address node) {
    failures.remove(node);
  }

  /** Whether the last connection to a node has failed, and no later one was opened. */
  boolean hasFailed(Address node) {
    return failures.containsKey(node);
  }

  boolean mayTry(Address node) {
    Failure failure = failures.get(node);
    return failure == null || clock.nanos() - failure.atNanos() > PAUSE_NANOS;
  }

  /** Describes the last failures of the configured nodes, and of some others. */
  String reasons(Collection<Address> others) {
    return Stream.concat(configured.stream(), others.stream())
        .distinct()
        .map(node -> node + ": " + reason(node))
        .collect(Collectors.joining("; "));
  }

  String reason(Address node) {
    Failure failure = failures.get(node);
    return failure == null ? "no answer yet" : failure.reason();
  }
}
