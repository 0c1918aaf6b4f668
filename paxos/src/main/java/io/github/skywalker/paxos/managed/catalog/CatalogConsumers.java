package io.github.skywalker.paxos.managed.catalog;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.DeletedGroup;
import io.github.skywalker.proto.TypeConsumer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The named consumers of types, and the deleted groups of which a consumer has not learned yet. The
 * row of each group lists its own consumers. Deterministic. Rules O10, O12.
 *
 * <p>Thread: apply loop for changes, any for reading.
 */
public final class CatalogConsumers {

  private static final int MAX_TYPE_CONSUMERS = 10_000;

  /** Each deleted group counts once for each consumer that has not learned of it. */
  static final int MAX_UNTOLD_DELETIONS = 20_000;

  private static final int FORMAT_WITH_DROPPED = 9;

  private record Key(String type, String name) {}

  private final CatalogState state;
  private final NavigableMap<Key, TypeConsumer> ofTypes =
      new ConcurrentSkipListMap<>(Comparator.comparing(Key::type).thenComparing(Key::name));
  private final NavigableMap<Integer, DeletedGroup> deleted = new ConcurrentSkipListMap<>();
  private final DroppedDeletions dropped;
  private final int restores;
  private int untold;

  CatalogConsumers(CatalogState state, CatalogImage image) {
    this.state = state;
    this.dropped = new DroppedDeletions(image.getDroppedDeletions());
    this.restores = image.getRestores();
    image.getConsumersList().forEach(this::put);
    image.getDeletedList().forEach(this::put);
  }

  void addTo(CatalogImage.Builder image) {
    image.addAllConsumers(ofTypes.values()).addAllDeleted(deleted.values()).setRestores(restores);
    image.setDroppedDeletions(dropped.encode());
  }

  /** Passes the consumers on to a restored catalog, which lacks the groups after its backup. */
  static CatalogImage.Builder restored(CatalogImage former) {
    CatalogImage.Builder image =
        CatalogImage.newBuilder()
            .addAllDeleted(former.getDeletedList())
            .setDroppedDeletions(former.getDroppedDeletions())
            .setRestores(former.getRestores() + 1);
    former
        .getConsumersList()
        .forEach(each -> image.addConsumers(each.toBuilder().setHasUnknownDeletions(true)));
    return image;
  }

  /* Reading. */

  /** Returns a number that is never 0, and changes with each restore and recovery of a group. */
  public long historyOf(int group) {
    return (restores + 1L) << Integer.SIZE | group;
  }

  /** Whether the cluster may have had groups and consumers of which the catalog has no trace. */
  public boolean isRestored() {
    return restores > 0;
  }

  /** Whether {@link #untoldTo} may lack any former group. */
  public boolean mayLackDeletions() {
    return isRestored() || !dropped.isEmpty();
  }

  /** Whether {@link #untoldTo} may lack a former group with this name. */
  public boolean mayHaveDropped(String group, String consumer) {
    return dropped.mayContain(group, consumer);
  }

  /** Returns a consumer of a type; null if it is unknown. */
  public @Nullable TypeConsumer find(String type, String name) {
    return ofTypes.get(new Key(type, name));
  }

  /** Returns the deleted groups of which a consumer has not learned, in the order of their ids. */
  public Stream<DeletedGroup> untoldTo(String consumer) {
    return deleted.values().stream().filter(group -> group.getConsumersList().contains(consumer));
  }

  /** Returns the name of a deleted group; null if all consumers have learned of its deletion. */
  public @Nullable String nameOfDeleted(int id) {
    DeletedGroup group = deleted.get(id);
    return group == null ? null : group.getName();
  }

  /** Returns the names of the consumers of a type, for a new group. */
  List<String> of(String type) {
    return ofTypes.tailMap(new Key(type, "")).keySet().stream()
        .takeWhile(key -> key.type.equals(type))
        .map(Key::name)
        .toList();
  }

  /* Changes. */

  CatalogResult execute(ConsumerChange change) {
    String name = change.getConsumer();
    switch (change.getChangeCase()) {
      case JOIN -> {
        return join(change.getJoin(), name);
      }
      case ATTACH -> attach(state.group(change.getAttach()), name);
      case DETACH -> detach(state.group(change.getDetach()), name);
      case TOLD -> told(change.getTold(), name);
      case CHANGE_NOT_SET -> {}
    }
    return CatalogResult.getDefaultInstance();
  }

  private CatalogResult join(String type, String name) {
    if (find(type, name) == null) {
      if (of(type).size() >= GroupFeed.MAX_CONSUMERS || ofTypes.size() >= MAX_TYPE_CONSUMERS) {
        return CatalogCommands.refusal(
            Status.CONFLICT,
            "a type has at most "
                + GroupFeed.MAX_CONSUMERS
                + " consumers, and all types together "
                + MAX_TYPE_CONSUMERS
                + ". Remove unused ones from their groups");
      }
      put(TypeConsumer.newBuilder().setType(type).setName(name).build());
      state.groupsOf(type).toList().forEach(group -> list(group, name));
    }
    return CatalogResult.getDefaultInstance();
  }

  /** The consumer follows this group, so it has no data of an earlier one with its name. */
  private void attach(@Nullable CatalogGroup group, String name) {
    if (group != null) {
      list(group, name);
      forget(name, earlier -> earlier.getName().equals(group.getName()));
    }
  }

  private void list(CatalogGroup group, String name) {
    if (group.getId() != Catalog.GROUP
        && CatalogState.serves(group)
        && group.getConsumersCount() < GroupFeed.MAX_CONSUMERS
        && !group.getConsumersList().contains(name)) {
      state.put(group.toBuilder().addConsumers(name).build());
    }
  }

  /** A consumer that is removed from all groups of a type holds no events in later ones. */
  private void detach(@Nullable CatalogGroup group, String name) {
    if (group == null) {
      return;
    }
    String type = group.getType();
    state.put(
        group.toBuilder()
            .clearConsumers()
            .addAllConsumers(without(group.getConsumersList(), name))
            .clearEarlierConsumers()
            .addAllEarlierConsumers(without(group.getEarlierConsumersList(), name))
            .build());
    forget(name, earlier -> earlier.getName().equals(group.getName()));
    if (find(type, name) != null
        && state.groupsOf(type).noneMatch(other -> other.getConsumersList().contains(name))) {
      ofTypes.remove(new Key(type, name));
      forget(name, earlier -> earlier.getType().equals(type));
    }
  }

  private void told(ConsumerChange.Told told, String name) {
    Set<Integer> ids = new TreeSet<>(told.getGroupsList());
    forget(name, group -> ids.contains(group.getId()) || group.getName().equals(told.getName()));
    markUnknown(told.getType(), name, false);
  }

  private void markUnknown(String type, String name, boolean hasUnknownDeletions) {
    TypeConsumer known = find(type, name);
    if (known != null) {
      put(known.toBuilder().setHasUnknownDeletions(hasUnknownDeletions).build());
    }
  }

  /** Keeps a deleted group for its consumers. */
  void noteDeletion(CatalogGroup group) {
    put(
        DeletedGroup.newBuilder()
            .setId(group.getId())
            .setName(group.getName())
            .setType(group.getType())
            .addAllConsumers(group.getConsumersList())
            .build());
    while (untold > MAX_UNTOLD_DELETIONS) {
      DeletedGroup oldest = Iterables.get(deleted.values(), 0);
      oldest.getConsumersList().forEach(name -> markUnknown(oldest.getType(), name, true));
      if (LogFormat.present() >= FORMAT_WITH_DROPPED) {
        oldest.getConsumersList().forEach(name -> dropped.add(oldest.getName(), name));
      }
      put(oldest.toBuilder().clearConsumers().build());
    }
  }

  private void forget(String name, Predicate<DeletedGroup> which) {
    for (DeletedGroup group : untoldTo(name).filter(which).toList()) {
      put(
          group.toBuilder()
              .clearConsumers()
              .addAllConsumers(without(group.getConsumersList(), name))
              .build());
    }
  }

  private static List<String> without(List<String> names, String name) {
    List<String> others = new ArrayList<>(names);
    others.remove(name);
    return others;
  }

  private void put(TypeConsumer consumer) {
    ofTypes.put(new Key(consumer.getType(), consumer.getName()), consumer);
  }

  private void put(DeletedGroup group) {
    DeletedGroup before =
        group.getConsumersCount() == 0
            ? deleted.remove(group.getId())
            : deleted.put(group.getId(), group);
    untold += group.getConsumersCount() - (before == null ? 0 : before.getConsumersCount());
  }
}
