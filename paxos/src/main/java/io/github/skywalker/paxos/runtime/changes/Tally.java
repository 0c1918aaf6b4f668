package io.github.skywalker.paxos.runtime.changes;

import io.github.skywalker.util.IntMap;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sums over all groups up to date. It stores the share of each group, and reads it again only
 * after a change. Not thread-safe.
 *
 * @param <T> an immutable share with {@code equals}
 */
public final class Tally<T> {

  /** Reads the shares, without effects. */
  public interface Reader<T> {
    /** Returns the present share of a group; null if it has none. */
    @Nullable T shareOf(int group);
  }

  /** The sums of the shares. */
  public interface Sums<T> {
    /** Adds a share if the sign is 1, and takes it away again if the sign is -1. */
    void count(int group, T share, int sign);

    /** Whether a share can change without a publication, so that each update must read it. */
    default boolean isMoving(T share) {
      return false;
    }
  }

  private final Reader<T> read;
  private final Sums<T> sums;
  private final WorkList outdated;
  private final IntMap<T> shares = new IntMap<>();

  Tally(Subscription subscription, Reader<T> read, Sums<T> sums, int slice) {
    this.read = read;
    this.sums = sums;
    this.outdated =
        subscription
            .changes()
            .add(
                subscription,
                id -> !Objects.equals(read.shareOf(id), shares.get(id)),
                shares::containsKey,
                slice);
  }

  /** See {@link WorkList#changed}. Thread: any. */
  public void changed(int group) {
    outdated.changed(group);
  }

  /** Brings the sums up to date. Returns the groups whose shares are moving. */
  public SortedSet<Integer> update() {
    return outdated.nextRound(this::renew);
  }

  /** Returns whether the last update has left changed groups to the next ones. */
  public boolean isBehind() {
    return outdated.hasBacklog();
  }

  /** Returns the share of a group at the last update; null if it had none. */
  public @Nullable T shareOf(int group) {
    return shares.get(group);
  }

  private boolean renew(int group) {
    T present = read.shareOf(group);
    T before = shares.get(group);
    if (!Objects.equals(present, before)) {
      if (before != null) {
        sums.count(group, before, -1);
      }
      if (present == null) {
        shares.remove(group);
      } else {
        shares.put(group, present);
        sums.count(group, present, 1);
      }
    }
    return present != null && sums.isMoving(present);
  }
}
