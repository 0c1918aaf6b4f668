package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.GroupImport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs three nodes for {@link JRaftMoveTest}, which cannot load this library beside SOFAJRaft. The
 * arguments are a directory, the snapshot and the members. The nodes execute the lines of the file
 * "requests", and write the file "answers" and the directory "backup".
 */
final class NewService {
  private NewService() {}

  static Node start(Member self, List<Member> founders, Path data) throws IOException {
    GroupOptions group =
        GroupOptions.builder(0)
            .foundingMembers(founders)
            .machine(NewMachine::new)
            .beginsFromState(true)
            .fastFailover(true)
            .build();
    return PaxosNode.start(
        NodeOptions.builder().self(self).dataDirectory(data).group(group).build());
  }

  static void moveIn(Node node, Path snapshot) throws IOException {
    GroupImport.of(node, snapshot).createStaticGroup(0);
    node.ready().join();
  }

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    List<Member> founders = Stream.of(arguments).skip(2).map(Member::parse).toList();
    List<Node> nodes = new ArrayList<>();
    try {
      for (Member self : founders) {
        nodes.add(start(self, founders, directory.resolve("node-" + self.nodeId())));
      }
      moveIn(nodes.get(0), Path.of(arguments[1]));
      nodes.forEach(node -> node.ready().join());
      List<String> answers = new ArrayList<>();
      for (String request : Files.readAllLines(directory.resolve("requests"))) {
        byte[] bytes = request.getBytes(UTF_8);
        if (request.contains("=")) {
          answers.add(new String(nodes.get(1).propose(0, bytes).join().outputBytes(), UTF_8));
        } else {
          for (Node node : nodes) {
            answers.add(
                new String(node.query(0, bytes, ReadConsistency.LINEARIZABLE).join(), UTF_8));
          }
        }
      }
      Files.write(directory.resolve("answers"), answers);
      var _ = ClusterBackup.of(nodes.get(0)).writeTo(directory.resolve("backup"));
    } finally {
      nodes.forEach(Node::close);
    }
  }
}
