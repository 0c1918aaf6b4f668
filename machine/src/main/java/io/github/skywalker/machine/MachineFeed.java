package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.checkpoint.KeptFeed;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the machine of a group that has a feed, if there is one, with the {@link FeedState}.
 * Thread: apply loop.
 */
public final class MachineFeed {
  /** The effects of the other machines. Dropping their events would hide the missing options. */
  private static final Effects ABSENT =
      new Effects() {
        @Override
        public void emit(byte[] key, byte[] value) {
          throw noFeed();
        }

        @Override
        public boolean send(String group, byte[] command, int requiredVersion) {
          throw noFeed();
        }

        @Override
        public boolean sendToKey(
            String shards,
            MessageKeys keys,
            byte[] command,
            int requiredVersion,
            boolean isFromReply) {
          throw noFeed();
        }

        @Override
        public int savepoint() {
          return 0;
        }

        @Override
        public void rollBack(int savepoint) {}

        private IllegalStateException noFeed() {
          return new IllegalStateException(
              "A machine that emits or sends must override StateMachine.feedOptions");
        }
      };

  private static final Logger log = LoggerFactory.getLogger(MachineFeed.class);

  final FeedState state;
  private final MachineCalls calls;
  private volatile @Nullable StateMachine machine;
  private final int id;
  private final FeedOptions options;

  /** Whether the machine may hold a state that an earlier process has stored. Rule O2. */
  private boolean hasStoredState;

  /** The instance of that state. */
  final long storedUpTo;

  /** The values up to this instance are in a feed that the last process has kept. Rule O2. */
  private long resumedAt;

  /** The present or last instance. */
  private long instance;

  /** Whether the feed is exactly at {@link #instance}. */
  private boolean isComplete;

  /** The last instance that may have changed the machine. */
  private long lastCall;

  /** Whether the log or a checkpoint has shown that the group has had this feed. Rule O19. */
  private boolean isProven;

  private volatile boolean isActive;
  private Effects effects = Effects.NONE;

  MachineFeed(FeedState state, List<StateMachine> machines, MachineCalls calls) {
    this.state = state;
    this.calls = calls;
    this.machine =
        machines.stream().filter(each -> each.feedOptions().isPresent()).findFirst().orElse(null);
    this.id = machine == null ? Entry.TOMBSTONE : machine.machineId();
    this.options = machine == null ? FeedOptions.DEFAULT : machine.feedOptions().orElseThrow();
    this.hasStoredState = machine != null && machine.storesOwnState();
    this.storedUpTo = machine != null && hasStoredState ? machine.executedUpTo() : 0;
    this.isActive = !hasStoredState && isActiveIn(MachineVersions.NONE);
  }

  /** Takes a machine in place of the one with its id. */
  void replace(StateMachine next) {
    if (next.machineId() == id) {
      machine = next;
    }
  }

  /** The id of the machine; {@link Entry#TOMBSTONE} if there is none. Thread: any. */
  public int machineId() {
    return id;
  }

  /** Whether the group has a feed in these versions. Thread: any. */
  public boolean isActiveIn(MachineVersions versions) {
    return machine != null && versions.get(id) >= options.sinceVersion();
  }

  /**
   * Whether the machine and the feed are at the same instance, and the next value can have events.
   * Thread: any.
   */
  public boolean isActive() {
    return isActive;
  }

  /**
   * Continues with the feed that the last process has kept, if the stored state of the machine
   * belongs to the same instance. Must be called before the first value.
   *
   * @param isAllowed if false, the kept feed is only deleted
   * @return that instance; 0 if the machine must load a checkpoint, or become empty
   * @throws IOException after a shortage, which is no reason to discard the stored state
   */
  long resume(boolean isAllowed) throws IOException {
    if (machine == null) {
      return 0;
    }
    KeptFeed.Point kept;
    try {
      kept =
          state.resume(point ->
              isAllowed
                  && hasStoredState
                  && point.lastCall() <= storedUpTo
                  && storedUpTo <= point.instance());
    } catch (IOException failed) {
      if (ExceptionText.lackedResource(failed).isPresent()) {
        throw failed;
      }
      log.warn("The feed is built from a checkpoint and the log: {}", failed.toString());
      state.clear();
      return 0;
    }
    if (kept != null) {
      resumedAt = kept.instance();
      instance = kept.instance();
      lastCall = kept.lastCall();
      isComplete = true;
      hasStoredState = false;
    }
    return resumedAt;
  }

  /** Writes the feed for the next {@link #resume}, unless a value or a load is incomplete. */
  void keep() throws IOException {
    if (machine != null && isComplete && machine.storesOwnState()) {
      state.keep(new KeptFeed.Point(instance, lastCall));
    }
  }

  /** Whether the feed has the effects of a value from the last process. */
  boolean contains(long value) {
    return resumedAt > 0 && value <= resumedAt;
  }

  /**
   * Throws if the feed was added without a version. A group that has had the feed continues,
   * because a rollout may be removing it. Rule O19.
   */
  void checkOrigin(Value value) throws ExecutionFailedException {
    if (!isInDoubt()
        || !value.marks().isFormat9()
        || value.entries().stream().noneMatch(entry -> entry.targetMachine() == id)) {
      return;
    } else if (value.marks().lacksFeed()) {
      throw addedWithoutVersion();
    }
    isProven = true;
  }

  private boolean isInDoubt() {
    return machine != null && options.sinceVersion() == 0 && !isProven;
  }

  private ExecutionFailedException addedWithoutVersion() {
    return new ExecutionFailedException(
        "machine "
            + id
            + " has a feed on this node, but the group has executed its commands without one, so"
            + " the replicas would get different events. Raise StateMachine.version, set"
            + " FeedOptions.withSinceVersion to that version, and start the node again",
        null);
  }

  void begin(long value, long millis, ExecutedVersions versions, Marks marks)
      throws ExecutionFailedException {
    if (machine != null && !contains(value)) {
      instance = value;
      isComplete = false;
      reached(versions);
      state.reached(millis);
      effects = isActive ? state.begin(marks.fullTargets()) : Effects.NONE;
    }
  }

  Effects effectsOf(int called) {
    if (called != id) {
      return ABSENT;
    }
    lastCall = instance > resumedAt ? instance : lastCall;
    return effects;
  }

  /**
   * Ends a value that all machines have executed.
   *
   * @param isUsed whether the machine has ever executed a command
   */
  void end(long instance, long millis, ExecutedVersions versions, boolean isUsed)
      throws ExecutionFailedException {
    if (contains(instance)) {
      reached(versions);
    } else if (machine != null) {
      try {
        state.end(instance, millis, options);
      } catch (IOException failed) {
        throw new ExecutionFailedException("its events cannot be written: " + failed, failed);
      }
      if (!isActive && versions.of(id) >= options.sinceVersion() && isUsed) {
        state.events().beginLate();
      }
      reached(versions);
      isComplete = true;
    }
  }

  /**
   * Loads the feed of a checkpoint, before the machines load their states.
   *
   * @param trusted whether a machine that is beyond the checkpoint keeps its state
   */
  void restore(long at, CheckpointSource checkpoint, ExecutedVersions versions, boolean trusted)
      throws IOException, ExecutionFailedException {
    if (trusted && contains(at)) {
      reached(versions);
      return;
    }
    isComplete = false;
    resumedAt = 0;
    instance = at;
    checkpoint.restoreFeed(state);
    isProven = isProven || (isInDoubt() && !state.isEmpty());
    if (isInDoubt() && checkpoint.isUsed(id) && checkpoint.lacksFeed()) {
      throw addedWithoutVersion();
    }
    if (machine != null) {
      hasStoredState &= !checkpoint.contains(id);
      lastCall = checkpoint.contains(id) ? at : lastCall;
      reached(versions);
      isComplete = true; // If the machine does not load its part, its instance shows that.
    }
  }

  private void reached(ExecutedVersions versions) throws ExecutionFailedException {
    if (hasStoredState) {
      calls.begin(id);
      try {
        requireNonNull(machine).discardStoredState();
      } catch (IOException | RuntimeException failed) {
        throw new ExecutionFailedException(
            "machine " + id + " cannot discard its stored state: " + ExceptionText.quote(failed),
            failed);
      } finally {
        calls.end();
      }
      hasStoredState = false;
    }
    isActive = versions.of(id) >= options.sinceVersion();
  }
}
