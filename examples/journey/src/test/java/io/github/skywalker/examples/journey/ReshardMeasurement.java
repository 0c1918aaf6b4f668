package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Strings;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long clients wait while 3 server processes with 1 group become 6 with 12. The class
 * runs only if it is named with {@code -Dtest}; docs/growing.md has the command and the results.
 */
class ReshardMeasurement {
  private static final int KEYS = Integer.getInteger("keys", 1_000_000);
  private static final int MEMBERS = Integer.getInteger("members", 200_000);
  private static final int GROUPS = 12;
  private static final int WRITES = 100;
  private static final int SCORES = Integer.getInteger("scores", 10);

  /** The counters of one pipeline. They are so close together that each moving range has some. */
  private static final int COUNTERS = 256;

  private static final int ROUNDS_BEFORE = 1000;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  @TempDir Path directory;

  private final List<Integer> ports =
      Stream.generate(() -> FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET)).limit(6).toList();
  private final Closer closer = Closer.create();

  /** A client that sends one pipeline after another, and checks the replies. */
  private static final class Probe {
    final AtomicInteger rounds = new AtomicInteger();
    final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    final FutureTask<Void> task;
    volatile boolean isStopped;

    Probe(RawClient client, Supplier<String> pipeline, IntFunction<String> repliesInRound) {
      task =
          new FutureTask<>(() -> {
            while (!isStopped) {
              long began = System.nanoTime();
              client.send(pipeline.get());
              client.expect(repliesInRound.apply(rounds.get() + 1));
              longestNanos.accumulate(System.nanoTime() - began);
              rounds.incrementAndGet();
            }
            return null;
          });
      new Thread(task).start();
    }

    void awaitRounds(int more) throws Exception {
      int wanted = rounds.get() + more;
      Await.slowly(300, "replies").until(() -> task.isDone() || rounds.get() >= wanted);
      if (task.isDone()) {
        task.get();
      }
    }
  }

  private static Probe counting(RawClient client, List<String> keys) {
    String pipeline =
        keys.stream().map(key -> "INCR " + key + "\r\n").collect(Collectors.joining());
    return new Probe(client, () -> pipeline, round -> (":" + round + "\r\n").repeat(keys.size()));
  }

  /**
   * Overwrites random keys, and random members of the large set, so that records are copied again.
   */
  private static Probe writing(RawClient client) {
    Random random = new Random(1);
    return new Probe(
        client,
        () -> {
          StringBuilder pipeline = new StringBuilder();
          random
              .ints(WRITES, 0, KEYS)
              .forEach(i -> pipeline.append("SET key%d %0100d\r\n".formatted(i, i)));
          random
              .ints(SCORES, 0, MEMBERS)
              .forEach(i ->
                  pipeline.append(
                      "ZADD {a}large %d member%d\r\n".formatted(random.nextInt(MEMBERS), i)));
          return pipeline.toString();
        },
        round -> "+OK\r\n".repeat(WRITES) + ":0\r\n".repeat(SCORES));
  }

  private static String keyIn(String prefix, int slot) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> Slots.of(Bytes.of(key)) == slot)
        .findFirst()
        .orElseThrow();
  }

  private void start(int server) throws IOException {
    String join =
        ports.stream().limit(3).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    Process process =
        Jvm.of(
                Main.class,
                "server",
                "--join",
                join,
                "--address",
                "127.0.0.1:" + ports.get(server),
                "--data",
                "data-" + server,
                ServerLifetime.STOP_AT_END_OF_INPUT)
            .optimized()
            .options("-Xmx1g", "-XX:+UseG1GC")
            .start(directory.resolve(server + ".log"));
    closer.register(() -> process.destroyForcibly().onExit().join());
  }

  private RawClient connect(int server) throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), ports.get(server) + Addresses.CLIENT_PORT_OFFSET);
    Await.slowly(120, "server " + server)
        .until(() ->
            Files.readString(directory.resolve(server + ".log")).contains("listens for clients"));
    RawClient client = new RawClient(address, PATIENCE);
    closer.register(client::close);
    Conditions.await("server " + server, () -> client.call("EVAL return 0").equals("$-1"));
    return client;
  }

  private static void report(String phase, long began, List<Probe> probes) throws Exception {
    System.out.printf(Locale.ROOT, "| %s | %.0f s |", phase, (System.nanoTime() - began) / 1e9);
    for (Probe probe : probes) {
      probe.awaitRounds(2);
      System.out.printf(Locale.ROOT, " %.2f s |", probe.longestNanos.getThenReset() / 1e9);
    }
    System.out.println();
  }

  @Test
  @Timeout(1800)
  void waits() throws Exception {
    try (closer) {
      for (int server = 0; server < 3; server++) {
        start(server);
      }
      RawClient admin = connect(0);
      admin.repeat(KEYS, 500, i -> List.of("SET", "key" + i, Strings.padStart("" + i, 100, '0')));
      admin.repeat(MEMBERS, 500, i -> List.of("ZADD", "{a}large", "" + i, "member" + i));
      List<Probe> probes =
          List.of(
              counting(
                  connect(1),
                  IntStream.range(0, COUNTERS)
                      .mapToObj(i -> keyIn("all", i * Slots.COUNT / COUNTERS))
                      .toList()),
              counting(connect(2), List.of(keyIn("staying", 0))),
              writing(connect(0)));

      System.out.println("| phase | duration | all slots | a slot that stays | random writes |");
      long began = System.nanoTime();
      probes.get(0).awaitRounds(ROUNDS_BEFORE);
      report("before", began, probes);

      began = System.nanoTime();
      for (int server = 3; server < ports.size(); server++) {
        start(server);
      }
      for (int server = 3; server < ports.size(); server++) {
        connect(server);
      }
      report("three servers join", began, probes);

      began = System.nanoTime();
      Await.slowly(1200, GROUPS + " groups")
          .pollInterval(Duration.ofMillis(200))
          .until(
              () -> admin.call("JOURNEY RESHARD " + GROUPS),
              reply -> reply.contains("The cluster has " + GROUPS));
      report("resharding", began, probes);

      for (Probe probe : probes) {
        probe.isStopped = true;
        probe.task.get();
      }
      assertEquals(":" + (KEYS + COUNTERS + 2), admin.call("DBSIZE"));
      assertEquals(":" + MEMBERS, admin.call("ZCARD {a}large"));
    }
  }
}
