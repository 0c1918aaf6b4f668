package io.github.skywalker.examples.versions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.PaxosNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Runs a cluster with TLS, and then a second time with the same data. All nodes must execute all
 * values each time. It uses only the public types of the library, as other programs do.
 */
final class ClusterProgram {

  /** The last output of a successful run. */
  static final String DONE = "All nodes have executed all values.";

  static final String CLUSTER = "versions";
  static final int NODES = 3;

  private static final int VALUE_BYTES = 500_000;

  private final Path directory;
  private final List<Member> members = new ArrayList<>();
  private final List<String> expected = new ArrayList<>();

  private ClusterProgram(Path directory, int basePort) {
    this.directory = directory;
    for (int id = 1; id <= NODES; id++) {
      members.add(Member.parse(id + "=127.0.0.1:" + (basePort + id)));
    }
  }

  /**
   * Runs the program.
   *
   * @param arguments a directory with the folders {@code tls-1} to {@code tls-3} for the
   *     certificates of the nodes, and the port before that of node 1
   */
  public static void main(String[] arguments) throws Exception {
    ClusterProgram program =
        new ClusterProgram(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
    program.runCluster("first run");
    program.runCluster("second run");
    System.out.println(DONE);
  }

  private void runCluster(String run) throws Exception {
    List<List<String>> executed = new ArrayList<>();
    List<Node> nodes = new ArrayList<>();
    try {
      for (Member self : members) {
        List<String> values = new CopyOnWriteArrayList<>();
        executed.add(values);
        nodes.add(start(self, values));
      }
      for (Node node : nodes) {
        String text = run + ", value " + expected.size();
        byte[] value = Arrays.copyOf(text.getBytes(UTF_8), VALUE_BYTES);
        ProposeResult result = node.propose(0, value).get(1, TimeUnit.MINUTES);
        check(result.status() == Status.OK, "a proposal ended with " + result.status());
        expected.add(text);
      }
      for (int i = 0; i < NODES; i++) {
        LocalReplica.of(nodes.get(i), 0)
            .readBarrier(ReadConsistency.LINEARIZABLE)
            .get(1, TimeUnit.MINUTES);
        check(expected.equals(executed.get(i)), "node " + (i + 1) + " has " + executed.get(i));
      }
    } finally {
      nodes.forEach(Node::close);
    }
  }

  private Node start(Member self, List<String> values) throws Exception {
    int id = self.nodeId();
    Path tls = directory.resolve("tls-" + id);
    return PaxosNode.start(
        NodeOptions.builder()
            .self(self)
            .clusterName(CLUSTER)
            .dataDirectory(directory.resolve("node-" + id))
            .tls(
                new TlsOptions(
                    tls.resolve("cert.pem"), tls.resolve("key.pem"), tls.resolve("authority.pem")))
            .group(
                GroupOptions.builder(0)
                    .membership(Membership.founding(members))
                    .machine(
                        execution -> values.add(UTF_8.decode(execution.value()).toString().trim()))
                    .build())
            .build());
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException(otherwise);
    }
  }
}
