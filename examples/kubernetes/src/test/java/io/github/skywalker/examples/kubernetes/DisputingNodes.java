package io.github.skywalker.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes in the process of the test, whose admin ports have the addresses of three pods. The
 * machine of the third one has a bug. They end with that process.
 */
final class DisputingNodes {
  private static final int GROUP = 0;
  private static final String TOKEN = "0123456789abcdef";

  private final List<Node> nodes = new ArrayList<>();

  private static final class Counter implements StateMachine, StreamCheckpoint {
    private final int step;
    private int count;

    Counter(int step) {
      this.step = step;
    }

    @Override
    public byte @Nullable [] execute(Execution command) {
      count += step;
      return null;
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = {(byte) count};
      return Optional.of(() -> held);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      int held = count;
      return out -> out.writeInt(held);
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readInt();
    }
  }

  DisputingNodes(Path directory) throws IOException, InterruptedException {
    List<Member> members =
        IntStream.rangeClosed(1, 3).mapToObj(id -> new Member(id, "127.0.0.1", 7000 + id)).toList();
    for (Member self : members) {
      int step = self.nodeId() == 3 ? 2 : 1;
      Node node =
          PaxosNode.start(
              NodeOptions.builder()
                  .self(self)
                  .dataDirectory(directory.resolve("node-" + self.nodeId()))
                  .group(
                      GroupOptions.builder(GROUP)
                          .foundingMembers(members)
                          .machine(() -> new Counter(step))
                          .digestInstances(1)
                          .build())
                  .build());
      nodes.add(node);
      String address = Container.address(self.nodeId());
      Commands.run("ip address add " + address + "/24 dev pods");
      var _ =
          AdminServer.start(
              node, AdminOptions.at(new InetSocketAddress(address, 9001)).withToken(TOKEN));
    }
    nodes.forEach(node -> node.ready().join());
  }

  void beginDispute() {
    assertEquals(Status.OK, nodes.getFirst().propose(GROUP, new byte[1]).join().status());
    Await.seconds(60)
        .until(() ->
            nodes.stream()
                .allMatch(node -> LocalReplica.of(node, GROUP).report().dispute().isPresent()));
  }

  void resolveDispute() {
    assertEquals(Status.OK, nodes.getFirst().control().resolveDispute(GROUP, 1).join().status());
  }
}
