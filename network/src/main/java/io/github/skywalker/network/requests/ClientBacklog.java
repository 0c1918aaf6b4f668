package io.github.skywalker.network.requests;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The unanswered requests of one client at a node. Decides whether the node reads further ones.
 * Rule Q10.
 *
 * <p>Overdue requests have their own, larger bound. Otherwise a group that does not answer would
 * stop the requests of the client to all other groups.
 *
 * <p>Not thread-safe.
 */
public final class ClientBacklog {
  /** The time after which a request is overdue. */
  public static final long OVERDUE_NANOS = 500_000_000;

  /** The full window of one session leaves as much room for the others. */
  private static final int MAX_RECENT = 2 * SessionWindow.MAX;

  private static final int MAX_RECENT_BYTES = 8 << 20;
  private static final int MAX_ALL = 65_536;
  private static final int MAX_ALL_BYTES = 64 << 20;

  /** The requests of one frame, whose bytes count until all of them are answered. */
  public static final class Frame {
    private final int bytes;
    private final long receivedAt;
    private int unanswered;
    private boolean isOverdue;

    private Frame(int requests, int bytes, long receivedAt) {
      this.unanswered = requests;
      this.bytes = bytes;
      this.receivedAt = receivedAt;
    }
  }

  /** The frames with unanswered requests that are not overdue, the oldest first. */
  private final Set<Frame> recentFrames = new LinkedHashSet<>();

  private int recent;
  private long recentBytes;
  private int all;
  private long allBytes;

  /** Counts a frame with at least one request. */
  public Frame add(int requests, int bytes, long now) {
    Frame frame = new Frame(requests, bytes, now);
    recentFrames.add(frame);
    recent += requests;
    recentBytes += bytes;
    all += requests;
    allBytes += bytes;
    return frame;
  }

  /** Notes the replies to some requests of a frame. */
  public void answered(Frame frame, int requests) {
    frame.unanswered -= requests;
    int freedBytes = frame.unanswered == 0 ? frame.bytes : 0;
    all -= requests;
    allBytes -= freedBytes;
    if (!frame.isOverdue) {
      recent -= requests;
      recentBytes -= freedBytes;
    }
    if (frame.unanswered == 0) {
      recentFrames.remove(frame);
    }
  }

  /** Whether the node may read another frame. This can become true by the passing of time. */
  public boolean hasRoom(long now) {
    for (Iterator<Frame> frames = recentFrames.iterator(); frames.hasNext(); ) {
      Frame oldest = frames.next();
      if (now - oldest.receivedAt < OVERDUE_NANOS) {
        break;
      }
      frames.remove();
      oldest.isOverdue = true;
      recent -= oldest.unanswered;
      recentBytes -= oldest.bytes;
    }
    return recent < MAX_RECENT
        && recentBytes < MAX_RECENT_BYTES
        && all < MAX_ALL
        && allBytes < MAX_ALL_BYTES;
  }
}
