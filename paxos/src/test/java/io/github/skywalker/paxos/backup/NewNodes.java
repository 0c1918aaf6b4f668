package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.TestCluster.Recorder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The nodes of a cluster that is made from a backup or from a survivor. */
final class NewNodes implements AutoCloseable {

  static final String NAME = "new cluster";

  private final Path directory;
  private final int groups;
  private final SortedMap<Integer, Member> members = new TreeMap<>();
  private final SortedMap<Integer, Node> nodes = new TreeMap<>();
  private final SortedMap<String, Recorder> machines = new TreeMap<>();

  NewNodes(Path directory, int groups, int... founders) throws IOException {
    this.directory = directory;
    this.groups = groups;
    for (int id : founders) {
      members.put(id, new Member(id, "127.0.0.1", TestBed.current().freePort()));
    }
  }

  /** Gives a founding member another address. */
  void place(Member member) {
    members.put(member.nodeId(), member);
  }

  List<Member> founders() {
    return List.copyOf(members.values());
  }

  Path dataOf(int id) {
    return directory.resolve("new-" + id);
  }

  /** Writes the directories of some founding members. */
  void create(Restore restore, int... ids) throws IOException {
    for (int id : ids) {
      restore.createNode(NAME, founders(), id, dataOf(id));
    }
  }

  /** Starts some founding members with empty machines. */
  void start(int... ids) throws IOException {
    for (int id : ids) {
      start(members.get(id), group -> group.membership(Membership.founding(founders())));
    }
  }

  /** Starts a node that follows all groups. */
  void follow(int id) throws IOException {
    start(
        new Member(id, "127.0.0.1", TestBed.current().freePort()),
        group -> group.follow(founders()));
  }

  private interface Role {
    GroupOptions.Builder of(GroupOptions.Builder group);
  }

  private void start(Member self, Role role) throws IOException {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(self)
            .clusterName(NAME)
            .dataDirectory(dataOf(self.nodeId()))
            .lease(Duration.ofMillis(600))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0);
    for (int group = 0; group < groups; group++) {
      Recorder machine = new Recorder();
      machines.put(self.nodeId() + "/" + group, machine);
      options.group(role.of(GroupOptions.builder(group).machine(machine)).build());
    }
    nodes.put(self.nodeId(), TestBed.current().start(options.build()));
  }

  Node node(int id) {
    return nodes.get(id);
  }

  void stop(int id) {
    nodes.remove(id).close();
  }

  ProposeResult propose(int id, int group, String value) throws Exception {
    return node(id)
        .propose(group, value.getBytes(StandardCharsets.UTF_8))
        .get(30, TimeUnit.SECONDS);
  }

  /** Returns the values that a node has executed, after it has applied all acknowledged ones. */
  List<String> executed(int id, int group) throws Exception {
    LocalReplica.of(node(id), group)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS);
    return List.copyOf(machines.get(id + "/" + group).executed);
  }

  @Override
  public void close() {
    nodes.values().forEach(Node::close);
    nodes.clear();
  }
}
