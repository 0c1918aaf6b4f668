package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each query has its own question and its own deadline, however long it waits for others. */
@VirtualTime
@Tag("extended")
final class WaitingQueriesTest {
  private static final String TYPE = "echo";

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private int id;

  private static final class Echo implements QueryMachine {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return question;
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions = managed -> managed.groupType(TYPE, group -> group.machine(new Echo()));
    cluster.startFirst(3);
    id = cluster.node(0).group("g").create(TYPE, 3).join();
    client = VirtualClient.connect(cluster.address(0));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aCallerMayUseItsArrayAgain() {
    cluster.node(0).shards("s").create(TYPE, 2, 3).join();

    askFromOneArray(client.handle("g")::query);
    askFromOneArray(cluster.node(1).group("g")::query);
    askFromOneArray(question -> cluster.node(1).query(id, question, ReadConsistency.LOCAL));
    for (int round = 0; round < 2; round++) { // The first round waits for the ids of the shards.
      askFromOneArray(client.shards("s").of("key")::query);
    }
    askFromOneArray(question ->
        VirtualBed.current()
            .awaitable(
                cluster.node(2).shards("s").queryAll(question).thenApply(all -> all.get(1))));
  }

  @Test
  void aCallerOfAStaticGroupMayUseItsArrayAgain() throws IOException {
    Member self = new Member(1, "127.0.0.1", TestBed.current().freePort());
    Membership alone = Membership.founding(List.of(self));
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory.resolve("static"))
            .diskReserveBytes(0)
            .group(GroupOptions.builder(0).machine(new Echo()).membership(alone).build())
            .build();
    try (Node node = TestBed.current().start(options)) {
      node.ready().join();
      askFromOneArray(question -> node.query(0, question, ReadConsistency.LINEARIZABLE));
    }
  }

  private static void askFromOneArray(Function<byte[], CompletableFuture<byte[]>> query) {
    byte[] question = new byte[1];
    List<CompletableFuture<byte[]>> answers = new ArrayList<>();
    for (; question[0] < 3; question[0]++) {
      answers.add(query.apply(question));
    }
    for (byte i = 0; i < answers.size(); i++) {
      assertArrayEquals(new byte[] {i}, answers.get(i).join());
    }
  }

  @Test
  void aShortTimeoutEndsBehindLongOnes() {
    GroupHandle patient = client.handle("g").withTimeout(Duration.ofSeconds(30));
    GroupHandle impatient = patient.withTimeout(Duration.ofSeconds(1));
    patient.query(new byte[0]).join();
    cluster.stop(1);
    cluster.stop(2);
    List<CompletableFuture<byte[]>> slow = new ArrayList<>();
    List<CompletableFuture<byte[]>> quick = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Stream.generate(() -> patient.query(new byte[0])).limit(10).forEach(slow::add);
      quick.add(impatient.query(new byte[0]));
    }
    VirtualBed.pass(Duration.ofMillis(500));
    client.dialer().close(); // The queries in progress wait again.

    VirtualBed.pass(Duration.ofMillis(700));

    assertEquals(quick.size(), quick.stream().filter(CompletableFuture::isDone).count());
    for (CompletableFuture<byte[]> late : quick) {
      Throwable cause = assertThrows(CompletionException.class, late::join).getCause();
      assertEquals(Status.TIMEOUT, ((NodeException) cause).status());
    }
    assertFalse(slow.stream().anyMatch(CompletableFuture::isDone));
    VirtualBed.pass(Duration.ofSeconds(29));
    assertTrue(slow.stream().allMatch(CompletableFuture::isDone));
  }
}
