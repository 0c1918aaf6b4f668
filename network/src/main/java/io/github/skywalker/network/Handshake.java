package io.github.skywalker.network;

import static io.github.skywalker.util.PrintableCopy.printable;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Member;
import io.github.skywalker.network.Admission.Verdict;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Labels;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and checks the first message in each direction of a connection. */
record Handshake(Identity self, String clusterName, Admission admission) {

  private static final Logger log = LoggerFactory.getLogger(Handshake.class);

  static final int OLDEST_VERSION = 1;
  static final int NEWEST_VERSION = 1;

  /** The maximum size of the first frame of a connection. */
  static final int MAX_HELLO_BYTES = 4 << 10;

  /** The maximum size of a first frame with a card, which names up to 40 nodes. */
  static final int MAX_CARD_BYTES = 64 << 10;

  static final int MAX_DATA_ID_BYTES = 64;
  static final int MAX_HOST_CHARACTERS = 255;

  /**
   * Returns the handshake message with which this node begins a connection.
   *
   * @param to the expected node, with the address that is dialled
   * @param isMember whether the log names that node as a member with this address
   */
  Hello introduction(Lane lane, Member to, boolean isMember) {
    Hello.Builder hello = hello(lane, to.nodeId()).setExpectedNode(to.nodeId());
    if (isMember && admission.mayExcludeOthers()) {
      hello.getExpectedMemberBuilder().setNode(to.nodeId()).setHost(to.host()).setPort(to.port());
    }
    byte[] dataId = admission.dataIdOf(to.nodeId());
    return dataId.length == 0 ? hello.build() : hello.setExpectedData(hash(dataId)).build();
  }

  /** Begins a handshake message with the supported versions. */
  static Hello.Builder versions() {
    return Hello.newBuilder().setOldestVersion(OLDEST_VERSION).setNewestVersion(NEWEST_VERSION);
  }

  /** Returns the hash of a data id, which must stay secret from other clusters. */
  private static ByteString hash(byte[] dataId) {
    return ByteString.copyFrom(Checksum.sha256().digest(dataId));
  }

  /** Returns the handshake message with which this node answers an admitted node. */
  Hello answer(Lane lane, int toNode) {
    return hello(lane, toNode).build();
  }

  /**
   * Returns the answer to a refused node. It contains only the supported versions and the reason.
   */
  static Hello refusal(Verdict verdict) {
    return versions()
        .setRefusal(verdict.reason())
        .setRefusalKind(verdict.kind())
        .setWantedStart(verdict.wantedStart())
        .setReportedBatch(verdict.reportedBatch())
        .setWantedFormat(verdict.wantedFormat())
        .build();
  }

  /** Returns the reason to refuse a connecting node; null if there is none. */
  @Nullable String flawOfIntroduction(Hello hello) {
    if (self.member().equals(member(hello)) && hello.getExpectedNode() != self.nodeId()) {
      return String.format(
          "the connection is for node %s, which had this address, but it has reached the caller"
              + " itself",
          labels().ofNode(hello.getExpectedNode()));
    }
    String flaw = flaw(hello);
    if (flaw == null) {
      admission.called(identity(hello).member(), hello.getExpectedNode());
    }
    if (flaw == null && hello.getExpectedNode() != self.nodeId()) {
      flaw =
          String.format(
              "the connection is for node %s, but it has reached node %s",
              labels().ofNode(hello.getExpectedNode()), self.member());
    }
    return flaw;
  }

  /**
   * Returns the reason to refuse a connecting node that knows this node with another data
   * directory; null if it does not. Two clusters can have the same name and the same node ids.
   * Without this check, an old address that leads from one to the other would mix their nodes.
   *
   * @param hello a message that has passed all other checks
   */
  @Nullable String flawOfExpectation(Hello hello) {
    ByteString expected = hello.getExpectedData();
    if (expected.isEmpty() || expected.equals(hash(self.dataId().toByteArray()))) {
      return null;
    }
    var member = hello.getExpectedMember();
    if (member.getHost().equals(self.member().host()) && member.getPort() == self.member().port()) {
      admission.otherDirectoryExpected(hello.getNodeId());
    }
    return "the connection is for the node "
        + labels().ofNode(self.nodeId())
        + " of another cluster, or for its earlier data directory";
  }

  /** Returns the reason to refuse the node that has answered; null if there is none. */
  @Nullable String flawOfAnswer(Hello hello, int expectedNode) {
    String flaw = flaw(hello);
    if (flaw == null && hello.getNodeId() != expectedNode) {
      flaw =
          String.format(
              "the connection is for node %s, but node %s answered",
              labels().ofNode(expectedNode), labels().ofNode(hello.getNodeId()));
    }
    return flaw;
  }

  Labels labels() {
    return admission.labels();
  }

  /**
   * Returns the reason to refuse any program, by its versions and its cluster; null if there is
   * none.
   */
  @Nullable String flawOfProgram(Hello hello) {
    int oldest = hello.getOldestVersion();
    int newest = hello.getNewestVersion();
    if (oldest < 1 || newest < oldest || oldest > NEWEST_VERSION || newest < OLDEST_VERSION) {
      return String.format(
          "it supports protocol versions %d to %d, but this node supports %d to %d",
          Integer.toUnsignedLong(oldest),
          Integer.toUnsignedLong(newest),
          OLDEST_VERSION,
          NEWEST_VERSION);
    }
    return flawOfName(hello);
  }

  private @Nullable String flawOfName(Hello hello) {
    return hello.getClusterName().equals(clusterName)
        ? null
        : otherName(": " + quotedName(hello) + ", not \"" + clusterName + '"');
  }

  /**
   * Returns the answer to a program with a flaw. It never has the name of this cluster, because
   * without TLS that name is all that a stranger needs to act as a node.
   */
  Hello refusal(Hello hello, String flaw) {
    String told = flaw.equals(flawOfName(hello)) ? otherName(" than " + quotedName(hello)) : flaw;
    return refusal(Verdict.refused(RefusalKind.OTHER_REASON, told));
  }

  private static String otherName(String names) {
    return "its cluster has another name"
        + names
        + ". Compare the option clusterName on both sides";
  }

  private static String quotedName(Hello hello) {
    return '"' + Reporter.printable(hello.getClusterName()) + '"';
  }

  private @Nullable String flaw(Hello hello) {
    String flaw = flawOfProgram(hello);
    if (flaw != null) {
      return flaw;
    }
    if (hello.getNodeId() == self.nodeId()) {
      return "it has the same node id as this node, " + self.nodeId();
    }
    if (hello.getDataId().isEmpty() || hello.getDataId().size() > MAX_DATA_ID_BYTES) {
      return "the id of its data directory is missing or too long";
    }
    if (hello.getBoot() < 0) {
      return "its boot count is negative";
    }
    if (Lane.of(hello.getLane()).sent() != hello.getLane()) {
      return "its lane is unknown";
    }
    if (hello.getHost().length() > MAX_HOST_CHARACTERS || member(hello) == null) {
      return "its node id or address is invalid";
    }
    return null;
  }

  /** Returns the identity in a handshake message, which must have been checked. */
  static Identity identity(Hello hello) {
    Member member = requireNonNull(member(hello), "The handshake message was not checked");
    return new Identity(member, hello.getDataId(), hello.getBoot());
  }

  /**
   * Asks {@link Admission} whether a node is admitted.
   *
   * @param loop the loop that runs {@code verdict}
   */
  void admit(Hello hello, Executor loop, Consumer<Verdict> verdict) {
    CompletionStage<Verdict> answer;
    try {
      answer = admission.admit(hello);
    } catch (RuntimeException fault) {
      verdict.accept(failed(hello, fault));
      return;
    }
    var _ =
        answer.whenComplete((found, fault) -> {
          Verdict decided = fault != null ? failed(hello, fault) : found;
          loop.execute(() -> verdict.accept(decided));
        });
  }

  private Verdict failed(Hello hello, Throwable fault) {
    log.error(
        "The admission check for node {} failed, so its connection is refused.",
        labels().ofNode(hello.getNodeId()),
        printable(fault));
    return Verdict.refused(RefusalKind.OTHER_REASON, "the admission check failed");
  }

  private Hello.Builder hello(Lane lane, int toNode) {
    return versions()
        .setClusterName(clusterName)
        .setNodeId(self.nodeId())
        .setDataId(self.dataId())
        .setBoot(self.boot())
        .setHost(self.member().host())
        .setPort(self.member().port())
        .setStart(admission.introduce(toNode))
        .setLane(lane.sent());
  }

  private static @Nullable Member member(Hello hello) {
    try {
      return new Member(hello.getNodeId(), hello.getHost(), hello.getPort());
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }
}
