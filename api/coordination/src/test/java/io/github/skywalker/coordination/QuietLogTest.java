package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A healthy cluster logs no warning. */
@VirtualTime
@Tag("extended")
class QuietLogTest {
  private final LogLines log = new LogLines("io.github.skywalker");
  private final TestProcess[] processes = new TestProcess[3];
  private ManagedCluster cluster;

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        options ->
            options.groupType(
                Coordination.TYPE, Coordination.groupType(TestBed.current().clock()::nanos));
  }

  @AfterEach
  void close() {
    cluster.close();
    log.close();
  }

  private void start(int place) throws IOException {
    processes[place] =
        new TestProcess(
            cluster.start(place).group("jobs"), "p" + place, CoordinationOptions.DEFAULT);
    processes[place].coordination.campaign("job");
    processes[place].map.watch("", (key, entry) -> {});
  }

  private void startAll(Duration pause) throws IOException {
    for (int place = 0; place < 3; place++) {
      VirtualBed.pass(pause);
      start(place);
    }
    cluster.node(0).ready().join();
  }

  private void stop(int place) {
    await(processes[place].coordination.closeAsync());
    cluster.stop(place);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 20})
  void startsRollingRestartsAndStopsLogNoWarning(int secondsBetweenSteps) throws IOException {
    Duration pause = Duration.ofSeconds(secondsBetweenSteps);
    for (int round = 0; round < 2; round++) {
      startAll(pause);
      VirtualBed.pass(Duration.ofSeconds(1));
      cluster.node(0).group("jobs").create(Coordination.TYPE, 3).join();
      for (int place = 0; place < 3; place++) {
        await(processes[place].coordination.ready());
      }
      for (int place = 0; place < 3; place++) {
        stop(place);
        VirtualBed.pass(pause);
        start(place);
        cluster.node(place).ready().join();
      }
      VirtualBed.pass(Duration.ofSeconds(70));
      for (int place = 0; place < 3; place++) {
        stop(place);
      }
    }
    assertEquals(List.of(), log.texts());
  }

  @Test
  void aGroupThatStaysMissingGetsOneWarningInEachProcess() throws IOException {
    startAll(Duration.ZERO);
    VirtualBed.pass(Duration.ofSeconds(70));
    assertEquals(3, log.count("WARN", "cannot use the group jobs", "never created"));
    assertEquals(3, log.texts().size());
  }

  @Test
  void eachOfTwoNodesWarnsOnce() throws IOException {
    Iterator<String> addresses = List.of(cluster.address(0), cluster.address(1)).iterator();
    cluster.managedOptions =
        options ->
            ManagedOptions.builder()
                .address(addresses.next())
                .join(cluster.address(0), cluster.address(1));
    cluster.startFirst(2);
    VirtualBed.pass(Duration.ofSeconds(70));
    assertEquals(2, log.count("WARN", "has two nodes"));
    assertEquals(2, log.texts().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void withStaticGroupsOnlyTwoNodesWarn(int count, @TempDir Path directory) throws IOException {
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      members.add(new Member(id, "127.0.0.1", TestBed.current().freePort()));
    }
    List<Node> nodes = new ArrayList<>();
    for (Member member : members) {
      GroupOptions group =
          GroupOptions.builder(0)
              .membership(Membership.founding(members))
              .machine(Execution::copyValue)
              .build();
      nodes.add(
          TestBed.current()
              .start(
                  NodeOptions.builder()
                      .self(member)
                      .group(group)
                      .segmentBytes(8 << 20)
                      .diskReserveBytes(0)
                      .dataDirectory(directory.resolve("node-" + member.nodeId()))
                      .build()));
    }
    VirtualBed.pass(Duration.ofSeconds(70));
    nodes.forEach(Node::close);
    assertEquals(count == 2 ? 2 : 0, log.texts().size(), log.texts()::toString);
    assertEquals(log.texts().size(), log.count("has two nodes"));
  }
}
