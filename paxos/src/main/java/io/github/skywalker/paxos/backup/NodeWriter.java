package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.copy.GroupWriter;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ThreadLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data directory of one founding member of a new cluster. All founding members begin
 * with the same state.
 *
 * <p><b>Data ids.</b> The data ids of all founding members are computed from the saved content, the
 * name and the members of the cluster. Each directory contains the data ids of the other members.
 * So a founding member with an empty directory, or with one from another backup, is refused.
 *
 * <p>{@code node.meta} is written last, because a directory without it cannot be used.
 *
 * @param isWitness whether the node is a witness, which gets no state of machines
 * @param nodes all nodes of the new cluster, ordered by id
 * @param founders returns the founding members of a group
 */
record NodeWriter(
    SavedCluster saved,
    boolean isWitness,
    String clusterName,
    List<Member> nodes,
    IntFunction<Membership> founders,
    Consumer<BackupProgress> progress) {

  /** The default of {@code NodeOptions.segmentBytes}. */
  private static final int SEGMENT_BYTES = 64 << 20;

  private static final int DATA_ID_BYTES = 16;

  NodeWriter {
    saved = isWitness ? saved.withoutMachines() : saved;
  }

  /**
   * Writes the directory of one of the members. Deletes its content after a failure.
   *
   * @param card holds the catalog of a managed cluster; null for a static one
   */
  void write(int nodeId, Path dataDirectory, @Nullable NodeCard card) throws IOException {
    try (TargetDirectory target = TargetDirectory.open(dataDirectory)) {
      if (card != null) {
        NodeDirectory.writeCluster(target.disk(), target.path(), card.toByteArray());
      }
      fill(target, nodeId);
      target.complete();
    }
  }

  private void fill(TargetDirectory target, int nodeId) throws IOException {
    target.requireSpace(saved.bytes() + SEGMENT_BYTES);
    byte[] dataId = dataId(nodeId);
    try (ThreadLoop background = new ThreadLoop("skywalker-restore", Clock.SYSTEM)) {
      GroupWriter.writeNewLog(
          target.disk(), target.path(), dataId, SEGMENT_BYTES, background, this::writeGroups);
    }
    Map<Integer, byte[]> peers = new TreeMap<>();
    for (Member member : nodes) {
      if (member.nodeId() != nodeId) {
        peers.put(member.nodeId(), dataId(member.nodeId()));
      }
    }
    if (isWitness) {
      NodeDirectory.markWitness(target.disk(), target.path());
    }
    int boot = Math.max(1, saved.highestBoot());
    NodeDirectory.create(target.disk(), target.path(), clusterName, nodeId, dataId, boot, peers);
    progress.accept(new BackupProgress(saved.groups().size(), saved.groups().size(), 0, 0));
  }

  private byte[] dataId(int nodeId) {
    String text = saved.id() + '\n' + clusterName + '\n' + nodes + '\n' + nodeId;
    return Arrays.copyOf(Hashing.sha256().hashString(text, UTF_8).asBytes(), DATA_ID_BYTES);
  }

  private void writeGroups(GroupWriter writer) throws IOException {
    int groups = saved.groups().size();
    for (int i = 0; i < groups; i++) {
      int done = i;
      SavedGroup group = saved.groups().get(i);
      writer.write(
          group,
          group.id(),
          founders.apply(group.id()),
          copied ->
              progress.accept(
                  new BackupProgress(groups, done, group.bytes() - group.valueBytes(), copied)));
    }
  }
}
