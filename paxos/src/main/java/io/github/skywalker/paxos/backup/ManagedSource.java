package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The whole state of a managed cluster, from its backup or from the data directories of its
 * remaining nodes. Like {@link Restore}, it makes a new cluster from a name and founding members
 * with given ids. That cluster is managed, and all its nodes are full nodes in the default zone.
 *
 * <pre>{@code
 * List<Member> members = List.of(Member.parse("1=new-host:7001"));
 * try (ManagedSource source = ManagedSource.inBackup(Path.of("/backups/monday")).orElseThrow()) {
 *   source
 *       .restoreAs("orders-2", members)
 *       .createNode(Address.parse("new-host:7001"), Path.of("/data/orders-2"));
 * }
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class ManagedSource implements Closeable {

  private final Closeable source;
  private final SavedCluster saved;
  private final CatalogImage catalog;

  private ManagedSource(Closeable source, SavedCluster saved, CatalogImage catalog) {
    this.source = source;
    this.saved = saved;
    this.catalog = catalog;
  }

  /**
   * Reads a backup, and verifies all its files.
   *
   * @return empty if the cluster was static, or the backup has static groups; use {@link
   *     Restore#fromBackup} then
   * @throws IOException if the directory is no backup, or is damaged
   */
  public static Optional<ManagedSource> inBackup(Path directory) throws IOException {
    BackupReader reader = new BackupReader(directory);
    if (!reader.manifest().isManaged()
        || reader.instances().keySet().stream().anyMatch(reader.staticGroups()::test)) {
      return Optional.empty();
    }
    SavedCluster saved = reader.read(id -> id != Catalog.GROUP);
    return Optional.of(new ManagedSource(() -> {}, saved, reader.catalog()));
  }

  /**
   * Reads the data directories of the remaining nodes. The conditions and the losses are those of
   * {@link Restore#fromSurvivors}. A group that none of the nodes holds becomes one of the {@link
   * ManagedRestore#missingGroups}.
   *
   * @return empty if the cluster is static, or the nodes have static groups; use {@link
   *     Restore#fromSurvivors} then
   * @throws IOException also if groups have exchanged messages, or if the catalog in the
   *     directories has missed one of their groups. {@link CatalogRecovery} and {@link
   *     Catalog#recoverGroup} handle these cases.
   */
  public static Optional<ManagedSource> inSurvivors(Collection<Path> dataDirectories)
      throws IOException {
    SortedMap<Integer, CatalogCopy> copies = new TreeMap<>();
    SortedSet<Integer> hosted = new TreeSet<>();
    for (Path directory : dataDirectories) {
      try (SurvivingNode node = new SurvivingNode(directory)) {
        if (node.cluster() == null) {
          return Optional.empty();
        }
        copies.put(node.meta().nodeId(), CatalogRecovery.copyOf(node));
        hosted.addAll(node.groups());
      }
    }
    if (copies.values().stream().map(CatalogCopy::getClusterId).distinct().count() != 1) {
      throw new IOException(dataDirectories + " do not belong to the nodes of one cluster.");
    }
    CatalogImage catalog = new CatalogRecovery(copies).former();
    if (hosted.stream().anyMatch(CatalogImages.staticGroups(catalog)::test)) {
      return Optional.empty();
    }
    if (!hosted.tailSet(catalog.getNextGroup()).isEmpty()) {
      throw needsOtherCommands(
          "The catalog has missed the creation of the groups "
              + hosted.tailSet(catalog.getNextGroup()));
    }
    Survivors survivors = new Survivors(dataDirectories, managedBy(catalog)::contains);
    try {
      for (SavedGroup group : survivors.content().groups()) {
        // The group keeps its id, so it would use the numbers of its lost messages again.
        if (SavedMessages.occurIn(group)) {
          throw needsOtherCommands("Group " + group.id() + " has exchanged messages with others");
        }
      }
    } catch (IOException | RuntimeException failed) {
      survivors.close();
      throw failed;
    }
    return Optional.of(new ManagedSource(survivors, survivors.content(), catalog));
  }

  private static IOException needsOtherCommands(String reason) {
    return new IOException(
        reason
            + ", so the directories cannot become a new cluster. Continue the former one instead:"
            + " use the command \"recover-group\" while the catalog has a majority, and otherwise"
            + " \"export-catalog\" and \"recover-catalog\" first.");
  }

  private static Set<Integer> managedBy(CatalogImage catalog) {
    return catalog.getGroupsList().stream()
        .map(CatalogGroup::getId)
        .filter(id -> id != Catalog.GROUP)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the name of the former cluster. */
  public String formerClusterName() {
    return saved.clusterName();
  }

  /** Returns the groups whose state is present, ordered by id and without the catalog. */
  public List<Restore.Group> groups() {
    return saved.reports();
  }

  /** See {@link Restore#usedNodeIds}. */
  public SortedSet<Integer> usedNodeIds() {
    return Collections.unmodifiableSortedSet(saved.usedNodeIds());
  }

  /**
   * Places the groups in a new cluster. Its id follows from this source, the name and the members,
   * so all nodes must be created with the same ones. Each node needs the whole source, and must be
   * created before this object is closed.
   *
   * @param clusterName must differ from the name of the former cluster
   * @throws IllegalArgumentException if the name is that of the former cluster, or if there is no
   *     member, or an id or an address is repeated
   */
  public ManagedRestore restoreAs(String clusterName, Collection<Member> founding) {
    saved.requireOtherName(clusterName);
    List<Member> members = List.copyOf(Membership.founding(founding).members());
    Map<Address, Integer> ids =
        members.stream().collect(Collectors.toMap(Address::of, Member::nodeId, Math::min));
    String input = saved.id() + '\n' + clusterName + '\n' + members;
    List<ManagedRestore.Host> hosts =
        members.stream()
            .map(each -> new ManagedRestore.Host(Address.of(each), "default", false))
            .toList();
    String id = CatalogImages.clusterId(input.getBytes(UTF_8));
    return new ManagedRestore(content(), catalog, hosts, id, ids).clusterName(clusterName);
  }

  /**
   * A new node may have the id of a former one, and get any group later. So each part has the
   * highest boot count of all groups.
   */
  private SavedGroups content() {
    Map<Integer, Long> present =
        saved.groups().stream().collect(Collectors.toMap(SavedGroup::id, SavedGroup::upTo));
    return new SavedGroups(
        saved.clusterName(),
        present,
        Sets.difference(managedBy(catalog), present.keySet()),
        wanted ->
            saved.with(saved.groups().stream().filter(group -> wanted.test(group.id())).toList()),
        share -> List.of(Path.of(".")));
  }

  /** Closes the data directories of the remaining nodes. */
  @Override
  public void close() throws IOException {
    source.close();
  }
}
