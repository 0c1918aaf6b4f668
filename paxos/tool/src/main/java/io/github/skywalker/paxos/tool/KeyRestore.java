package io.github.skywalker.paxos.tool;

import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Phase;
import io.github.skywalker.machine.tables.undo.Restore.State;
import io.github.skywalker.paxos.admin.data.CommandText;
import io.github.skywalker.paxos.tool.RestorePlan.Change;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the restore of a key while it serves, and then carries it out in the steps of {@link
 * Restore}. Under the lock, the plan is first brought up to date. Not thread-safe.
 */
final class KeyRestore {
  private static final long RENEWAL_NANOS =
      Duration.ofMillis(Restore.PATIENCE_MILLIS / 5).toNanos();

  /** The key stays locked for at most this time while its messages wait for their replies. */
  private static final Duration REPLY_TIME = Duration.ofSeconds(10);

  final RestorePlan plan = new RestorePlan();
  final KeyMessages messages = new KeyMessages();

  /** The rows that differed at the last comparison. */
  List<Change> changes = List.of();

  /** Whether {@link #messages} has all those since the time. */
  boolean knowsMessages = true;

  /** Whether a node has the history of the last instance, so that the restore can be undone. */
  boolean hasHistory;

  private final RemoteKey key;
  private final long sinceMillis;
  private final boolean undoes;
  private final long id = new SecureRandom().nextLong() | 1;
  private final Set<byte[]> staged = new TreeSet<>(Arrays::compareUnsigned);

  /** The changes of the key before this time are in the plan. */
  private long readMillis;

  private long steps;
  private long renewedAt;

  /**
   * Prepares a restore.
   *
   * @param sinceMillis the messages of the key matter from this time on
   * @param undoes whether its changes since then are undone. Otherwise, the caller adds all rows to
   *     the {@link #plan}.
   */
  KeyRestore(RemoteKey key, long sinceMillis, boolean undoes) {
    this.key = key;
    this.sinceMillis = sinceMillis;
    this.readMillis = sinceMillis;
    this.undoes = undoes;
  }

  /** Adds the rows that another key had before a time. */
  void copy(RemoteKey source, long millis) throws IOException {
    var _ = source.awaitRest();
    source.readRows(true, plan::keep, () -> {});
    State head = source.awaitRest(); // The history corrects the rows that have changed meanwhile.
    HistoryWalk walk = source.changes(head.instance(), millis);
    while (!walk.hasEnded()) {
      for (HistoryWalk.Executed executed : walk.advance()) {
        plan.undo(executed, millis);
      }
      source.progress("Reading the history: instance " + walk.nextInstance() + ".");
    }
    requireReached(walk, head, millis);
  }

  private static void requireReached(HistoryWalk walk, State head, long millis) throws IOException {
    if (millis > head.millis()) {
      throw new IOException(
          "The time is ahead of the group, whose time is " + CommandText.time(head.millis()) + ".");
    } else if (!walk.reaches(millis)) {
      throw new IOException(
          (walk.earliestMillis().isPresent()
                  ? "The earliest time is "
                      + CommandText.time(walk.earliestMillis().getAsLong())
                      + ". Choose a later one, or use --backup."
                  : "No node has a history of the key. Use --backup, and check"
                      + " GroupOptions.historyTime and NodeOptions.maxHistoryBytes.")
              + (walk.failures().isEmpty()
                  ? ""
                  : " These nodes may have more: " + String.join("; ", walk.failures())));
    }
  }

  /** Finds the {@link #changes}, and changes nothing. */
  void preview() throws IOException {
    update(key.awaitRest(), () -> {});
  }

  private void update(State head, RemoteKey.Renewal renewal) throws IOException {
    HistoryWalk walk = key.changes(head.instance(), readMillis);
    while (!walk.hasEnded()) {
      for (HistoryWalk.Executed executed : walk.advance()) {
        if (undoes) {
          plan.undo(executed, sinceMillis);
        }
        if (executed.millis() >= sinceMillis) {
          messages.add(executed);
        }
      }
      key.progress("Reading the history: instance " + walk.nextInstance() + ".");
      renewal.renew();
    }
    hasHistory = walk.earliestMillis().isPresent();
    if (undoes) {
      requireReached(walk, head, readMillis);
    } else {
      knowsMessages &= walk.reaches(readMillis) || walk.nextInstance() == 0;
      key.readRows(false, (stored, _) -> plan.dropUnlessKept(stored), renewal);
    }
    readMillis = head.millis();
    changes = plan.compareWith(key, renewal);
  }

  /** Restores the key, and returns the time of the decision when the key serves again. */
  long carryOut(String reason) throws IOException {
    State state = key.propose(new Restore.Begin(key.bytes, id));
    while (state.running().filter(running -> running.id() != id).isPresent()) {
      key.pause("another restore in " + key.place.group());
      state = key.propose(new Restore.Begin(key.bytes, id));
    }
    renewedAt = System.nanoTime();
    long end = renewedAt + REPLY_TIME.toNanos();
    while (!isCommitted(state)) {
      long revision;
      try {
        revision = stageAll(state);
        if (messages.unanswered() > 0 && System.nanoTime() - end > 0) {
          throw new IOException(
              messages.unanswered()
                  + " messages of the key have no reply yet, which would meet rows that do not"
                  + " expect it. Repeat the command when their targets serve again.");
        }
      } catch (IOException | RuntimeException failed) {
        throw cancelled(failed);
      }
      if (messages.unanswered() > 0) {
        key.pause("the replies to " + messages.unanswered() + " messages");
        state = stage(List.of());
      } else {
        state = commit(revision, reason);
      }
    }
    long decided = state.last().orElseThrow().millis();
    while (ownOf(state).filter(running -> running.phase() != Phase.CLEANING).isPresent()) {
      key.pause(
          "the group, which has written "
              + ownOf(state).orElseThrow().rows()
              + " of "
              + staged.size()
              + " rows");
      state =
          proposeDecided(new Restore.Look(key.bytes), "The group completes the restore by itself.");
    }
    return decided;
  }

  private State commit(long revision, String reason) throws IOException {
    return proposeDecided(
        new Restore.Commit(key.bytes, id, revision, reason),
        "The key is restored completely or not at all; \"history\" shows which.");
  }

  private State proposeDecided(Restore.Step step, String outcome) throws IOException {
    try {
      return key.propose(step);
    } catch (IOException unknown) {
      throw new IOException(unknown.getMessage() + " " + outcome, unknown);
    }
  }

  private boolean isCommitted(State state) {
    return state.last().filter(last -> last.id() == id).isPresent();
  }

  private Optional<Restore.Running> ownOf(State state) {
    return state.running().filter(running -> running.id() == id);
  }

  /** Stages the rows that differ at a state of the locked key. Returns the revision of that one. */
  private long stageAll(State locked) throws IOException {
    State state = requireLocked(locked);
    while (!state.obstacle().isEmpty()) {
      key.pause(state.obstacle());
      state = stage(List.of());
    }
    update(state, this::renew);
    List<Restore.Slice> batch = new ArrayList<>();
    long bytes = 0;
    for (Change change : changes) {
      for (Restore.Slice slice :
          staged.add(change.key()) ? slicesOf(change) : List.<Restore.Slice>of()) {
        batch.add(slice);
        bytes += slice.key().length + slice.bytes().map(value -> value.length).orElse(0);
        if (bytes >= Restore.BATCH_BYTES
            || batch.size() == Restore.BATCH_ROWS
            || slice.offset() > 0) {
          var _ = stage(List.copyOf(batch));
          key.progress("Sending: " + staged.size() + " of " + changes.size() + " rows.");
          batch.clear();
          bytes = 0;
        }
      }
    }
    if (!batch.isEmpty()) {
      var _ = stage(batch);
    }
    return ownOf(state).orElseThrow().revision();
  }

  private static List<Restore.Slice> slicesOf(Change change) {
    byte[] value = change.wanted();
    if (value == null) {
      return List.of(new Restore.Slice(change.key(), 0, Optional.empty(), true));
    }
    List<Restore.Slice> slices = new ArrayList<>();
    for (int from = 0; from == 0 || from < value.length; from += Restore.BATCH_BYTES) {
      int to = Math.min(value.length, from + Restore.BATCH_BYTES);
      slices.add(
          new Restore.Slice(
              change.key(),
              from,
              Optional.of(Arrays.copyOfRange(value, from, to)),
              to == value.length));
    }
    return List.copyOf(slices);
  }

  private State stage(List<Restore.Slice> rows) throws IOException {
    renewedAt = System.nanoTime();
    return requireLocked(key.propose(new Restore.Stage(key.bytes, id, ++steps, rows)));
  }

  private void renew() throws IOException {
    if (System.nanoTime() - renewedAt > RENEWAL_NANOS) {
      var _ = stage(List.of());
    }
  }

  private State requireLocked(State state) throws IOException {
    if (ownOf(state).filter(running -> running.phase() == Phase.STAGING).isEmpty()) {
      throw new IOException("The group has ended the restore after a pause. Repeat the command.");
    }
    return state;
  }

  /** Unlocks the key. If the group does not answer, the lock expires. */
  private IOException cancelled(Exception cause) {
    IOException failure = new IOException("Nothing was changed. " + cause.getMessage(), cause);
    try {
      var _ = key.propose(new Restore.Cancel(key.bytes, id));
    } catch (IOException silent) {
      failure.addSuppressed(silent);
    }
    return failure;
  }
}
