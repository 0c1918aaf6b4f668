package io.github.skywalker.paxos.group.log;

import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads chosen values that follow the damaged part of a log. The group first learns the lost values
 * from other nodes. When it knows all values before a readable part, this class reads that part
 * from the log, one piece at a time, and passes the values to the replica.
 *
 * <p>Thread: group loop. The log is read in the background.
 */
public final class LostValueReader {

  private static final Logger log = LoggerFactory.getLogger(LostValueReader.class);

  /** The size at which a piece ends. */
  private static final long MAX_PIECE_BYTES = 1 << 20;

  private final GroupContext context;
  private final Replica replica;
  private final ReplicaLog groupLog;
  private final Executor background;
  private final Consumer<Event> step;

  /** Used only by the background task that reads. */
  private final LostRecords losses;

  private boolean reading;

  /** The first instance of the piece that was read last. */
  private long lastRead;

  /**
   * Creates a reader for a replica that learns lost values again.
   *
   * @param losses knows which values in the log may differ from the chosen ones
   * @param background runs the tasks that read, one after the other
   * @param step steps the replica with an event
   */
  public LostValueReader(
      GroupContext context,
      LostRecords losses,
      Replica replica,
      ReplicaLog groupLog,
      Executor background,
      Consumer<Event> step) {
    this.context = context;
    this.losses = losses;
    this.replica = replica;
    this.groupLog = groupLog;
    this.background = background;
    this.step = step;
  }

  /**
   * Starts to read the next piece if the replica knows all values before it. Called after each
   * step. It reads from each position only once.
   */
  public void consider() {
    long first = replica.chosenUpTo() + 1;
    long upTo = replica.lostUpTo();
    if (!reading && first > lastRead && first <= upTo && replica.haltReason() == null) {
      reading = true;
      lastRead = first;
      background.execute(() -> {
        List<Value> values = new ArrayList<>();
        try {
          read(first, upTo, values);
        } finally {
          context.loop().execute(() -> found(first, values));
        }
      });
    }
  }

  private void found(long first, List<Value> values) {
    reading = false;
    if (values.isEmpty()) {
      consider(); // The replica may have learned more in the meantime.
    } else {
      step.accept(new Event.Recalled(first, values));
    }
  }

  private void read(long first, long upTo, List<Value> values) {
    long bytes = 0;
    try {
      for (long at = first; at <= upTo && bytes < MAX_PIECE_BYTES; at++) {
        Value value = losses.isDoubtful(at) ? null : groupLog.find(at);
        if (value == null) {
          break;
        }
        values.add(value);
        bytes += value.bytes().length;
      }
    } catch (IOException unreadable) {
      long instance = first + values.size();
      losses.addDoubtful(instance);
      log.error(
          "Group {}: instance {} cannot be read from the log. It is learned from other nodes.",
          context.groupLabel(),
          instance,
          unreadable);
    }
  }
}
