package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Mutator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Feeds mutated messages, values and log records to the decoders. Each input must be decoded, or
 * refused with the declared exception.
 */
class MutatedMessagesTest {

  /** Wraps the two exceptions with which an envelope may be refused. */
  private static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(Exception cause) {
      super(cause);
    }
  }

  @Test
  void aMutatedEnvelopeIsDecodedOrRefused() throws Exception {
    byte[][] good =
        MessageSamples.all().stream()
            .map(each -> MessageCodec.write(1, each).toByteArray())
            .toArray(byte[][]::new);
    new Mutator(1, good)
        .check(
            RefusedException.class,
            input -> {
              try {
                Envelope envelope = Envelope.parseFrom(input);
                MessageCodec.read(envelope);
                HeartbeatCodec.read(envelope.getHeartbeat());
                HeartbeatCodec.read(envelope.getGrant());
              } catch (InvalidProtocolBufferException
                  | MessageCodec.MalformedMessageException refused) {
                throw new RefusedException(refused);
              }
            });
  }

  /**
   * A message that breaks a rule of the protocol may halt the group, but must not cause an
   * exception.
   */
  @Test
  void aReplicaHandlesEachWellFormedMessage() throws Exception {
    Ballot own = new Ballot(0, 1, SELF, 1);
    byte[][] good =
        Stream.concat(
                MessageSamples.in(new Ballot(0, 6, 2, 4)).stream(), MessageSamples.in(own).stream())
            .map(each -> MessageCodec.write(1, each).toByteArray())
            .toArray(byte[][]::new);
    int[] untilNextReplica = {0};
    Replica[] replica = new Replica[1];
    int[] replicasMade = {0};
    new Mutator(4, good)
        .check(
            RefusedException.class,
            input -> {
              Message message;
              try {
                message = MessageCodec.read(Envelope.parseFrom(input));
              } catch (InvalidProtocolBufferException
                  | MessageCodec.MalformedMessageException refused) {
                throw new RefusedException(refused);
              }
              if (message == null) {
                return;
              }
              if (untilNextReplica[0]-- == 0 || replica[0].haltReason() != null) {
                untilNextReplica[0] = 40;
                replica[0] = replica(replicasMade[0]++ % 3);
              }
              step(replica[0], new Event.Received(2, message));
              String halted = replica[0].haltReason();
              if (halted != null && !mayHalt(message, halted)) {
                throw new AssertionError(halted);
              }
            });
  }

  /**
   * Only a broken rule halts the group, a chosen entry in the name of this process that it has not
   * proposed, or the news that a majority has outvoted this node.
   */
  private static boolean mayHalt(Message message, String reason) {
    return reason.startsWith("a rule of the protocol is broken")
        || reason.matches("entry \\S+ of this node was executed, but this process .*")
        || (message instanceof Message.Learned learned
            && learned.outvotes()
            && reason.startsWith("this node has executed other values"));
  }

  private static final int SELF = 3;
  private static final long NOW = 1_000_000;

  /**
   * Makes a replica that is idle, preparing or prepared.
   *
   * @param role 0 for idle, 1 for preparing, 2 for prepared
   */
  private static Replica replica(int role) {
    Replica replica =
        new Replica(
            Plain.options(SELF, 1, true, 8, 10_000, 100, 0, 1_000, () -> Long.MAX_VALUE, 1),
            Ballot.ZERO,
            MessageSamples.FOUNDING,
            Plain.grants(SELF, 1, Long.MIN_VALUE),
            Plain.wallClocks(),
            Plain.shortages(),
            new ElectionLimit(1),
            Labels.NONE);
    if (role == 0) {
      return replica;
    }
    step(replica, new Event.Tick());
    for (long now = NOW; replica.phase() == GroupReport.Phase.IDLE; now += 100) {
      replica.step(new Event.Tick(), now);
    }
    Ballot mine = new Ballot(0, 1, SELF, 1);
    step(replica, new Event.Received(1, new Message.Favour(mine, 0)));
    if (role == 2) {
      step(
          replica,
          new Event.Received(
              1, new Message.Promise(mine, 1, 1, 0, List.of(), MessageSamples.STAMP, 0)));
    }
    assertEquals(
        role == 2 ? GroupReport.Phase.PREPARED : GroupReport.Phase.PREPARING, replica.phase());
    return replica;
  }

  /** Takes a step, and reports its writes as synced. */
  private static void step(Replica replica, Event event) {
    Ready ready = replica.step(event, NOW + 10_000);
    if (ready.serial != 0) {
      step(replica, new Event.Synced(ready.serial));
    }
  }

  @Test
  void aMutatedValueIsDecodedOrRefused() throws Exception {
    new Mutator(2, MessageSamples.VALUES.stream().map(Value::bytes).toArray(byte[][]::new))
        .check(
            MalformedValueException.class,
            input -> {
              Value value = Value.decode(input);
              value.entries().forEach(entry -> entry.payload().get(new byte[entry.length()]));
              String text = value.toString();
              if (text.isEmpty()) {
                throw new AssertionError("A value without words");
              }
            });
  }

  /**
   * The log checks the checksums of its records. So a malformed record can only come from another
   * version.
   */
  @Test
  void aMutatedLogRecordIsDecodedOrRefused() throws Exception {
    byte[] state = new byte[50 + 34];
    state[0] = 2;
    ByteBuffer.wrap(state, 50, 34)
        .putInt(2)
        .putInt(1)
        .putShort((short) 3)
        .put(new byte[] {'o', 'n', 'e'})
        .putInt(7001)
        .putInt(2)
        .putShort((short) 3)
        .put(new byte[] {'t', 'w', 'o'})
        .putInt(7002);
    new Mutator(3, state)
        .check(
            IOException.class,
            input -> {
              int headBytes = Math.min(50, input.length);
              LogRecord record =
                  new LogRecord(
                      1,
                      LogRecord.Kind.STATE,
                      0,
                      java.util.Arrays.copyOf(input, headBytes),
                      java.util.Arrays.copyOfRange(input, headBytes, input.length));
              LogRecordCodec.readState(record);
              LogRecordCodec.readHeld(
                  new LogRecord(
                      1, LogRecord.Kind.VALUE, 1, record.head(), MessageSamples.BATCH.bytes()));
            });
  }
}
