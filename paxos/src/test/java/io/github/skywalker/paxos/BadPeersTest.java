package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.Mailbox;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Accept;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupMark;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that receives invalid messages from a process that knows its name. */
@Tag("real-time")
final class BadPeersTest {

  private static final int NOBODY = 9;
  private static final int GROUPS = 2;
  private static final int MAX_INCOMING = 1 << 20;

  @TempDir Path directory;

  private final Map<String, Integer> refused = new ConcurrentHashMap<>();
  private TestCluster cluster;

  @BeforeEach
  void aClusterThatServes() throws Exception {
    cluster = new TestCluster(directory, 3, 3).withStableMasters();
    cluster.groups = GROUPS;
    cluster.nodeOptions =
        options -> {
          return TestCluster.withLongLease(options)
              // With a single loop, the socket is not read while the loop is blocked.
              .groupLoops(Math.max(2, TestCluster.GROUP_LOOPS))
              .maxIncomingBytes(MAX_INCOMING)
              .observer(
                  new NodeObserver() {
                    @Override
                    public void refused(String peer, String reason) {
                      refused.merge(peer + ": " + reason, 1, Integer::sum);
                    }
                  });
        };
    cluster.startFounders();
    assertEquals(Status.OK, cluster.propose(1, "before").status());
    for (int group = 0; group < GROUPS; group++) {
      cluster.master(group);
    }
    cluster.catchUp(1);
  }

  /** Checks that no group has halted, and that all nodes can propose in both groups. */
  @AfterEach
  void theClusterServes() throws Exception {
    try (TestCluster serving = cluster) {
      for (int id = 1; id <= 3; id++) {
        assertEquals(Status.OK, serving.propose(id, "after " + id).status());
        ProposeResult other = serving.node(id).propose(1, bytes("other")).get(30, SECONDS);
        assertEquals(Status.OK, other.status());
        assertEquals(id, other.output()); // No other value was executed.
      }
      for (int id = 1; id <= 3; id++) {
        serving.catchUp(id);
        assertEquals(
            List.of("before", "after 1", "after 2", "after 3"), serving.machine(id).executed);
      }
    }
  }

  @Test
  void malformedMessagesAndUnknownGroupsAreRefusedAndReported() throws Exception {
    Heartbeat.Builder boastful = Heartbeat.newBuilder();
    for (int i = 0; i <= Heartbeats.MAX_GROUPS; i++) {
      boastful.addMarks(GroupMark.newBuilder().setGroup(i).setChosenUpTo(Long.MAX_VALUE));
    }
    try (Stranger stranger = Stranger.at(cluster.member(1)).as(NOBODY, 1)) {
      stranger.say(
          MessageCodec.write(77, new Message.Learn(1)),
          MessageCodec.write(-1, new Message.Learn(1)),
          Envelope.newBuilder()
              .setAccept(Accept.newBuilder().setValue(ByteString.copyFromUtf8("no value")))
              .build(),
          Envelope.newBuilder().setHeartbeat(boastful).build(),
          Envelope.getDefaultInstance());
      for (String reason :
          List.of(
              "group 77 is not open on this node",
              "group -1 is not open on this node",
              "a malformed ACCEPT",
              "a heartbeat with more than",
              "a message of an unknown kind")) {
        awaitRefused(NOBODY, reason);
      }
    }
  }

  @Test
  void impossibleNumbersChangeNothing() throws Exception {
    try (Stranger stranger = Stranger.at(cluster.member(1)).as(NOBODY, 1)) {
      for (long odd : new long[] {Long.MAX_VALUE, Long.MIN_VALUE, -1}) {
        for (int boot : new int[] {1, 0, -1}) {
          for (Message message : MessageSamples.in(new Ballot(0, odd, NOBODY, boot))) {
            // Learned values are accepted from any node: the protocol does not tolerate Byzantine
            // faults.
            if (!(message instanceof Message.Learned)) {
              Envelope said = MessageCodec.write(0, message);
              stranger.say(said, said);
              stranger.say(said.toBuilder().setGroup(1).build());
              stranger.say(said.toBuilder().setGroup(77).build());
            }
          }
        }
        stranger.say(
            Envelope.newBuilder()
                .setHeartbeat(
                    HeartbeatCodec.write(
                            Plain.heartbeat(
                                odd, odd, List.of(Plain.progress(0, odd, Participation.VOTES))))
                        .setSyncedBatch(odd))
                .build(),
            HeartbeatCodec.write(new Heartbeats.Grant(odd, 1, odd, MessageSamples.STAMP, odd, 0)));
      }
      stranger.say(MessageCodec.write(78, new Message.Learn(1)));
      awaitRefused(NOBODY, "group 78 is not open on this node");
    }
  }

  /** Only the owner of a ballot may use it, and only answers of members of the group count. */
  @Test
  void messagesThatOnlyMembersMaySendAreIgnoredFromOtherNodes() throws Exception {
    Map<Integer, String> promised = new TreeMap<>();
    Set<Ballot> ballots = new HashSet<>();
    for (int group = 0; group < GROUPS; group++) {
      promised.put(group, LocalReplica.of(cluster.node(1), group).report().promised());
      ballots.add(cluster.world(cluster.other(cluster.master(group))).ballotOfVote(group));
    }
    try (Stranger stranger = Stranger.at(cluster.member(1)).as(NOBODY, 1)) {
      for (Ballot ballot : ballots) {
        for (Message message : MessageSamples.in(ballot)) {
          // These are accepted from any node: the protocol does not tolerate Byzantine faults.
          if (!(message instanceof Message.Learned) && !(message instanceof Message.Change)) {
            for (int group = 0; group < GROUPS; group++) {
              Envelope said = MessageCodec.write(group, message);
              stranger.say(said, said);
            }
          }
        }
      }
      stranger.say(MessageCodec.write(79, new Message.Learn(1)));
      awaitRefused(NOBODY, "group 79 is not open on this node");
    }
    for (int group = 0; group < GROUPS; group++) {
      LocalReplica.of(cluster.node(1), group)
          .readBarrier(ReadConsistency.LINEARIZABLE)
          .get(30, SECONDS);
      assertEquals(
          promised.get(group), LocalReplica.of(cluster.node(1), group).report().promised());
    }
  }

  @Test
  void messagesAboveTheBoundOfABlockedLoopAreDroppedAndReported() throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    cluster
        .world(1)
        .loopNamed("skywalker-1-groups-0")
        .execute(() -> {
          try {
            gate.await();
          } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
          }
        });
    Envelope[] flood = new Envelope[1_000];
    Arrays.fill(flood, MessageCodec.write(0, new Message.Learn(1)));
    try (Stranger stranger = Stranger.at(cluster.member(1)).as(NOBODY, 1)) {
      for (int i = 0; i < 10; i++) {
        stranger.say(flood);
      }
      stranger.say(MessageCodec.write(77, new Message.Learn(1)));
      awaitRefused(NOBODY, "group 77 is not open on this node");
      Mailbox mailbox = ((PaxosNode) cluster.node(1)).resources.loops().mailboxOf(0);
      long waiting = mailbox.waitingBytes();
      assertTrue(waiting <= MAX_INCOMING, () -> waiting + " bytes wait");
      // Rule Q8: the heartbeats of the members still find room.
      await(() -> mailbox.waitingBytes() > MAX_INCOMING / 4 * 3);
      assertTrue(mailbox.dropped() > 5_000, () -> mailbox.dropped() + " messages were dropped");
      int told = refused.get("node 9: more than 786432 bytes wait for loop skywalker-1-groups-0");
      assertTrue(told > 5_000 && told <= mailbox.dropped(), () -> told + " were told of");
    } finally {
      gate.countDown();
    }
  }

  @Test
  void aProcessWithTheIdOfAnotherNodeIsRefused() throws Exception {
    greet(1, "same node id");
    greet(2, "not admitted with this data directory");
    greet(0, "id or address is invalid");
    greet(-7, "id or address is invalid");
    try (Stranger stranger = Stranger.at(cluster.member(1))) {
      String refusal = stranger.greet(Stranger.hello(NOBODY, 1).setClusterName("another").build());
      assertTrue(refusal.contains("another name"), refusal);
    }
  }

  @Test
  void aNodeThatIsOlderThanTheLastReleaseIsRefusedWithAdvice() throws Exception {
    Hello.Builder hello = Stranger.hello(NOBODY, 1);
    hello.getStartBuilder().setNewestFormat(Releases.LAST_FORMAT - 1).setFormat(1);
    for (Hello old : List.of(hello.build(), hello.clearStart().build())) {
      try (Stranger stranger = Stranger.at(cluster.member(1))) {
        String refusal = stranger.greet(old);
        assertTrue(refusal.endsWith("all nodes to " + Releases.LAST_VERSION + " first"), refusal);
      }
    }
  }

  private void greet(int claimed, String reason) throws IOException {
    try (Stranger stranger = Stranger.at(cluster.member(1))) {
      String refusal = stranger.greet(Stranger.hello(claimed, 1).build());
      assertTrue(refusal.contains(reason), refusal);
    }
  }

  private void awaitRefused(int node, String reason) {
    await(() ->
        refused.keySet().stream()
            .anyMatch(each -> each.startsWith("node " + node) && each.contains(reason)));
  }
}
