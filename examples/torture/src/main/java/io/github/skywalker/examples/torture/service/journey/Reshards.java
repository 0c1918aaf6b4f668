package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.RunSettings;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Changes the number of groups again and again. Thread: one at a time, apart from {@link #count}.
 */
final class Reshards {

  private static final int POLL_MILLIS = 100;

  private final RunSettings settings;
  private final Random random;
  private final AtomicInteger count = new AtomicInteger();
  private int wanted;

  Reshards(RunSettings settings) {
    this.settings = settings;
    this.random = new Random(settings.seed());
    this.wanted = settings.groups();
  }

  /** The number of changes that have ended. */
  int count() {
    return count.get();
  }

  /** Asks for the present change, and chooses the next one when it has ended. */
  void proceed(Clients clients) throws IOException, InterruptedException {
    try (RedisClient client = clients.any(random)) {
      if (isDone(client)) {
        count.incrementAndGet();
        wanted =
            wanted == settings.groups() ? 1 + random.nextInt(settings.groups()) : settings.groups();
      }
    }
    Thread.sleep(POLL_MILLIS);
  }

  /** Works towards the number of groups of the run. Returns whether it is reached. */
  boolean finish(RedisClient client) throws IOException {
    if (wanted != settings.groups() && isDone(client)) {
      wanted = settings.groups();
    }
    return wanted == settings.groups() && isDone(client);
  }

  private boolean isDone(RedisClient client) throws IOException {
    List<String> command = List.of("JOURNEY", "RESHARD", Integer.toString(wanted));
    Reply reply = client.send(command);
    // A request that has timed out earlier can still begin another change.
    Matcher other =
        Pattern.compile("ERR the change to (\\d+) groups has not ended.*").matcher(reply.text());
    if (other.matches()) {
      wanted = Integer.parseInt(other.group(1));
      return false;
    }
    return !reply.text().contains("is not available")
        && client
            .succeeded(command, reply)
            .text()
            .startsWith("The cluster has " + wanted + " group");
  }
}
