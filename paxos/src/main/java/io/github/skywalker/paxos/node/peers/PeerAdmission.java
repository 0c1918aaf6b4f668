package io.github.skywalker.paxos.node.peers;

import com.google.common.collect.ImmutableSortedMap;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.paxos.managed.JoinedCluster;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.OlderCluster;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.PeerRecord;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which process is admitted with a node id (Rules S1, S2). Each start of a node has a
 * random id, and the data directory keeps the ids of all its starts. This node stores the last
 * start of each peer, and the last batch that the peer has reported as synced. A later process of
 * the peer must know that start, and its log must reach that batch. If the directory was rolled
 * back, copied or emptied, at least one of these conditions is not met.
 *
 * <p>Thread: background loop, unless a method says otherwise.
 */
public final class PeerAdmission implements Admission {

  /** The number of earlier starts in a handshake. The receiver can ask for older ones. */
  static final int MAX_EARLIER = 64;

  /**
   * The period after which the reported batches of the peers are stored. If this node crashes, it
   * loses the reports of up to one period. It may then admit a peer whose log was rolled back by
   * less than one period.
   */
  private static final long STORE_PERIOD_NANOS = 10_000_000_000L;

  private static final String TOO_OLD =
      "it runs a version before 0.8.0, and this version works only with 0.8.0 and later:"
          + " upgrade all nodes to 0.8.0 first";

  private static final String TWO_RELEASES =
      "the two nodes have founded their groups with different versions. Start the one that came"
          + " later with the version of the other, and an empty data directory";

  /** The refusal of a node with another data directory. */
  static final String OTHER_DIRECTORY =
      "it is not admitted with this data directory: its id is known with another. Without its disk"
          + " it has forgotten its votes; start it under a new id, and let that one replace the old"
          + " one";

  /** The refusals of a data directory that lacks votes. */
  private static final Set<RefusalKind> EXCLUSIONS =
      Set.of(RefusalKind.OTHER_DIRECTORY, RefusalKind.LATER_START, RefusalKind.LOG_TOO_SHORT);

  private static final Logger log = LoggerFactory.getLogger(PeerAdmission.class);

  /**
   * The process that was admitted last with a node id, as it has introduced itself.
   *
   * @param isStored false if the data directory may still have an earlier start of that node
   */
  private record Running(StartRecord start, Map<String, String> attributes, boolean isStored) {

    boolean is(Hello hello) {
      return start.getId() == hello.getStart().getId();
    }
  }

  private final NodeDirectory directory;
  private final NodeResources resources;
  private final long recoveredBatch;
  private final RunLoop loop;
  private final PeerLiveness liveness;
  private final OwnExclusion exclusion;
  private final Grants grants;
  private final JoinedCluster cluster;
  private volatile @Nullable Visitors visitors;

  /** The last admitted process of each peer. */
  private final Map<Integer, Running> running = new ConcurrentHashMap<>();

  /** The peers whose last process this node has refused because of its data directory. */
  private final Set<Integer> refused = new ConcurrentSkipListSet<>();

  /** The newest synced batches that peers have reported and that are not stored yet. */
  private final Map<Integer, Long> reported = new ConcurrentHashMap<>();

  /** The earlier start of this node for which each peer has asked. */
  private final Map<Integer, Long> wanted = new ConcurrentHashMap<>();

  public PeerAdmission(
      NodeResources resources, OwnExclusion exclusion, Grants grants, JoinedCluster cluster) {
    this.cluster = cluster;
    this.resources = resources;
    this.directory = resources.storage().directory();
    this.recoveredBatch = resources.storage().log().recoveredBatch();
    this.loop = resources.loops().background();
    this.liveness = new PeerLiveness(resources);
    this.exclusion = exclusion;
    this.grants = grants;
  }

  /** Stores the reported batches of the peers periodically from now on. Thread: any. */
  public void storeLater() {
    loop.at(
        resources.clock().nanos() + STORE_PERIOD_NANOS,
        () -> {
          storeReported();
          storeLater();
        });
  }

  /** Passes clients and visits to the managed layer from now on. Thread: any. */
  public void serve(Visitors handler) {
    visitors = handler;
  }

  @Override
  public Labels labels() {
    return resources.labels();
  }

  @Override
  public @Nullable Visitors visitors() {
    return visitors;
  }

  /* This node's own start. */

  /** Returns the starts of this node, for a handshake with a peer. Thread: any. */
  @Override
  public StartRecord introduce(int toNode) {
    int finalized = directory.confirmedFormat(); // First, so that it never exceeds the format.
    List<Long> starts = directory.starts();
    StartRecord.Builder record =
        StartRecord.newBuilder()
            .setNewestFormat(NodeDirectory.NEWEST_FORMAT)
            .setFormat(directory.format())
            .setFinalizedFormat(finalized)
            .setId(directory.start())
            .setClusterId(cluster.id())
            .setWitness(directory.isWitness())
            .putAllAttributes(resources.options().attributes())
            .setRecoveredBatch(recoveredBatch);
    int named = Math.min(starts.size(), MAX_EARLIER);
    for (int i = 1; i <= named; i++) {
      record.addEarlier(starts.get(starts.size() - i));
    }
    Long asked = wanted.get(toNode);
    if (asked != null && starts.contains(asked)) {
      record.addEarlier(asked);
    }
    return record.setMore(asked == null && starts.size() > named).build();
  }

  @Override
  public byte[] dataIdOf(int node) {
    PeerRecord known = directory.peer(node);
    return known == null ? new byte[0] : known.dataId();
  }

  /** Called when a peer has refused this node. Thread: network loop. */
  @Override
  public void refusedBy(int node, Hello refusal) {
    switch (refusal.getRefusalKind()) {
      case OTHER_DIRECTORY, LATER_START, SECOND_PROCESS ->
          exclusion.refused(refusal.getRefusalKind(), node);
      case LOG_TOO_SHORT -> {
        exclusion.refused(refusal.getRefusalKind(), node);
        resources.writer().noteLoss(refusal.getReportedBatch());
      }
      case EARLIER_START_WANTED -> wanted.put(node, refusal.getWantedStart());
      case NEWER_FORMAT_WANTED -> follow(node, refusal.getWantedFormat());
      case OTHER_REASON, UNRECOGNIZED -> {}
    }
  }

  /**
   * If this node has admitted the caller's id before, that was a node of its own cluster, and the
   * caller belongs to another one. Rule S5. Thread: network loop.
   */
  @Override
  public void otherDirectoryExpected(int byNode) {
    if (directory.peer(byNode) == null) {
      exclusion.replaced(byNode);
    }
  }

  @Override
  public boolean mayExcludeOthers() {
    return !exclusion.isKnownFollower();
  }

  /** Uses a format, because another node has reported it as finalized. Thread: any. */
  private void follow(int node, int format) {
    if (format > NodeDirectory.NEWEST_FORMAT) {
      log.warn("The cluster has finalized format {}, which this version cannot read.", format);
      return;
    }
    loop.execute(() -> {
      try {
        if (mayFollow(node, format)) {
          directory.finalizeFormat(format);
        }
      } catch (IOException failed) {
        log.warn(
            "The cluster has finalized its upgrade, but this node cannot write its data"
                + " directory in format {}.",
            format,
            failed);
      }
    });
  }

  /**
   * Whether this node takes a newer format over from a peer. An unknown founder of a static group
   * may have chosen it alone, while other nodes still run the last release. Rule S8.
   */
  private boolean mayFollow(int node, int format) {
    return !directory.isFormatConfirmed()
        || directory.format() >= format
        || directory.peer(node) != null
        || !cluster.id().isEmpty();
  }

  /* The starts of peers. */

  /** Decides whether a process is admitted with its node id. Thread: network loop. */
  @Override
  public CompletionStage<Verdict> admit(Hello hello) {
    CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    loop.execute(() -> check(hello, verdict));
    return verdict;
  }

  private void check(Hello hello, CompletableFuture<Verdict> verdict) {
    try {
      int node = hello.getNodeId();
      Running before = running.get(node);
      boolean mayRun = before != null && !before.is(hello) && liveness.isConnected(node);
      // Skips the check of the log length while another process of the node may run. Every copy of
      // its log is too short then, and the refusal must name the second process instead.
      Verdict flaw = flaw(hello, mayRun ? 0 : reportedBy(node));
      if (flaw != null) {
        if (EXCLUSIONS.contains(flaw.kind()) && !mayRun) {
          refused.add(node);
          grants.setExcluded(node, true);
        }
        verdict.complete(flaw);
      } else if (before != null && mayRun) {
        liveness
            .ask(node)
            .thenAcceptAsync(
                answers -> {
                  if (answers) {
                    verdict.complete(secondProcess(node));
                  } else {
                    running.remove(node, before);
                    check(hello, verdict);
                  }
                },
                loop)
            .exceptionally(fault -> {
              verdict.completeExceptionally(fault);
              return null;
            });
      } else {
        store(hello);
        refused.remove(node);
        grants.setExcluded(node, false);
        verdict.complete(Verdict.ADMITTED);
      }
    } catch (IOException | RuntimeException failed) {
      verdict.completeExceptionally(failed);
    }
  }

  /**
   * Returns the reason for which a process is refused; null if it can be admitted.
   *
   * @param reportedBatch the batch that its log must reach
   */
  private @Nullable Verdict flaw(Hello hello, long reportedBatch) throws IOException {
    StartRecord start = hello.getStart();
    if (!cluster.id().isEmpty()
        && !start.getClusterId().isEmpty()
        && !start.getClusterId().equals(cluster.id())) {
      // Two clusters use the same group ids. Rule J2.
      return Verdict.refused(
          RefusalKind.OTHER_REASON, "it belongs to another managed cluster with the same name");
    }
    if (start.getNewestFormat() < NodeDirectory.OLDEST_FORMAT) {
      return Verdict.refused(RefusalKind.OTHER_REASON, TOO_OLD);
    }
    int finalized = directory.finalizedFormat();
    if (start.getNewestFormat() < finalized) {
      return Verdict.refused(
          RefusalKind.OTHER_REASON,
          "its version reads formats up to "
              + start.getNewestFormat()
              + ", and node "
              + resources.selfLabel()
              + " uses format "
              + finalized
              + ": start it with a version that reads this format. All founders of a cluster need"
              + " the same version");
    }
    PeerRecord known = directory.peer(hello.getNodeId());
    // A new directory lacks the votes of the former one. Rule S1.
    if (known != null && !known.hasDataId(hello.getDataId().toByteArray())) {
      return Verdict.refused(RefusalKind.OTHER_DIRECTORY, OTHER_DIRECTORY);
    }
    if (known != null && known.start() != 0 && known.start() != start.getId()) {
      if (!start.getEarlierList().contains(known.start())) {
        return start.getMore()
            ? new Verdict(
                RefusalKind.EARLIER_START_WANTED,
                "it must connect again, and show that its data directory contains the last known"
                    + " start",
                known.start(),
                0)
            : Verdict.refused(
                RefusalKind.LATER_START,
                "its data directory lacks the last known start of its node: it was rolled back or"
                    + " copied");
      }
      if (start.getRecoveredBatch() < reportedBatch) {
        return new Verdict(
            RefusalKind.LOG_TOO_SHORT,
            "its log ends at batch "
                + start.getRecoveredBatch()
                + ", but the node has reported batch "
                + reportedBatch
                + " as synced",
            0,
            reportedBatch);
      }
    }
    if (!directory.isFormatConfirmed() && OlderCluster.isPartOfIt(start)) {
      return Verdict.refused(
          RefusalKind.OTHER_REASON, OlderCluster.describe(start.getFinalizedFormat()));
    }
    if (start.getFormat() < finalized) {
      return Verdict.newerFormatWanted(finalized);
    }
    int peersFormat = start.getFinalizedFormat();
    // A peer with a format that this version cannot read refuses this node.
    if (peersFormat > directory.confirmedFormat()
        && peersFormat >= NodeDirectory.OLDEST_FORMAT
        && peersFormat <= NodeDirectory.NEWEST_FORMAT) {
      if (!mayFollow(hello.getNodeId(), peersFormat)) {
        return Verdict.refused(RefusalKind.OTHER_REASON, TWO_RELEASES);
      }
      directory.finalizeFormat(peersFormat); // Switches before messages of that format arrive.
      log.info(
          "Node {}={}:{} reports that the cluster uses format {}. This node now uses it, too.",
          hello.getNodeId(), // A new node has no labels yet.
          hello.getHost(),
          hello.getPort(),
          peersFormat);
    }
    return null;
  }

  private static Verdict secondProcess(int node) {
    // Two processes with one id would vote twice. Rule S2.
    return Verdict.refused(
        RefusalKind.SECOND_PROCESS, "another process with the id " + node + " is running");
  }

  /** Stores the start of an admitted process. */
  private void store(Hello hello) throws IOException {
    int node = hello.getNodeId();
    StartRecord start = hello.getStart();
    PeerRecord known = directory.peer(node);
    long batch =
        known != null && known.start() == start.getId() ? known.batch() : start.getRecoveredBatch();
    // A node whose log has failed neither votes nor counts votes until its restart. Rule S1.
    boolean stores = !resources.written().failure().isDone();
    if (stores) {
      directory.notePeers(
          Map.of(node, new PeerRecord(hello.getDataId().toByteArray(), start.getId(), batch)));
    }
    running.put(
        node, new Running(start, ImmutableSortedMap.copyOf(start.getAttributesMap()), stores));
    if (start.getWitness()) {
      grants.addWitness(node);
    }
  }

  /** Returns the present start of a connected peer; null if it is not connected. Thread: any. */
  public @Nullable StartRecord startOf(int node) {
    Running process = running.get(node);
    return process == null || !liveness.isConnected(node) ? null : process.start;
  }

  /** See {@link io.github.skywalker.api.ClusterControl#attributes}. Rule S6. Thread: any. */
  public Map<String, String> attributesOf(int node) {
    if (node == resources.nodeId()) {
      return resources.options().attributes();
    }
    Running process = running.get(node);
    return process == null ? Map.of() : process.attributes;
  }

  /** Returns the connections and answers of the admitted processes. Thread: any. */
  public PeerLiveness liveness() {
    return liveness;
  }

  /** Called when one of the two connections with a peer has ended. Thread: any. */
  public void disconnected(int node) {
    liveness.disconnected(node);
    loop.execute(this::storeReported);
  }

  /* The newest synced batches of peers. */

  /** Adds the nodes that this one has refused to a heartbeat. Thread: any. */
  public Envelope addRefusals(Envelope heartbeat) {
    return refused.isEmpty()
        ? heartbeat
        : heartbeat.toBuilder()
            .setHeartbeat(heartbeat.getHeartbeat().toBuilder().addAllExcluded(refused))
            .build();
  }

  /** Takes the newest synced batch of a peer, and the nodes that it has refused. Thread: any. */
  public void reported(int node, Heartbeat heartbeat) {
    Running process = running.get(node);
    // With an earlier start, the batch would prove that the present process has lost data.
    if (heartbeat.getSyncedBatch() > 0 && process != null && process.isStored) {
      reported.put(node, heartbeat.getSyncedBatch());
    }
    for (int other : heartbeat.getExcludedList()) {
      if (!liveness.isConnected(other) && directory.peer(other) != null) {
        grants.setExcluded(other, true);
      }
    }
  }

  /** Returns the last batch that a peer has reported; 0 if there is none. Thread: any. */
  public long reportedBy(int node) {
    PeerRecord known = directory.peer(node);
    return Math.max(reported.getOrDefault(node, 0L), known == null ? 0 : known.batch());
  }

  /** Stores the reported batches of all peers with one write. */
  private void storeReported() {
    Map<Integer, PeerRecord> changed = new HashMap<>();
    for (int node : new ArrayList<>(reported.keySet())) {
      Long batch = reported.remove(node);
      PeerRecord known = directory.peer(node);
      if (batch != null && known != null && known.start() != 0 && batch > known.batch()) {
        changed.put(node, new PeerRecord(known.dataId(), known.start(), batch));
      }
    }
    try {
      if (!changed.isEmpty()) {
        directory.notePeers(changed);
      }
    } catch (IOException failed) {
      log.warn(
          "The reported batches of the peers cannot be stored. The data directory keeps the earlier"
              + " ones.",
          failed);
    }
  }
}
