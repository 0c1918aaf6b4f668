package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.Formats;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.proto.Upgrade;
import io.github.skywalker.proto.UpgradeAnswer;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizes the upgrade of a cluster to a newer format. One node asks all others in three steps,
 * and begins a step when all nodes have answered the one before:
 *
 * <ol>
 *   <li>ASK finds all members and followers. It leaves out a minority whose disks are gone, because
 *       a dispute prevents their replacement until the finalization.
 *   <li>PREPARE makes each node write its directory in the new format. Earlier versions of the
 *       library cannot start on it any more.
 *   <li>FINISH allows the features that only the new format has.
 * </ol>
 *
 * <p>Thread: background loop, unless a method says otherwise.
 */
public final class FormatUpgrade {

  /** The time in which all nodes must answer a step. Otherwise the call fails. */
  static final long STEP_NANOS = 5_000_000_000L;

  /** The pause before nodes that have not answered are asked again. */
  private static final long RETRY_NANOS = 200_000_000;

  private static final Logger log = LoggerFactory.getLogger(FormatUpgrade.class);

  private final NodeResources resources;
  private final NodeDirectory directory;
  private final PeerAdmission peerAdmission;
  private final RunLoop loop;

  private final Network network;
  private final OpenCalls openCalls;
  private final PeerDirectory peers;
  private final Collection<ReadOnlyGroup> groups;
  private final IntPredicate isLost;
  private final Inquiries<UpgradeAnswer> inquiries;

  /** The calls that wait for the present run of the steps. */
  private final List<CompletableFuture<Formats>> callers = new ArrayList<>();

  /** The other nodes that this run has found. */
  private final Map<Integer, Member> nodes = new TreeMap<>();

  public FormatUpgrade(
      NodeResources resources,
      PeerAdmission peerAdmission,
      Network network,
      OpenCalls openCalls,
      PeerDirectory peers,
      Collection<ReadOnlyGroup> groups,
      IntPredicate isLost) {
    this.resources = resources;
    this.directory = resources.storage().directory();
    this.peerAdmission = peerAdmission;
    this.loop = resources.loops().background();
    this.network = network;
    this.openCalls = openCalls;
    this.peers = peers;
    this.groups = groups;
    this.isLost = isLost;
    this.inquiries = new Inquiries<>(loop, resources.clock(), resources.storage().boot());
  }

  /** Returns the formats that this node uses and can read. Thread: any. */
  public Formats formats() {
    int finalized = directory.finalizedFormat();
    int newest = NodeDirectory.NEWEST_FORMAT;
    return new Formats(directory.format(), newest, finalized == newest, finalized);
  }

  /** Finalizes the upgrade, or joins the finalization that is in progress. Thread: any. */
  public CompletableFuture<Formats> begin() {
    CompletableFuture<Formats> answer = openCalls.begin();
    loop.execute(() -> begin(answer));
    return answer;
  }

  private void begin(CompletableFuture<Formats> answer) {
    callers.add(answer);
    if (callers.size() == 1) {
      nodes.clear();
      peers.nodesOf(groups).forEach(this::add);
      ask(UpgradeStep.ASK);
    }
  }

  /** Receives a question or an answer of another node. Thread: any. */
  public void received(int from, int boot, Envelope message) {
    loop.execute(() -> {
      if (message.hasUpgrade()) {
        answer(from, message.getUpgrade());
      } else {
        inquiries.received(from, message.getUpgradeAnswer().getCall(), message.getUpgradeAnswer());
      }
    });
  }

  private void answer(int from, Upgrade asked) {
    UpgradeAnswer.Builder answer =
        UpgradeAnswer.newBuilder().setCall(asked.getCall()).setStepValue(asked.getStepValue());
    try {
      carryOut(asked, answer);
    } catch (IOException failed) {
      answer.setRefusal(
          "its data directory cannot be written: " + ExceptionText.rawMessage(failed));
    }
    send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
  }

  private void carryOut(Upgrade asked, UpgradeAnswer.Builder answer) throws IOException {
    int format = asked.getFormat();
    if (format > NodeDirectory.NEWEST_FORMAT) {
      answer.setRefusal("this version does not know format " + format);
      return;
    }
    switch (asked.getStep()) {
      case ASK -> peers.nodesOf(groups).forEach(node -> answer.addNodes(MessageCodec.write(node)));
      case PREPARE -> directory.useFormat(format);
      case FINISH -> finish(format);
      case NO_STEP, UNRECOGNIZED -> answer.setRefusal("this version does not know the step");
    }
  }

  private void finish(int format) throws IOException {
    if (directory.confirmedFormat() < format) {
      directory.finalizeFormat(format);
      log.info("The upgrade to format {} is finalized.", format);
    }
  }

  private void send(int node, Envelope message) {
    network.send(node, Network.Lane.PROMPT, message);
  }

  private void add(Member member) {
    if (member.nodeId() != resources.nodeId() && !isLeftOut(member.nodeId())) {
      nodes.putIfAbsent(member.nodeId(), member);
    }
  }

  /** A node that is cut off takes all ephemeral ones for lost, and must not finalize alone. */
  private boolean isLeftOut(int node) {
    return isLost.test(node)
        && groups.stream()
            .map(peers::newest)
            .filter(members -> members.contains(node))
            .allMatch(members ->
                members.members().stream().filter(each -> !isLost.test(each.nodeId())).count()
                    >= members.majority());
  }

  /** Asks all nodes, until all have answered, one is too old, or the time is over. */
  private void ask(UpgradeStep step) {
    Upgrade.Builder question =
        Upgrade.newBuilder().setStep(step).setFormat(NodeDirectory.NEWEST_FORMAT);
    inquiries.ask(
        () -> tooOldNode() == null ? nodes.keySet() : Set.of(),
        (node, id) -> {
          if (peerAdmission.startOf(node) != null) {
            send(node, Envelope.newBuilder().setUpgrade(question.setCall(id)).build());
          }
        },
        Inquiries.Timing.repeated(STEP_NANOS, RETRY_NANOS),
        result -> answered(step, result.answers()));
  }

  /** Describes a node that does not know the newest format; null if there is none. */
  private @Nullable String tooOldNode() {
    for (int node : nodes.keySet()) {
      StartRecord start = peerAdmission.startOf(node);
      if (start != null && start.getNewestFormat() < NodeDirectory.NEWEST_FORMAT) {
        return String.format(
            "node %s runs a version that reads formats up to %s: upgrade that node first",
            resources.labels().ofNode(node), start.getNewestFormat());
      }
    }
    return null;
  }

  private void answered(UpgradeStep step, Map<Integer, UpgradeAnswer> answers) {
    if (step == UpgradeStep.FINISH) {
      end(null); // A node that has missed the last step learns of it at its next connection.
      return;
    }
    String obstacle = obstacleIn(answers);
    if (obstacle != null) {
      end(obstacle);
    } else if (step == UpgradeStep.ASK) {
      ask(addNamed(answers.values()) ? UpgradeStep.ASK : UpgradeStep.PREPARE);
    } else {
      try {
        finish(NodeDirectory.NEWEST_FORMAT);
        ask(UpgradeStep.FINISH);
      } catch (IOException failed) {
        end("the data directory cannot be written: " + ExceptionText.rawMessage(failed));
      }
    }
  }

  /** Returns why the answers do not allow the next step; null if they do. */
  private @Nullable String obstacleIn(Map<Integer, UpgradeAnswer> answers) {
    for (Map.Entry<Integer, UpgradeAnswer> each : answers.entrySet()) {
      String node = "node " + resources.labels().ofNode(each.getKey());
      if (!each.getValue().getRefusal().isEmpty()) {
        return node + " refuses: " + each.getValue().getRefusal();
      }
      try {
        var _ = Members.read(each.getValue().getNodesList());
      } catch (IllegalArgumentException malformed) {
        return node + " has sent a malformed member: " + malformed.getMessage();
      }
    }
    List<Member> silent =
        nodes.values().stream().filter(each -> !answers.containsKey(each.nodeId())).toList();
    String tooOld = tooOldNode();
    return tooOld != null || silent.isEmpty()
        ? tooOld
        : "no answer from " + silent + ": start these nodes first";
  }

  /** Adds the nodes in some answers. Returns whether any must be asked, too. */
  private boolean addNamed(Collection<UpgradeAnswer> answers) {
    int before = nodes.size();
    for (UpgradeAnswer answer : answers) {
      for (Member member : Members.read(answer.getNodesList())) {
        if (member.nodeId() != resources.nodeId() && !nodes.containsKey(member.nodeId())) {
          network.know(member);
          add(member);
        }
      }
    }
    return nodes.size() > before;
  }

  private void end(@Nullable String why) {
    NodeException refusal =
        why == null
            ? null
            : new NodeException(Status.UNAVAILABLE, "The upgrade cannot be finalized: " + why);
    List<CompletableFuture<Formats>> all = List.copyOf(callers);
    callers.clear();
    resources
        .loops()
        .callbacks()
        .execute(() -> all.forEach(each -> Completions.complete(each, formats(), refusal)));
  }
}
