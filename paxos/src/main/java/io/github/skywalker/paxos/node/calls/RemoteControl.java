package io.github.skywalker.paxos.node.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.controllers.health.NodeReporter;
import io.github.skywalker.paxos.controllers.health.ReplicaCheck;
import io.github.skywalker.paxos.controllers.health.ReportCodec;
import io.github.skywalker.paxos.controllers.masters.MasterBalancer;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.node.peers.PeerAdmission;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CheckStop;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.RunOperation;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The control of a node. It passes the calls of an operator to this node or to others, and carries
 * out the requests of other nodes. Reports and requests run on the loop of its {@link CallClock},
 * so an operator gets answers even if a callback or the disk blocks.
 *
 * <p>Thread: any.
 */
public final class RemoteControl implements ClusterControl, CallClock.Owner {

  /** The most requests of other nodes that may wait. Further ones are dropped. */
  private static final int MAX_WAITING = 100;

  /** The most nodes that are asked for the master of a group. */
  private static final int MAX_HOPS = 3;

  /** The time in which a member must lead after a move. A failed election takes about one lease. */
  private static final int TAKE_OVER_LEASES = 4;

  private static final long TAKE_OVER_CHECK_NANOS = 20_000_000;

  private final Node node;
  private final LocalControl local;
  private final int self;
  private final NodeReporter reporter;
  private final ReplicaCheck replicas;
  private final Supplier<SortedSet<Member>> known;
  private final Grants grants;
  private final PeerAdmission admission;
  private final Clock nodeClock;
  private final Duration lease;
  private final MasterBalancer balancer;
  private final ControlChannel channel;
  private final ImportRelay imports;
  private final CallClock clock;
  private final RunLoop loop;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * Creates the control of a node.
   *
   * @param local carries out the orders for this node
   * @param known returns the members and followers of all groups that are open on this node
   */
  public RemoteControl(
      Node node,
      LocalControl local,
      NodeReporter reporter,
      ReplicaCheck replicas,
      Supplier<SortedSet<Member>> known,
      NodePeers peers,
      MasterBalancer balancer,
      NodeResources resources) {
    this.node = node;
    this.local = local;
    this.self = node.self().nodeId();
    this.reporter = reporter;
    this.replicas = replicas;
    this.known = known;
    this.grants = peers.grants;
    this.admission = peers.admission;
    this.nodeClock = resources.clock();
    this.lease = resources.options().lease();
    this.balancer = balancer;
    this.clock = new CallClock(resources.world(), resources.loops().threadPrefix() + "control");
    this.loop = clock.loop();
    this.channel = new ControlChannel(peers, clock, resources.storage().boot());
    this.imports = new ImportRelay(self, local.imports, channel, peers.calls);
  }

  @Override
  public CallClock callClock() {
    return clock;
  }

  /* Calls that this node carries out. */

  @Override
  public Catalog catalog() {
    Catalog catalog = local.catalog();
    if (catalog == null) {
      throw new NodeException(
          Status.INVALID_NODE,
          "This node is not part of a managed cluster: its options lack NodeOptions.managed");
    }
    return catalog;
  }

  @Override
  public LocalReplica replica(int group) {
    return local.replica(group);
  }

  @Override
  public CompletableFuture<String> backupStamp() {
    return local.backupStamp();
  }

  @Override
  public Map<String, String> attributes(int nodeId) {
    return admission.attributesOf(nodeId);
  }

  @Override
  public NodeControl on(int nodeId) {
    return nodeId == 0 || nodeId == self ? local : new PeerControl(channel, nodeId);
  }

  @Override
  public CompletableFuture<ControlResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes, boolean force) {
    return local.changeMembership(group, expectedVersion, changes, force);
  }

  @Override
  public CompletableFuture<SortedMap<Integer, ControlResult>> changeEverywhere(
      MembershipChange change) {
    return local.changeEverywhere(change, this);
  }

  @Override
  public CompletableFuture<String> foundCluster() {
    return local.foundCluster();
  }

  @Override
  public CompletableFuture<Void> createGroup(GroupOptions options) {
    return local.createGroup(options);
  }

  @Override
  public CompletableFuture<byte[]> readCheckpoint(
      int group, long instance, int file, long offset, int length) {
    return local.readCheckpoint(group, instance, file, offset, length);
  }

  @Override
  public CompletableFuture<byte[]> importStep(byte[] step) {
    return imports.run(step);
  }

  @Override
  public CompletableFuture<Formats> finalizeUpgrade() {
    return local.finalizeUpgrade();
  }

  @Override
  public CompletableFuture<ControlResult> resetTime(int group) {
    return local.resetTime(group);
  }

  @Override
  public List<MachineVersion> versions(int group) {
    return local.versions(group);
  }

  @Override
  public CompletableFuture<ControlResult> raiseVersions(int group) {
    int host = local.hostOf(group);
    return host == self
        ? local.raiseVersions(group)
        : new PeerControl(channel, host).raiseVersions(group);
  }

  @Override
  public CompletableFuture<FailedCommand> failedCommand(int group) {
    return local.failedCommand(group);
  }

  @Override
  public CompletableFuture<ControlResult> skipCommand(
      int group, long instance, int command, Set<Integer> down) {
    return local.skipCommand(group, instance, command, down);
  }

  @Override
  public CompletableFuture<Optional<Dispute>> dispute(int group) {
    return local.dispute(group);
  }

  @Override
  public CompletableFuture<ControlResult> resolveDispute(int group, int nodeId) {
    return local.resolveDispute(group, nodeId);
  }

  /* Requests of this node. */

  @Override
  public SortedSet<Member> nodes() {
    SortedSet<Member> nodes = known.get();
    Catalog catalog = local.catalog();
    if (catalog != null) {
      for (Layout.Host host : catalog.overview().nodes()) {
        nodes.removeIf(member -> member.nodeId() == host.member().nodeId());
        // A node may be stopped for good when it is drained.
        if (host.isUp() || host.state() == Layout.State.ACTIVE || host.replicas() > 0) {
          nodes.add(host.member());
        }
      }
    }
    nodes.add(node.self());
    return nodes;
  }

  @Override
  public boolean isWitness(int nodeId) {
    return grants.isWitness(nodeId);
  }

  @Override
  public boolean hears(int nodeId) {
    return nodeId == self || grants.hears(nodeId, nodeClock.nanos());
  }

  @Override
  public CompletableFuture<NodeReport> report(int nodeId, GroupSelection shown) {
    if (nodeId == self) {
      return CompletableFuture.supplyAsync(() -> reporter.report(shown), loop);
    }
    ControlRequest.Builder request =
        ControlRequest.newBuilder().setStatus(ReportCodec.write(shown));
    return channel
        .ask(nodeId, request, ControlChannel.ANSWER_SECONDS)
        .thenApply(
            answer -> {
              if (!answer.hasNode()) {
                throw new NodeException(Status.UNAVAILABLE, ControlCodec.read(answer).detail());
              }
              try {
                return ReportCodec.read(answer.getNode());
              } catch (IllegalArgumentException malformed) {
                throw new NodeException(
                    Status.UNAVAILABLE,
                    String.format(
                        "node %s has sent a malformed report: %s",
                        channel.labels.ofNode(nodeId), malformed.getMessage()));
              }
            });
  }

  @Override
  public CompletableFuture<StopCheck> checkStop(int nodeId) {
    if (nodeId == self) {
      return replicas.checkStop(loop, lease);
    }
    ControlRequest.Builder request =
        ControlRequest.newBuilder().setCheckStop(CheckStop.getDefaultInstance());
    return channel
        .ask(nodeId, request, ControlChannel.ANSWER_SECONDS)
        .thenApply(
            answer -> {
              if (!ControlCodec.read(answer).isOk()) {
                throw new NodeException(Status.UNAVAILABLE, ControlCodec.read(answer).detail());
              }
              return new StopCheck(
                  answer.getObstaclesList().stream()
                      .map(each -> NodeLabels.named(ReportCodec.read(each), channel.labels))
                      .toList());
            });
  }

  @Override
  public SortedMap<Integer, SortedSet<Integer>> otherGroups() {
    return replicas.otherGroups();
  }

  @Override
  public CompletableFuture<ControlResult> moveMaster(int group, int nodeId) {
    long deadline = nodeClock.nanos() + TAKE_OVER_LEASES * lease.toNanos();
    return transferAt(node.groups().contains(group) ? self : nodeId, group, nodeId, MAX_HOPS)
        .thenCompose(
            told ->
                !told.result.isOk()
                    ? completedFuture(told.result)
                    : told.by == nodeId
                        ? completedFuture(withDetail(told.result, "the member leads already"))
                        : awaitLead(group, nodeId, deadline));
  }

  /**
   * Waits until a member that was told to take over leads. It confirms a move to itself then. If it
   * was too slow, and another member has won, it names that one, which is asked to hand over.
   */
  private CompletableFuture<ControlResult> awaitLead(int group, int to, long deadline) {
    return on(to)
        .moveMaster(group, to)
        .thenComposeAsync(
            own -> {
              if (own.isOk()) {
                return completedFuture(withDetail(own, ""));
              } else if (nodeClock.nanos() - deadline >= 0) {
                return completedFuture(
                    ControlResult.of(
                        Status.TIMEOUT,
                        String.format(
                            "node %s was told to take over, and does not lead yet: %s",
                            channel.labels.ofNode(to), own.detail())));
              }
              int other = own.master().map(Member::nodeId).orElse(to);
              return (other == to ? completedFuture(own) : on(other).moveMaster(group, to))
                  .thenCompose(asked -> pause())
                  .thenCompose(nothing -> awaitLead(group, to, deadline));
            },
            loop);
  }

  private static ControlResult withDetail(ControlResult result, String detail) {
    return new ControlResult(result.status(), detail, result.membershipVersion(), result.master());
  }

  /** The answer of a node that was asked to hand a group over. */
  private record Told(int by, ControlResult result) {}

  private CompletableFuture<Void> pause() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    loop.at(nodeClock.nanos() + TAKE_OVER_CHECK_NANOS, () -> over.complete(null));
    return over;
  }

  /**
   * Asks a node to hand a group over. If that node is not master, asks the master named in its
   * answer.
   */
  private CompletableFuture<Told> transferAt(int at, int group, int to, int hops) {
    return on(at)
        .moveMaster(group, to)
        .thenComposeAsync(
            result -> {
              int master = result.master().map(Member::nodeId).orElse(at);
              return result.status() == Status.NOT_MASTER && master != at && hops > 1
                  ? transferAt(master, group, to, hops - 1)
                  : completedFuture(new Told(at, result));
            },
            loop);
  }

  @Override
  public CompletableFuture<ControlResult> shareMasters() {
    balancer.balanceNow();
    List<CompletableFuture<ControlResult>> answers = new ArrayList<>();
    for (Member other : nodes()) {
      if (other.nodeId() != self && channel.whyNotAsked(other.nodeId()).isEmpty()) {
        answers.add(new PeerControl(channel, other.nodeId()).balance());
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(
            done -> {
              List<String> details =
                  answers.stream()
                      .map(CompletableFuture::join)
                      .filter(result -> !result.isOk())
                      .map(ControlResult::detail)
                      .toList();
              return ControlResult.of(
                  details.isEmpty() ? Status.OK : Status.UNAVAILABLE, String.join("; ", details));
            },
            loop);
  }

  /* Messages of other nodes. */

  /** Receives a request or an answer of another node. */
  public void received(int from, Envelope message) {
    if (message.hasControlAnswer()) {
      channel.received(from, message.getControlAnswer());
    } else if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
    } else {
      loop.execute(
          () -> {
            waiting.decrementAndGet();
            ControlRequest request = message.getControlRequest();
            var unused =
                completedFuture(request)
                    .thenCompose(this::carryOut)
                    .exceptionally(failure -> refusal(Request.reason(failure)))
                    .thenAccept(answer -> channel.answer(from, answer.setId(request.getId())));
          });
    }
  }

  private CompletableFuture<ControlAnswer.Builder> carryOut(ControlRequest request) {
    ControlAnswer.Builder done = ControlCodec.write(ControlResult.of(Status.OK, ""));
    return switch (request.getRequestCase()) {
      case STATUS ->
          completedFuture(
              done.setNode(
                  ReportCodec.write(reporter.report(ReportCodec.read(request.getStatus())))));
      case TRANSFER ->
          local
              .moveMaster(request.getTransfer().getGroup(), request.getTransfer().getToNode())
              .thenApply(ControlCodec::write);
      case CHECKPOINT ->
          local.checkpoint(request.getCheckpoint().getGroup()).thenApply(done::setInstance);
      case BALANCE -> {
        balancer.balanceNow();
        yield completedFuture(done);
      }
      case CHECK_STOP ->
          replicas
              .checkStop(loop, lease)
              .thenApply(
                  check ->
                      done.addAllObstacles(
                          check.obstacles().stream().map(ReportCodec::write).toList()));
      case RUN -> run(request.getRun(), done);
      case IMPORT_STEP ->
          local.imports.carryOut(request.getImportStep()).thenApply(done::setImported);
      case REQUEST_NOT_SET -> completedFuture(earlierVersion());
    };
  }

  private CompletableFuture<ControlAnswer.Builder> run(
      RunOperation request, ControlAnswer.Builder answer) {
    if (Operations.find(request.getName()).isEmpty()) {
      return completedFuture(earlierVersion());
    }
    return local
        .run(request.getName(), request.getArgumentsList())
        .thenApply(
            rows -> {
              rows.forEach(row -> answer.addRows(ControlCodec.write(row)));
              return answer.build().getSerializedSize() <= local.maxAnswerBytes()
                  ? answer
                  : refusal(
                      "the result of node "
                          + channel.labels.ofNode(self)
                          + " is too large for a message. Use the admin port of that node");
            })
        .exceptionally(
            failure ->
                Operations.named(request.getName()).mayNotApply()
                    ? ControlCodec.write(ControlResult.ofFailure(failure))
                    : refusal(Request.reason(failure)));
  }

  private ControlAnswer.Builder earlierVersion() {
    return refusal(
        "node "
            + channel.labels.ofNode(self)
            + " runs an earlier version, which does not know the request");
  }

  private static ControlAnswer.Builder refusal(String reason) {
    return ControlCodec.write(ControlResult.of(Status.UNAVAILABLE, reason));
  }
}
