package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Sends one pipeline to Redis and to journey, over new connections, and compares the replies. */
final class ComparedPipeline {
  private static final Pattern MONITOR_LINE = Pattern.compile("\\+\\d+\\.\\d+ \\[");

  private final long startNanos = System.nanoTime();
  private final List<String[]> commands;
  private final Future<List<Resp>> expected;
  private final Future<List<Resp>> actual;

  /** The settings of a connection. The invalidations of a tracking connection are not compared. */
  record Settings(int protocol, boolean tracks) {}

  /** Begins to send the commands and a QUIT. */
  ComparedPipeline(
      List<String[]> pipeline,
      int redisPort,
      int journeyPort,
      Settings settings,
      ExecutorService threads) {
    commands = new ArrayList<>(pipeline);
    if (!commands.get(commands.size() - 1)[0].equals("quit")) {
      commands.add(new String[] {"quit"});
    }
    // Redis 7.0 can put an invalidation inside another reply.
    Settings plain = new Settings(settings.protocol, false);
    expected = threads.submit(() -> exchange(redisPort, plain, threads));
    actual = threads.submit(() -> exchange(journeyPort, settings, threads));
  }

  private List<Resp> exchange(int port, Settings settings, ExecutorService threads)
      throws IOException, InterruptedException, ExecutionException {
    try (RawClient client = RawClient.local(port)) {
      assertFalse(client.ask("hello", "" + settings.protocol).isError());
      if (settings.tracks) {
        assertEquals("OK", client.ask("client", "tracking", "on").toString());
      }
      // A server stops reading while its replies are not read.
      Future<?> sent =
          threads.submit(() -> {
            client.sendAll(commands);
            return null;
          });
      List<Resp> replies = new ArrayList<>();
      while (!client.hasEnded()) {
        Resp reply = client.readResp();
        if (!isInvalidation(reply) && !MONITOR_LINE.matcher(reply.head()).lookingAt()) {
          replies.add(reply);
        }
      }
      sent.get();
      return replies;
    }
  }

  private static boolean isInvalidation(Resp reply) {
    return reply.head().startsWith(">") && reply.elements().get(0).body().startsWith("invalidate");
  }

  /** Waits for the replies of Redis. */
  List<Resp> repliesOfRedis() throws InterruptedException, ExecutionException {
    return expected.get();
  }

  /**
   * Waits for the replies, and returns the first difference. Later ones can be its consequences.
   *
   * @param answered gets each command outside a transaction, and whether its reply is an error
   */
  Optional<String> firstDifference(
      ReplyComparison comparison, BiConsumer<String[], Boolean> answered)
      throws InterruptedException, ExecutionException {
    List<Resp> ofRedis = expected.get();
    List<Resp> ofJourney = actual.get();
    comparison.executedApart(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    if (ofRedis.size() != commands.size() || ofJourney.size() != commands.size()) {
      // Subscriptions and CLIENT REPLY change the number of replies.
      boolean hasError = ofJourney.stream().anyMatch(Resp::isError);
      commands.forEach(words -> answered.accept(words, hasError));
      String[] all = commands.stream().map(words -> String.join(" ", words)).toArray(String[]::new);
      return ofRedis.equals(ofJourney)
          ? Optional.empty()
          : Optional.of(ReplyComparison.describe(all, joined(ofRedis), joined(ofJourney)));
    }
    List<String[]> queued = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      String[] words = commands.get(i);
      Resp one = ofRedis.get(i);
      Resp other = ofJourney.get(i);
      if (words[0].equals("exec") && !one.elements().isEmpty() && one.head().equals(other.head())) {
        for (int k = 0; k < queued.size(); k++) {
          if (!comparison.agree(queued.get(k), one.elements().get(k), other.elements().get(k))) {
            return Optional.of(
                "in a transaction: "
                    + ReplyComparison.describe(
                        queued.get(k), one.elements().get(k), other.elements().get(k))
                    + history(queued.get(k), i));
          }
        }
      } else if (!comparison.agree(words, one, other)) {
        return Optional.of(ReplyComparison.describe(words, one, other) + history(words, i));
      }
      if (one.head().equals("+QUEUED\r\n")) {
        queued.add(words);
      } else {
        answered.accept(words, other.isError());
        if (words[0].equals("multi") && !one.isError()) {
          queued.clear();
        }
      }
    }
    return Optional.empty();
  }

  /** Lists the last commands before an index that name a key of a command. */
  private String history(String[] words, int end) {
    List<String> keys = Stream.of(words).filter(word -> word.matches("[a-z][0-9]|other")).toList();
    List<String> earlier =
        commands.subList(0, end).stream()
            .filter(each -> Stream.of(each).anyMatch(keys::contains))
            .map(each -> "\n  earlier: " + ReplyComparison.shown(List.of(each).toString()))
            .toList();
    return String.join("", earlier.subList(Math.max(0, earlier.size() - 12), earlier.size()));
  }

  private static Resp joined(List<Resp> replies) {
    return new Resp("", "", replies);
  }
}
