package io.github.skywalker.paxos.runtime.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.MessageSamples;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.LinkReport;
import io.github.skywalker.paxos.protocol.heartbeats.MasterReport;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.proto.Accept;
import io.github.skywalker.proto.ChangeRefused;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Forward;
import io.github.skywalker.proto.Founding;
import io.github.skywalker.proto.GroupMark;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.proto.Learned;
import io.github.skywalker.proto.Member;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Encoding and decoding messages, and the refusal of malformed ones. */
class MessageCodecTest {

  static Stream<Message> messages() {
    return MessageSamples.all().stream();
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aMessageIsTheSameAfterDecoding(Message message) throws Exception {
    Envelope sent = Envelope.parseFrom(MessageCodec.write(7, message).toByteString());
    assertEquals(7, sent.getGroup());
    // Records compare arrays by identity, so this compares the encoded messages.
    assertEquals(sent, MessageCodec.write(7, MessageCodec.read(sent)));
    assertEquals(message.getClass(), MessageCodec.read(sent).getClass());
  }

  /** The kinds of messages that are not for a replica. */
  private static final Set<Envelope.MessageCase> OF_NODES =
      Set.of(
          Envelope.MessageCase.LINK_PROBE,
          Envelope.MessageCase.LINK_ECHO,
          Envelope.MessageCase.BULK_MARK,
          Envelope.MessageCase.BULK_RECEIPT,
          Envelope.MessageCase.FRAGMENT,
          Envelope.MessageCase.REQUESTS,
          Envelope.MessageCase.REPLIES,
          Envelope.MessageCase.SURVEY,
          Envelope.MessageCase.SURVEY_ANSWER,
          Envelope.MessageCase.HEARTBEAT,
          Envelope.MessageCase.GRANT,
          Envelope.MessageCase.ANNOUNCEMENTS,
          Envelope.MessageCase.CONFIRMATIONS,
          Envelope.MessageCase.CHECKPOINT_OFFER,
          Envelope.MessageCase.PIECE_WANTED,
          Envelope.MessageCase.PIECE,
          Envelope.MessageCase.CHECKPOINT_GONE,
          Envelope.MessageCase.CHECKPOINT_WANTED,
          Envelope.MessageCase.CLUSTER_WANTED,
          Envelope.MessageCase.CLUSTER_NEWS,
          Envelope.MessageCase.STATE_DIGESTS,
          Envelope.MessageCase.MACHINES_ASKED,
          Envelope.MessageCase.MACHINES_TOLD,
          Envelope.MessageCase.UPGRADE,
          Envelope.MessageCase.UPGRADE_ANSWER,
          Envelope.MessageCase.CONTROL_REQUEST,
          Envelope.MessageCase.CONTROL_ANSWER,
          Envelope.MessageCase.MESSAGE_NOT_SET);

  @Test
  void allKindsHaveASample() {
    Set<?> sampled =
        messages()
            .map(each -> MessageCodec.write(0, each).getMessageCase())
            .collect(Collectors.toSet());
    Set<?> all =
        Arrays.stream(Envelope.MessageCase.values())
            .filter(each -> !OF_NODES.contains(each))
            .collect(Collectors.toSet());
    assertEquals(all, sampled);
  }

  @Test
  void aHeartbeatAndAGrantAreTheSameAfterDecoding() throws Exception {
    Heartbeats.Heartbeat beat =
        new Heartbeats.Heartbeat(
            5,
            3,
            List.of(
                Plain.progress(1, 10, Participation.LEARNS),
                Plain.progress(
                    2, 20, Participation.VOTES, Set.of(1001, 1002), -7, Hosting.LEADING, true)),
            List.of(new Heartbeats.Advance(3, 30, 29), new Heartbeats.Advance(4, 1L << 40, 0)),
            -1,
            new LinkReport(Set.of(2, 3), Set.of(4), Map.of(3, 450), true, true, Map.of(3, 30_000)),
            new MasterReport(7, Set.of(2, 3)));
    assertEquals(beat, HeartbeatCodec.read(HeartbeatCodec.write(beat).build()));
    Heartbeats.Grant grant = new Heartbeats.Grant(5, 2, 100, MessageSamples.STAMP, 3, 0);
    assertEquals(grant, HeartbeatCodec.read(HeartbeatCodec.write(grant).getGrant()));
  }

  @Test
  void aHeartbeatWithTooManyMarksIsRefused() {
    Heartbeat.Builder beat = Heartbeat.newBuilder();
    for (int i = 0; i <= Heartbeats.MAX_GROUPS; i++) {
      beat.addMarks(GroupMark.newBuilder().setGroup(i));
    }
    assertThrows(
        MessageCodec.MalformedMessageException.class, () -> HeartbeatCodec.read(beat.build()));
  }

  @Test
  void malformedFoundingMembershipsAreRefused() {
    Member one = Member.newBuilder().setNode(1).setHost("one").setPort(7001).build();
    Founding.Builder many = Founding.newBuilder();
    for (int id = 1; id <= 64; id++) {
      many.addMembers(one.toBuilder().setNode(id));
    }
    for (Founding founding :
        List.of(
            Founding.getDefaultInstance(),
            Founding.newBuilder().addMembers(one).addMembers(one).build(),
            Founding.newBuilder()
                .addMembers(one)
                .addMembers(one.toBuilder().setHost("elsewhere"))
                .build(),
            Founding.newBuilder().addMembers(one.toBuilder().setNode(0)).build(),
            Founding.newBuilder().addMembers(one.toBuilder().setNode(-1)).build(),
            Founding.newBuilder().addMembers(one.toBuilder().setPort(70_000)).build(),
            Founding.newBuilder().addMembers(one.toBuilder().setHost(" ")).build(),
            many.build())) {
      refused(Envelope.newBuilder().setLearned(Learned.newBuilder().setFounding(founding)));
    }
  }

  @Test
  void malformedValuesAreRefused() {
    byte[] batch = MessageSamples.BATCH.bytes();
    for (byte[] bytes :
        List.of(
            new byte[0],
            new byte[] {9, 0},
            new byte[] {1, 77},
            Arrays.copyOf(batch, batch.length - 1),
            Arrays.copyOf(batch, batch.length + 1))) {
      ByteString value = ByteString.copyFrom(bytes);
      refused(Envelope.newBuilder().setAccept(Accept.newBuilder().setValue(value)));
      refused(Envelope.newBuilder().setLearned(Learned.newBuilder().addValues(value)));
      refused(Envelope.newBuilder().setForward(Forward.newBuilder().setEntries(value)));
    }
  }

  @Test
  void unknownKindsAreIgnored() throws Exception {
    assertNull(MessageCodec.read(Envelope.getDefaultInstance()));
    assertNull(
        MessageCodec.read(
            Envelope.newBuilder()
                .setChangeRefused(ChangeRefused.newBuilder().setRefusalValue(99))
                .build()));
  }

  private static void refused(Envelope.Builder message) {
    Exception refused =
        assertThrows(
            MessageCodec.MalformedMessageException.class, () -> MessageCodec.read(message.build()));
    assertTrue(refused.getMessage().startsWith("a malformed "), refused::getMessage);
  }
}
