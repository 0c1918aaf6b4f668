package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.Formats;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.proto.Upgrade;
import io.github.skywalker.proto.UpgradeAnswer;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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

  private final Member self;
  private final Labels labels;
  private final NodeDirectory directory;
  private final PeerAdmission peerAdmission;
  private final RunLoop loop;
  private final Clock clock;
  private final Executor callbacks;

  private final Network network;
  private final OpenCalls openCalls;
  private final PeerDirectory peers;
  private final Collection<ReadOnlyGroup> groups;
  private final IntPredicate isLost;

  /** The call that this node is carrying out; null if there is none. */
  private @Nullable Call present;

  private long calls;

  /** Creates the upgrade of a node, with a view of its open groups. */
  public FormatUpgrade(
      NodeResources resources,
      PeerAdmission peerAdmission,
      Network network,
      OpenCalls openCalls,
      PeerDirectory peers,
      Collection<ReadOnlyGroup> groups,
      IntPredicate isLost) {
    this.self = resources.options().self();
    this.labels = resources.labels();
    this.directory = resources.storage().directory();
    this.peerAdmission = peerAdmission;
    this.loop = resources.loops().background();
    this.clock = resources.clock();
    this.callbacks = resources.loops().callbacks();
    this.network = network;
    this.openCalls = openCalls;
    this.peers = peers;
    this.groups = groups;
    this.isLost = isLost;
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
    if (present != null) {
      present.futures.add(answer);
      return;
    }
    Call call = new Call();
    present = call;
    call.futures.add(answer);
    call.begin(UpgradeStep.ASK);
  }

  /** Receives a question or an answer of another node. Thread: any. */
  public void received(int from, int boot, Envelope message) {
    loop.execute(() -> {
      if (message.hasUpgrade()) {
        answer(from, message.getUpgrade());
      } else if (present != null) {
        present.answered(from, message.getUpgradeAnswer());
      }
    });
  }

  private void answer(int from, Upgrade asked) {
    UpgradeAnswer.Builder answer =
        UpgradeAnswer.newBuilder().setCall(asked.getCall()).setStepValue(asked.getStepValue());
    int format = asked.getFormat();
    if (format > NodeDirectory.NEWEST_FORMAT) {
      answer.setRefusal("this version does not know format " + format);
      send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
      return;
    }
    try {
      switch (asked.getStep()) {
        case ASK ->
            peers.nodesOf(groups).forEach(node -> answer.addNodes(MessageCodec.write(node)));
        case PREPARE -> directory.useFormat(format);
        case FINISH -> finish(format);
        case NO_STEP, UNRECOGNIZED -> answer.setRefusal("this version does not know the step");
      }
    } catch (IOException failed) {
      answer.setRefusal(
          "its data directory cannot be written: " + ExceptionText.rawMessage(failed));
    }
    send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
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

  /** One run of the three steps. Calls that begin meanwhile join it. */
  private final class Call {
    /** Identifies the answers to this call, also after a restart of this node. */
    private final long id = directory.start() + ++calls;

    private final List<CompletableFuture<Formats>> futures = new ArrayList<>();
    private final Map<Integer, Member> nodes = new TreeMap<>();

    private final TreeSet<Integer> pending = new TreeSet<>();
    private UpgradeStep step = UpgradeStep.ASK;
    private long until;
    private boolean ended;

    void begin(UpgradeStep next) {
      step = next;
      until = clock.nanos() + STEP_NANOS;
      if (next == UpgradeStep.ASK) {
        peers.nodesOf(groups).forEach(this::add);
      } else {
        pending.addAll(nodes.keySet());
      }
      ask();
    }

    private void add(Member member) {
      int id = member.nodeId();
      if (id != self.nodeId() && !isLeftOut(id) && nodes.putIfAbsent(id, member) == null) {
        pending.add(id);
      }
    }

    /** A node that is cut off takes all ephemeral ones for lost, and must not finalize alone. */
    private boolean isLeftOut(int node) {
      return isLost.test(node)
          && groups.stream()
              .map(ReadOnlyGroup::membership)
              .filter(members -> members.contains(node))
              .allMatch(members ->
                  members.members().stream().filter(each -> !isLost.test(each.nodeId())).count()
                      >= members.majority());
    }

    /** Asks the nodes that have not answered, until all have or the time is over. */
    private void ask() {
      if (ended) {
        return;
      }
      if (pending.isEmpty()) {
        advance();
        return;
      }
      for (int node : pending) {
        StartRecord start = peerAdmission.startOf(node);
        if (start != null && start.getNewestFormat() < NodeDirectory.NEWEST_FORMAT) {
          end(
              String.format(
                  "node %s runs a version that reads formats up to %s: upgrade that node first",
                  labels.ofNode(node), start.getNewestFormat()));
          return;
        }
        if (start != null) {
          Upgrade.Builder question =
              Upgrade.newBuilder().setCall(id).setStep(step).setFormat(NodeDirectory.NEWEST_FORMAT);
          send(node, Envelope.newBuilder().setUpgrade(question).build());
        }
      }
      if (until - clock.nanos() <= 0) {
        end(
            "no answer from "
                + pending.stream().map(nodes::get).toList()
                + ": start these nodes first");
        return;
      }
      UpgradeStep asked = step;
      loop.at(
          clock.nanos() + RETRY_NANOS,
          () -> {
            if (step == asked) {
              ask();
            }
          });
    }

    void answered(int from, UpgradeAnswer answer) {
      if (ended || answer.getCall() != id || answer.getStep() != step || !pending.remove(from)) {
        return;
      }
      if (!answer.getRefusal().isEmpty()) {
        end("node " + labels.ofNode(from) + " refuses: " + answer.getRefusal());
        return;
      }
      List<Member> named;
      try {
        named = PeerDirectory.read(answer.getNodesList());
      } catch (IllegalArgumentException malformed) {
        end(
            String.format(
                "node %s has sent a malformed member: %s",
                labels.ofNode(from), malformed.getMessage()));
        return;
      }
      named.forEach(this::addNamed);

      if (pending.isEmpty()) {
        advance();
      }
    }

    private void addNamed(Member member) {
      if (member.nodeId() != self.nodeId() && !nodes.containsKey(member.nodeId())) {
        network.know(member);
        add(member);
      }
    }

    private void advance() {
      try {
        switch (step) {
          case ASK -> begin(UpgradeStep.PREPARE);
          case PREPARE -> {
            finish(NodeDirectory.NEWEST_FORMAT);
            begin(UpgradeStep.FINISH);
          }
          case FINISH, NO_STEP, UNRECOGNIZED -> end(null);
        }
      } catch (IOException failed) {
        end("the data directory cannot be written: " + ExceptionText.rawMessage(failed));
      }
    }

    private void end(@Nullable String why) {
      ended = true;
      // A node that has missed the last step learns of it at its next connection.
      String refusal = step == UpgradeStep.FINISH ? null : why;
      present = null;
      List<CompletableFuture<Formats>> all = List.copyOf(futures);
      futures.clear();
      callbacks.execute(() -> {
        for (CompletableFuture<Formats> future : all) {
          if (refusal == null) {
            future.complete(formats());
          } else {
            future.completeExceptionally(
                new NodeException(
                    Status.UNAVAILABLE, "The upgrade cannot be finalized: " + refusal));
          }
        }
      });
    }
  }
}
