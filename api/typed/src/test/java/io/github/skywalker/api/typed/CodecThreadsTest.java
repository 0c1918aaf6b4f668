package io.github.skywalker.api.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.Execution;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node checks new commands on other threads than the one that executes commands. */
class CodecThreadsTest {

  /** Decodes through a field, like a codec that keeps its buffer. */
  private static final class Buffered implements Codec<String> {
    private final StringBuilder buffer = new StringBuilder();
    Runnable halfWay = () -> {};

    @Override
    public byte[] encode(String text) {
      return text.getBytes(UTF_8);
    }

    @Override
    public String decode(byte[] bytes) {
      buffer.setLength(0);
      buffer.append(new String(bytes, UTF_8));
      Runnable once = halfWay;
      halfWay = () -> {};
      once.run();
      return buffer.toString();
    }
  }

  private static final class Echo extends TypedMachine<String, String, String> {
    Echo(Codecs<String, String, String> codecs) {
      super(codecs);
    }

    @Override
    protected String apply(String command, Execution execution) {
      return command;
    }

    @Override
    protected String answer(String query) {
      return query;
    }
  }

  @Test
  @Timeout(30)
  void aCheckDoesNotChangeTheCommandThatIsBeingDecoded() throws Exception {
    Buffered codec = new Buffered();
    Codecs<String, String, String> codecs = new Codecs<>(codec, codec, Codec.text());
    Echo machine = new Echo(codecs);
    CommandCheck check = machine.commandCheck().orElseThrow();
    FutureTask<Boolean> checked = new FutureTask<>(() -> check.isValid(codec.encode("later")));
    codec.halfWay =
        () -> {
          Thread other = new Thread(checked);
          other.start();
          while (!Set.of(Thread.State.BLOCKED, Thread.State.TERMINATED)
              .contains(other.getState())) {
            Thread.onSpinWait();
          }
        };
    byte[] output =
        machine.execute(Execution.of(0, 1, 1, ByteBuffer.wrap(codec.encode("now")), Instant.EPOCH));
    assertEquals("now", codecs.result(output));
    assertTrue(checked.get());
  }
}
