package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes a new cluster from a backup, or from the data directories of the surviving nodes. It writes
 * the data directory of each founding member, before that node is started for the first time.
 *
 * <pre>{@code
 * List<Member> members = List.of(Member.parse("1=new-host:7001"));
 * try (Restore restore = Restore.fromBackup(Path.of("/backups/monday"))) {
 *   restore.createNode("orders-2", members, 1, Path.of("/data/orders-2"));
 * }
 * }</pre>
 *
 * <p>Create the directories of all founding members from the same source, with the same name and
 * the same members. Then start each node with {@code NodeOptions.clusterName} and {@code
 * GroupOptions.membership} accordingly. Other nodes can join later.
 *
 * <p>Not thread-safe.
 */
public final class Restore implements Closeable {

  /**
   * The state of one group that the new cluster begins with.
   *
   * @param id the id of the group
   * @param upTo the last instance that is contained; 0 if there is none
   * @param chosenUpTo the highest instance that is known to be chosen. If it is above {@code upTo},
   *     the values after {@code upTo} are lost.
   * @param last the highest instance for which the source has a value
   * @param damage describes damage to the log of a surviving node; null if there is none
   */
  public record Group(int id, long upTo, long chosenUpTo, long last, @Nullable String damage) {}

  /** Null for a backup. */
  private final @Nullable Survivors survivors;

  private final SavedCluster saved;
  private Consumer<BackupProgress> progress = _ -> {};

  private Restore(SavedCluster saved, @Nullable Survivors survivors) {
    this.saved = saved;
    this.survivors = survivors;
  }

  /**
   * Reads a backup, and verifies all its files. Of the backup of a managed cluster, it reads only
   * the static groups; see {@link ManagedRestore}.
   *
   * @throws IOException if the directory is no backup, or the backup is incomplete or damaged
   */
  public static Restore fromBackup(Path directory) throws IOException {
    BackupReader reader = new BackupReader(directory);
    SavedCluster saved = reader.read(reader.staticGroups());
    if (reader.manifest().isManaged() && saved.groups().isEmpty()) {
      throw new IOException(
          directory
              + " is the backup of a managed cluster. Use ManagedSource or ManagedRestore, or"
              + " the command \"restore-managed\".");
    }
    return new Restore(saved, null);
  }

  /**
   * Reads the data directories of all surviving nodes of a cluster that has lost its majority for
   * good. Changes nothing in them. The nodes must be stopped, and cannot be started until this
   * object is closed.
   *
   * <p><b>Acknowledged proposals may be lost.</b> The lost nodes may have chosen values that these
   * nodes have never received: all values after {@link Group#upTo}. Values that a node has accepted
   * are included even if no node knows whether they were chosen. So a proposal may take effect
   * although it was never acknowledged.
   *
   * <p>Of a witness, only the log is used: its values can extend the state of a full node.
   *
   * @param dataDirectories one directory, or several of the same cluster
   * @throws IOException if a running node uses a directory, if it is damaged, or if nothing can be
   *     recovered of a group, or only witnesses have it. Also if two directories have executed
   *     different values: the message shows the conflict, and the caller must leave one of them
   *     out.
   */
  public static Restore fromSurvivors(Collection<Path> dataDirectories) throws IOException {
    Survivors survivors = Survivors.ofStaticGroups(dataDirectories);
    return new Restore(survivors.content(), survivors);
  }

  /** Returns the name of the former cluster. */
  public String formerClusterName() {
    return saved.clusterName();
  }

  /** Returns the directories of the surviving nodes that are witnesses. Empty for a backup. */
  public List<Path> witnessDirectories() {
    return survivors == null ? List.of() : survivors.witnesses();
  }

  /** Returns the groups, ordered by id. */
  public List<Group> groups() {
    return saved.reports();
  }

  /**
   * Returns the node ids that must not be given to nodes which join the new cluster later. They
   * belong to nodes whose proposals the log of the new cluster contains. Founding members may have
   * them. Empty for a backup.
   */
  public SortedSet<Integer> usedNodeIds() {
    return Collections.unmodifiableSortedSet(saved.usedNodeIds());
  }

  /** Sets the receiver of the progress of {@link #createNode}, which calls it for each file. */
  public Restore onProgress(Consumer<BackupProgress> receiver) {
    this.progress = receiver;
    return this;
  }

  /**
   * Writes the data directory of one founding member.
   *
   * @param clusterName the name of the new cluster. It must differ from that of the former cluster,
   *     so that nodes of the two can never connect to each other.
   * @param founding the founding members of all groups
   * @param nodeId the id of the node, which must be one of them
   * @param dataDirectory an empty directory, or a new one. If the call fails, its content is
   *     deleted.
   * @throws IllegalArgumentException if the name is that of the former cluster, or the node is not
   *     a founding member
   * @throws IOException if the directory cannot be used or has too little space, or if the source
   *     can no longer be read
   */
  public void createNode(
      String clusterName, Collection<Member> founding, int nodeId, Path dataDirectory)
      throws IOException {
    create(false, clusterName, founding, nodeId, dataDirectory);
  }

  /**
   * Like {@link #createNode}, for a founding member that is a witness. Its directory gets no state
   * of machines. At least one other member must be a full node.
   */
  public void createWitness(
      String clusterName, Collection<Member> founding, int nodeId, Path dataDirectory)
      throws IOException {
    if (founding.size() < 2) {
      throw new IllegalArgumentException("A witness cannot be the only founding member");
    }
    create(true, clusterName, founding, nodeId, dataDirectory);
  }

  private void create(
      boolean isWitness,
      String clusterName,
      Collection<Member> founding,
      int nodeId,
      Path dataDirectory)
      throws IOException {
    Membership members = Membership.founding(founding);
    if (!members.contains(nodeId)) {
      throw new IllegalArgumentException(
          "Node " + nodeId + " is not one of the founding members " + members.members());
    }
    saved.requireOtherName(clusterName);
    List<Member> nodes = List.copyOf(members.members());
    new NodeWriter(saved, isWitness, clusterName, nodes, group -> members, progress)
        .write(nodeId, dataDirectory, null);
  }

  /** Closes the source. */
  @Override
  public void close() throws IOException {
    if (survivors != null) {
      survivors.close();
    }
  }
}
