package io.github.skywalker.api.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.MessageReply.Outcome;
import io.github.skywalker.api.Status.Fate;
import io.github.skywalker.api.Validity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Reads the replies to messages with {@link Codecs}. */
class MessageRepliesTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private static MessageReply reply(Outcome outcome, byte... output) {
    return new MessageReply("north", CODECS.command("pay"), outcome, output);
  }

  @Test
  void aRefusalCountsLikeACommandThatWasNotExecuted() {
    assertEquals(Fate.APPLIED, CODECS.fateOf(reply(Outcome.EXECUTED, CODECS.encodeResult("paid"))));
    byte[] refusal = CODECS.encodeRefusal(new RefusedException("no"));
    assertEquals(Fate.NEVER, CODECS.fateOf(reply(Outcome.EXECUTED, refusal)));
    assertEquals(Fate.NEVER, CODECS.fateOf(reply(Outcome.NO_GROUP)));
    assertEquals(Fate.NEVER, CODECS.fateOf(reply(Outcome.NOT_EXECUTED)));
  }

  /**
   * Returns the output of a machine that refuses each message with its text, unless that is empty.
   */
  private static byte[] receive(String message) throws Exception {
    var machine =
        new TypedMachine<String, String, String>(CODECS) {
          @Override
          protected String apply(String command, Execution execution) {
            if (!command.isEmpty()) {
              throw new RefusedException(command);
            }
            return null;
          }

          @Override
          protected String answer(String query) {
            return query;
          }
        };
    ByteBuffer value = ByteBuffer.wrap(CODECS.command(message));
    return machine.execute(
        new Execution(
            0,
            1,
            1,
            value,
            Instant.EPOCH,
            0,
            false,
            Effects.NONE,
            Optional.of("south"),
            Optional.empty(),
            Validity.UNCHECKED,
            /* format= */ 9));
  }

  @Test
  void aLongRefusalIsShortenedBetweenTwoCharacters() throws Exception {
    byte[] output = receive("é".repeat(Effects.MAX_OUTPUT_BYTES));
    assertEquals(Effects.MAX_OUTPUT_BYTES - 1, output.length);
    assertEquals(Fate.NEVER, CODECS.fateOf(reply(Outcome.EXECUTED, output)));
    assertEquals(
        "é".repeat(2_047),
        assertThrows(RefusedException.class, () -> CODECS.result(output)).getMessage());
  }

  @Test
  void nullIsAnEmptyResult() throws Exception {
    assertEquals("", CODECS.result(receive("")));
  }

  @Test
  void anOutputThatIsLostOrForeignMayHaveBeenARefusal() {
    assertEquals(Fate.UNKNOWN, CODECS.fateOf(reply(Outcome.OUTPUT_LOST)));
    assertEquals(Fate.UNKNOWN, CODECS.fateOf(reply(Outcome.TARGET_DELETED)));
    assertEquals(Fate.UNKNOWN, CODECS.fateOf(reply(Outcome.EXECUTED, (byte) 7)));
  }

  @Test
  void aCommandThatCannotBeDecodedIsNoRefusal() throws IOException {
    Codec<String> refusing =
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            return new byte[0];
          }

          @Override
          public String decode(byte[] bytes) {
            throw new RefusedException("unknown command");
          }
        };
    var others = new Codecs<>(refusing, refusing, refusing);
    MessageReply reply = reply(Outcome.NO_GROUP);
    assertEquals("pay", CODECS.commandOf(reply));
    assertThrows(IOException.class, () -> others.commandOf(reply));
  }
}
