package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two full sites and a witness in three processes, each full site of which is lost in turn. Rule
 * W3.
 */
@Tag("long")
@Tag("real-time")
final class TwoSitesTest {
  private static final int GROUPS = 200;
  private static final int BUSY_GROUPS = 20;
  private static final int VALUE_BYTES = 200_000;
  private static final int IN_FLIGHT = 8;

  /** A lease, the elections of all groups, and a margin for a busy machine. */
  private static final Duration FAILOVER = Duration.ofSeconds(8);

  @TempDir Path directory;

  private final List<String> addresses =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toList();
  private final Map<Integer, Process> processes = new TreeMap<>();
  private final List<BitSet> acknowledged = Stream.generate(BitSet::new).limit(GROUPS).toList();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Semaphore places = new Semaphore(IN_FLIGHT);
  private Client client;
  private int written;

  @AfterEach
  void stop() throws InterruptedException {
    if (client != null) {
      client.close();
    }
    for (int site : processes.keySet()) {
      kill(site);
    }
  }

  private void start(int site) throws IOException {
    processes.put(
        site,
        Jvm.of(
                SiteProcess.class,
                directory.resolve("site-" + site),
                addresses.get(site),
                String.join(",", addresses),
                site == 2 ? "witness" : "full")
            .options("-Xmx1g")
            .builder()
            .redirectErrorStream(false)
            .redirectError(
                ProcessBuilder.Redirect.appendTo(directory.resolve("log-" + site).toFile()))
            .start());
  }

  private void kill(int site) throws InterruptedException {
    processes.get(site).destroyForcibly().waitFor();
  }

  private String ask(int site, String question) throws IOException {
    Process process = processes.get(site);
    process.outputWriter(UTF_8).append(question).append('\n').flush();
    for (String line = ""; line != null; line = process.inputReader(UTF_8).readLine()) {
      if (line.startsWith(SiteProcess.ANSWER)) {
        return line.substring(SiteProcess.ANSWER.length());
      }
    }
    throw new IOException(
        "Site " + site + " has ended: " + Files.readString(directory.resolve("log-" + site)));
  }

  private void await(int site, String question) {
    Await.slowly(300, question + " at site " + site)
        .until(() -> ask(site, question), "true"::equals);
  }

  /** Writes to the first groups in turn, and waits for all results. */
  private void write(int groups, long count) throws InterruptedException {
    for (long left = count; left > 0; left--) {
      places.acquire();
      int number = written++;
      BitSet ofGroup = acknowledged.get(number % groups);
      long began = System.nanoTime();
      var _ =
          client
              .group("group-" + number % groups)
              .propose(ByteBuffer.allocate(VALUE_BYTES).putInt(number).array())
              .thenAccept(result -> {
                longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                if (result.status() == Status.OK) {
                  synchronized (ofGroup) {
                    ofGroup.set(number);
                  }
                } else {
                  failures.add(result.toString());
                }
                places.release();
              });
    }
    places.acquire(IN_FLIGHT);
    places.release(IN_FLIGHT);
    Duration longest = Duration.ofNanos(longestNanos.getAndSet(0));
    System.out.println(count + " writes; the longest one took " + longest.toMillis() + " ms");
    assertEquals(List.of(), List.copyOf(failures));
    assertTrue(longest.compareTo(FAILOVER) < 0, longest::toString);
  }

  private long witnessLogBytes() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("site-2/log"))) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void eachSiteIsLostInTurnWhileTenTimesTheLogOfTheWitnessIsWritten() throws Exception {
    for (int site = 0; site < 3; site++) {
      start(site);
    }
    await(0, "init");
    List.of(0, 1, 2).forEach(site -> await(site, "ready"));
    for (int group = 0; group < GROUPS; group++) {
      await(0, "group-" + group);
    }
    await(0, "stoppable");
    client = Client.connect(addresses.toArray(String[]::new));
    write(GROUPS, GROUPS);

    kill(1);
    for (int part = 0; part < 10; part++) {
      write(BUSY_GROUPS, SiteProcess.WITNESS_LOG_BYTES / VALUE_BYTES + 1);
      assertTrue(
          witnessLogBytes() < SiteProcess.WITNESS_LOG_BYTES * 3 / 2, "bytes: " + witnessLogBytes());
    }
    start(1);
    await(1, "ready");
    await(0, "stoppable");

    kill(0);
    write(GROUPS, GROUPS);
    for (int group = 0; group < GROUPS; group++) {
      byte[] state =
          client.group("group-" + group).query(new byte[0], ReadConsistency.LINEARIZABLE).join();
      assertEquals(acknowledged.get(group), BitSet.valueOf(state));
    }
  }
}
