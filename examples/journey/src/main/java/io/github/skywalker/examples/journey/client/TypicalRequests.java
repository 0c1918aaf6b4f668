package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.cli.TrainingLoad;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Writes and reads the common types, with and without pipelines. */
public final class TypicalRequests implements TrainingLoad {
  private static final int ROUNDS = 1_500;
  private static final int KEYS = 10_000;
  private static final String VALUE = "v".repeat(100);

  /** The first letter of each key keeps the types apart. */
  private static final List<String> COMMANDS =
      List.of(
          "SET s# $",
          "GET s#",
          "SET s# $",
          "GET s#",
          "SET s# $ EX 600",
          "INCR n#",
          "HSET h# field $",
          "HGET h# field",
          "RPUSH l# $",
          "LPOP l#",
          "DEL s#");

  @Override
  public void send(InetSocketAddress server, int timeoutMillis) throws IOException {
    try (RedisClient client = RedisClient.connect(server, timeoutMillis)) {
      for (int round = 0; round < ROUNDS; round++) {
        String command = COMMANDS.get(round % COMMANDS.size());
        int pipeline = round % 3 == 0 ? 16 : 1;
        var _ =
            client.callAll(
                Stream.generate(() -> words(command)).limit(pipeline).toList(), timeoutMillis);
      }
    }
  }

  private static List<byte[]> words(String command) {
    String key = Integer.toString(ThreadLocalRandom.current().nextInt(KEYS));
    return Stream.of(command.replace("#", key).replace("$", VALUE).split(" ", 0))
        .map(word -> word.getBytes(UTF_8))
        .toList();
  }
}
