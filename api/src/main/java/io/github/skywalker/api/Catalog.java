package io.github.skywalker.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The nodes and groups of a managed cluster. See {@link ClusterControl#catalog}. All calls work on
 * every node, and can be repeated after any failure.
 *
 * <p>Thread: any. No method blocks. The futures are completed on the callback executor, when this
 * node knows the effect of the call. They fail with {@link NodeException}: with {@link
 * Status#INVALID_NODE} if a group or node does not exist, and otherwise with a status of {@link
 * Node#propose}. Calls that change the catalog need a majority of its members. A call right after
 * the start waits up to ten seconds until the node has joined its cluster.
 *
 * <p>Programs do not implement this interface; later versions add methods.
 */
public interface Catalog {
  /** The id of the group that holds the catalog. Static groups of a managed node have lower ids. */
  int GROUP = 1_000_000;

  /** The most replicas of a group. */
  int MAX_REPLICAS = 9;

  /** The most groups of a cluster. */
  int MAX_GROUPS = 100_000;

  /** The most characters in the name of a group, a type or a zone. */
  int MAX_NAME_CHARACTERS = 200;

  /**
   * Creates a group. It takes proposals at once; they wait until it has elected a master. Any
   * number of calls may be made at once: they wait their turn, and complete about as fast as the
   * new groups get masters. If this node holds a replica, the call completes when {@link
   * Node#replica} returns it, or when its opening has failed, which {@link Node#health} reports.
   *
   * @param name the name of the group; see {@link #checkName}. The name of a {@link Shard} creates
   *     all its shards, like {@link Shards#create}.
   * @param type one of {@link ManagedOptions#groupTypes}
   * @param replicas 1 to {@link #MAX_REPLICAS}
   * @return the id of the group, also if it existed with this type before. The future fails with
   *     {@link Status#CONFLICT} if it exists with another type or shards have its name, and with
   *     {@link Status#UNAVAILABLE} if the cluster has fewer nodes than replicas, or too few that
   *     are not witnesses.
   * @throws IllegalArgumentException if an argument is invalid, or this node is a witness
   */
  CompletableFuture<Integer> createGroup(String name, String type, int replicas);

  /**
   * Returns the id of a group. Needs a majority of the catalog only if this node lacks the name.
   */
  CompletableFuture<Integer> findGroup(String name);

  /**
   * Deletes a group with all its data. When the future has succeeded, the group acknowledges no
   * proposal and answers no linearizable query any more. A new group with the same name gets
   * another id. The name of {@link Shards} deletes all of them in one step. For shards of version
   * 0.7.0, the call fails with {@link Status#CONFLICT}; see {@link #deleteShards}.
   *
   * <p>The future fails with {@link Status#UNAVAILABLE}, and nothing is changed, if a majority of
   * the members does not answer. If these nodes are lost, call {@link #deleteLostGroup}. After
   * {@link Status#TIMEOUT}, the group may be deleted while members still serve it; a repetition on
   * the same node waits for them again.
   *
   * <p>The call first waits up to 10 s until all {@linkplain Effects#send messages} of the group
   * have replies, and otherwise fails with {@link Status#UNAVAILABLE}. The group then takes no
   * further messages, for a minute if the deletion fails.
   */
  CompletableFuture<Void> deleteGroup(String name);

  /** Like {@link #deleteGroup}, but drops the messages of the group that have no reply yet. */
  CompletableFuture<Void> forceDeleteGroup(String name);

  /**
   * Like {@link #deleteGroup}, for a group whose majority is lost for good. It drops the messages
   * of such a group that have no reply.
   *
   * @param stoppedNodes see {@link #recoverGroup(int, Set)}
   */
  CompletableFuture<Void> deleteLostGroup(String name, Set<Integer> stoppedNodes);

  /**
   * Deletes all {@link Shards} with a name, like {@link #deleteGroup}, but never a single group
   * with that name. It also deletes the groups {@code NAME/shard-INDEX-of-COUNT} from before format
   * 8, which the catalog cannot tell from groups that a program has named in this way.
   *
   * @throws IllegalArgumentException if shards cannot have this name
   */
  CompletableFuture<Void> deleteShards(String name);

  /**
   * Doubles the number of {@link Shards} while they serve, or waits for a split that has begun. The
   * shards are split one after the other, and the requests to each one wait for a moment. A
   * repetition after the end doubles the number again; {@link #beginSplit} with a count does not.
   *
   * <p>The pause of a shard includes the replies to the messages that it has sent. If they take
   * over 0.4 s, the shard tries again, with pauses of up to 3.2 s. The health warns while a message
   * gets no reply. For a state in memory, the pause also includes writing and loading a checkpoint.
   * On RocksDB, the new shards share the files of the former one.
   *
   * <p>Each key keeps the order of its calls and events, and the positions of subscribers stay
   * valid. A cluster that is restored from a backup during a split finishes that split. The name of
   * a former shard gives {@link Status#INVALID_NODE} to requests, and {@code NO_GROUP} to messages.
   * That shard is deleted after a minute, with the default lease. Each new shard deletes the rows
   * of the other one in the background.
   *
   * @return the new number, when all new shards serve. The future has no timeout. It fails like
   *     that of {@link #beginSplit}, and a split that has begun continues nevertheless.
   * @throws IllegalArgumentException if shards cannot have this name
   */
  CompletableFuture<Integer> splitShards(String name);

  /**
   * The progress of a split.
   *
   * @param count the wanted number of shards
   * @param serving the number of shards that serve now
   */
  record Split(int count, int serving) {

    /** Whether the shards have the wanted number, and all of them serve. */
    public boolean isDone() {
      return serving == count;
    }
  }

  /**
   * Begins the next doubling on the way to a number of {@link Shards}, unless one is in progress,
   * and returns the progress. Repeat the call with {@link Split#count} until it is done.
   *
   * <p>The future fails with {@link Status#CONFLICT} if doublings do not lead to the number, a
   * shard is missing, or an upgrade is not finalized. It fails with {@link Status#UNAVAILABLE} if a
   * shard has no majority or a dispute, a machine has no {@link Splitting} or is not ready, or a
   * running node lacks room for two further copies of its replicas, on its disk or in its heap.
   *
   * @param count the wanted number; 0 for twice the present one
   * @throws IllegalArgumentException if shards cannot have this name
   */
  CompletableFuture<Split> beginSplit(String name, int count);

  /**
   * A shard that was split.
   *
   * @param sealedAt its last instance that has changed its state. Its children continue after it.
   */
  record Ancestor(int id, String name, long sealedAt) {}

  /** Returns the shards from which a group was split, the oldest first, as this node knows them. */
  List<Ancestor> ancestorsOf(int group);

  /**
   * Sets the number of replicas of a group, or of all {@link Shards} with the name. They are added
   * or removed afterwards.
   *
   * @throws IllegalArgumentException if the number is not between 1 and {@link #MAX_REPLICAS}
   */
  CompletableFuture<Void> setReplicas(String name, int replicas);

  /**
   * Names the zone in which the master of a group should be. If the group has no replica there, one
   * moves there. The master is in another zone while no member in this one can lead, or if another
   * member has a higher {@link NodeOptions#masterPriority}. The master of a group without {@link
   * GroupOptions#balanceMaster} does not move. The name of {@link Shards} stands for all of them.
   *
   * <p>The future fails with {@link Status#INVALID_NODE} if no full node is in the zone.
   *
   * @param zone a {@link ManagedOptions#zone}; empty to end the preference
   * @throws IllegalArgumentException if the name or the zone is invalid
   */
  CompletableFuture<Void> preferZone(String name, Optional<String> zone);

  /**
   * Converts a static group to a managed one. It keeps its id, members and data, and continues to
   * serve. Call it on a member, when all members have joined the cluster.
   *
   * <p>Its wanted number of replicas is the present number of members, and its followers lose their
   * copies. To convert all groups before any replica moves, call {@link #pauseMoves} first. While a
   * node has the static options of the group, it opens the group with them at each start, unless
   * the group has left the node. Groups that are not converted stay static, and are never moved,
   * not even by {@link #drain}.
   *
   * @param group the id of the group
   * @param name its name from now on
   * @param type the type that creates the same machines as its options
   * @throws IllegalArgumentException if the name or the type is invalid
   */
  CompletableFuture<Void> adoptGroup(int group, String name, String type);

  /**
   * Begins to move all replicas away from a node, which may be down. The node can be stopped for
   * good when {@link #layout} shows no replicas on it. A replica stays if no other node can take
   * it.
   */
  CompletableFuture<Void> drain(int nodeId);

  /** Ends the effect of {@link #drain}: the node gets its share of the replicas again. */
  CompletableFuture<Void> undrain(int nodeId);

  /**
   * Begins to move one replica of a group to another node; {@link #layout} shows the progress.
   * Afterwards, the group is not moved for balance during {@link ManagedOptions#pinTime}.
   *
   * <p>The future fails with {@link Status#CONFLICT} if {@code from} is no member, {@code to} is
   * one, the replicas would be spread less evenly over the zones, too few would be on full nodes,
   * another move of the group is in progress, or moves are paused. It fails with {@link
   * Status#UNAVAILABLE} if the group has no majority, or {@code to} is down, is drained or lacks
   * room, or is a witness while fewer than two of the remaining full replicas vote.
   *
   * @param from the id of the node that gives up its replica
   * @param to the id of the node that gets one
   * @throws IllegalArgumentException if the name is invalid, or the nodes are the same
   */
  CompletableFuture<Void> moveReplica(String name, int from, int to);

  /**
   * Founds the cluster with the empty nodes at the {@link ManagedOptions#join} addresses. It is the
   * part of {@link ClusterControl#foundCluster} that concerns the catalog, with the same rules.
   *
   * @return the id of the cluster, when this node has joined it. The future fails with {@link
   *     Status#UNAVAILABLE} if a join address does not answer or agree within the {@link
   *     ManagedOptions#foundingDelay} and ten seconds.
   */
  CompletableFuture<String> foundCluster();

  /**
   * Cancels the moves in progress, and starts no others until {@link #resumeMoves}. The replicas of
   * a closing {@linkplain ManagedOptions#ephemeral ephemeral} node still move.
   */
  CompletableFuture<Void> pauseMoves();

  /** Ends the effect of {@link #pauseMoves}. */
  CompletableFuture<Void> resumeMoves();

  /**
   * Returns the nodes and groups as this node knows them. It sends no message, and takes some
   * milliseconds for thousands of groups.
   */
  Layout layout();

  /**
   * Like {@link #layout}, but may leave out each group that has its replicas, all voting on active
   * nodes, and no move. Use it for monitoring: its cost does not grow with the number of such
   * groups. It always contains the catalog.
   */
  Layout overview();

  /**
   * Returns the {@link #overview} with at least the first groups by id and by {@linkplain
   * Layout#NAME_ORDER name}, and sums over all groups. Use it for a page: its cost grows only with
   * the groups that it contains, and those that have changed since the last call.
   *
   * @param first the number of groups; none are added if it is not positive
   */
  Layout.Excerpt excerpt(int first);

  /** Returns the sorted names of the groups of a type, as this node knows them. */
  List<String> namesOf(String type);

  /**
   * Returns the ids of the {@link Shards} with a name, by their indexes, from this node's copy of
   * the catalog. A deleted shard is left out. The list is empty if no shards have the name, or a
   * single group has it.
   */
  List<Integer> shardsOf(String name);

  /**
   * Returns a text of the library with the names of groups and the addresses of nodes, in place of
   * the numbers that the cluster has chosen. The number of a group must follow the word "group".
   * Unknown numbers stay.
   */
  String withNames(String text);

  /** Returns the name of a group, as this node knows it; empty if it knows no such group. */
  Optional<String> nameOf(int group);

  /**
   * A group in which no majority of the members votes, as its running members and those of the
   * catalog see it. Also a group whose running full replicas lack values that a witness has
   * deleted, and that only a member which is down has.
   *
   * @param survivor the running node with the newest replica; 0 if no running node has one
   * @param chosenUpTo the last instance that the survivor has reported as chosen
   * @param reportedUpTo the last instance that any member has reported as chosen. Members that are
   *     down may have chosen later ones.
   */
  record Outage(int group, String name, int survivor, long chosenUpTo, long reportedUpTo) {}

  /** Returns the groups without a majority, ordered by id. The catalog is not among them. */
  CompletableFuture<List<Outage>> outages();

  /**
   * Replaces a group that has lost its majority for good by a group with the same name and a new
   * id. The new group begins with the state and the votes of the {@link Outage#survivor}, and then
   * gets its other replicas. The former id counts as deleted, also on nodes that return. The nodes
   * keep its replicas closed until the new group has two members. If the survivor is lost before,
   * the call can be repeated with the new id. Replicas that are newer than the copied one are set
   * aside, and not deleted.
   *
   * <p><b>Acknowledged proposals may be lost</b>: those that no running replica has received. A
   * proposal for which one has voted can take effect, even if it was never acknowledged.
   *
   * @param group the present id of the group
   * @param stoppedNodes the ids of the nodes of which the caller knows that they have stopped. If
   *     the members that do not answer are a majority, all of them must be named: the cluster
   *     cannot tell them from nodes that are cut off and still acknowledge proposals.
   * @return the new id. The future fails with {@link Status#CONFLICT} if the group has a majority
   *     or a node is not named, and with {@link Status#UNAVAILABLE} if it has no survivor, a
   *     running member has not opened its replica, or this node does not reach a majority of the
   *     catalog's members. After a success, the former id gets {@link Status#INVALID_NODE}.
   */
  CompletableFuture<Integer> recoverGroup(int group, Set<Integer> stoppedNodes);

  /** Calls {@link #recoverGroup(int, Set)}, and names no node as stopped. */
  default CompletableFuture<Integer> recoverGroup(int group) {
    return recoverGroup(group, Set.of());
  }

  /**
   * Returns the messages between groups that all recoveries so far have lost. If any group was
   * recovered, the call makes a linearizable read in each group of the cluster.
   */
  CompletableFuture<LostMessages> lostMessages();

  /**
   * A checkpoint on a node.
   *
   * @param instance the instance of the checkpoint; 0 if the group has executed nothing
   */
  record Taken(int nodeId, long instance) {}

  /**
   * Takes a checkpoint on a node that holds a group, for a backup. It contains everything that was
   * acknowledged before the call. The class {@code ClusterBackup} makes a complete backup with this
   * method.
   *
   * @param group a managed group, the catalog, or a static group of this node
   */
  CompletableFuture<Taken> checkpoint(int group);

  /** Like {@link ClusterControl#readCheckpoint}, for a result of {@link #checkpoint}. */
  CompletableFuture<byte[]> readCheckpoint(
      int group, Taken checkpoint, int file, long offset, int length);

  /**
   * Checks the name of a group, a type or a zone: 1 to {@link #MAX_NAME_CHARACTERS} characters,
   * without control characters, and without white space at its ends.
   *
   * @param what the meaning of the name, for the message
   * @return the name
   * @throws IllegalArgumentException if it is invalid
   */
  static String checkName(String what, String name) {
    // Each message to a key checks a name, so the texts are built only for an error.
    if (name.isEmpty() || name.length() > MAX_NAME_CHARACTERS) {
      Checks.between("The length of " + what, name.length(), 1, MAX_NAME_CHARACTERS);
    }
    boolean isValid = name.equals(name.strip());
    for (int i = 0; i < name.length(); i = name.offsetByCodePoints(i, 1)) {
      int c = name.codePointAt(i);
      isValid &= !Character.isISOControl(c) && Character.getType(c) != Character.SURROGATE;
    }
    Checks.that(
        isValid, () -> what + " must have no control characters, and no white space at its ends");
    return name;
  }
}
