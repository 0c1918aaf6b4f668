package io.github.skywalker.machine;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateMachine;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The captured state of all machines of a group at one instance. The apply loop captures all
 * machines together, and the checkpoint loop then writes their states one by one. The owner must
 * always close this object.
 */
public final class Capture implements AutoCloseable {

  private final long instance;
  private final Map<Integer, Checkpoint.Snapshot> snapshots = new TreeMap<>();

  private final RequestTable.@Nullable Copy requests;

  private final Checkpoint.Snapshot feed;
  private Runnable whenClosed = () -> {};

  private Capture(long instance, RequestTable.@Nullable Copy requests, Checkpoint.Snapshot feed) {
    this.feed = feed;
    this.instance = instance;
    this.requests = requests;
  }

  /**
   * Captures all machines. If one fails, closes the snapshots of the others.
   *
   * @param requests the requests that were executed; null if there are none
   * @param calling gets the id of each machine before its call
   */
  static Capture of(
      long instance,
      Collection<StateMachine> machines,
      RequestTable.@Nullable Copy requests,
      Checkpoint.Snapshot feed,
      IntConsumer calling)
      throws IOException {
    Capture capture = new Capture(instance, requests, feed);
    try {
      for (StateMachine machine : machines) {
        calling.accept(machine.machineId());
        capture.snapshots.put(machine.machineId(), StateMachines.checkpointOf(machine).capture());
      }
      return capture;
    } catch (IOException | RuntimeException | Error failed) {
      try (capture) { // Adds an exception at closing to the first one.
        throw failed;
      }
    }
  }

  /** Sets the task that runs once, after the snapshots were closed. */
  void whenClosed(Runnable task) {
    whenClosed = task;
  }

  /** Returns the last instance that the state contains. */
  public long instance() {
    return instance;
  }

  /**
   * Encodes the requests that were executed, for {@link CheckpointSource#requests}. Returns null if
   * there are none.
   */
  public byte @Nullable [] requests() throws IOException {
    return requests == null ? null : requests.encode();
  }

  /** Returns the events and messages. The snapshot takes the directory of the whole checkpoint. */
  public Checkpoint.Snapshot feed() {
    return feed;
  }

  public Map<Integer, Checkpoint.Snapshot> snapshots() {
    return snapshots;
  }

  /**
   * Closes all snapshots, even if closing one of them fails. Throws the first exception, with the
   * others added to it.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  public void close() {
    Throwable first = null;
    for (Throwable fault : closeAll().values()) {
      if (first == null) {
        first = fault;
      } else if (fault != first) {
        first.addSuppressed(fault);
      }
    }
    if (first instanceof Error error) {
      throw error;
    } else if (first instanceof RuntimeException exception) {
      throw exception;
    }
  }

  /**
   * Closes all snapshots, even if closing one of them fails.
   *
   * @return the exceptions, by machine id
   */
  public Map<Integer, Throwable> closeAll() {
    Map<Integer, Throwable> faults = new TreeMap<>();
    snapshots.forEach((machine, snapshot) -> {
      try {
        snapshot.close();
      } catch (RuntimeException | Error fault) {
        faults.put(machine, fault);
      }
    });
    snapshots.clear();
    feed.close();
    if (requests != null) {
      requests.close();
    }
    Runnable task = whenClosed;
    whenClosed = () -> {};
    task.run();
    return faults;
  }
}
