package io.github.skywalker.paxos.runtime.codec;

import static io.github.skywalker.proto.Ballot.BOOT_FIELD_NUMBER;
import static io.github.skywalker.proto.Ballot.EPOCH_FIELD_NUMBER;
import static io.github.skywalker.proto.Ballot.NODE_FIELD_NUMBER;
import static io.github.skywalker.proto.Ballot.ROUND_FIELD_NUMBER;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.EncodedEnvelope;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.proto.Accept;
import io.github.skywalker.proto.Accepted;
import io.github.skywalker.proto.Chosen;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Stamp;
import io.github.skywalker.util.NotInlined;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes Accept, Accepted and Chosen, the messages of Phase 2, without the objects and
 * builders of the generated classes.
 *
 * <p>The bytes are an ordinary {@link Envelope}, which every version can parse. They have a fixed
 * layout: all fields are present, except learners that are 0, and the value is the last one.
 * Messages with any other layout are left to {@link MessageCodec}.
 */
public final class Phase2Codec {
  /** A message to the replica of a group. */
  public record Decoded(int group, Message message) {}

  private static final byte[] NO_VALUE = new byte[0];

  private Phase2Codec() {}

  /** Encodes a message; null if it does not belong to Phase 2. */
  @NotInlined
  public static @Nullable EncodedEnvelope write(int group, Message message) {
    if (message instanceof Message.Accept accept) {
      return finish(write(accept), group);
    } else if (message instanceof Message.Accepted accepted) {
      return finish(write(accepted), group);
    }
    return message instanceof Message.Chosen chosen ? finish(write(chosen), group) : null;
  }

  private static EncodedEnvelope finish(FieldWriter out, int group) {
    out.number(Envelope.GROUP_FIELD_NUMBER, group);
    return out.finish();
  }

  private static FieldWriter write(Message.Accept message) {
    FieldWriter out = new FieldWriter(message.value().bytes());
    out.enclose(Accept.VALUE_FIELD_NUMBER, 0);
    if (message.learners() != 0) {
      out.number(Accept.LEARNERS_FIELD_NUMBER, message.learners());
    }
    out.number(Accept.UP_TO_FIELD_NUMBER, message.upTo());
    out.number(Accept.INSTANCE_FIELD_NUMBER, message.instance());
    write(out, Accept.BALLOT_FIELD_NUMBER, message.ballot());
    out.enclose(Envelope.ACCEPT_FIELD_NUMBER, 0);
    return out;
  }

  private static FieldWriter write(Message.Accepted message) {
    FieldWriter out = new FieldWriter(NO_VALUE);
    out.number(Stamp.NUMBER_FIELD_NUMBER, message.stamp().number());
    out.number(Stamp.BOOT_FIELD_NUMBER, message.stamp().boot());
    out.enclose(Accepted.STAMP_FIELD_NUMBER, 0);
    out.number(Accepted.INSTANCE_FIELD_NUMBER, message.instance());
    write(out, Accepted.BALLOT_FIELD_NUMBER, message.ballot());
    out.enclose(Envelope.ACCEPTED_FIELD_NUMBER, 0);
    return out;
  }

  private static FieldWriter write(Message.Chosen message) {
    FieldWriter out = new FieldWriter(NO_VALUE);
    out.number(Chosen.UP_TO_FIELD_NUMBER, message.upTo());
    write(out, Chosen.BALLOT_FIELD_NUMBER, message.ballot());
    out.enclose(Envelope.CHOSEN_FIELD_NUMBER, 0);
    return out;
  }

  private static void write(FieldWriter out, int field, Ballot ballot) {
    int before = out.size();
    out.number(BOOT_FIELD_NUMBER, ballot.boot());
    out.number(NODE_FIELD_NUMBER, ballot.node());
    out.number(ROUND_FIELD_NUMBER, ballot.round());
    out.number(EPOCH_FIELD_NUMBER, ballot.epoch());
    out.enclose(field, before);
  }

  /** Decodes a message; null if it has another kind or layout, or is malformed. */
  @NotInlined
  public static @Nullable Decoded read(byte[] bytes, int offset, int length) {
    FieldReader in = new FieldReader(bytes, offset, length);
    int group = (int) in.number(Envelope.GROUP_FIELD_NUMBER);
    int kind = in.nextField();
    in.enterLast(kind);
    Message message =
        switch (kind) {
          case Envelope.ACCEPT_FIELD_NUMBER -> readAccept(in);
          case Envelope.ACCEPTED_FIELD_NUMBER -> readAccepted(in);
          case Envelope.CHOSEN_FIELD_NUMBER ->
              new Message.Chosen(
                  readBallot(in, Chosen.BALLOT_FIELD_NUMBER), in.number(Chosen.UP_TO_FIELD_NUMBER));
          default -> null;
        };
    return message != null && in.isComplete() ? new Decoded(group, message) : null;
  }

  private static @Nullable Message readAccept(FieldReader in) {
    Ballot ballot = readBallot(in, Accept.BALLOT_FIELD_NUMBER);
    long instance = in.number(Accept.INSTANCE_FIELD_NUMBER);
    long upTo = in.number(Accept.UP_TO_FIELD_NUMBER);
    boolean hasLearners = in.nextField() == Accept.LEARNERS_FIELD_NUMBER;
    long learners = hasLearners ? in.number(Accept.LEARNERS_FIELD_NUMBER) : 0;
    in.enterLast(Accept.VALUE_FIELD_NUMBER);
    byte[] value = in.rest();
    try {
      return in.isComplete()
          ? new Message.Accept(ballot, instance, Value.decode(value), upTo, learners)
          : null;
    } catch (MalformedValueException malformed) {
      return null; // The caller falls back to MessageCodec, which reports the fault.
    }
  }

  private static Message readAccepted(FieldReader in) {
    Ballot ballot = readBallot(in, Accepted.BALLOT_FIELD_NUMBER);
    long instance = in.number(Accepted.INSTANCE_FIELD_NUMBER);
    in.enterLast(Accepted.STAMP_FIELD_NUMBER);
    return new Message.Accepted(
        ballot,
        instance,
        new GrantStamp(
            (int) in.number(Stamp.BOOT_FIELD_NUMBER), in.number(Stamp.NUMBER_FIELD_NUMBER)));
  }

  private static Ballot readBallot(FieldReader in, int field) {
    long end = in.enter(field);
    Ballot ballot =
        Ballot.shared(
            in.number(EPOCH_FIELD_NUMBER),
            in.number(ROUND_FIELD_NUMBER),
            (int) in.number(NODE_FIELD_NUMBER),
            (int) in.number(BOOT_FIELD_NUMBER));
    in.leave(end);
    return ballot;
  }
}
