package io.github.skywalker.paxos.node.calls;

import static io.github.skywalker.paxos.node.calls.LocalControl.failed;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.BackupGuard;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.RequestListener;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.paxos.controllers.health.NodeReporter;
import io.github.skywalker.paxos.controllers.health.ReplicaCheck;
import io.github.skywalker.paxos.controllers.health.ReportCodec;
import io.github.skywalker.paxos.controllers.masters.MasterBalancer;
import io.github.skywalker.paxos.controllers.time.TimeReset;
import io.github.skywalker.paxos.controllers.versions.VersionRaiser;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.managed.ManagedNode;
import io.github.skywalker.paxos.node.GroupRegistry;
import io.github.skywalker.paxos.node.NodeGroups;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CheckStop;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.RunOperation;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

  private static final String NO_STATE = "a witness has no state of the group. Use a full member";

  private final Node node;
  private final LocalControl local;
  private final int self;
  private final NodeResources resources;
  private final NodeOptions options;
  private final NodePeers peers;
  private final GroupRegistry groups;
  private final @Nullable ManagedNode managed;
  private final TimeReset timeReset;
  private final LogPieces logs;
  private final NodeReporter reporter;
  private final ReplicaCheck replicas;
  private final MasterBalancer balancer;
  private final ControlChannel channel;
  private final ImportRelay imports;
  private final CallClock clock;
  private final RunLoop loop;
  private final AtomicInteger waiting = new AtomicInteger();

  public RemoteControl(
      Node node,
      LocalControl local,
      NodeResources resources,
      NodePeers peers,
      NodeGroups groups,
      @Nullable ManagedNode managed) {
    this.node = node;
    this.local = local;
    this.self = node.self().nodeId();
    this.resources = resources;
    this.reporter =
        new NodeReporter(peers.facts, groups.monitors.statistics, groups.registry::isClosed);
    this.options = resources.options();
    this.peers = peers;
    this.groups = groups.registry;
    this.managed = managed;
    this.timeReset = new TimeReset(self, peers.clocks, resources.clock(), resources.labels());
    this.logs = new LogPieces(resources.loops(), options.maxFrameBytes() / 2);
    this.replicas = groups.monitors.replicas;
    this.balancer = groups.balancer;
    this.clock = new CallClock(resources.world(), resources.loops().threadPrefix() + "control");
    this.loop = clock.loop();
    this.channel = new ControlChannel(peers, clock, resources.storage().boot());
    this.imports = new ImportRelay(self, local.imports, channel, peers.calls);
  }

  @Override
  public Runnable listen(RequestListener listener) {
    return local.meter.listen(listener);
  }

  @Override
  public CallClock callClock() {
    return clock;
  }

  /* Calls that this node carries out. */

  @Override
  public Catalog catalog() {
    if (managed == null) {
      throw new NodeException(
          Status.INVALID_NODE,
          "This node is not part of a managed cluster: its options lack NodeOptions.managed");
    }
    return managed.catalog;
  }

  @Override
  public LocalReplica replica(int group) {
    return new ReplicaCalls(group, groups, peers, managed);
  }

  @Override
  public CompletableFuture<String> backupStamp() {
    if (options.witness()) {
      return new Request(Operations.named("check-backup"), List.of(), 0)
          .runThrough(node)
          .thenApply(report -> report.rows().get(0).text("stamp"));
    }
    // A guard that throws refuses the backup too.
    return CompletableFuture.completedFuture(options.backupGuard()).thenCompose(BackupGuard::stamp);
  }

  @Override
  public Map<String, String> attributes(int nodeId) {
    return peers.admission.attributesOf(nodeId);
  }

  @Override
  public NodeControl on(int nodeId) {
    return nodeId == 0 || nodeId == self ? local : new PeerControl(channel, nodeId);
  }

  @Override
  public CompletableFuture<ControlResult> changeMembership(
      int group, long expectedVersion, List<MembershipChange> changes, boolean force) {
    return local.inGroup(
        group,
        found ->
            found
                .membershipChanges()
                .changeMembership(expectedVersion, changes, force)
                .thenApply(BulkMembershipChange::result));
  }

  @Override
  public CompletableFuture<SortedMap<Integer, ControlResult>> changeEverywhere(
      MembershipChange change) {
    OtherGroups others = new OtherGroups(this, resources.loops().callbacks(), local::isManaged);
    return local.inGroups(
        group -> !local.isManaged(group.id()),
        all ->
            local
                .bulkChange
                .change(all, change)
                .thenCompose(own -> others.addResults(own, change)));
  }

  @Override
  public CompletableFuture<String> foundCluster() {
    return peers
        .foundStaticGroups()
        .thenCompose(founded ->
            managed == null
                ? completedFuture(options.clusterName())
                : managed.catalog.foundCluster());
  }

  @Override
  public CompletableFuture<Void> createGroup(GroupOptions group) {
    try {
      options.checkFits(group);
    } catch (IllegalArgumentException unfit) {
      MachineLife.discard(group.id(), group.machines(), Labels.NONE);
      throw unfit;
    }
    if (local.isManaged(group.id())) {
      return refuseCreation(
          group,
          String.format(
              "the id %s belongs to the managed groups; create those with control().catalog()",
              group.id()));
    }
    return groups.isClosed() ? refuseCreation(group, "the node was closed") : groups.create(group);
  }

  private CompletableFuture<Void> refuseCreation(GroupOptions group, String reason) {
    MachineLife.discard(group.id(), group.machines(), Labels.NONE);
    return failed(reason);
  }

  @Override
  public CompletableFuture<byte[]> readCheckpoint(
      int group, long instance, int file, long offset, int length) {
    Group found = groups.getUnlessClosed(group);
    if (found == null) {
      return failed(groups.notOpen(group));
    } else if (file == ClusterControl.LOG_FILE) {
      return logs.read(found, instance, offset, length);
    }
    GroupCheckpointing kept = found.checkpointing();
    return kept == null
        ? failed("the node keeps its data in memory only")
        : resources
            .loops()
            .readForBackup(() -> kept.sending().readForBackup(instance, file, offset, length));
  }

  @Override
  public CompletableFuture<HistoryPage> readHistory(
      int group, byte[] key, HistoryPage.Position from, long sinceMillis) {
    Group found = groups.getUnlessClosed(group);
    LifeView life = found == null ? null : found.readOnly().life();
    if (life != null && !life.offersState() && !life.isActive()) {
      return failed("the state of this replica is disputed, so its history may be wrong");
    }
    HistoryFiles files = resources.storage().history();
    return files == null || groups.isClosed()
        ? failed("the node is closed, or keeps its data in memory only")
        : resources.loops().callSlowTask(() -> files.read(group, key, from, sinceMillis));
  }

  @Override
  public CompletableFuture<byte[]> importStep(byte[] step) {
    return imports.run(step);
  }

  @Override
  public CompletableFuture<Formats> finalizeUpgrade() {
    return groups.isClosed() ? failed("the node was closed") : peers.formatUpgrade.begin();
  }

  @Override
  public CompletableFuture<ControlResult> resetTime(int group) {
    return local.inGroup(group, found -> timeReset.reset(found).thenApply(ControlResult::of));
  }

  @Override
  public List<MachineVersion> versions(int group) {
    return groups.find(group).readOnly().describeVersions();
  }

  @Override
  public CompletableFuture<ControlResult> raiseVersions(int group) {
    int host = managed == null ? self : managed.requests.hostOf(group);
    return host == self
        ? local.inGroup(group, VersionRaiser::raise)
        : new PeerControl(channel, host).raiseVersions(group);
  }

  @Override
  public CompletableFuture<FailedCommand> failedCommand(int group) {
    return groups.call(group, found -> found.failedCommands().describe());
  }

  @Override
  public CompletableFuture<ControlResult> skipCommand(
      int group, long instance, int command, Set<Integer> down) {
    return local.inGroup(group, found -> found.failedCommands().skip(instance, command, down));
  }

  @Override
  public CompletableFuture<Optional<Dispute>> dispute(int group) {
    return groups.call(
        group,
        found ->
            found.isWitness() ? failed(NO_STATE) : completedFuture(found.disputes().describe()));
  }

  @Override
  public CompletableFuture<ControlResult> resolveDispute(int group, int nodeId) {
    return local.inGroup(
        group,
        found ->
            found.isWitness()
                ? completedFuture(ControlResult.of(Status.INVALID_NODE, NO_STATE))
                : found.disputes().resolve(nodeId));
  }

  /* Requests of this node. */

  @Override
  public SortedSet<Member> nodes() {
    SortedSet<Member> nodes = peers.directory.nodes();
    if (managed != null) {
      for (Layout.Host host : managed.catalog.overview().nodes()) {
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
    return peers.grants.isWitness(nodeId);
  }

  @Override
  public boolean hears(int nodeId) {
    return nodeId == self || peers.grants.hears(nodeId, clock.nanos());
  }

  @Override
  public NodeOptions options() {
    return options;
  }

  @Override
  public Optional<LastContact> lastContact(int nodeId) {
    return peers.hosted.lastContact(nodeId, clock.nanos());
  }

  @Override
  public long lag(int group, int nodeId) {
    return peers.facts.lag(group, nodeId);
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
        .thenApply(answer -> readReport(nodeId, answer));
  }

  private NodeReport readReport(int nodeId, ControlAnswer answer) {
    if (!answer.hasNode()) {
      throw new NodeException(Status.UNAVAILABLE, answer.getDetail());
    }
    try {
      return ReportCodec.read(answer.getNode());
    } catch (IllegalArgumentException malformed) {
      String text = "node " + channel.labels.ofNode(nodeId) + " has sent a malformed report: ";
      throw new NodeException(Status.UNAVAILABLE, text + malformed.getMessage());
    }
  }

  @Override
  public CompletableFuture<StopCheck> checkStop(int nodeId) {
    if (nodeId == self) {
      return replicas.checkStop(loop, options.lease());
    }
    ControlRequest.Builder request =
        ControlRequest.newBuilder().setCheckStop(CheckStop.getDefaultInstance());
    // The check itself can wait for a lease.
    return channel
        .ask(nodeId, request, ControlChannel.ANSWER_SECONDS + (int) options.lease().toSeconds())
        .thenApply(answer -> {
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
    long deadline = clock.nanos() + TAKE_OVER_LEASES * options.lease().toNanos();
    return transferAt(node.groups().contains(group) ? self : nodeId, group, nodeId, MAX_HOPS)
        .thenCompose(told ->
            !told.result.isOk()
                ? completedFuture(told.result)
                : told.by == nodeId
                    ? completedFuture(withDetail(told.result, leadsAlready(told.result.detail())))
                    : awaitLead(group, nodeId, deadline));
  }

  /**
   * Waits until a member that was told to take over leads. It confirms a move to itself then. If it
   * was too slow, and another member has won, it names that one, which is asked to hand over.
   */
  private CompletableFuture<ControlResult> awaitLead(int group, int to, long deadline) {
    return moveAt(to, group, to)
        .thenComposeAsync(
            own -> {
              if (own.isOk()) {
                return completedFuture(own);
              } else if (clock.nanos() - deadline >= 0) {
                String why =
                    "node %s was told to take over, and does not lead yet: %s"
                        .formatted(channel.labels.ofNode(to), own.detail());
                return completedFuture(ControlResult.of(Status.TIMEOUT, why));
              }
              int other = own.master().map(Member::nodeId).orElse(to);
              return (other == to ? completedFuture(own) : on(other).moveMaster(group, to))
                  .thenCompose(asked -> Completions.at(loop, clock.nanos() + TAKE_OVER_CHECK_NANOS))
                  .thenCompose(nothing -> awaitLead(group, to, deadline));
            },
            loop);
  }

  private static String leadsAlready(String remark) {
    return "the member leads already" + (remark.isEmpty() ? "" : "; " + remark);
  }

  /** Asks a node for a move. A master that confirms a move to itself keeps the group. Rule N6. */
  private CompletableFuture<ControlResult> moveAt(int at, int group, int to) {
    return on(at)
        .moveMaster(group, to)
        .thenApply(result ->
            at == self && to == self && result.isOk()
                ? withDetail(result, balancer.keep(group))
                : result);
  }

  private static ControlResult withDetail(ControlResult result, String detail) {
    return new ControlResult(result.status(), detail, result.membershipVersion(), result.master());
  }

  /** The answer of a node that was asked to hand a group over. */
  private record Told(int by, ControlResult result) {}

  /**
   * Asks a node to hand a group over. If that node is not master, asks the master named in its
   * answer.
   */
  private CompletableFuture<Told> transferAt(int at, int group, int to, int hops) {
    return moveAt(at, group, to)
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
    Stream<CompletableFuture<ControlResult>> answers =
        nodes().stream()
            .map(Member::nodeId)
            .filter(other -> other != self && peers.admission.startOf(other) != null)
            .map(other -> new PeerControl(channel, other).balance());
    return Completions.results(answers).thenApplyAsync(RemoteControl::combine, loop);
  }

  private static ControlResult combine(List<ControlResult> results) {
    List<String> details =
        results.stream().filter(each -> !each.isOk()).map(ControlResult::detail).toList();
    return ControlResult.of(
        details.isEmpty() ? Status.OK : Status.UNAVAILABLE, String.join("; ", details));
  }

  /* Messages of other nodes. */

  /** Receives a request or an answer of another node. */
  public void received(int from, Envelope message) {
    if (message.hasControlAnswer()) {
      channel.received(from, message.getControlAnswer());
    } else if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
    } else {
      loop.execute(() -> {
        waiting.decrementAndGet();
        ControlRequest request = message.getControlRequest();
        var _ =
            completedFuture(request)
                .thenCompose(this::carryOut)
                .exceptionally(failure -> refusal(Request.reason(failure)))
                .thenAccept(answer -> channel.answer(from, request, answer));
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
          moveAt(self, request.getTransfer().getGroup(), request.getTransfer().getToNode())
              .thenApply(ControlCodec::write);
      case CHECKPOINT ->
          local.checkpoint(request.getCheckpoint().getGroup()).thenApply(done::setInstance);
      case BALANCE -> {
        balancer.balanceNow();
        yield completedFuture(done);
      }
      case CHECK_STOP ->
          checkStop(self)
              .thenApply(check ->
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
    boolean isExtension = request.getName().startsWith(Extensions.PREFIX);
    if (!isExtension && Operations.find(request.getName()).isEmpty()) {
      return completedFuture(earlierVersion());
    }
    return (isExtension
            ? callExtension(request)
            : local.run(request.getName(), request.getArgumentsList()))
        .thenApply(rows -> {
          rows.forEach(row -> answer.addRows(ControlCodec.write(row)));
          return answer.build().getSerializedSize() <= options.maxFrameBytes() / 2
              ? answer
              : refusal(
                  "the result of node "
                      + channel.labels.ofNode(self)
                      + " is too large for a message. Use the admin port of that node");
        })
        .exceptionally(failure ->
            isExtension || Operations.named(request.getName()).mayNotApply()
                ? ControlCodec.write(ControlResult.ofFailure(failure))
                : refusal(Request.reason(failure)));
  }

  private CompletableFuture<List<Map<String, Object>>> callExtension(RunOperation request) {
    return local
        .callExtension(
            request.getName().substring(Extensions.PREFIX.length()),
            Base64.getDecoder().decode(request.getArguments(0)))
        .thenApply(Base64.getEncoder()::encodeToString)
        .thenApply(answer -> List.of(Map.of(Extensions.ANSWER, answer)));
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
