package io.github.skywalker.paxos.runtime;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.collect.Lists;
import com.google.common.collect.MapMaker;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The machines of one replica, from the moment at which the node takes them until they are closed.
 * Thread: any.
 */
public final class MachineLife {
  private static final Logger log = LoggerFactory.getLogger(MachineLife.class);

  /** The machines that any node in this JVM has taken, compared by identity. */
  private static final Set<CloseableMachine> taken =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private static final AtomicIntegerFieldUpdater<MachineLife> ENDING =
      AtomicIntegerFieldUpdater.newUpdater(MachineLife.class, "isEnding");

  @SuppressWarnings("rawtypes") // A class literal has no type argument.
  private static final AtomicReferenceFieldUpdater<MachineLife, CompletableFuture> OPENED =
      AtomicReferenceFieldUpdater.newUpdater(MachineLife.class, CompletableFuture.class, "opened");

  private final int group;
  private final Labels labels;

  /** Changed only while a call of the machines may run, so not during {@link #close}. */
  private volatile List<CloseableMachine> own;

  /** The machines that others have replaced, and that are not closed yet. */
  private volatile List<CloseableMachine> replaced = List.of();

  /** Held while replaced machines are closed. Null until there is one. */
  private volatile @Nullable Object closingLock;

  /** The ids of the machines that belong to another replica. */
  private final List<Integer> takenBefore;

  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** Tells the node that the machines are closed. */
  private final Runnable forget;

  /** 1 from the first call of {@link #end} on, else 0. */
  private volatile int isEnding;

  private volatile CompletableFuture<Void> opened = DONE;
  private volatile Supplier<CompletableFuture<Void>> stopUse = () -> DONE;

  // Guarded by this object.
  private boolean isAnnounced;
  private boolean isClosing;

  MachineLife(int group, List<StateMachine> machines, Runnable forget, Labels labels) {
    this.group = group;
    this.labels = labels;
    this.forget = forget;
    List<CloseableMachine> own = new ArrayList<>();
    List<Integer> takenBefore = new ArrayList<>();
    for (StateMachine machine : machines) {
      if (machine instanceof CloseableMachine closeable) {
        if (taken.add(closeable)) {
          own.add(closeable);
        } else {
          takenBefore.add(machine.machineId());
        }
      }
    }
    this.own = List.copyOf(own);
    this.takenBefore = List.copyOf(takenBefore);
  }

  /** Closes the machines of a replica that will not be opened, unless a node has taken them. */
  public static void discard(int group, List<StateMachine> machines, Labels labels) {
    new MachineLife(group, machines, () -> {}, labels).close();
  }

  /** Throws if a machine belongs to another replica, or is closed. */
  public void requireNew() throws IOException {
    if (!takenBefore.isEmpty()) {
      throw new IOException(
          String.format(
              "Machine %s of group %s was given to a node before. A CloseableMachine serves one"
                  + " replica, once: create a new one",
              takenBefore.get(0), labels.ofGroup(group)));
    }
  }

  /** Takes a new machine in place of one that {@link #closeReplaced} or the end will close. */
  synchronized void replace(StateMachine former, StateMachine next) {
    if (next instanceof CloseableMachine closeable && taken.add(closeable)) {
      own = SmallLists.with(own, closeable);
    }
    if (former instanceof CloseableMachine closeable && !isSame(former, next)) {
      closingLock = closingLock == null ? new Object() : closingLock;
      own = own.stream().filter(each -> !isSame(each, former)).toList();
      replaced = SmallLists.with(replaced, closeable);
    }
  }

  @SuppressWarnings("ReferenceEquality") // A machine may compare its state in equals.
  private static boolean isSame(StateMachine one, StateMachine other) {
    return one == other;
  }

  /** Returns when the replaced machines are closed, also if another thread closes them. */
  void closeReplaced() {
    Object lock = closingLock;
    if (lock != null) {
      synchronized (lock) {
        close(takeReplaced());
      }
    }
  }

  private synchronized List<CloseableMachine> takeReplaced() {
    List<CloseableMachine> all = replaced;
    replaced = List.of();
    return all;
  }

  /** Makes {@link #end} wait until the caller, which opens the replica, completes the future. */
  public CompletableFuture<Void> beginOpening() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    opened = done;
    var _ = done.thenRun(() -> OPENED.compareAndSet(this, done, DONE)); // Frees the future.
    return done;
  }

  /**
   * Notes that the machines are in use.
   *
   * @param stop ends the use. Its future completes when no call or captured state is left.
   */
  public void use(Supplier<CompletableFuture<Void>> stop) {
    stopUse = stop;
  }

  /** Calls {@link CloseableMachine#beforeClose}, once and before they are closed. */
  synchronized void announceEnd() {
    if (isClosing || isAnnounced) {
      return;
    }
    isAnnounced = true;
    for (CloseableMachine machine : own) {
      try {
        machine.beforeClose();
      } catch (RuntimeException | Error fault) {
        MemoryAlarm.check(fault);
        log.error(
            "Group {}: beforeClose of the machine {} has failed.",
            labels.ofGroup(group),
            machine.getClass().getName(),
            printable(fault));
      }
    }
  }

  /** Ends the use of the machines, and then closes them. Can be repeated. Never fails. */
  public CompletableFuture<Void> end() {
    if (ENDING.compareAndSet(this, 0, 1)) {
      announceEnd();
      var _ = opened.thenCompose(nothing -> stopUse.get()).thenRun(this::close);
    }
    return closed;
  }

  /** Returns whether {@link #end} was called. If not, it waits for an opening that has begun. */
  public boolean isEnding() {
    return isEnding == 1;
  }

  /** Closes the machines, the last one first. No thread may use them any more. */
  void close() {
    synchronized (this) { // Waits for an announcement.
      if (isClosing) {
        return;
      }
      isClosing = true;
    }
    closeReplaced();
    close(own);
    forget.run();
    closed.complete(null);
  }

  private void close(List<CloseableMachine> machines) {
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    for (CloseableMachine machine : Lists.reverse(machines)) {
      try {
        machine.close();
      } catch (Exception | Error fault) {
        MemoryAlarm.check(fault);
        log.error(
            "Group {}: the machine {} has failed to close.",
            labels.ofGroup(group),
            machine.getClass().getName(),
            printable(fault));
      }
      if (!wasInterrupted) {
        var _ = Thread.interrupted(); // Set by the machine; it would disturb later writes.
      }
    }
  }
}
