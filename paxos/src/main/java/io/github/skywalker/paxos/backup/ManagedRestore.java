package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.managed.catalog.GroupCreation;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.PlacedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes a new managed cluster from the backup of one, with any number of nodes. It writes the data
 * directory of each node before its first start. The groups keep their names and ids.
 *
 * <pre>{@code
 * List<Host> nodes = Stream.of("db1:7001=a", "db2:7001=b", "db3:7001=c").map(Host::parse).toList();
 * ManagedRestore first = ManagedRestore.of(Path.of("/backups/monday"), nodes);
 * first.createNode(Address.parse("db1:7001"), Path.of("/data"));
 *
 * // On the other machines, with the text of first.clusterId():
 * ManagedRestore.of(Path.of("/backups/monday"), nodes, clusterId)
 *     .createNode(Address.parse("db2:7001"), Path.of("/data"));
 * }</pre>
 *
 * <p>Each restore has a new id of the cluster, from which the ids of the nodes follow. The
 * placement depends only on the backup and the set of nodes. So each node can be created on its own
 * machine, from the files of {@link #pathsFor}.
 *
 * <p>{@link ManagedSource} makes a restore whose nodes have given ids.
 *
 * <p>Not thread-safe.
 */
public final class ManagedRestore {

  /** As for the random ids of new nodes. */
  private static final int LEAST_NODE_ID = 100_000_000;

  /** The random digits of a cluster id. The others are a hash of them, the backup and the nodes. */
  private static final int RANDOM_DIGITS = 16;

  /**
   * A node of the new cluster.
   *
   * @param address its {@code ManagedOptions.address}
   * @param zone its {@code ManagedOptions.zone}
   * @param isWitness its {@code NodeOptions.witness}; a witness gets no state of machines
   */
  public record Host(Address address, String zone, boolean isWitness) {

    /**
     * Checks the zone.
     *
     * @throws IllegalArgumentException if it is no valid name
     */
    public Host {
      Catalog.checkName("the zone of " + address, zone);
    }

    /**
     * Parses {@code host:port=zone}, or {@code host:port} for the default zone.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    public static Host parse(String text) {
      String[] parts = text.split("=", 2);
      return new Host(
          Address.parse(parts[0]), parts.length == 1 ? "default" : parts[1].strip(), false);
    }

    /** Returns a witness with this address and zone. */
    public Host asWitness() {
      return new Host(address, zone, true);
    }
  }

  /**
   * Makes the groups in the backup of a static cluster managed ones, like {@link
   * Catalog#adoptGroup}.
   *
   * @param names returns the name of a group for its id
   * @param type the type that creates the machines of all groups
   * @param replicas the wanted number of replicas of each group; at most the number of nodes is
   *     used
   */
  public record Adoption(IntFunction<String> names, String type, int replicas) {

    /**
     * Checks the type and the number.
     *
     * @throws IllegalArgumentException if one of them is invalid
     */
    public Adoption {
      Catalog.checkName("the type", type);
      GroupCreation.checkReplicas(replicas);
    }

    private CatalogImage catalogOf(BackupManifest manifest, int nodes) {
      CatalogImage.Builder catalog = CatalogImage.newBuilder().setNextGroup(Catalog.GROUP + 1);
      SortedSet<Integer> ids = new TreeSet<>(manifest.omittedGroups());
      manifest.groups().forEach(group -> ids.add(group.id()));
      Set<String> used = new HashSet<>();
      for (int id : ids) {
        String name = Catalog.checkName("the name of group " + id, names.apply(id));
        if (id >= Catalog.GROUP || !used.add(name)) {
          throw new IllegalArgumentException(
              "Group " + id + " needs an id below " + Catalog.GROUP + ", and a name of its own");
        }
        catalog
            .addAdopted(id)
            .addGroupsBuilder()
            .setId(id)
            .setName(name)
            .setType(type)
            .setReplicas(Math.min(replicas, nodes));
      }
      return catalog.build();
    }
  }

  private final SavedGroups source;
  private final List<Host> hosts;
  private final String clusterId;
  private final Map<Address, Member> nodes = new LinkedHashMap<>();
  private final CatalogImage catalog;
  private final List<String> missing = new ArrayList<>();
  private final List<Integer> staticGroups;
  private String clusterName;
  private boolean acceptsMissing;
  private Consumer<BackupProgress> progress = _ -> {};

  /**
   * Places the groups.
   *
   * @param givenIds the ids of the nodes; those of missing addresses follow from the cluster's id
   */
  ManagedRestore(
      SavedGroups source,
      CatalogImage former,
      List<Host> hosts,
      String clusterId,
      Map<Address, Integer> givenIds) {
    this.source = source;
    this.hosts = ordered(hosts);
    this.clusterName = source.clusterName();
    this.clusterId = clusterId;
    List<PlacedNode> placed = new ArrayList<>();
    Set<Integer> ids = new HashSet<>();
    for (Host host : this.hosts) {
      int id =
          givenIds.containsKey(host.address()) ? givenIds.get(host.address()) : newId(host, ids);
      Member node = new Member(id, host.address().host(), host.address().port());
      if (nodes.put(host.address(), node) != null) {
        throw new IllegalArgumentException("The list of nodes names " + host.address() + " twice");
      }
      placed.add(
          PlacedNode.newBuilder()
              .setMember(MessageCodec.write(node))
              .setZone(host.zone())
              .setWitness(host.isWitness())
              .build());
    }
    Map<Integer, Long> saved = source.instances();
    this.catalog = CatalogImages.restored(former, saved, placed);
    this.staticGroups =
        saved.keySet().stream().filter(CatalogImages.staticGroups(former)::test).sorted().toList();
    former.getGroupsList().stream()
        .filter(row -> source.omitted().contains(row.getId()))
        .forEach(row -> missing.add(row.getName()));
  }

  private int newId(Host host, Set<Integer> used) {
    for (int attempt = 0; ; attempt++) {
      long hash =
          Hashing.sha256()
              .hashString(clusterId + " " + host.address() + " " + attempt, UTF_8)
              .asLong();
      int id = LEAST_NODE_ID + Math.floorMod(hash, 9 * LEAST_NODE_ID);
      if (used.add(id)) {
        return id;
      }
    }
  }

  /**
   * Reads the manifest and the catalog of a backup, and places its groups in a cluster with a new
   * id.
   *
   * @param backup the directory of the backup; the files of the other groups may be missing
   * @param nodes all nodes of the new cluster, in any order
   * @throws IllegalArgumentException if there is no full node, if there are too many, or if an
   *     address is repeated
   * @throws IOException if the directory is no backup of a managed cluster, or is damaged
   */
  public static ManagedRestore of(Path backup, Collection<Host> nodes) throws IOException {
    return of(backup, nodes, null, null);
  }

  /**
   * Like {@link #of(Path, Collection)}, for the other nodes of a restore that has begun.
   *
   * @param clusterId the {@link #clusterId} of the first node
   * @throws IllegalArgumentException also if the id is not that of a restore of this backup onto
   *     these nodes
   */
  public static ManagedRestore of(Path backup, Collection<Host> nodes, String clusterId)
      throws IOException {
    return of(backup, nodes, clusterId, null);
  }

  /**
   * Like the other two methods, but also accepts the backup of a static cluster.
   *
   * @param clusterId the {@link #clusterId} of the first node; null for that node
   * @param adoption used for the backup of a static cluster; null refuses such a backup
   */
  public static ManagedRestore of(
      Path backup, Collection<Host> nodes, @Nullable String clusterId, @Nullable Adoption adoption)
      throws IOException {
    String random =
        clusterId == null
            ? HexFormat.of().toHexDigits(new SecureRandom().nextLong())
            : clusterId.substring(0, Math.min(clusterId.length(), RANDOM_DIGITS));
    ManagedRestore restore = read(backup, nodes, random, adoption);
    if (clusterId != null && !restore.clusterId.equals(clusterId)) {
      throw new IllegalArgumentException(
          "The cluster id "
              + clusterId
              + " is not that of a restore of this backup onto these nodes. Use the same backup,"
              + " nodes, zones and roles as for the first node, and the id that it got");
    }
    return restore;
  }

  /** Reads a backup for a cluster whose id begins with the given random digits. */
  static ManagedRestore read(
      Path backup, Collection<Host> nodes, String random, @Nullable Adoption adoption)
      throws IOException {
    BackupReader reader = new BackupReader(backup);
    CatalogImage former;
    if (reader.manifest().isManaged()) {
      former = reader.catalog();
    } else if (adoption != null) {
      former = adoption.catalogOf(reader.manifest(), nodes.size());
    } else {
      throw new IOException(
          backup + " is the backup of a static cluster. Use the command \"restore\", or Restore.");
    }
    List<Host> hosts = ordered(nodes);
    String input =
        random
            + reader.manifest().id()
            + hosts.stream()
                .map(host ->
                    host.address() + "=" + host.zone() + (host.isWitness() ? " witness" : ""))
                .toList();
    String clusterId =
        random + CatalogImages.clusterId(input.getBytes(UTF_8)).substring(RANDOM_DIGITS);
    return new ManagedRestore(reader.groups(), former, hosts, clusterId, Map.of());
  }

  private static List<Host> ordered(Collection<Host> nodes) {
    return nodes.stream().sorted(Comparator.comparing(host -> host.address().toString())).toList();
  }

  /** Returns all nodes of the new cluster, ordered by the texts of their addresses. */
  public List<Host> hosts() {
    return hosts;
  }

  /** Returns the id of the new cluster. Nodes with different ids refuse each other. */
  public String clusterId() {
    return clusterId;
  }

  /** Returns the {@code NodeOptions.clusterName} of the new nodes. */
  public String clusterName() {
    return clusterName;
  }

  /**
   * Sets the {@code NodeOptions.clusterName} of the new nodes. Default: that of the former cluster.
   */
  public ManagedRestore clusterName(String name) {
    this.clusterName = name;
    return this;
  }

  /** Returns the names of the managed groups that an incomplete backup lacks. */
  public List<String> missingGroups() {
    return List.copyOf(missing);
  }

  /** Lets {@link #createNode} create a cluster without the {@link #missingGroups}. */
  public ManagedRestore acceptMissingGroups() {
    this.acceptsMissing = true;
    return this;
  }

  /**
   * Returns the static groups in the backup. This class leaves them out; {@link Restore} reads
   * them.
   */
  public List<Integer> staticGroups() {
    return staticGroups;
  }

  /** Sets the receiver of the progress of {@link #createNode}, which calls it for each file. */
  public ManagedRestore onProgress(Consumer<BackupProgress> receiver) {
    this.progress = receiver;
    return this;
  }

  /** Returns whether the node at an address is a witness. */
  public boolean isWitness(Address node) {
    return hosts.stream().anyMatch(host -> host.isWitness() && host.address().equals(node));
  }

  private Member nodeAt(Address address) {
    Member node = nodes.get(address);
    if (node == null) {
      throw new IllegalArgumentException(address + " is not one of the nodes " + nodes.keySet());
    }
    return node;
  }

  /**
   * Returns the ids of the groups that a node gets, without the catalog.
   *
   * @throws IllegalArgumentException if the address is not that of a node
   */
  public SortedSet<Integer> groupsOf(Address node) {
    int id = nodeAt(node).nodeId();
    return catalog.getGroupsList().stream()
        .filter(row -> row.getId() != Catalog.GROUP && row.getMembersList().contains(id))
        .map(CatalogGroup::getId)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Returns the files and directories that {@link #createNode} needs for a node, relative to the
   * directory of the backup. {@link #of} needs the manifest and the catalog, which come first.
   *
   * @throws IllegalArgumentException if the address is not that of a node
   */
  public List<Path> pathsFor(Address node) {
    return source.paths().apply(groupsOf(node));
  }

  /**
   * Verifies the files of the groups of a node, and writes its data directory.
   *
   * @param address the address of the node
   * @param dataDirectory an empty directory, or a new one. If the call fails, its content is
   *     deleted.
   * @throws IllegalArgumentException if the address is not that of a node
   * @throws IOException if a file of the backup is missing or damaged, if there are {@link
   *     #missingGroups} that were not accepted, or if the directory cannot be used or has too
   *     little space
   */
  public void createNode(Address address, Path dataDirectory) throws IOException {
    Member self = nodeAt(address);
    if (!missing.isEmpty() && !acceptsMissing) {
      throw new IOException(
          "The backup is incomplete: it lacks the groups "
              + missing
              + ". Use another backup, or call acceptMissingGroups.");
    }
    Set<Integer> share = groupsOf(address);
    SavedCluster saved = source.reader().read(share::contains);
    SortedMap<Integer, Member> byId =
        new TreeMap<>(Maps.uniqueIndex(nodes.values(), Member::nodeId));
    Map<Integer, CatalogGroup> rows =
        Maps.uniqueIndex(catalog.getGroupsList(), CatalogGroup::getId);
    IntFunction<Membership> founders =
        group ->
            Membership.founding(
                Objects.requireNonNull(rows.get(group)).getFoundersList().stream()
                    .map(node -> Objects.requireNonNull(byId.get(node)))
                    .toList());
    NodeCard card =
        NodeCard.newBuilder().setReplacement(CatalogImages.replacement(clusterId, catalog)).build();
    List<Member> all = List.copyOf(byId.values());
    new NodeWriter(saved, isWitness(address), clusterName, all, founders, progress)
        .write(self.nodeId(), dataDirectory, card);
  }
}
