package io.github.skywalker.paxos.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.GroupMembers;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.ClusterNews;
import io.github.skywalker.proto.ClusterWanted;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.LogLines;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The questions of a node that knows no living member, and what it accepts from the answers. */
final class PeerDirectoryTest {

  private static final long FIRST = 100;
  private static final long LONGEST = 1_000;

  private final List<Integer> asked = new ArrayList<>();
  private final List<Member> known = new ArrayList<>();
  private final List<ClusterNews> answers = new ArrayList<>();
  private List<Member> present = List.of();
  private Membership executed = membership(0, 1, 2, 3);
  private Set<Integer> heardOf = Set.of();
  private int groupsRead;

  private final ChangedGroups changes =
      new ChangedGroups(
          new ChangedGroups.Observer() {
            @Override
            public void visited(String list, int group) {
              groupsRead++;
            }
          },
          () -> 0);
  private final Map<Integer, GroupMembers> open = new HashMap<>();
  private final PeerDirectory directory =
      new PeerDirectory(member(3), new FakeNetwork(), FIRST, LONGEST, changes, open, Labels.NONE);

  private final GroupMembers group =
      new GroupMembers() {
        @Override
        public int id() {
          return 7;
        }

        @Override
        public Membership membership() {
          return executed;
        }

        @Override
        public Set<Integer> heardOf() {
          return heardOf;
        }
      };

  private final class FakeNetwork implements Network {
    @Override
    public void send(int node, Lane lane, Envelope message) {
      assertEquals(7, message.getGroup());
      if (message.hasClusterWanted()) {
        asked.add(node);
      } else {
        answers.add(message.getClusterNews());
      }
    }

    @Override
    public void know(Member peer) {
      known.add(peer);
    }

    @Override
    public void setMembers(Collection<Member> members) {
      present = List.copyOf(members);
    }

    @Override
    public void forget(int node) {
      throw new AssertionError("forgets " + node);
    }

    @Override
    public void close() {}
  }

  private static Member member(int id) {
    return new Member(id, "host" + id, 7000 + id);
  }

  private static Membership membership(long version, int... ids) {
    TreeSet<Member> members = new TreeSet<>();
    for (int id : ids) {
      members.add(member(id));
    }
    return new Membership(version, members);
  }

  private static io.github.skywalker.proto.Member written(int id, String host) {
    return io.github.skywalker.proto.Member.newBuilder()
        .setNode(id)
        .setHost(host)
        .setPort(7000 + id)
        .build();
  }

  private static Envelope news(long version, int... ids) {
    ClusterNews.Builder news = ClusterNews.newBuilder().setVersion(version);
    for (int id : ids) {
      news.addMembers(written(id, "host" + id));
    }
    return Envelope.newBuilder().setGroup(7).setClusterNews(news).build();
  }

  private void askForLost(long now) {
    if (open.put(7, group) == null) {
      changes.setOpen(7, true);
    }
    directory.askForLost(now);
  }

  /** Node 3, the one under test, is no longer a member, and is only connected to node 8. */
  private void loseMembers() {
    executed = membership(5, 1, 2);
    directory.connected(member(8));
  }

  @Test
  void noQuestionIsSentWhileAMemberIsConnected() {
    executed = membership(5, 1, 2);
    directory.connected(member(8));
    directory.connected(member(2));
    askForLost(0);
    assertEquals(List.of(), asked);
    directory.disconnected(2);
    askForLost(1);
    assertEquals(List.of(8), asked);
  }

  @Test
  void groupsAreCheckedOnlyAfterAChangeOrWhileOneHasNoMember() {
    directory.connected(member(8));
    askForLost(0);
    groupsRead = 0;
    askForLost(1);
    assertEquals(0, groupsRead);
    executed = membership(5, 1, 2);
    changes.publish(7);
    askForLost(2);
    askForLost(2 + FIRST);
    assertEquals(List.of(8, 8), asked);
    directory.connected(member(2));
    askForLost(3 + FIRST);
    groupsRead = 0;
    askForLost(1_000_000);
    assertEquals(0, groupsRead);
    assertEquals(List.of(8, 8), asked);
  }

  @Test
  void aGroupThatIsCreatedAgainIsAskedForAtOnce() {
    loseMembers();
    askForLost(0);
    directory.forget(7);
    open.clear();
    changes.setOpen(7, false);
    directory.askForLost(1);
    changes.publish(7);
    askForLost(2);
    assertEquals(List.of(8, 8), asked);
  }

  @Test
  void aJoiningNodeLogsTheSameAnswerOnce() throws Exception {
    executed = membership(0);
    directory.connected(member(8));
    try (LogLines lines = new LogLines(PeerDirectory.class)) {
      directory.received(group, 8, news(0, 1, 2));
      directory.received(group, 8, news(0, 1, 2));
      assertEquals(1, lines.count("no known member is connected"));
    }
  }

  @Test
  void aMemberSendsNoQuestion() {
    directory.connected(member(8));
    askForLost(0);
    assertEquals(List.of(), asked);
  }

  @Test
  void allConnectedNodesAreAskedAgainAfterGrowingPauses() {
    loseMembers();
    directory.connected(member(9));
    List<Long> times = new ArrayList<>();
    for (long now = 0; now <= 6_000; now += 10) {
      askForLost(now);
      if (!asked.isEmpty()) {
        assertEquals(List.of(8, 9), asked);
        asked.clear();
        times.add(now);
      }
    }
    assertEquals(List.of(0L, 100L, 300L, 700L, 1500L, 2500L, 3500L, 4500L, 5500L), times);
  }

  @Test
  void theAnswerContainsTheNewestMembershipAndTheFollowers() throws Exception {
    loseMembers();
    directory.connected(member(1));
    heardOf = Set.of(1, 8, 9); // A member, a follower, and a node that is not connected.
    directory.received(
        group,
        8,
        Envelope.newBuilder().setClusterWanted(ClusterWanted.getDefaultInstance()).build());
    ClusterNews answer = answers.get(0);
    assertEquals(5, answer.getVersion());
    assertEquals(List.of(written(1, "host1"), written(2, "host2")), answer.getMembersList());
    assertEquals(List.of(written(3, "host3"), written(8, "host8")), answer.getFollowersList());
  }

  @Test
  void reportedMembersAreConnectedButDoNotChangeTheMembership() throws Exception {
    loseMembers();
    directory.received(group, 8, news(9, 4, 5));
    assertEquals(List.of(member(4), member(5)), known);
    assertEquals(membership(5, 1, 2), directory.cluster(group).membership());
    assertEquals(membership(9, 4, 5), directory.cluster(group).newestMembership());
    directory.connected(member(4));
    askForLost(0);
    assertEquals(List.of(), asked);
  }

  @Test
  void olderAndUnrequestedAnswersAreIgnored() throws Exception {
    loseMembers();
    directory.received(group, 8, news(5, 4, 5));
    directory.received(group, 8, news(6)); // An empty membership.
    assertEquals(List.of(), known);
    directory.connected(member(1));
    directory.received(group, 8, news(9, 4, 5));
    assertEquals(List.of(), known);
    assertEquals(executed, directory.cluster(group).newestMembership());
  }

  @Test
  void aJoiningNodeAcceptsTheFoundingMembership() throws Exception {
    executed = membership(0);
    directory.connected(member(8));
    directory.received(group, 8, news(0, 1, 2));
    assertEquals(List.of(member(1), member(2)), known);
    askForLost(0);
    assertEquals(List.of(member(1), member(2)), present);
  }

  @Test
  void theNetworkIsToldTheExecutedAndTheNewestMembers() throws Exception {
    loseMembers();
    changes.publish(7);
    askForLost(0);
    assertEquals(List.of(member(1), member(2)), present);
    directory.received(group, 8, news(9, 2, 4));
    askForLost(1);
    assertEquals(List.of(member(1), member(2), member(4)), present);
    executed = membership(12, 4, 6);
    changes.publish(7);
    askForLost(2);
    assertEquals(List.of(member(4), member(6)), present);
  }

  @Test
  void malformedMembersAreRefused() {
    loseMembers();
    Envelope noHost =
        Envelope.newBuilder()
            .setClusterNews(ClusterNews.newBuilder().setVersion(9).addMembers(written(4, "")))
            .build();
    assertThrows(
        MessageCodec.MalformedMessageException.class, () -> directory.received(group, 8, noHost));
    assertThrows(
        MessageCodec.MalformedMessageException.class,
        () -> directory.received(group, 8, news(-1, 4, 5)));
  }

  @Test
  void aReportedMembershipEndsWithTheGroupOrWithANewerOne() throws Exception {
    loseMembers();
    directory.received(group, 8, news(9, 4, 5));
    executed = membership(12, 4, 6);
    assertEquals(executed, directory.cluster(group).newestMembership());
    executed = membership(5, 1, 2);
    directory.forget(7);
    assertEquals(executed, directory.cluster(group).newestMembership());
  }
}
