package io.github.skywalker.paxos.runtime.codec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.EncodedEnvelope;
import io.github.skywalker.paxos.MessageSamples;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Mutator;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@link Phase2Codec} with the generated classes, which earlier versions use. */
@Tag("real-time")
class Phase2CodecTest {
  private static List<Message> messages(long number, Value value) {
    int small = (int) Math.min(number, Integer.MAX_VALUE - 2);
    Ballot ballot = new Ballot(number, number + 1, small, small + 1);
    return List.of(
        new Message.Accept(ballot, number + 2, value, number, 0),
        new Message.Accepted(ballot, number, new GrantStamp(small + 2, number + 3)),
        new Message.Chosen(ballot, number + 2));
  }

  @ParameterizedTest
  @ValueSource(longs = {-9, 0, 126, 16_382, Integer.MAX_VALUE, 1L << 56, Long.MAX_VALUE - 3})
  void bothCodecsAgreeOnNumbersAndValuesOfEachLength(long number) {
    int group = (int) Math.min(number, Integer.MAX_VALUE);
    for (int size : new int[] {0, 100, 120, 20_000, 3 << 20}) {
      Value value = Value.batch(List.of(new Entry(1, 1, 1, 1001, 0, new byte[size], 0, size)));
      for (Message message : messages(number, value)) {
        EncodedEnvelope encoded = Phase2Codec.write(group, message);
        assertEquals(MessageCodec.write(group, message), encoded.parse());

        byte[] frame = new byte[encoded.size() + 9];
        System.arraycopy(encoded.toBytes(), 0, frame, 5, encoded.size());
        assertEquals(
            number < 0 ? null : new Phase2Codec.Decoded(group, message),
            Phase2Codec.read(frame, 5, encoded.size()));
      }
    }
  }

  @Test
  void aMessageThatIsCutShortIsNotDecoded() {
    for (Message message : messages(300, MessageSamples.BATCH)) {
      byte[] bytes = Phase2Codec.write(1, message).toBytes();
      for (int length = 0; length < bytes.length; length++) {
        assertNull(Phase2Codec.read(bytes, 0, length));
      }
    }
  }

  @Test
  void mutatedBytesAreLeftToTheGeneratedParserOrDecodedToTheSameMessage() throws Exception {
    byte[][] good =
        Stream.concat(
                Stream.of(0L, 300L, 1L << 60)
                    .flatMap(number -> messages(number, MessageSamples.BATCH).stream())
                    .map(message -> Phase2Codec.write(1, message).toBytes()),
                MessageSamples.all().stream()
                    .map(message -> MessageCodec.write(1, message).toByteArray()))
            .toArray(byte[][]::new);
    AtomicInteger compared = new AtomicInteger();
    new Mutator(5, good)
        .check(
            IOException.class,
            input -> {
              Phase2Codec.Decoded decoded = Phase2Codec.read(input, 0, input.length);
              if (decoded == null) {
                var _ = Envelope.parseFrom(input);
                return;
              }
              Envelope parsed = assertDoesNotThrow(() -> Envelope.parseFrom(input));
              assertEquals(
                  new Phase2Codec.Decoded(parsed.getGroup(), MessageCodec.read(parsed)), decoded);
              compared.incrementAndGet();
            });
    assertTrue(compared.get() > 100, compared + " inputs were decoded");
  }

  /** Prints the gain. It uses the processor time of the thread, so other load has little effect. */
  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {100, 4_000})
  void itNeedsLessProcessorTimeThanTheGeneratedClasses(int size) throws Exception {
    Value value = Value.batch(List.of(new Entry(1, 1, 1, 1001, 0, new byte[size], 0, size)));
    List<Message> messages = messages(100_000, value);
    long own = Long.MAX_VALUE;
    long generated = Long.MAX_VALUE;
    for (int turn = 0; turn < 15; turn++) {
      own = Math.min(own, nanos(messages, Phase2CodecTest::throughOwnCodec));
      generated = Math.min(generated, nanos(messages, Phase2CodecTest::throughGeneratedClasses));
    }
    System.out.printf("%d bytes: %d ns, with the generated classes %d ns%n", size, own, generated);
    assertTrue(own < generated);
  }

  private interface RoundTrip {
    Message of(Message message) throws Exception;
  }

  private static Message throughOwnCodec(Message message) {
    byte[] bytes = Phase2Codec.write(1, message).toBytes();
    return Phase2Codec.read(bytes, 0, bytes.length).message();
  }

  private static Message throughGeneratedClasses(Message message) throws Exception {
    return MessageCodec.read(Envelope.parseFrom(MessageCodec.write(1, message).toByteArray()));
  }

  /** The mean time to encode and decode all messages. */
  private static long nanos(List<Message> messages, RoundTrip trip) throws Exception {
    int rounds = 100_000;
    Message[] decoded = new Message[messages.size()];
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (int i = 0; i < rounds * decoded.length; i++) {
      decoded[i % decoded.length] = trip.of(messages.get(i % decoded.length));
    }
    long end = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    assertEquals(messages, List.of(decoded));
    return (end - start) / rounds;
  }
}
