package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client asks the machine of its own group for messages to other groups. Rule Q14. */
@VirtualTime
final class MessagePolicyTest {
  private static final ClientPolicy OWN = PrefixPolicy.builder().grantAll("", "own").build();

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private ClientPolicy policy = OWN;

  @BeforeEach
  void start() throws IOException {
    ClientPolicy present = OWN.withMessages((from, to) -> policy.allowsMessage(from, to));
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions = managed -> CorrespondentMachine.addType(managed).clientPolicy(present);
    cluster.startFirst(3);
    for (String name : List.of("own/1", "own/2", "owner/1")) {
      cluster.catalog(0).createGroup(name, CorrespondentMachine.TYPE, 3).join();
    }
    client = VirtualClient.connect(cluster.address(0));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private void send(String target, String text) {
    byte[] command = ("send " + target + " " + text).getBytes(StandardCharsets.UTF_8);
    assertEquals(Status.OK, client.handle("own/1").propose(command).join().status());
  }

  private List<String> texts(String group, String kind) {
    return CorrespondentMachine.texts(cluster.node(0), group, kind);
  }

  /**
   * Counts the replies NOT_EXECUTED. They have no output, so each is one blank after its prefix.
   */
  private long refusals() {
    byte[] question = "NOT_EXECUTED".getBytes(StandardCharsets.UTF_8);
    byte[] lines = cluster.node(0).group("own/1").query(question).join();
    return new String(lines, StandardCharsets.UTF_8).chars().filter(c -> c == ' ').count();
  }

  private void awaitReplies(int count) {
    Wait.seconds(60).until(() -> texts("own/1", "EXECUTED").size() + refusals() == count);
  }

  @Test
  void aForbiddenGroupGetsNoMessageAndItsExistenceStaysSecret() {
    send("owner/1", "a");
    send("owner/missing", "b");
    send("own/2", "c");
    awaitReplies(3);

    assertEquals(2, refusals());
    assertEquals(List.of(), texts("owner/1", "got"));
    assertEquals(List.of("c"), texts("own/2", "got"));
  }

  @Test
  void aChangeOfThePolicyAppliesToLaterMessagesAndAFailureRefuses() {
    ClientPolicy open = OWN.withMessages((from, to) -> true);
    ClientPolicy failing =
        OWN.withMessages((from, to) -> {
          throw new IllegalStateException("The directory of tenants is down");
        });
    int sent = 0;
    for (ClientPolicy next : List.of(OWN, open, OWN, failing, open)) {
      policy = next;
      send("owner/1", "m" + sent++);
      awaitReplies(sent);
    }

    assertEquals(List.of("m1", "m4"), texts("owner/1", "got"));
    assertEquals(List.of("m1", "m4"), texts("own/1", "EXECUTED"));
  }

  @Test
  void eachMessageHasOneFateAlthoughTheAnswersOfThePolicyAndTheMastersChange() throws IOException {
    AtomicInteger questions = new AtomicInteger();
    policy = OWN.withMessages((from, to) -> questions.incrementAndGet() % 3 != 0);
    for (int round = 0; round < 6; round++) {
      int first = 5 * round;
      IntStream.range(first, first + 5).forEach(i -> send("owner/1", "m" + i));
      int place = 1 + round % 2;
      cluster.stop(place);
      cluster.start(place);
    }
    awaitReplies(30);

    assertEquals(texts("own/1", "EXECUTED"), texts("owner/1", "got"));
    assertTrue(refusals() > 0 && refusals() < 30, refusals() + " refusals");
  }
}
