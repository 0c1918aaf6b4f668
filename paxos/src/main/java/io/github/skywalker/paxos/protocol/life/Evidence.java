package io.github.skywalker.paxos.protocol.life;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The digests of one machine on several replicas, after the same instance. Rule H8.
 *
 * @param members the full members of the group at the time of the comparison
 * @param digests ordered by node id; empty if they are unknown
 */
public record Evidence(long instance, int machine, List<Integer> members, List<Digest> digests) {
  /** The evidence of a dispute whose digests were not stored, or cannot be read. */
  public static final Evidence UNKNOWN = new Evidence(0, 0, List.of(), List.of());

  /** Replicas keep the newest evidence, so that they come to agree on the minority. */
  static final Comparator<Evidence> WEIGHT =
      Comparator.comparingLong(Evidence::instance)
          .thenComparingInt(each -> each.digests.size())
          .thenComparingLong(each -> each.digests.stream().mapToLong(Digest::generation).sum());

  /**
   * The digest of one replica.
   *
   * @param release identifies the code of the machines and the library
   * @param hasLoaded whether the machines have loaded a checkpoint since the start of the node
   * @param generation the {@link Life#generation} of the machines; 0 if it is unknown
   */
  public record Digest(
      int node, String value, String release, boolean hasLoaded, long generation) {}

  /** Returns whether a majority of the members has one digest, and a node has another. */
  public boolean outvotes(int node) {
    return contains(node) && hasMajority() && !isMajority(equalTo(node));
  }

  /** Returns whether the digests differ, and none has a majority. No replica serves then. */
  boolean isUndecided() {
    return differs() && !hasMajority();
  }

  boolean hasMajority() {
    return digests.stream().anyMatch(each -> isMajority(equalTo(each.node)));
  }

  private boolean isMajority(List<Integer> nodes) {
    return 2 * nodes.stream().filter(members::contains).count() > members.size();
  }

  public boolean contains(int node) {
    return digests.stream().anyMatch(each -> each.node == node);
  }

  /** Returns a node and the others that have its digest. */
  private List<Integer> equalTo(int node) {
    return digests.stream()
        .filter(each -> each.node == node)
        .findAny()
        .map(own -> only(each -> each.value.equals(own.value)).nodes())
        .orElse(List.of(node));
  }

  List<Integer> nodes() {
    return digests.stream().map(Digest::node).toList();
  }

  boolean differs() {
    return digests.stream().map(Digest::value).distinct().count() > 1;
  }

  /** Returns the digests that equal that of a node. */
  public Evidence like(int node) {
    return only(each -> equalTo(node).contains(each.node));
  }

  Evidence with(Digest further) {
    List<Digest> all =
        Stream.concat(digests.stream(), Stream.of(further))
            .sorted(Comparator.comparingInt(Digest::node))
            .toList();
    return new Evidence(instance, machine, members, all);
  }

  Evidence only(Predicate<Digest> counts) {
    return new Evidence(instance, machine, members, digests.stream().filter(counts).toList());
  }
}
