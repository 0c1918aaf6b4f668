package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The version in which new managed groups execute their first commands and messages. */
@VirtualTime
final class FirstVersionTest {

  private static final String TYPE = "versioned";

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private boolean raisesVersions = true;

  /** The release of the node that starts next. */
  private int release = 1;

  /** The outputs that senders have got. */
  private final Set<String> replies = new TreeSet<>();

  /**
   * Returns the version of each command. {@code TARGET<VERSION} sends a message that requires one.
   */
  private final class Machine extends EchoMachine {
    private final int version;

    Machine(int version) {
      this.version = version;
    }

    @Override
    public int version() {
      return version;
    }

    @Override
    public byte[] execute(Execution execution) {
      List<String> parts = Splitter.on('<').splitToList(text(execution.copyValue()));
      execution
          .reply()
          .ifPresent(reply -> replies.add(text(reply.command()) + " in " + text(reply.output())));
      if (parts.size() == 2) {
        assertTrue(
            execution
                .effects()
                .send(
                    parts.get(0), bytes("needs " + parts.get(1)), Integer.parseInt(parts.get(1))));
      }
      return bytes(Integer.toString(execution.version()));
    }
  }

  private void start() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed -> {
          int version = release;
          return managed.groupType(
              TYPE, group -> group.machine(new Machine(version)).autoRaiseVersions(raisesVersions));
        };
    cluster.startFirst(3);
    client = VirtualClient.connect(Duration.ofSeconds(30), cluster.address(0));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private int create(String group) {
    return cluster.catalog(0).createGroup(group, TYPE, 3).join();
  }

  private String run(String group, String command) {
    ProposeResult result = client.group(group).propose(bytes(command)).join();
    assertEquals(Status.OK, result.status(), result.detail());
    return text(result.output());
  }

  private String firstVersionOf(String group) {
    create(group);
    return run(group, "first");
  }

  private void deploy(int version, int... places) throws IOException {
    release = version;
    for (int place : places) {
      cluster.stop(place);
      cluster.start(place).ready().join();
    }
  }

  @Test
  void theFirstCommandAndTheFirstMessageRunInTheVersionOfTheMembers() throws IOException {
    start();
    assertEquals("1", firstVersionOf("office"));
    create("tenant");
    run("office", "tenant<0");
    Wait.seconds(30).untilAsserted(() -> assertEquals(Set.of("needs 0 in 1"), replies));
  }

  @Test
  void aMemberThatIsDownCountsWithItsLastVersion() throws IOException {
    start();
    cluster.stop(2);
    assertEquals("1", firstVersionOf("before any report"));

    cluster.start(2).ready().join();
    deploy(2, 0, 1);
    cluster.stop(2);
    assertEquals("1", firstVersionOf("during a rollout"));

    cluster.start(2).ready().join();
    Wait.seconds(30).until(() -> run("during a rollout", "again").equals("2"));
    deploy(2, 0, 1);
    cluster.stop(2);
    assertEquals("2", firstVersionOf("after the rollout"));
  }

  @Test
  void anOperatorRaisesATypeOnceAndMessagesWaitForTheirVersion() throws IOException {
    raisesVersions = false;
    start();
    int target = create("target");
    assertEquals("0", run("target", "first"));
    assertEquals("0", firstVersionOf("sender"));
    List.of("target<0", "target<1").forEach(command -> run("sender", command));
    Wait.seconds(30).until(() -> !replies.isEmpty());
    int sender = cluster.catalog(0).findGroup("sender").join();
    for (int place = 0; place < 3; place++) {
      cluster.node(place).control().local().checkpoint(sender).join();
      deploy(1, place);
    }
    assertEquals(Set.of("needs 0 in 0"), replies);

    Wait.seconds(30).until(() -> cluster.node(0).control().raiseVersions(target).join().isOk());
    Wait.seconds(30).until(() -> replies.size() == 2);
    assertEquals(Set.of("needs 0 in 0", "needs 1 in 1"), replies);
    assertEquals("1", firstVersionOf("later"));
  }
}
