package io.github.skywalker.paxos.protocol.core;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The {@code chosenUpTo} of each peer, in the order of the node ids. The numbers rise in place, and
 * other threads may read them. Another set of peers needs another object.
 */
public final class PeerProgress extends AbstractMap<Integer, Long> {
  public static final PeerProgress NONE = of(Map.of());

  private final int[] nodes;
  private final AtomicLongArray chosenUpTo;

  private PeerProgress(int[] nodes, long[] chosenUpTo) {
    this.nodes = nodes;
    this.chosenUpTo = new AtomicLongArray(chosenUpTo);
  }

  static PeerProgress of(Map<Integer, Long> byNode) {
    Map<Integer, Long> sorted = new TreeMap<>(byNode);
    return new PeerProgress(
        sorted.keySet().stream().mapToInt(Integer::intValue).toArray(),
        sorted.values().stream().mapToLong(Long::longValue).toArray());
  }

  /**
   * Raises the {@code chosenUpTo} of a peer. Ignores a lower instance.
   *
   * @return this object, or a copy if the peer is new
   */
  PeerProgress with(int node, long instance) {
    int at = Arrays.binarySearch(nodes, node);
    if (at < 0) {
      return instance < 0 ? this : withNewPeer(node, instance);
    }
    if (instance > chosenUpTo.get(at)) {
      chosenUpTo.setRelease(at, instance);
    }
    return this;
  }

  private PeerProgress withNewPeer(int node, long instance) {
    Map<Integer, Long> more = new TreeMap<>(this);
    more.put(node, instance);
    return of(more);
  }

  /** The {@code chosenUpTo} of a peer; -1 if it was not heard of. */
  public long upToAt(int node) {
    int at = Arrays.binarySearch(nodes, node);
    return at < 0 ? -1 : chosenUpTo.get(at);
  }

  /** The highest instance of any peer; 0 without peers. */
  public long highest() {
    long highest = 0;
    for (int i = 0; i < nodes.length; i++) {
      highest = Math.max(highest, chosenUpTo.get(i));
    }
    return highest;
  }

  /** The lowest instance of any peer apart from some; {@link Long#MAX_VALUE} if there is none. */
  long lowestExcept(Set<Integer> ignored) {
    long lowest = Long.MAX_VALUE;
    for (int i = 0; i < nodes.length; i++) {
      if (ignored.isEmpty() || !ignored.contains(nodes[i])) {
        lowest = Math.min(lowest, chosenUpTo.get(i));
      }
    }
    return lowest;
  }

  /** The number of peers that lack an instance. */
  public int countBelow(long instance) {
    int count = 0;
    for (int i = 0; i < nodes.length; i++) {
      count += chosenUpTo.get(i) < instance ? 1 : 0;
    }
    return count;
  }

  @Override
  public @Nullable Long get(@Nullable Object node) {
    long known = node instanceof Integer id ? upToAt(id) : -1;
    return known < 0 ? null : known;
  }

  @Override
  public boolean containsKey(@Nullable Object node) {
    return get(node) != null;
  }

  @Override
  public int size() {
    return nodes.length;
  }

  /** Returns a copy. The inherited method would keep a view in each replica. */
  @Override
  public Set<Integer> keySet() {
    return Collections.unmodifiableSet(new TreeSet<>(Arrays.stream(nodes).boxed().toList()));
  }

  @Override
  public Set<Map.Entry<Integer, Long>> entrySet() {
    Set<Map.Entry<Integer, Long>> entries = new LinkedHashSet<>();
    for (int i = 0; i < nodes.length; i++) {
      entries.add(Map.entry(nodes[i], chosenUpTo.get(i)));
    }
    return Collections.unmodifiableSet(entries);
  }
}
