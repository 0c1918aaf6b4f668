package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * The replies to one client or node. A reply with a large output waits until the connection has
 * room, and the later replies of its session wait behind it. Sessions and queries take turns. All
 * other replies leave at once, also the answers to probes. Rule Q13.
 *
 * <p>Thread: one loop, unless a method says otherwise.
 */
public final class ReplyQueue {

  /** The connection. Thread: the loop. */
  public interface Outlet {
    /**
     * Takes room for a large output, if there is any.
     *
     * @param retry otherwise runs on the loop, in a later task, when there may be room
     */
    boolean reserve(int bytes, Runnable retry);

    /** Sends replies, for whose outputs this many bytes were reserved. */
    void send(List<GroupReply> replies, long reservedBytes);

    /**
     * Sends a reply for which room is reserved, and reads its output in pieces.
     *
     * @param then runs on the loop, in a later task, when the reply is sent or given up
     * @return false if the outlet takes this reply only whole
     */
    default boolean sendInPieces(OutgoingReply reply, Runnable then) {
      return false;
    }

    /** Called after some replies have ended. */
    default void afterReplies() {}
  }

  private final Executor loop;
  private final Outlet outlet;
  private final Batcher<OutgoingReply> added;
  private final Runnable retry = this::retry;

  /** The waiting replies by the id of their session or query, in the order of the next turns. */
  private final Map<Long, ArrayDeque<OutgoingReply>> waiting = new LinkedHashMap<>();

  private enum Phase {
    FREE,
    WAITS_FOR_ROOM,
    /** The first waiting reply is being read from the disk, or sent in pieces. */
    BUSY
  }

  private Phase phase = Phase.FREE;
  private boolean isClosed;

  public ReplyQueue(Executor loop, Outlet outlet) {
    this.loop = loop;
    this.outlet = outlet;
    this.added = new Batcher<>(loop, this::take);
  }

  /** Adds a reply. Thread: any. */
  public void add(OutgoingReply reply) {
    added.add(reply);
  }

  private void take(List<OutgoingReply> replies) {
    List<OutgoingReply> due = new ArrayList<>(replies.size());
    for (OutgoingReply reply : replies) {
      if (isClosed) {
        reply.end();
      } else if (reply.output() != null || (!waiting.isEmpty() && mustFollow(reply.message()))) {
        waiting.computeIfAbsent(reply.message().getSession(), id -> new ArrayDeque<>()).add(reply);
      } else {
        due.add(reply);
      }
    }
    send(due);
  }

  private boolean mustFollow(GroupReply reply) {
    return waiting.containsKey(reply.getSession()) && !Attempts.answersProbe(reply.getSequence());
  }

  private void retry() {
    if (phase == Phase.WAITS_FOR_ROOM) {
      phase = Phase.FREE;
      send(new ArrayList<>());
    }
  }

  /** Sends some replies, and then the waiting ones for which there is room. */
  private void send(List<OutgoingReply> due) {
    OutgoingReply slow = null;
    while (phase == Phase.FREE && !waiting.isEmpty()) {
      OutgoingReply next = waiting.values().iterator().next().element();
      HeldBytes output = next.output();
      if (output != null && !outlet.reserve(output.length(), retry)) {
        phase = Phase.WAITS_FOR_ROOM;
      } else if (output == null || (output.isOnHeap() && output.length() <= Batches.MAX_BYTES)) {
        due.add(next);
        endTurn(next);
      } else {
        phase = Phase.BUSY;
        slow = next;
      }
    }
    sendWhole(due);
    if (slow != null && !isClosed) {
      sendSlowly(slow);
    } else if (slow != null) {
      finish(slow);
    }
  }

  private void sendWhole(List<OutgoingReply> due) {
    if (!due.isEmpty()) {
      List<GroupReply> messages = new ArrayList<>(due.size());
      long reservedBytes = 0;
      for (OutgoingReply reply : due) {
        messages.add(reply.read());
        reservedBytes += reply.outputBytes();
      }
      outlet.send(messages, reservedBytes);
      due.forEach(OutgoingReply::end);
    }
    outlet.afterReplies();
  }

  private void sendSlowly(OutgoingReply reply) {
    if (outlet.sendInPieces(reply, () -> finish(reply))) {
      return;
    }
    requireNonNull(reply.output())
        .reader()
        .execute(() -> {
          GroupReply whole = reply.read();
          loop.execute(() -> {
            outlet.send(List.of(whole), reply.outputBytes());
            finish(reply);
          });
        });
  }

  private void finish(OutgoingReply reply) {
    phase = Phase.FREE;
    endTurn(reply);
    reply.end();
    if (isClosed) {
      close();
    } else {
      send(new ArrayList<>());
    }
  }

  /** Removes the first waiting reply, and puts its session last. */
  private void endTurn(OutgoingReply first) {
    Long session = first.message().getSession();
    ArrayDeque<OutgoingReply> ofSession = requireNonNull(waiting.remove(session));
    ofSession.remove();
    if (!ofSession.isEmpty()) {
      waiting.put(session, ofSession);
    }
  }

  /** Gives up all replies, also later ones. One that is being read or sent ends first. */
  public void close() {
    isClosed = true;
    if (phase != Phase.BUSY) {
      waiting.values().forEach(ofSession -> ofSession.forEach(OutgoingReply::end));
      waiting.clear();
    }
  }
}
