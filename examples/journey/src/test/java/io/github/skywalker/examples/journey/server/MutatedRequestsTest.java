package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.journey.legacy.Command;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.server.wire.RequestParser;
import io.github.skywalker.examples.journey.store.OldValues;
import io.github.skywalker.util.Mutator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that mutated requests and commands are either decoded or refused. */
@Tag("real-time")
class MutatedRequestsTest {

  /** A request was refused. */
  private static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void aRequestIsReadOrRefused() throws Exception {
    new Mutator(
            1,
            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\na b\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n"
                .getBytes(ISO_8859_1),
            "PING\r\nSET k \"a \\x41 b\"\r\nDEL 'k' l m\r\n".getBytes(ISO_8859_1))
        .check(
            RefusedException.class,
            input -> {
              RequestParser parser = new RequestParser();
              parser.add(Arrays.copyOf(input, input.length / 2));
              parser.add(Arrays.copyOfRange(input, input.length / 2, input.length));
              boolean refused = false;
              for (Request each = parser.next(true); each != null; each = parser.next(true)) {
                refused |= each instanceof Request.Refused;
              }
              if (refused) {
                throw new RefusedException();
              }
            });
  }

  @Test
  void aCommandIsReadOrRefused() throws Exception {
    new Mutator(
            2,
            OldValues.encode(new Command.Set(new byte[] {1, 2}, new byte[300])),
            OldValues.encode(new Command.Delete(java.util.List.of(new byte[] {1}, new byte[200]))))
        .check(IllegalArgumentException.class, input -> Command.decode(ByteBuffer.wrap(input)));
  }
}
