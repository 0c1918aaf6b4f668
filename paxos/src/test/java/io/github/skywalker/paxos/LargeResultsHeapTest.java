package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.AmplifyingMachine.TARGETS;
import static io.github.skywalker.paxos.AmplifyingMachine.TYPE;
import static io.github.skywalker.paxos.AmplifyingMachine.content;
import static io.github.skywalker.paxos.AmplifyingMachine.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three processes with a heap of 256 MB and default limits get small requests whose results are
 * together much larger than that. Rule Q12.
 */
@Tag("extended")
@Tag("real-time")
final class LargeResultsHeapTest {
  private static final String GROUP = "busy";
  private static final int COMMANDS = 3_000;
  private static final int RESULT_BYTES = 200_000;

  @TempDir Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<ChildProcess> nodes = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private Client client;

  @BeforeEach
  void start() throws IOException {
    for (int place = 0; place < 3; place++) {
      addresses.add("127.0.0.1:" + TestBed.current().freePort());
    }
    for (int place = 0; place < 3; place++) {
      nodes.add(start(place));
    }
    for (ChildProcess node : nodes) {
      assertEquals(ChildProcess.READY, node.ask(""));
    }
    client = connect();
    client.createGroup(GROUP, TYPE, 3).join();
    // Opens the session. Its small output lets the client send all later commands at once.
    assertEquals(Status.OK, client.group(GROUP).propose(request("output", 0, 1)).join().status());
  }

  private ChildProcess start(int place) throws IOException {
    List<String> arguments = new ArrayList<>(addresses);
    arguments.addAll(0, List.of(directory.resolve("node-" + place) + "", addresses.get(place)));
    return new ChildProcess(
        directory.resolve(place + ".log"),
        List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-XX:+DisplayVMOutputToStderr"),
        AmplifyingProcess.class,
        arguments);
  }

  private Client connect() throws IOException {
    clients.add(
        Client.builder(addresses.toArray(String[]::new)).timeout(Duration.ofMinutes(5)).connect());
    return clients.get(clients.size() - 1);
  }

  @AfterEach
  void stopAndCheckTheLogs() throws IOException {
    clients.forEach(Client::close);
    for (ChildProcess node : nodes) {
      node.close();
    }
    for (int place = 0; place < nodes.size(); place++) {
      String log = Files.readString(directory.resolve(place + ".log"));
      assertFalse(log.matches("(?s).*(OutOf\\w*MemoryError|out of memory).*"), log);
    }
  }

  /** Begins all requests at once, and checks that each has the right result. */
  private void assertAll(int count, IntFunction<CompletableFuture<Boolean>> isRight) {
    List<CompletableFuture<Boolean>> all = IntStream.range(0, count).mapToObj(isRight).toList();
    CompletableFuture<?>[] ends = new CompletableFuture<?>[nodes.size() + 1];
    Arrays.setAll(
        ends,
        i ->
            i < nodes.size()
                ? nodes.get(i).process().onExit()
                : CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
    CompletableFuture.anyOf(ends).join();
    assertTrue(nodes.stream().allMatch(node -> node.process().isAlive()), "a node has ended");
    assertEquals(count, all.stream().filter(CompletableFuture::join).count());
  }

  private CompletableFuture<ProposeResult> propose(String kind, int number) {
    return client.group(GROUP).propose(request(kind, number, RESULT_BYTES));
  }

  @Test
  void theEventsOfAPipelineAreExecutedAndReplayed() throws IOException {
    assertAll(COMMANDS, i -> propose("emit", i).thenApply(result -> result.status() == Status.OK));
    for (ChildProcess node : nodes) {
      assertEquals("" + COMMANDS, node.ask(GROUP));
    }

    nodes.get(0).close();
    nodes.set(0, start(0));
    assertEquals("" + COMMANDS, nodes.get(0).ask(GROUP));
  }

  @Test
  void aBurstOfLargeOutputsReachesTheClient() throws IOException {
    assertAll(
        COMMANDS,
        i ->
            propose("output", i)
                .thenApply(
                    result -> Arrays.equals(content(i, RESULT_BYTES), (byte[]) result.output())));
    for (ChildProcess node : nodes) {
      assertEquals("0", node.ask(GROUP));
    }
  }

  /** The target of "ask" keeps 320 MB of outputs for 40 senders, or drops 400 MB for one. */
  @ParameterizedTest
  @CsvSource({"24, spread, 240, 64000", "40, ask, 2000, 4000", "1, ask, 2000, 200000"})
  @Tag("long")
  @Timeout(900)
  void aBurstOfMessagesIsAnsweredAndReplayed(int senders, String kind, int messages, int bytes)
      throws IOException {
    List<String> names = IntStream.range(0, senders).mapToObj(i -> "sender" + i).toList();
    List<String> all = Stream.concat(names.stream(), TARGETS.stream()).toList();
    assertAll(
        all.size(),
        i ->
            client
                .createGroup(all.get(i), TYPE, 3)
                .thenCompose(id -> client.group(all.get(i)).propose(request("output", 0, 1)))
                .thenApply(result -> result.status() == Status.OK));

    AtomicInteger sent = new AtomicInteger();
    assertAll(
        senders,
        i ->
            client
                .group(names.get(i))
                .propose(request(kind, messages, bytes))
                .thenCompose(result -> {
                  int count = ((byte[]) result.output()).length;
                  sent.addAndGet(count);
                  return hasReplies(names.get(i), count);
                }));
    // A node refuses messages as soon as it has noticed the size of the backlogs.
    assertTrue(sent.get() >= senders * messages / 4, sent + " messages");

    nodes.get(0).close();
    nodes.set(0, start(0));
    for (String name : all) {
      assertEquals("0", nodes.get(0).ask(name));
    }
  }

  private CompletableFuture<Boolean> hasReplies(String sender, int count) {
    return client
        .group(sender)
        .query(AmplifyingMachine.REPLIES, ReadConsistency.LINEARIZABLE)
        .thenComposeAsync(
            replies ->
                replies.length < count
                    ? hasReplies(sender, count)
                    : CompletableFuture.completedFuture(replies.length == count),
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS));
  }

  @Test
  void sixtyClientsGetLargeAnswersAtOnce() throws IOException {
    int bytes = 8_000_000;
    for (int i = 1; i < 60; i++) {
      connect();
    }
    assertAll(
        clients.size(),
        i ->
            clients
                .get(i)
                .feeds()
                .group(GROUP)
                .query(request("output", i, bytes), ReadConsistency.LINEARIZABLE)
                .thenApply(answer -> Arrays.equals(content(i, bytes), answer.value())));
  }
}
