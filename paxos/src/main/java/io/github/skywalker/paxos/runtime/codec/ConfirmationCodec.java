package io.github.skywalker.paxos.runtime.codec;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.runtime.codec.MessageCodec.MalformedMessageException;
import io.github.skywalker.paxos.runtime.codec.Phase2Codec.Decoded;
import io.github.skywalker.proto.Confirmations;
import io.github.skywalker.proto.Envelope;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the message that carries the {@link Message.Confirm} and {@link Message.Confirmed}
 * messages of many groups. Rule R8.
 */
public final class ConfirmationCodec {
  /** The most entries in one message. Each causes a step, and other messages wait for them. */
  public static final int MAX_ENTRIES = 256;

  private ConfirmationCodec() {}

  /** Encodes messages of these two kinds. */
  public static Envelope write(List<Decoded> all) {
    Confirmations.Builder out = Confirmations.newBuilder();
    for (Decoded each : all) {
      out.addGroups(each.group());
      if (each.message() instanceof Message.Confirmed answer) {
        add(out, answer.ballot(), answer.ticket()).addAreAnswers(true);
        out.addStampBoots(answer.stamp().boot()).addStampNumbers(answer.stamp().number());
      } else {
        Message.Confirm asked = (Message.Confirm) each.message();
        add(out, asked.ballot(), asked.ticket()).addAreAnswers(false);
        out.addStampBoots(0).addStampNumbers(0);
      }
    }
    return Envelope.newBuilder().setConfirmations(out).build();
  }

  private static Confirmations.Builder add(Confirmations.Builder out, Ballot ballot, long ticket) {
    return out.addEpochs(ballot.epoch())
        .addRounds(ballot.round())
        .addNodes(ballot.node())
        .addBoots(ballot.boot())
        .addTickets(ticket);
  }

  /** Decodes the messages in their order. */
  public static List<Decoded> read(Confirmations in) throws MalformedMessageException {
    int count = in.getGroupsCount();
    if (count > MAX_ENTRIES
        || in.getEpochsCount() != count
        || in.getRoundsCount() != count
        || in.getNodesCount() != count
        || in.getBootsCount() != count
        || in.getTicketsCount() != count
        || in.getAreAnswersCount() != count
        || in.getStampBootsCount() != count
        || in.getStampNumbersCount() != count) {
      throw new MalformedMessageException("an impossible list of confirmations", null);
    }
    List<Decoded> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Ballot ballot =
          Ballot.shared(in.getEpochs(i), in.getRounds(i), in.getNodes(i), in.getBoots(i));
      long ticket = in.getTickets(i);
      Message message =
          in.getAreAnswers(i)
              ? new Message.Confirmed(
                  ballot, ticket, new GrantStamp(in.getStampBoots(i), in.getStampNumbers(i)))
              : new Message.Confirm(ballot, ticket);
      all.add(new Decoded(in.getGroups(i), message));
    }
    return all;
  }
}
