package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Labels;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** A node with one group: a replica, and a disk that keeps exactly the records that were synced. */
final class TestNode {

  /** Receives the output of the replica. */
  interface Watcher {
    /** A message leaves, at once or after the sync that it waits for. */
    void sends(TestNode testNode, int to, Message message);

    /** A message waits for a sync. */
    default void holds(TestNode testNode, int to, Message message) {}

    /** A record is written, and not synced yet. */
    default void writes(TestNode testNode, Write write) {}

    /** A record is synced. */
    default void kept(TestNode testNode, Write write) {}

    void tells(TestNode testNode, Outcome outcome);
  }

  /**
   * The record of one instance on disk.
   *
   * @param ballot the ballot of the vote; null if the value was learned
   */
  record Kept(Ballot ballot, Value value) {}

  private record Copy(
      int boot,
      Ballot promised,
      Membership founding,
      long hint,
      GroupImage checkpoint,
      TreeMap<Long, Kept> log) {}

  private record Unsynced(Ready ready, Membership founding) {}

  final int id;
  private final IntFunction<Replica.Options> options;
  private final Watcher watcher;

  private int boot;
  private Ballot promised = Ballot.ZERO;
  private Membership founding;
  private long hint;
  private GroupImage checkpoint;
  private final TreeMap<Long, Kept> log = new TreeMap<>();

  private final ArrayDeque<Unsynced> unsynced = new ArrayDeque<>();
  private Copy copy;
  private Grants grants;
  private Replica replica;

  TestNode(int id, Membership founding, IntFunction<Replica.Options> options, Watcher watcher) {
    this.id = id;
    this.founding = founding;
    this.options = options;
    this.watcher = watcher;
  }

  /** Starts the node from its disk, with the next boot count. */
  void start(long waitUntil) {
    start(waitUntil, false);
  }

  /** Starts the node. If the log is damaged, it has only its checkpoint. */
  void start(long waitUntil, boolean damaged) {
    boot++;
    grants = Plain.grants(id, boot, waitUntil);
    replica =
        new Replica(
            options.apply(boot),
            promised,
            founding,
            grants,
            Plain.wallClocks(),
            Plain.shortages(),
            new ElectionLimit(1),
            Labels.NONE);
    List<Outcome> replayed = new ArrayList<>();
    long next = 1;
    if (checkpoint != null) {
      replayed.addAll(replica.replayCheckpoint(checkpoint));
      next = checkpoint.instance() + 1;
    }
    if (damaged) {
      replica.learnOnly("a record cannot be read");
    }
    for (; !damaged && isKnownChosen(next); next++) {
      replayed.addAll(replica.replayChosen(next, log.get(next).value()));
    }
    for (Map.Entry<Long, Kept> vote : log.tailMap(next).entrySet()) {
      if (!damaged) {
        replica.replayVote(vote.getKey(), vote.getValue().ballot(), vote.getValue().value());
      }
    }
    replayed.forEach(outcome -> watcher.tells(this, outcome));
  }

  /** Starts the node when the record of a chosen instance can no longer be read. */
  void startWithout(long waitUntil, long lost) {
    List<Map.Entry<Long, Kept>> behind = List.copyOf(log.tailMap(lost).entrySet());
    log.tailMap(lost).clear();
    start(waitUntil, false);
    for (Map.Entry<Long, Kept> each : behind) {
      if (each.getKey() > hint) {
        replica.replayVote(each.getKey(), each.getValue().ballot(), each.getValue().value());
      }
      if (each.getKey() != lost) {
        log.put(each.getKey(), each.getValue());
      }
    }
    replica.learnAgain(hint);
  }

  /** Finds the chosen values behind the lost instance in the log. */
  void recall(long now) {
    long first = replica.chosenUpTo() + 1;
    List<Value> found = new ArrayList<>();
    for (long at = first; at <= replica.lostUpTo() && log.containsKey(at); at++) {
      found.add(log.get(at).value());
    }
    step(new Event.Recalled(first, found), now);
  }

  /** Takes a checkpoint of the executed state. */
  GroupImage takeCheckpoint() {
    checkpoint = replica.state().image();
    return checkpoint;
  }

  /** Stores a checkpoint of another node. */
  void receive(GroupImage image) {
    if (checkpoint == null || checkpoint.instance() < image.instance()) {
      checkpoint = image;
    }
  }

  /** The newest checkpoint on disk; null if there is none. */
  GroupImage checkpoint() {
    return checkpoint;
  }

  /** Deletes the instances that the newest checkpoint covers. */
  void clean() {
    log.headMap(checkpoint.instance(), true).clear();
  }

  private boolean isKnownChosen(long instance) {
    Kept kept = log.get(instance);
    return kept != null && (instance <= hint || kept.ballot() == null);
  }

  /** Copies the disk. */
  void copy() {
    copy = new Copy(boot, promised, founding, hint, checkpoint, new TreeMap<>(log));
  }

  /** Puts the disk back to its copy. */
  void putBack() {
    boot = copy.boot;
    promised = copy.promised;
    founding = copy.founding;
    hint = copy.hint;
    checkpoint = copy.checkpoint;
    log.clear();
    log.putAll(copy.log);
  }

  /** Ends the process. Records that were not synced are lost. */
  void crash() {
    replica = null;
    unsynced.clear();
  }

  boolean isUp() {
    return replica != null;
  }

  void step(Event event, long now) {
    take(replica.step(event, now));
  }

  private void take(Ready ready) {
    ready.sends.forEach(send -> watcher.sends(this, send.to(), send.message()));
    ready.writes.forEach(write -> watcher.writes(this, write));
    ready.outcomes.forEach(outcome -> watcher.tells(this, outcome));
    boolean nothingToSync = ready.writes.isEmpty() && unsynced.isEmpty();
    if (!nothingToSync) {
      ready.afterSync.forEach(send -> watcher.holds(this, send.to(), send.message()));
      unsynced.add(new Unsynced(ready, replica.state().founding()));
    } else {
      ready.afterSync.forEach(send -> watcher.sends(this, send.to(), send.message()));
    }
  }

  boolean hasUnsynced() {
    return !unsynced.isEmpty();
  }

  /** Syncs all records that were written until now. */
  void sync(long now) {
    long serial = 0;
    List<Ready.Send> released = new ArrayList<>();
    while (!unsynced.isEmpty()) {
      Unsynced first = unsynced.remove();
      for (Write write : first.ready().writes) {
        keep(write);
        watcher.kept(this, write);
      }
      founding = first.founding();
      released.addAll(first.ready().afterSync);
      serial = Math.max(serial, first.ready().serial);
    }
    released.forEach(send -> watcher.sends(this, send.to(), send.message()));
    if (serial > 0) {
      step(new Event.Synced(serial), now);
    }
  }

  private void keep(Write write) {
    hint = Math.max(hint, write.hint());
    if (write instanceof Write.Promised it) {
      promised = it.ballot();
    } else if (write instanceof Write.Accepted it) {
      log.put(it.instance(), new Kept(it.ballot(), it.value()));
    } else if (write instanceof Write.Chosen it) {
      log.put(it.instance(), new Kept(null, it.value()));
    } else if (write instanceof Write.Covered it) {
      log.keySet().removeIf(instance -> instance <= it.instance());
    }
  }

  Replica replica() {
    return replica;
  }

  Grants grants() {
    return grants;
  }

  int boot() {
    return boot;
  }

  /** The promise on disk. */
  Ballot promisedOnDisk() {
    return promised;
  }
}
