package io.github.skywalker.paxos.runtime;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests that wait for an answer, in count and bytes (Rule Q1). Requests above the
 * bound are refused. The quota of a group can lie within that of its node, which bounds all groups
 * together.
 *
 * <p>Thread: any.
 */
public final class Quota {

  private final String what;
  private final int most;
  private final long mostBytes;
  private final @Nullable Quota within;
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicLong takenBytes = new AtomicLong();

  /**
   * Creates a quota of which nothing is taken.
   *
   * @param what the kind of requests, for refusals
   * @param most the greatest count
   * @param mostBytes the greatest size; 0 for requests without bytes
   * @param within the quota of the node, from which each request is taken, too; null if there is
   *     none
   */
  public Quota(String what, int most, long mostBytes, @Nullable Quota within) {
    this.what = what;
    this.most = most;
    this.mostBytes = mostBytes;
    this.within = within;
  }

  /** Takes a place for a request of a size; returns false if there is no room. */
  public boolean take(int bytes) {
    return take(1, bytes);
  }

  /** Takes several places with {@code bytes} together, or none. */
  public boolean take(int count, long bytes) {
    if (taken.addAndGet(count) > most) {
      taken.addAndGet(-count);
      return false;
    }
    if (addBytes(bytes) > mostBytes || (within != null && !within.take(count, bytes))) {
      addBytes(-bytes);
      taken.addAndGet(-count);
      return false;
    }
    return true;
  }

  /** Frees the place of a request of a size. */
  public void giveBack(int bytes) {
    giveBack(1, bytes);
  }

  /** Gives back several places with {@code bytes} together. */
  public void giveBack(int count, long bytes) {
    taken.addAndGet(-count);
    addBytes(-bytes);
    if (within != null) {
      within.giveBack(count, bytes);
    }
  }

  /** Adds to the used bytes and returns the total. Skips the atomic update for 0, as for reads. */
  private long addBytes(long bytes) {
    return bytes == 0 ? takenBytes.get() : takenBytes.addAndGet(bytes);
  }

  /** Returns the number of requests that wait. */
  public int taken() {
    return taken.get();
  }

  /** Returns the size of the requests that wait. */
  public long takenBytes() {
    return takenBytes.get();
  }

  /** Describes the present use and the bounds, for a request that was refused. */
  public String refusal() {
    String own =
        taken() + " " + what + " wait" + with(takenBytes()) + "; at most " + most + with(mostBytes);
    return within == null ? own : own + "; " + within.refusal();
  }

  private String with(long bytes) {
    return mostBytes == 0 ? "" : " with " + bytes + " bytes";
  }
}
