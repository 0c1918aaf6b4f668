package io.github.skywalker.paxos.core;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@code chosenUpTo} of each peer, in the order of the node ids. Immutable, so that other
 * threads can read it. Most Accept messages change one number, so a changed copy allocates only one
 * small array.
 */
final class PeerProgress extends AbstractMap<Integer, Long> {
  static final PeerProgress NONE = of(Map.of());

  private final int[] nodes;
  private final long[] chosenUpTo;

  private PeerProgress(int[] nodes, long[] chosenUpTo) {
    this.nodes = nodes;
    this.chosenUpTo = chosenUpTo;
  }

  static PeerProgress of(Map<Integer, Long> byNode) {
    Map<Integer, Long> sorted = new TreeMap<>(byNode);
    return new PeerProgress(
        sorted.keySet().stream().mapToInt(Integer::intValue).toArray(),
        sorted.values().stream().mapToLong(Long::longValue).toArray());
  }

  /** Returns the progress with a peer's {@code chosenUpTo} raised. Ignores a lower instance. */
  PeerProgress with(int node, long instance) {
    int at = Arrays.binarySearch(nodes, node);
    if (instance <= (at < 0 ? -1 : chosenUpTo[at])) {
      return this;
    }
    if (at < 0) {
      return withNewPeer(node, instance);
    }
    long[] raised = Arrays.copyOf(chosenUpTo, chosenUpTo.length);
    raised[at] = instance;
    return new PeerProgress(nodes, raised);
  }

  private PeerProgress withNewPeer(int node, long instance) {
    Map<Integer, Long> more = new TreeMap<>(this);
    more.put(node, instance);
    return of(more);
  }

  /** The highest instance of any peer; 0 without peers. */
  long highest() {
    long highest = 0;
    for (long instance : chosenUpTo) {
      highest = Math.max(highest, instance);
    }
    return highest;
  }

  @Override
  public @Nullable Long get(@Nullable Object node) {
    int at = node instanceof Integer id ? Arrays.binarySearch(nodes, id) : -1;
    return at < 0 ? null : chosenUpTo[at];
  }

  @Override
  public boolean containsKey(@Nullable Object node) {
    return get(node) != null;
  }

  @Override
  public int size() {
    return nodes.length;
  }

  @Override
  public Set<Map.Entry<Integer, Long>> entrySet() {
    Set<Map.Entry<Integer, Long>> entries = new LinkedHashSet<>();
    for (int i = 0; i < nodes.length; i++) {
      entries.add(Map.entry(nodes[i], chosenUpTo[i]));
    }
    return Collections.unmodifiableSet(entries);
  }
}
