package io.github.skywalker.paxos.backup;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.github.skywalker.paxos.backup.GroupCopier.Taken;
import io.github.skywalker.paxos.backup.GroupCopier.UnreadableException;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.paxos.managed.messages.LogCut;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the copies in a backup agree on their messages while these keep flowing. It copies the
 * catalog, fixes the ends of all logs, and only then reads them. It adds them to the copies up to a
 * {@link LogCut}. Rules G21, G22. Not thread-safe.
 */
final class LogAlignment {
  private static final Logger log = LoggerFactory.getLogger(LogAlignment.class);

  /** The most rounds, if other groups end in each of them. */
  private static final int MAX_ROUNDS = 30;

  private final GroupCopier copier;
  private final ManagedCopy backup;
  private final Map<Integer, LogTail> tails = new TreeMap<>();

  /** The last checkpoint of each group at the source, whose node serves the log. */
  private final Map<Integer, Taken> sources = new HashMap<>();

  /** The reason for each group that could not be read in the last round. */
  private final Map<Integer, String> failures = new TreeMap<>();

  /**
   * The groups whose copies are newer than that of the catalog, with the failures of their logs.
   */
  private final Map<Integer, String> late = new TreeMap<>();

  LogAlignment(GroupCopier copier, ManagedCopy backup) {
    this.copier = copier;
    this.backup = backup;
  }

  void run() throws IOException {
    for (BackupManifest.Group copy : backup.groups()) {
      beginAfter(copy);
    }
    if (tails.values().stream().noneMatch(LogTail::mayDisagree) && backup.fitsCatalog()) {
      return;
    }
    fixEnds();
    checkPartners();
    if (tails.values().stream().anyMatch(LogTail::hasMessages) || !obstacles().isEmpty()) {
      align();
    }
    for (LogTail tail : tails.values()) {
      tail.delete();
    }
  }

  private void align() throws IOException {
    Multiset<Integer> failedRounds = HashMultiset.create();
    for (int round = 1; ; round++) {
      tails.values().forEach(LogTail::precedeCatalog);
      backup.copyCatalog();
      LogCut cut = new LogCut(backup.catalog());
      fixEnds();
      readAll(cut);
      checkPartners();
      Map<Integer, String> obstacles = obstacles();
      failedRounds.addAll(obstacles.keySet());
      int most = obstacles.keySet().stream().mapToInt(failedRounds::count).max().orElse(0);
      if (obstacles.isEmpty() || most == ManagedCopy.ROUNDS || round == MAX_ROUNDS) {
        for (Map.Entry<Integer, String> each : obstacles.entrySet()) {
          backup.omit(each.getKey(), each.getValue());
        }
        attachAll(cut);
        return;
      }
      log.info(
          "The backup reads the logs again: {}",
          obstacles.entrySet().stream()
              .map(each -> backup.describe(each.getKey()) + ": " + each.getValue())
              .toList());
      if (most > 1) { // After a first failure, the group has probably been deleted.
        backup.pauseAfter(most);
      }
      fixEnds(); // The cut then holds only the steps of a short time in memory.
    }
  }

  /** Returns the groups that the backup needs, and that are not known to agree with the others. */
  private Map<Integer, String> obstacles() {
    Map<Integer, String> found = new TreeMap<>(failures);
    found.keySet().retainAll(Sets.union(partners(), backup.missing()));
    late.forEach(
        (group, why) -> found.put(group, "the log after its checkpoint cannot be read: " + why));
    return found;
  }

  /** Returns the present ids of the groups that another one has named in a step or a table. */
  private Set<Integer> partners() {
    Map<Integer, Integer> present = Lineage.presentIds(backup.catalog());
    return tails.values().stream()
        .flatMap(tail -> tail.partners().stream())
        .map(id -> present.getOrDefault(id, id))
        .collect(Collectors.toSet());
  }

  /** Takes no time that depends on the writes, so that all logs end at nearly the same moment. */
  private void fixEnds() throws IOException {
    failures.clear();
    late.clear();
    Set<Integer> groups = backup.available();
    for (int ended : List.copyOf(Sets.difference(tails.keySet(), groups))) {
      Objects.requireNonNull(tails.remove(ended)).delete();
    }
    // Young groups are the most likely ones to end, and may not have started at the first attempt.
    for (int group : new TreeSet<>(groups).descendingSet()) {
      attempt(group, () -> fixEnd(group));
    }
    for (int group : List.copyOf(failures.keySet())) {
      failures.remove(group);
      attempt(group, () -> fixEnd(group));
    }
  }

  private void readAll(LogCut cut) throws IOException {
    for (int group : new TreeSet<>(tails.keySet()).descendingSet()) {
      if (!Objects.requireNonNull(tails.get(group)).isComplete()) {
        attempt(
            group, () -> ask(group, (tail, source) -> tail.read(source, cut, backup::keepLogs)));
      }
    }
  }

  private void checkPartners() throws IOException {
    Set<Integer> groups = backup.available();
    for (int group : Sets.intersection(groups, Sets.union(partners(), backup.missing()))) {
      attempt(group, () -> copyIfWithoutMessages(group));
    }
    for (CatalogGroup row : backup.catalog().getGroupsList()) {
      if (groups.contains(row.getId()) && !Lineage.isKnown(row)) {
        failures.put(row.getId(), "its recovery has not ended");
      }
    }
  }

  private void attempt(int group, GroupCopier.Upkeep step) throws IOException {
    try {
      if (!failures.containsKey(group)) {
        step.run();
      }
    } catch (UnreadableException failed) {
      failures.put(group, String.valueOf(failed.getMessage()));
    }
  }

  private void fixEnd(int group) throws IOException {
    ask(
        group,
        (tail, source) -> {
          tail.fixEnd(source);
          if (tail.hasMessages()) {
            backup.keepLogAfter(source);
          }
          backup.keepLogs();
        });
  }

  /** A step that needs the node with the log of a group. */
  private interface Request {
    void make(LogTail tail, Taken source) throws IOException;
  }

  /** Tries the last node, and then a new checkpoint. If its log is gone too, it copies that one. */
  private void ask(int group, Request request) throws IOException {
    if (!tails.containsKey(group)) {
      tails.put(group, new LogTail(copier, group, SavedMessages.NONE));
    }
    LogTail tail = Objects.requireNonNull(tails.get(group));
    Taken source = sources.get(group);
    if (source != null && source.instance() > 0 && failureOf(request, tail, source) == null) {
      return;
    }
    source = copier.take(group); // The group is new, or it may have moved.
    sources.put(group, source);
    String failure = source.instance() > 0 ? failureOf(request, tail, source) : null;
    if (failure != null) {
      copy(source);
      late.put(group, failure);
    }
  }

  private @Nullable String failureOf(Request request, LogTail tail, Taken source)
      throws IOException {
    try {
      request.make(tail, source);
      return null;
    } catch (UnreadableException failed) {
      log.debug("The log of {} cannot be read.", backup.describe(source.group()), failed);
      return ExceptionText.rawMessage(failed);
    }
  }

  /**
   * The checkpoint precedes the answer that its group has no messages, so it agrees with all
   * others.
   */
  private void copyIfWithoutMessages(int group) throws IOException {
    if (!backup.has(group) && !Objects.requireNonNull(tails.get(group)).hasMessages()) {
      copy(Objects.requireNonNull(sources.get(group)));
    }
  }

  private void copy(Taken source) throws IOException {
    LogTail former = tails.remove(source.group());
    if (former != null) {
      former.delete();
    }
    beginAfter(backup.copy(source, backup::keepLogs));
  }

  private void beginAfter(BackupManifest.Group copy) throws IOException {
    tails.put(copy.id(), new LogTail(copier, copy.id(), SavedMessages.inBackup(copier, copy)));
    sources.put(copy.id(), new Taken(copy.id(), copy.instance(), copy.taken()));
  }

  private void attachAll(LogCut cut) throws IOException {
    Map<Integer, LogTail> included =
        Maps.filterEntries(
            tails,
            each ->
                !backup.omits(each.getKey())
                    && (backup.has(each.getKey()) || !failures.containsKey(each.getKey())));
    Map<Integer, Long> ends = cut.within(Maps.transformValues(included, LogTail::upTo));
    for (Map.Entry<Integer, Long> end : ends.entrySet()) {
      LogTail tail = Objects.requireNonNull(tails.get(end.getKey()));
      if (end.getValue() > tail.base()) {
        backup.replace(tail.attach(end.getValue()));
      } else if (tail.hasMessages() && !backup.has(end.getKey())) {
        var _ = backup.copy(new Taken(end.getKey(), 0, GroupCopier.now()), () -> {});
      }
    }
  }
}
