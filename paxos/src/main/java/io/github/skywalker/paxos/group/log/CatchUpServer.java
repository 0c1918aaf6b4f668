package io.github.skywalker.paxos.group.log;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.BackgroundJob;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.Flow;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.core.Message.Learned;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.PacedQueue;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends chosen values to nodes that lack them: those that a replica holds in memory, and older ones
 * from the log. If the log no longer holds them either, it offers the newest checkpoint.
 *
 * <p>A {@link ValueStream} for each group and node decides how much is sent. The log is read in the
 * background, and the messages use the bulk lane.
 *
 * <p>Thread: any. The streams are guarded by this object.
 */
public final class CatchUpServer {
  private static final Logger log = LoggerFactory.getLogger(CatchUpServer.class);

  /** The most that a value adds to a message in addition to its bytes. */
  private static final int VALUE_OVERHEAD_BYTES = 8;

  /** Streams that have ended are removed when there are more than this many. */
  private static final int KEPT_STREAMS = 1024;

  /** Decides whether a node is offered a checkpoint. */
  public interface Offers {
    /**
     * Runs an offer, unless it would replace a state that has waited at a command and can still
     * catch up from a log. Rule K7.
     *
     * @param from the first instance that the node has asked for
     * @param later runs the offer if a survey precedes it
     */
    void unlessLogIsKept(int node, long from, Runnable offer, Executor later);
  }

  /** The replica whose values are sent. */
  public record Source(
      int id,
      boolean isWitness,
      ReplicaStatus status,
      LifeLoop life,
      Applier applier,
      Offers offers,
      @Nullable GroupCheckpointing checkpointing,
      Grants grants) {}

  private record Receiver(int group, int node) {}

  private final LogStore store;
  private final Labels labels;
  private final PacedQueue pace;
  private final Network network;
  private final Flow flow;
  private final LogReaders readers;
  private final Map<Receiver, ValueStream> streams = new HashMap<>();

  /** The streams for which the log is about to be read, with the last instance to send. */
  private final Map<ValueStream, Long> reading = new HashMap<>();

  private int sweepAt = KEPT_STREAMS;

  public CatchUpServer(
      LogStore store, PacedQueue pace, Network network, Clock clock, Labels labels) {
    this.readers = new LogReaders(clock, labels);
    this.store = store;
    this.labels = labels;
    this.pace = pace;
    this.network = network;
    this.flow = network.flow();
    flow.setBulkAnswerer(pace.of(BackgroundJob.CATCH_UP));
  }

  /** Returns the replicas that learn from the log of this node. */
  public LogReaders readers() {
    return readers;
  }

  /** Answers a request with the values of a replica, except those that are on their way. */
  public synchronized void serve(Source group, int node, Learned answer) {
    if (withholdsLog(group, node, answer.first())) {
      return;
    }
    Receiver to = new Receiver(group.id(), node);
    ValueStream stream = asked(to, answer.first());
    List<Value> values = answer.values();
    if (answer.first() < answer.chosenUpTo()) {
      readers.asked(to.group, node, answer.first(), answer.chosenUpTo());
    }
    for (int room = stream.room(flow.bulk(node));
        room > 0 && stream.next() - answer.first() < values.size();
        room = stream.room(flow.bulk(node))) {
      Piece piece = new Piece(room);
      int at = (int) (stream.next() - answer.first());
      while (at < values.size() && piece.add(values.get(at))) {
        at++;
      }
      send(group, to, stream, piece, answer.chosenUpTo(), answer.founding());
    }
  }

  /** Answers a request from the log. */
  public synchronized void serve(Source group, int node, long from, long upTo) {
    if (!withholdsLog(group, node, from)) {
      Receiver to = new Receiver(group.id(), node);
      if (from > store.cleanedUpTo(to.group)) {
        readers.asked(to.group, node, from, group.status().view().chosenUpTo());
      }
      readLater(group, to, asked(to, from), upTo);
    }
  }

  /**
   * Offers a new replica a checkpoint from after the last decision. If it got the log, it would
   * need a rebuild. Rule H10.
   *
   * @return whether the request must not be answered from the log
   */
  private boolean withholdsLog(Source group, int node, long from) {
    LifeView life = group.life().view();
    Decision decision = life.dispute().decision();
    GroupCheckpointing checkpointing = group.checkpointing();
    if (from > 1
        || decision.instance() == 0
        || checkpointing == null
        || group.isWitness()
        || group.grants().isWitness(node)) {
      return false;
    }
    if (checkpointing.checkpoints().newest() < decision.instance()
        || !checkpointing.offersStateTo(node)
        || life.isRebuilding()) {
      return false;
    }
    pace.execute(BackgroundJob.CATCH_UP, () -> checkpointing.sending().offer(node, from));
    return true;
  }

  /** Returns the stream that answers a request. */
  private ValueStream asked(Receiver to, long from) {
    if (streams.size() > sweepAt) {
      streams
          .entrySet()
          .removeIf(each ->
              !reading.containsKey(each.getValue())
                  && each.getValue().isSettled(flow.bulk(each.getKey().node)));
      sweepAt = Math.max(KEPT_STREAMS, 2 * streams.size());
    }
    ValueStream stream = streams.computeIfAbsent(to, none -> new ValueStream());
    while (!stream.asked(from, flow.bulk(to.node))) {
      stream = new ValueStream(); // Only for this request.
    }
    return stream;
  }

  private void readLater(Source group, Receiver to, ValueStream stream, long upTo) {
    boolean isWanted = stream.next() <= upTo && stream.room(flow.bulk(to.node)) > 0;
    if (isWanted && reading.put(stream, upTo) == null) {
      Runnable dequeued = readers.queued(to.group, to.node);
      pace.execute(
          BackgroundJob.CATCH_UP,
          () -> {
            dequeued.run();
            readAndSend(group, to, stream);
          });
    }
  }

  private void readAndSend(Source group, Receiver to, ValueStream stream) {
    long from;
    long upTo;
    int room;
    synchronized (this) {
      upTo = Objects.requireNonNull(reading.remove(stream));
      from = stream.next();
      room = from <= upTo ? stream.room(flow.bulk(to.node)) : 0;
    }
    if (room == 0) {
      return;
    }
    Piece piece = new Piece(room);
    try {
      read(group, from, upTo, piece);
    } catch (IOException failed) {
      log.warn(
          "Group {}: the instances from {} on, which node {} needs, cannot be read from the log.",
          labels.ofGroup(group.id()),
          from,
          labels.ofNode(to.node),
          failed);
      return;
    }
    pace.sent(piece.bytes);
    synchronized (this) {
      if (stream.next() != from) {
        return; // A later request was answered meanwhile, or has its own task.
      }
      if (!piece.values.isEmpty()) {
        send(group, to, stream, piece, upTo, group.status().view().founding());
        readLater(group, to, stream, upTo);
      }
      if (!stream.isEmpty()) {
        return;
      }
    }
    GroupCheckpointing checkpointing = group.checkpointing();
    if (checkpointing != null) {
      Runnable offer = () -> checkpointing.sending().offer(to.node, from);
      group.offers().unlessLogIsKept(to.node, from, offer, pace.of(BackgroundJob.CATCH_UP));
    }
  }

  private void read(Source group, long from, long upTo, Piece into) throws IOException {
    for (long instance = from; instance <= upTo && into.bytes < into.maxBytes; instance++) {
      LogRecord record = store.read(group.id(), instance);
      if (record == null
          || instance <= group.status().coveredUpTo()
          || !into.add(LogRecordCodec.readHeld(record).value())) {
        return;
      }
    }
  }

  private void send(
      Source group,
      Receiver to,
      ValueStream stream,
      Piece piece,
      long chosenUpTo,
      @Nullable Membership founding) {
    long first = stream.next();
    Skips skips = group.applier().skips().concerning(first, first + piece.values.size());
    Learned message = new Learned(first, piece.values, chosenUpTo, first == 1 ? founding : null);
    Envelope.Builder envelope = MessageCodec.write(to.group, message).toBuilder();
    Decision decision = group.life().view().dispute().decision();
    if (first == 1 && decision.isInLog()) { // The named digest precedes the entry. Rule H11.
      envelope.setDecision(DisputeCodec.write(decision));
    }
    // The skips save the learner a failure at their commands. Rule K4.
    if (!skips.isEmpty()) {
      envelope.getLearnedBuilder().setSkips(ByteString.copyFrom(skips.encode()));
    }
    network.send(to.node, Network.Lane.BULK, envelope.build());
    stream.sent(piece.values.size(), piece.bytes, flow.bulk(to.node));
    if (stream.next() > chosenUpTo) {
      readers.caughtUp(to.group, to.node);
    }
  }

  /** The values of one message. */
  private static final class Piece {
    final List<Value> values = new ArrayList<>();
    final int maxBytes;
    long bytes;

    Piece(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    /** Adds a value, if it is the first one or fits. */
    boolean add(Value value) {
      long more = (long) value.bytes().length + VALUE_OVERHEAD_BYTES;
      if (!values.isEmpty() && bytes + more > maxBytes) {
        return false;
      }
      values.add(value);
      bytes += more;
      return true;
    }
  }
}
