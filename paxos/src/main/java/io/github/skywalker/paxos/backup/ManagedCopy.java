package io.github.skywalker.paxos.backup;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.backup.GroupCopier.Taken;
import io.github.skywalker.paxos.backup.GroupCopier.UnreadableException;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The catalog and its groups in a backup that is being written. Not thread-safe. */
final class ManagedCopy {
  /** The most rounds over the groups of a managed cluster that could not be read yet. */
  static final int ROUNDS = 5;

  /** The pause after the first round. It doubles with each round. */
  private static final long FIRST_PAUSE_MILLIS = 200;

  private static final Logger log = LoggerFactory.getLogger(ManagedCopy.class);

  /** The groups that are in the backup. */
  final SortedMap<Integer, BackupManifest.Group> copied = new TreeMap<>();

  /** The reason for each group that exists and could not be read. */
  final SortedMap<Integer, String> omitted = new TreeMap<>();

  private final GroupCopier copier;

  /** The groups that belong in the backup, with their former ids. */
  private final Set<Integer> wanted = new HashSet<>();

  /** The names of all groups in the copy of the catalog. */
  private final Map<Integer, String> names = new TreeMap<>();

  private CatalogImage catalog = CatalogImage.getDefaultInstance();
  private boolean hasSeenDeletion;

  /** The copies after which the nodes keep their logs. */
  private final Map<Integer, Taken> withMessages = new TreeMap<>();

  private long logsKeptAt;

  ManagedCopy(GroupCopier copier) {
    this.copier = copier;
    this.logsKeptAt = copier.nanos();
  }

  /**
   * Copies the catalog and its groups. If a group cannot be read, the next round begins with a
   * newer catalog, which shows whether the group was deleted or recovered meanwhile.
   */
  void copyAll() throws IOException {
    for (int round = 1; ; round++) {
      copyCatalog();
      omitted.clear();
      Set<Integer> missing = missing();
      int all = copied.size() + missing.size();
      for (int group : missing) {
        try {
          copier.announce(all, copied.size());
          var _ = copy(copier.take(group), this::keepLogs);
        } catch (UnreadableException failed) {
          omitted.put(group, describe(group) + ": " + failed.getMessage());
        }
      }
      if (omitted.isEmpty() || round == ROUNDS) {
        return;
      }
      pauseAfter(round);
    }
  }

  /** Copies the present catalog, and drops the groups that it has deleted or recovered. */
  void copyCatalog() throws IOException {
    CatalogImage before = catalog;
    boolean isFirst = wanted.isEmpty();
    copier.announce(Math.max(1, copied.size()), copied.size());
    discard(Catalog.GROUP);
    BackupManifest.Group copy = copier.copyNewest(Catalog.GROUP);
    copied.put(Catalog.GROUP, copy);
    catalog = CatalogImages.read(copier.placeOf(Catalog.GROUP).directoryOf(copy.instance()));
    names.clear();
    for (CatalogGroup row : catalog.getGroupsList()) {
      names.put(row.getId(), row.getName());
      // A static group may have been converted meanwhile.
      if (isFirst || row.getId() < Catalog.GROUP || succeedsWanted(row)) {
        wanted.add(row.getId());
      }
    }
    for (int ended : List.copyOf(Sets.difference(copied.keySet(), names.keySet()))) {
      discard(ended);
    }
    omitted.keySet().retainAll(names.keySet());
    hasSeenDeletion |= !isFirst && hasDeletedSince(before);
  }

  /** Whether a group recovers a wanted one, or was split from it. */
  private boolean succeedsWanted(CatalogGroup row) {
    return row.getAncestorsList().stream().anyMatch(each -> wanted.contains(each.getId()))
        || row.getFormerList().stream().anyMatch(wanted::contains)
        || (row.hasRecoveredFrom() && wanted.contains(row.getRecoveredFrom()))
        || row.getRecoveriesList().stream().anyMatch(each -> wanted.contains(each.getSource()));
  }

  private boolean hasDeletedSince(CatalogImage before) {
    return !IntStream.concat(
            before.getGroupsList().stream().mapToInt(CatalogGroup::getId),
            IntStream.range(before.getNextGroup(), catalog.getNextGroup()))
        .allMatch(Lineage.presentIds(catalog)::containsKey);
  }

  /**
   * Adds or replaces the copy of a group. If its checkpoint is unreadable, the group is {@link
   * #missing} afterwards.
   */
  BackupManifest.Group copy(Taken taken, GroupCopier.Upkeep afterPiece) throws IOException {
    wanted.add(taken.group());
    BackupManifest.Group copy;
    try {
      copy = copier.copy(taken, afterPiece);
    } catch (UnreadableException failed) {
      discard(taken.group());
      throw failed;
    }
    replace(copy);
    if (!SavedMessages.inBackup(copier, copy).isEmpty()) {
      keepLogAfter(taken);
    }
    return copy;
  }

  /** Makes the node of a checkpoint keep the log after it, for as long as the backup advances. */
  void keepLogAfter(Taken taken) throws IOException {
    Taken former = withMessages.put(taken.group(), taken);
    if (former == null || former.instance() != taken.instance()) {
      keepLog(taken);
    }
  }

  /** Notes a copy that is in the directory. */
  void replace(BackupManifest.Group copy) {
    copied.put(copy.id(), copy);
  }

  /** Keeps the nodes from deleting the logs after the copies with messages. Call it often. */
  void keepLogs() throws IOException {
    if (copier.nanos() - logsKeptAt >= CheckpointWithLog.KEPT_TIME.toNanos() / 4) {
      for (Taken taken : withMessages.values()) {
        keepLog(taken);
      }
      logsKeptAt = copier.nanos();
    }
  }

  private void keepLog(Taken taken) throws IOException {
    try {
      copier.keepLog(taken);
    } catch (UnreadableException failed) { // A newer checkpoint replaces a log that is gone.
      log.debug("The log of {} is not kept.", describe(taken.group()), failed);
    }
  }

  /** Leaves a group out, so that the backup is incomplete. */
  void omit(int group, String reason) throws IOException {
    discard(group);
    omitted.put(group, describe(group) + ": " + reason);
  }

  boolean has(int group) {
    return copied.containsKey(group);
  }

  private void discard(int group) throws IOException {
    copied.remove(group);
    withMessages.remove(group);
    copier.placeOf(group).deleteAll();
  }

  CatalogImage catalog() {
    return catalog;
  }

  /**
   * Whether the copy of the catalog fits all other copies: no group has ended, and no recovery is
   * open.
   */
  boolean fitsCatalog() {
    return !hasSeenDeletion
        && missing().isEmpty()
        && catalog.getGroupsList().stream()
            .allMatch(row -> !has(row.getId()) || Lineage.isKnown(row));
  }

  /** Returns the copies, without that of the catalog. */
  List<BackupManifest.Group> groups() {
    return copied.values().stream().filter(group -> group.id() != Catalog.GROUP).toList();
  }

  /** Returns the groups in the catalog, apart from itself and the omitted ones. */
  Set<Integer> available() {
    Set<Integer> ids = new TreeSet<>(Sets.difference(names.keySet(), omitted.keySet()));
    ids.remove(Catalog.GROUP);
    return ids;
  }

  /** Returns the groups that must still be copied. */
  Set<Integer> missing() {
    Set<Integer> ids = available();
    ids.removeIf(id -> copied.containsKey(id) || !wanted.contains(id));
    return ids;
  }

  boolean omits(int group) {
    return omitted.containsKey(group);
  }

  String describe(int group) {
    return "\"" + names.get(group) + "\" (group " + group + ")";
  }

  void pauseAfter(int round) throws InterruptedIOException {
    copier.pause(FIRST_PAUSE_MILLIS << (round - 1));
  }
}
