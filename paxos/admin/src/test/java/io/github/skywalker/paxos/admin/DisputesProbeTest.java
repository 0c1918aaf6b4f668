package io.github.skywalker.paxos.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The probe with which {@code roll} avoids a restart in a dispute. */
@Tag("extended")
@Tag("real-time")
final class DisputesProbeTest {
  private static final int GROUP = 0;

  @TempDir Path directory;

  /** Adds a step for each command, and throws at an empty one. */
  private static final class Diverging implements StateMachine {
    private final int step;
    private int sum;

    Diverging(int step) {
      this.step = step;
    }

    @Override
    public byte @Nullable [] execute(Execution command) {
      if (command.copyValue().length == 0) {
        throw new IllegalStateException("a bug");
      }
      sum += step;
      return null;
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = Integer.toString(sum).getBytes(UTF_8);
      return Optional.of(() -> held);
    }
  }

  private Node start(Member self, List<Member> members) throws IOException {
    return PaxosNode.start(
        NodeOptions.builder()
            .self(self)
            .clusterName("probe")
            .dataDirectory(directory.resolve("node-" + self.nodeId()))
            .diskReserveBytes(0)
            .group(
                GroupOptions.builder(GROUP)
                    .foundingMembers(members)
                    .machine(new Diverging(self.nodeId() == 3 ? 2 : 1))
                    .digestInstances(1)
                    .build())
            .build());
  }

  /** Asks under a foreign name, as the proxy of Kubernetes does. */
  private static String get(AdminServer server, String path) throws IOException {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout(30_000);
      String request = "GET " + path + " HTTP/1.1\r\nHost: api.example.org\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String disputes(AdminServer server) throws IOException {
    String answer = get(server, "/health/disputes");
    assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
    return answer.substring(answer.indexOf("\r\n\r\n")).strip();
  }

  @Test
  void itCountsAReplicaInDisputeUntilItsMachineHasThrown() throws Exception {
    List<Member> members =
        List.of(
            new Member(1, "127.0.0.1", FreePorts.find()),
            new Member(2, "127.0.0.1", FreePorts.find()),
            new Member(3, "127.0.0.1", FreePorts.find()));
    try (Node first = start(members.get(0), members);
        Node second = start(members.get(1), members);
        Node third = start(members.get(2), members);
        AdminServer server = AdminServer.start(first, 0)) {
      first.ready().get(60, TimeUnit.SECONDS);
      second.ready().get(60, TimeUnit.SECONDS);
      third.ready().get(60, TimeUnit.SECONDS);
      assertEquals("0", disputes(server));

      Await.seconds(60)
          .until(() -> {
            first.propose(GROUP, new byte[1]).join();
            return LocalReplica.of(first, GROUP).report().dispute().isPresent();
          });
      assertEquals("1", disputes(server));
      assertTrue(get(server, "/health/disputes?timeout=20s").startsWith("HTTP/1.1 200 "));
      assertTrue(get(server, "/health/disputes/../../metrics").startsWith("HTTP/1.1 421 "));

      first.propose(GROUP, new byte[0]).join();
      Await.seconds(60)
          .until(() -> LocalReplica.of(first, GROUP).report().state() == GroupReport.State.WAITING);
      assertEquals("0", disputes(server));
    }
  }
}
