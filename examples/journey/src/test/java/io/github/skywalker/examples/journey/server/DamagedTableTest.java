package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.RepairCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client of a managed cluster reads a damaged table, while nobody writes. A start reads no large
 * hash.
 */
@Tag("extended")
@Tag("real-time")
class DamagedTableTest {

  @TempDir Path data;

  @Test
  void allReadsSucceedAndTheReplicaIsRepaired() throws Exception {
    byte[] noise = new byte[10_000];
    new Random(1).nextBytes(noise);
    String value = HexFormat.of().formatHex(noise);
    try (JoinedServers servers = new JoinedServers(data, 3, 1, false)) {
      try (RawClient client = servers.connect(2)) {
        for (int field = 0; field < 9; field++) {
          assertEquals(":1", client.call("HSET hash f" + field + " " + value));
        }
        readAll(client, value);
      }
      servers.stop(2);
      damageLargestTable(data.resolve("server-2"));
      servers.start(2);

      try (RawClient client = servers.connect(2)) {
        Conditions.await(
            "the repair",
            () -> {
              readAll(client, value);
              return servers.node(2).statistics().repairs().begun().get(RepairCause.DAMAGED_FILE)
                      == 1
                  && servers.node(2).health().isReady();
            });
        readAll(client, value);
      }
    }
  }

  private static void readAll(RawClient client, String value) throws IOException {
    for (int field = 0; field < 9; field++) {
      assertEquals("$" + value.length() + " " + value, client.call("HGET hash f" + field));
    }
  }

  private static void damageLargestTable(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      Path table =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      byte[] content = Files.readAllBytes(table);
      content[content.length / 2] ^= 1;
      Files.write(table, content);
    }
  }
}
