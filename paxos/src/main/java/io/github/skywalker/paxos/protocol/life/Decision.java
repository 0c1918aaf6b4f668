package io.github.skywalker.paxos.protocol.life;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The statement of an operator that the state of one replica is right. Rules H9, H21.
 *
 * @param round one more than that of the previous decision in the group
 * @param node the named replica
 * @param instance the first instance from which a checkpoint of a keeper has the named state
 * @param keepers the replicas that are known to have the named state. All others fetch it.
 * @param named the digests of the keepers, which the other replicas must reach by executing their
 *     logs. Null if the state can be copied, or has no known digest. Rule H11.
 */
public record Decision(
    int round, int node, long instance, List<Integer> keepers, @Nullable Evidence named) {
  public static final Decision NONE = new Decision(0, 0, 0, List.of(), null);

  /** The greatest decision counts, also if two operators have decided at once. */
  private static final Comparator<Decision> ORDER =
      Comparator.comparingInt(Decision::round)
          .thenComparingLong(Decision::instance)
          .thenComparingInt(Decision::node);

  /** Returns whether this decision takes the place of another one. */
  public boolean supersedes(Decision other) {
    return ORDER.compare(this, other) > 0;
  }

  /** Returns this decision with further keepers. */
  Decision withKeepers(List<Integer> further) {
    List<Integer> all = Stream.concat(keepers.stream(), further.stream()).distinct().toList();
    return new Decision(round, node, instance, all, named);
  }

  /** Returns this decision without a keeper. */
  Decision withoutKeeper(int keeper) {
    List<Integer> others = keepers.stream().filter(each -> each != keeper).toList();
    return new Decision(round, node, instance, others, named);
  }

  /** Returns whether the named digests are those of an instance. */
  public boolean namesDigestOf(long compared) {
    return named != null && named.instance() == compared;
  }
}
