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
import io.github.skywalker.proto.PeerStart;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizes the upgrade of a cluster to a newer format. One node asks all others in three steps,
 * and begins a step when all nodes have answered the one before:
 *
 * <ol>
 *   <li>ASK finds all members and followers.
 *   <li>PREPARE makes each node write its directory in the new format. Earlier versions of the
 *       library cannot start on it any more.
 *   <li>FINISH allows the features that only the new format has.
 * </ol>
 *
 * <p>A new cluster takes the same steps by itself, among the nodes that are connected. The others
 * learn the format when they connect. Rule S4.
 *
 * <p>Thread: background loop, unless a method says otherwise.
 */
public final class FormatUpgrade {

  /** The time in which all nodes must answer a step. Otherwise the call fails. */
  static final long STEP_NANOS = 5_000_000_000L;

  /** The pause before nodes that have not answered are asked again. */
  private static final long RETRY_NANOS = 200_000_000;

  /** The pause after the first failure to finalize a new cluster. Each further pause is doubled. */
  private static final long FIRST_PAUSE_NANOS = 5_000_000_000L;

  /**
   * For how long a majority of the founders waits for the others, which may run an earlier version.
   */
  private static final long LATE_FOUNDERS_NANOS = 2_000_000_000L;

  private static final long MAX_PAUSE_NANOS = 3_600_000_000_000L;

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

  /** The call that this node is carrying out; null if there is none. */
  private @Nullable Call present;

  private long calls;
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private long pausedUntil = Long.MIN_VALUE;

  /** Since when a majority of the founders of a new cluster is connected. */
  private long majoritySince = Long.MIN_VALUE;

  /** Creates the upgrade of a node, with a view of its open groups. */
  public FormatUpgrade(
      NodeResources resources,
      PeerAdmission peerAdmission,
      Network network,
      OpenCalls openCalls,
      PeerDirectory peers,
      Collection<ReadOnlyGroup> groups) {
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
  }

  /** Returns the formats that this node uses and can read. Thread: any. */
  public Formats formats() {
    boolean isFounding =
        isFounding(); // First, so that the end of the founding shows the new format.
    int finalized = directory.finalizedFormat();
    int newest = NodeDirectory.NEWEST_FORMAT;
    return new Formats(directory.format(), newest, finalized == newest, finalized, isFounding);
  }

  /** See {@link Formats#isFounding}. Thread: any. */
  boolean isFounding() {
    return directory.awaitsFormat() && isFounder();
  }

  private boolean isFounder() {
    return groups.stream().anyMatch(group -> group.view().founding().contains(self.nodeId()));
  }

  /** Finalizes the upgrade, or joins the finalization that is in progress. Thread: any. */
  public CompletableFuture<Formats> begin() {
    CompletableFuture<Formats> answer = openCalls.begin();
    loop.execute(() -> begin(NodeDirectory.NEWEST_FORMAT, answer));
    return answer;
  }

  private void begin(int format, CompletableFuture<Formats> answer) {
    Call running = present;
    if (running == null) {
      Call call = new Call(format, false);
      present = call;
      call.futures.add(answer);
      call.begin(UpgradeStep.ASK);
    } else if (running.format >= format) {
      running.futures.add(answer);
    } else {
      CompletableFuture<Formats> earlier = new CompletableFuture<>();
      running.futures.add(earlier);
      var unused = earlier.whenCompleteAsync((formats, failed) -> begin(format, answer), loop);
    }
  }

  /** Receives a question or an answer of another node. Thread: any. */
  public void received(int from, int boot, Envelope message) {
    loop.execute(
        () -> {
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
    if (format > NodeDirectory.NEWEST_FORMAT
        || (format < 2 && asked.getStep() != UpgradeStep.ASK)) {
      answer.setRefusal("this version does not know format " + format);
      send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
      return;
    }
    try {
      switch (asked.getStep()) {
        case ASK -> {
          concerned().forEach(member -> answer.addNodes(MessageCodec.write(member)));
          answer.setAllowedFormat(allowedFormat());
        }
        case PREPARE -> {
          directory.useFormat(format);
          answer.setStart(directory.start());
        }
        case FINISH -> {
          Map<Integer, Long> all = new TreeMap<>();
          asked.getStartsList().forEach(each -> all.put(each.getNode(), each.getStart()));
          finish(format, all);
        }
        case NO_STEP, UNRECOGNIZED -> answer.setRefusal("this version does not know the step");
      }
    } catch (IOException failed) {
      answer.setRefusal(
          "its data directory cannot be written: " + ExceptionText.rawMessage(failed));
    }
    send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
  }

  private void finish(int format, Map<Integer, Long> all) throws IOException {
    boolean isNews = directory.finalizedFormat() < format;
    boolean isNewCluster = directory.awaitsFormat();
    directory.finalizeFormat(format);
    peerAdmission.noteStarts(all);
    if (isNewCluster) {
      log.info("This new node uses format {}, as its cluster does.", format);
    } else if (isNews) {
      log.info("The upgrade to format {} is finalized.", format);
    }
  }

  private void send(int node, Envelope message) {
    network.send(node, Network.Lane.PROMPT, message);
  }

  /* A new cluster. */

  /**
   * Finalizes a new cluster without a call of the user, in the newest format that all connected
   * nodes allow. Each founder that is connected to a majority of the founders tries it. Rule S4.
   */
  public void finalizeIfNew() {
    if (!isFounding() || !limitFormat(allowedFormat())) {
      return;
    }
    long now = clock.nanos();
    if (!hasMajority(this::isConnected)) {
      majoritySince = Long.MIN_VALUE;
      return;
    }
    majoritySince = majoritySince == Long.MIN_VALUE ? now : majoritySince;
    boolean waits =
        now - majoritySince < LATE_FOUNDERS_NANOS
            && !members().stream().allMatch(this::isConnected);
    boolean pauses = pausedUntil != Long.MIN_VALUE && pausedUntil - now > 0;
    if (present != null || waits || pauses || !directory.awaitsFormat()) {
      return;
    }
    pausedUntil = now + STEP_NANOS + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    Call call = new Call(directory.creatorsFormat(), true);
    present = call;
    call.begin(UpgradeStep.ASK);
  }

  /**
   * A node may found a group, and also host groups of an older cluster. Their members count too.
   */
  private Set<Integer> members() {
    return groups.stream()
        .flatMap(group -> group.membership().members().stream())
        .map(Member::nodeId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the newest format that this node and the connected ones allow a new cluster. */
  private int allowedFormat() {
    Set<Integer> members = members();
    int allowed = isFounder() ? directory.creatorsFormat() : NodeDirectory.NEWEST_FORMAT;
    for (Member member : concerned()) {
      StartRecord start = peerAdmission.startOf(member.nodeId());
      if (start != null) {
        allowed =
            Math.min(
                allowed,
                members.contains(member.nodeId())
                    ? Math.max(start.getMadeForFormat(), start.getFormat())
                    : start.getNewestFormat());
      }
    }
    return allowed;
  }

  /** Stores a limit, also for the time when its older node is down. Returns false if that fails. */
  private boolean limitFormat(int allowed) {
    if (allowed < directory.creatorsFormat()) {
      pausedUntil = Long.MIN_VALUE;
    }
    try {
      directory.limitMadeFor(allowed);
      return true;
    } catch (IOException failed) {
      log.warn("The data directory cannot be written: {}", ExceptionText.rawMessage(failed));
      return false;
    }
  }

  /**
   * Returns the members, the followers and the connected witnesses. A witness follows no group
   * before the upgrade is finalized (Rule W5).
   */
  private Set<Member> concerned() {
    Set<Member> nodes = peers.nodesOf(groups);
    for (Member peer : peers.connectedNodes()) {
      StartRecord start = peerAdmission.startOf(peer.nodeId());
      if (start != null && start.getWitness()) {
        nodes.add(peer);
      }
    }
    return nodes;
  }

  private boolean isConnected(int node) {
    return node == self.nodeId() || peerAdmission.startOf(node) != null;
  }

  /** Whether some nodes are a majority in each open group. They are none of unknown members. */
  private boolean hasMajority(IntPredicate counts) {
    return groups.stream()
        .map(ReadOnlyGroup::membership)
        .allMatch(
            members ->
                members.members().stream().mapToInt(Member::nodeId).filter(counts).count()
                    >= members.majority());
  }

  /** One run of the three steps. Calls that begin meanwhile join it. */
  private final class Call {
    /** Identifies the answers to this call, also after a restart of this node. */
    private final long id = directory.start() + ++calls;

    private final int format;

    /** Whether the call founds a cluster. It then leaves out the nodes that are not connected. */
    private final boolean founds;

    private final List<CompletableFuture<Formats>> futures = new ArrayList<>();
    private final Map<Integer, Member> nodes = new TreeMap<>();
    private final Map<Integer, Long> prepared = new TreeMap<>();
    private final TreeSet<Integer> pending = new TreeSet<>();
    private UpgradeStep step = UpgradeStep.ASK;
    private long until;
    private boolean ended;

    Call(int format, boolean founds) {
      this.format = format;
      this.founds = founds;
    }

    void begin(UpgradeStep next) {
      step = next;
      until = clock.nanos() + STEP_NANOS;
      if (next == UpgradeStep.ASK) {
        concerned().forEach(this::add);
      } else {
        pending.addAll(nodes.keySet());
      }
      ask();
    }

    private void add(Member member) {
      if (member.nodeId() != self.nodeId() && nodes.putIfAbsent(member.nodeId(), member) == null) {
        pending.add(member.nodeId());
      }
    }

    /** Asks the nodes that have not answered, until all have or the time is over. */
    private void ask() {
      if (ended || endsAtLimit(format)) {
        return;
      }
      long now = clock.nanos(); // Before a founding renews its time.
      if (founds && futures.isEmpty()) {
        leaveOutAbsent();
        if (step != UpgradeStep.FINISH && !pending.isEmpty() && missesConnectedNode()) {
          begin(UpgradeStep.ASK); // That node can take the place of one that has left since.
          return;
        }
      }
      if (pending.isEmpty()) {
        advance();
        return;
      }
      for (int node : pending) {
        StartRecord start = peerAdmission.startOf(node);
        if (start != null && start.getNewestFormat() < format) {
          end(
              String.format(
                  "node %s runs a version that reads formats up to %s: upgrade that node first",
                  labels.ofNode(node), start.getNewestFormat()));
          return;
        }
        if (start != null) {
          send(node, Envelope.newBuilder().setUpgrade(question()).build());
        }
      }
      if (until - now <= 0) {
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

    /** Ends a call that founds a cluster, if its format is newer than a limit or a stored one. */
    private boolean endsAtLimit(int allowed) {
      boolean ends = founds && (!limitFormat(allowed) || directory.creatorsFormat() < format);
      if (ends) {
        end("a node runs an earlier version");
      }
      return ends;
    }

    /**
     * Waits for the nodes that a majority needs without a time limit, and for other connected ones
     * for the time of a step.
     */
    private void leaveOutAbsent() {
      if (step != UpgradeStep.FINISH && until - clock.nanos() <= 0) {
        until = clock.nanos() + STEP_NANOS;
        if (canDoWithout(pending)) {
          // A node that is left out learns the format only when it connects.
          pending.forEach(network::disconnect);
        }
      }
      List<Integer> absent = pending.stream().filter(node -> !isConnected(node)).toList();
      if (canDoWithout(absent)) {
        absent.forEach(pending::remove);
        absent.forEach(nodes::remove);
      }
    }

    private boolean canDoWithout(Collection<Integer> others) {
      return !directory.awaitsFormat()
          || hasMajority(
              node -> node == self.nodeId() || (nodes.containsKey(node) && !others.contains(node)));
    }

    private Upgrade question() {
      Upgrade.Builder question = Upgrade.newBuilder().setCall(id).setStep(step).setFormat(format);
      if (step == UpgradeStep.FINISH) {
        prepared.forEach(
            (node, start) ->
                question.addStarts(PeerStart.newBuilder().setNode(node).setStart(start)));
      }
      return question.build();
    }

    void answered(int from, UpgradeAnswer answer) {
      if (ended || answer.getCall() != id || answer.getStep() != step || !pending.remove(from)) {
        return;
      }
      if (!answer.getRefusal().isEmpty()) {
        end("node " + labels.ofNode(from) + " refuses: " + answer.getRefusal());
        return;
      }
      if (answer.getAllowedFormat() > 0 && endsAtLimit(answer.getAllowedFormat())) {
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
      if (step == UpgradeStep.PREPARE) {
        prepared.put(from, answer.getStart());
      }
      named.forEach(this::addNamed);
      if (founds && futures.isEmpty()) {
        leaveOutAbsent();
      }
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

    /** Whether a node that was left out has connected since. It may run an earlier version. */
    private boolean missesConnectedNode() {
      return concerned().stream()
          .map(Member::nodeId)
          .anyMatch(node -> node != self.nodeId() && isConnected(node) && !nodes.containsKey(node));
    }

    private void advance() {
      if (step != UpgradeStep.FINISH && endsAtLimit(allowedFormat())) {
        return;
      }

      if (founds && step == UpgradeStep.PREPARE && missesConnectedNode()) {
        begin(UpgradeStep.ASK);
        return;
      }
      try {
        switch (step) {
          case ASK -> begin(UpgradeStep.PREPARE);
          case PREPARE -> {
            directory.useFormat(format);
            prepared.put(self.nodeId(), directory.start());
            finish(format, prepared);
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
      if (founds && refusal != null) {
        log.warn("The new cluster has not chosen its format yet: {}", refusal);
      }

      List<CompletableFuture<Formats>> all = List.copyOf(futures);
      futures.clear();
      callbacks.execute(
          () -> {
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
