package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemoteNodeTest {

  /** The backup of such a server could lack keys that move meanwhile. */
  @Test
  void aServerThatDoesNotCheckItsBackupsIsRefused() {
    Servers.Connection old =
        new Servers.Connection() {
          @Override
          public Answer call(List<byte[]> words, int timeoutMillis) {
            byte[] content = "cluster=journey-2-groups group=0 group=1".getBytes(UTF_8);
            return new Answer.Many(List.of(new Answer.Bulk(content)));
          }

          @Override
          public void close() {}
        };

    IOException refusal = assertThrows(IOException.class, () -> new RemoteNode(old));

    assertTrue(refusal.getMessage().contains("its own release"), refusal::getMessage);
  }
}
