package io.github.skywalker.paxos.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.checkpoint.CheckpointRequests;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.group.copy.Vote;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Makes a new catalog for a managed cluster whose catalog has lost its majority for good. The
 * remaining nodes keep their ids and their groups. The cluster gets a new id, so that they refuse
 * all other nodes of the former cluster.
 *
 * <ol>
 *   <li>Stop all remaining nodes, and {@link #export} the catalog of each.
 *   <li>On each node, call {@link #of} with the files of all nodes, and then {@link #applyTo}.
 * </ol>
 *
 * <p><b>Acknowledged changes of the catalog may be lost</b>: those that no remaining node has
 * received. Immutable.
 */
public final class CatalogRecovery {

  private final Map<Integer, CatalogCopy> copies;
  private final long upTo;
  private final CatalogImage former;
  private final CatalogImage recovered;
  private final String clusterId;

  /** Computes the catalogs from the copies, by the ids of their nodes. */
  CatalogRecovery(SortedMap<Integer, CatalogCopy> copies) throws IOException {
    this.copies = copies;
    CatalogCopy newest =
        Collections.max(
            copies.values(), Comparator.comparingLong(CatalogCopy::getCheckpointInstance));
    List<Value> values = valuesAfter(newest.getCheckpointInstance(), copies.values());
    this.upTo = newest.getCheckpointInstance() + values.size();
    this.former = CatalogImages.replay(newest, values);
    this.recovered = CatalogImages.recovered(former, copies.values());
    this.clusterId =
        CatalogImages.clusterId(
            Bytes.concat(
                copies.values().stream().map(CatalogCopy::toByteArray).toArray(byte[][]::new)));
  }

  private static List<Value> valuesAfter(long checkpoint, Collection<CatalogCopy> copies)
      throws IOException {
    ListMultimap<Long, Vote> votes = ArrayListMultimap.create();
    for (CatalogCopy copy : copies) {
      for (CatalogCopy.Record each : copy.getRecordsList()) {
        LogRecord record =
            new LogRecord(
                Catalog.GROUP,
                LogRecord.Kind.VALUE,
                each.getInstance(),
                each.getHead().toByteArray(),
                each.getBody().toByteArray());
        votes.put(
            each.getInstance(),
            new Vote(LogRecordCodec.readHeld(record), each.getInstance() <= copy.getChosenUpTo()));
      }
    }
    List<Value> values = new ArrayList<>();
    for (long instance = checkpoint + 1; votes.containsKey(instance); instance++) {
      values.add(Vote.decide(votes.get(instance)));
    }
    return values;
  }

  /**
   * Writes the catalog of a stopped node to a file. Changes nothing in the data directory.
   *
   * @param file a new file
   * @return the id of the node
   * @throws IOException if the node runs or has joined no managed cluster, or if the file exists or
   *     cannot be written
   */
  public static int export(Path dataDirectory, Path file) throws IOException {
    Disk disk = new FileDisk();
    if (disk.exists(file)) {
      throw new IOException(file + " exists. Name a new file.");
    }
    try (SurvivingNode node = new SurvivingNode(dataDirectory)) {
      byte[] copy = copyOf(node).toByteArray();
      DurableFiles.write(
          disk, file.toAbsolutePath(), Bytes.concat(Ints.toByteArray(Checksum.of(copy)), copy));
      return node.meta().nodeId();
    }
  }

  private static NodeCard cardOf(SurvivingNode node) throws IOException {
    NodeCard card = node.cluster();
    if (card == null || card.getClusterId().isEmpty()) {
      throw new IOException(
          node.directory() + " belongs to a node that has never run in a managed cluster.");
    }
    return card;
  }

  static CatalogCopy copyOf(SurvivingNode node) throws IOException {
    NodeCard card = cardOf(node);
    CatalogCopy.Builder copy =
        CatalogCopy.newBuilder()
            .setClusterId(card.getClusterId())
            .addAllFounders(card.getFoundersList())
            .setNode(node.meta().nodeId())
            .setBoot(node.meta().bootCount());
    SavedCheckpoint checkpoint = node.checkpoint(Catalog.GROUP);
    if (checkpoint != null) {
      Path files = checkpoint.place().directoryOf(checkpoint.manifest().instance());
      byte[] requests = CheckpointRequests.read(new ReadOnlyDisk(), files);
      copy.setCheckpointInstance(checkpoint.manifest().instance())
          .setBuiltInState(ByteString.copyFrom(checkpoint.image().encode()))
          .setImage(CatalogImages.read(files))
          .setRequests(requests == null ? ByteString.EMPTY : ByteString.copyFrom(requests));
    }
    long begin = Math.max(copy.getCheckpointInstance(), node.records().cleanedUpTo(Catalog.GROUP));
    copy.setChosenUpTo(Math.max(begin, node.hint(Catalog.GROUP, begin)));
    for (long instance = begin + 1; instance <= node.records().last(Catalog.GROUP); instance++) {
      LogRecord record =
          node.value(Catalog.GROUP, instance) == null
              ? null
              : node.records().read(Catalog.GROUP, instance);
      if (record != null) {
        copy.addRecordsBuilder()
            .setInstance(instance)
            .setHead(ByteString.copyFrom(record.head()))
            .setBody(ByteString.copyFrom(record.body()));
      }
    }
    for (int group : node.groups().tailSet(Catalog.GROUP + 1)) {
      LogRecordCodec.State state = node.state(group);
      if (state == null || !state.dropped()) {
        copy.addHostedBuilder()
            .setId(group)
            .addAllFounders(state == null ? List.of() : Members.idsOf(state.founding()));
      }
    }
    return copy.build();
  }

  /**
   * Computes the new catalog. It depends only on the content of the files.
   *
   * @param exports the files of {@link #export} of all remaining nodes, in any order
   * @throws IOException if a file is damaged, or if the files are not of different nodes of one
   *     cluster
   * @throws IllegalArgumentException if there is no file
   */
  public static CatalogRecovery of(Collection<Path> exports) throws IOException {
    if (exports.isEmpty()) {
      throw new IllegalArgumentException("Name the exported catalog of each remaining node");
    }
    SortedMap<Integer, CatalogCopy> copies = new TreeMap<>();
    for (Path file : exports) {
      CatalogCopy copy = read(file);
      if (copies.values().stream()
          .anyMatch(other -> !other.getClusterId().equals(copy.getClusterId()))) {
        throw new IOException(file + " belongs to another cluster than the files before it.");
      }
      if (copies.put(copy.getNode(), copy) != null) {
        throw new IOException(
            file + " is the second file of node " + copy.getNode() + ". Name only its newest one.");
      }
    }
    return new CatalogRecovery(copies);
  }

  private static CatalogCopy read(Path file) throws IOException {
    Disk disk = new ReadOnlyDisk();
    byte[] bytes = disk.kind(file) == Disk.Kind.FILE ? DurableFiles.read(disk, file) : null;
    if (bytes == null) {
      throw new IOException(file + " does not exist, or is not a file.");
    }
    byte[] copy = Arrays.copyOfRange(bytes, Math.min(bytes.length, Integer.BYTES), bytes.length);
    if (copy.length == 0 || Ints.fromByteArray(bytes) != Checksum.of(copy)) {
      throw new DamagedException(
          file + " is not an exported catalog, or is damaged. Export it again.");
    }
    return CatalogCopy.parseFrom(copy);
  }

  /** Returns the newest state of the former catalog. */
  CatalogImage former() {
    return former;
  }

  /** Returns the new id of the cluster. It must be the same on all nodes. */
  public String clusterId() {
    return clusterId;
  }

  /** Returns the last instance of the former catalog that the new one contains. */
  public long upTo() {
    return upTo;
  }

  /** Returns the ids of the nodes that remain. */
  public List<Integer> remainingNodes() {
    return List.copyOf(copies.keySet());
  }

  /**
   * Returns the other nodes of the former catalog. They can join again only with empty data
   * directories.
   */
  public List<Member> lostNodes() {
    return former.getNodesList().stream()
        .filter(node -> node.getState() != CatalogNode.State.REMOVED)
        .map(CatalogNode::getMember)
        .filter(node -> !copies.containsKey(node.getNode()))
        .map(Members::read)
        .toList();
  }

  /**
   * Returns whether a majority of the members of the former catalog is among the remaining nodes.
   */
  public boolean catalogHasMajority() {
    return former.getGroupsList().stream()
        .anyMatch(row -> row.getId() == Catalog.GROUP && hasMajority(row));
  }

  /** Returns the names of the groups that need {@link Catalog#recoverGroup} afterwards. */
  public List<String> groupsWithoutMajority() {
    return recovered.getGroupsList().stream()
        .filter(row -> !hasMajority(row))
        .map(CatalogGroup::getName)
        .toList();
  }

  /**
   * Returns the names that were given to groups which a remaining node hosts and the former catalog
   * lacks. Their type is {@code unknown}.
   */
  public List<String> unknownGroups() {
    return recovered.getGroupsList().stream()
        .filter(row -> row.getId() >= former.getNextGroup())
        .map(CatalogGroup::getName)
        .toList();
  }

  private boolean hasMajority(CatalogGroup row) {
    return Majority.isReached(
        row.getMembersList().stream().filter(copies::containsKey).count(), row.getMembersCount());
  }

  /**
   * Stores the new catalog in the data directory of a stopped node, with one atomic write. The node
   * replaces its catalog at its next start. Until then, the call can be repeated, also with other
   * files.
   *
   * @throws IOException if the node runs, if its file is not among the exports, or if it was
   *     started after its export
   */
  public void applyTo(Path dataDirectory) throws IOException {
    try (SurvivingNode node = new SurvivingNode(dataDirectory)) {
      NodeCard card = cardOf(node);
      CatalogCopy own = copies.get(node.meta().nodeId());
      if (own == null) {
        throw new IOException(
            "None of the files is of node "
                + node.meta().nodeId()
                + ". Export its catalog, and name that file on all nodes.");
      }
      if (own.getBoot() != node.meta().bootCount()
          || !own.getClusterId().equals(card.getClusterId())) {
        throw new IOException(
            "Node "
                + own.getNode()
                + " was started after the export of its catalog. Nothing was changed. If it still"
                + " needs the recovery, export its catalog again, and name the new file on all"
                + " nodes.");
      }
      NodeDirectory.writeCluster(
          new FileDisk(),
          node.directory(),
          card.toBuilder()
              .setReplacement(CatalogImages.replacement(clusterId, recovered))
              .build()
              .toByteArray());
    }
  }
}
