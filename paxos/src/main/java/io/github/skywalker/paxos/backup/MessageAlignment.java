package io.github.skywalker.paxos.backup;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.backup.GroupCopier.Taken;
import io.github.skywalker.paxos.backup.GroupCopier.UnreadableException;
import io.github.skywalker.paxos.managed.messages.MessageCut;
import io.github.skywalker.paxos.managed.messages.MessageCut.Conflict;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the copies in a backup agree on the messages between their groups, by a {@link
 * LogAlignment}. A cluster below format 5 serves no logs. Its messages then pause, while this class
 * takes newer checkpoints and reads only their tables of messages. It copies these checkpoints
 * afterwards. Rule G21. Not thread-safe.
 */
record MessageAlignment(
    BackupSource source, CallClock clock, GroupCopier copier, ManagedCopy backup) {
  /**
   * The most checkpoints of a group in one round. Only messages that were on their way need a
   * second one.
   */
  private static final int MAX_CHECKPOINTS = 5;

  /** Is well below the time for which a node keeps a checkpoint after a request. */
  private static final long RETAIN_NANOS = 10_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(MessageAlignment.class);

  void run() throws IOException {
    Round first = new Round();
    if (first.agrees()) {
      return;
    }
    if (backup.readsLogs()) {
      new LogAlignment(copier, backup).run();
    } else if (first.isNeeded()) {
      alignInPause();
    }
  }

  private void alignInPause() throws IOException {
    for (int number = 1; ; number++) {
      try {
        Round round = new Round();
        round.choose();
        round.copy();
        return;
      } catch (UnreadableException failed) {
        if (number == ManagedCopy.ROUNDS) {
          throw new IOException(
              "The backup has failed, because a restore could lose or repeat messages between"
                  + " groups: "
                  + failed.getMessage()
                  + ". Repeat it when all groups work, and all nodes reach the catalog",
              failed);
        }
        log.info("The backup compares the messages again: {}", ExceptionText.rawMessage(failed));
        backup.pauseAfter(number);
      }
    }
  }

  /** One attempt, which begins with the copies in the directory. */
  private final class Round {
    private final Map<Integer, SavedMessages> copied = new TreeMap<>();
    private final Map<Integer, SavedMessages> chosen = new TreeMap<>();

    /** The chosen checkpoints that must still be copied. */
    private final SortedMap<Integer, Taken> pending = new TreeMap<>();

    /**
     * The conflicts that have led to a newer checkpoint. One that remains exists in the cluster
     * too, after a recovery.
     */
    private final Set<Conflict> handled = new HashSet<>();

    private final Multiset<Integer> checkpoints = HashMultiset.create();
    private long retainedAt = clock.nanos();

    Round() throws IOException {
      for (BackupManifest.Group group : backup.groups()) {
        copied.put(group.id(), SavedMessages.inBackup(copier, group));
      }
      chosen.putAll(copied);
    }

    /** Whether the copies alone show that they agree. */
    boolean agrees() throws IOException {
      // A sender forgets the row of a deleted target, so only the catalog shows the deletion.
      if (hasMessages() || !logs().isEmpty()) {
        copyCatalog();
      }
      return !hasGaps() && backup.deletions() == 0 && logs().isEmpty();
    }

    /** Whether copies that may disagree need a pause. */
    boolean isNeeded() throws IOException {
      return hasGaps() || hasMessages() || findsMessages();
    }

    private boolean hasGaps() {
      return !backup.missing().isEmpty() || !conflicts().isEmpty();
    }

    private boolean hasMessages() {
      return !copied.values().stream().allMatch(SavedMessages::isEmpty);
    }

    /** Whether the first messages of the cluster are newer than the copies. */
    private boolean findsMessages() throws IOException {
      for (int group : chosen.keySet()) {
        try {
          if (!SavedMessages.atSource(copier, copier.take(group)).isEmpty()) {
            return true;
          }
        } catch (UnreadableException failed) {
          log.info(
              "The backup relies on its copy of {}, which has no messages: {}",
              backup.describe(group),
              ExceptionText.rawMessage(failed));
        }
      }
      return false;
    }

    /** Returns the instances of the chosen checkpoints that have a log. */
    private Map<Integer, Long> logs() {
      return new TreeMap<>(
          Maps.transformValues(
              Maps.filterValues(chosen, SavedMessages::hasLog), SavedMessages::instance));
    }

    private List<Conflict> conflicts() {
      Map<Integer, Long> logs = logs();
      return MessageCut.conflicts(
              backup.catalog(), Maps.transformValues(chosen, SavedMessages::image))
          .stream()
          .filter(
              each ->
                  !handled.contains(each)
                      && !backup.omits(each.behind())
                      && !logs.containsKey(each.behind()))
          .toList();
    }

    /**
     * The tables of a deleted group, and of a checkpoint with a log, cannot be compared. But they
     * do not change, so they agree with all checkpoints that are taken later.
     */
    void choose() throws IOException {
      try (BackupHold hold = new BackupHold(source, clock)) {
        hold.renew();
        copyCatalog();
        int deletions = 0;
        Map<Integer, Long> logs = Map.of();
        while (true) {
          Set<Integer> due = new TreeSet<>(Sets.difference(backup.missing(), chosen.keySet()));
          if (deletions != backup.deletions() || !logs.equals(logs())) {
            deletions = backup.deletions();
            logs = logs();
            due.addAll(logs.isEmpty() ? chosen.keySet() : backup.available());
          }
          List<Conflict> conflicts = conflicts();
          conflicts.forEach(conflict -> due.add(conflict.behind()));
          if (due.isEmpty()) {
            return;
          }
          count(due, conflicts);
          handled.addAll(conflicts);
          takeAll(due, hold);
        }
      }
    }

    private void count(Set<Integer> due, List<Conflict> conflicts) throws UnreadableException {
      checkpoints.addAll(due);
      if (due.stream().anyMatch(group -> checkpoints.count(group) > MAX_CHECKPOINTS)) {
        throw new UnreadableException(
            new IOException(
                conflicts.isEmpty()
                    ? "groups keep being deleted, or keep failing at commands"
                    : "the messages have not paused, and " + conflicts.get(0)));
      }
    }

    private void takeAll(Set<Integer> due, BackupHold hold) throws IOException {
      Set<Integer> halted = logs().keySet();
      for (int group : due) {
        if (group != Catalog.GROUP && !halted.contains(group)) {
          take(group, hold);
        }
      }
      for (int group : halted) { // Last, to show that they have not continued meanwhile.
        take(group, hold);
      }
      copyCatalog(); // Last, to show each deletion that one of the checkpoints reflects.
    }

    private void copyCatalog() throws IOException {
      backup.copyCatalog();
      chosen.keySet().retainAll(backup.available());
      pending.keySet().retainAll(chosen.keySet());
    }

    private void take(int group, BackupHold hold) throws IOException {
      hold.renew();
      retain();
      try {
        Taken taken = copier.take(group);
        SavedMessages messages = SavedMessages.atSource(copier, taken);
        chosen.put(group, messages);
        var unused =
            messages.matches(copied.get(group)) ? pending.remove(group) : pending.put(group, taken);
      } catch (UnreadableException failed) {
        throw named(group, failed);
      }
    }

    void copy() throws IOException {
      int all = chosen.size() + 1;
      for (Taken taken : List.copyOf(pending.values())) {
        copier.announce(all, all - pending.size());
        pending.remove(taken.group());
        try {
          var unused = backup.copy(taken, this::retain);
        } catch (UnreadableException failed) {
          throw named(taken.group(), failed);
        }
      }
    }

    /** Keeps the nodes from deleting the checkpoints that wait for their turn. */
    private void retain() throws IOException {
      if (clock.nanos() - retainedAt < RETAIN_NANOS) {
        return;
      }
      for (Taken taken : pending.values()) {
        try {
          copier.retain(taken);
        } catch (UnreadableException failed) { // Its copy reports a failure that lasts.
          log.debug(
              "The checkpoint of {} was not retained.", backup.describe(taken.group()), failed);
        }
      }
      retainedAt = clock.nanos();
    }

    private UnreadableException named(int group, UnreadableException failed) {
      return new UnreadableException(
          new IOException(
              backup.describe(group) + " cannot be read: " + failed.getMessage(), failed));
    }
  }
}
