package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.StateMachines.ExecutionFailedException;
import io.github.skywalker.machine.feed.FeedState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
        public boolean send(String group, byte[] command) {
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

  final FeedState state;
  private final MachineCalls calls;
  private final @Nullable StateMachine machine;
  private final int id;
  private final FeedOptions options;

  /** Whether the machine may hold a state that an earlier process has stored. Rule O2. */
  private boolean hasStoredState;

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
    this.isActive = !hasStoredState && isActiveIn(MachineVersions.NONE);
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

  /** Begins a value. */
  void begin(ExecutedVersions versions, Marks marks) throws ExecutionFailedException {
    if (machine != null) {
      reached(versions);
      effects = isActive ? state.begin(marks.fullTargets()) : Effects.NONE;
    }
  }

  Effects effectsOf(int called) {
    return called == id ? effects : ABSENT;
  }

  /**
   * Ends a value that all machines have executed.
   *
   * @param used the machines that have ever executed a command
   */
  void end(long instance, long millis, ExecutedVersions versions, Set<Integer> used)
      throws ExecutionFailedException {
    if (machine != null) {
      try {
        state.end(instance, millis, options);
      } catch (IOException failed) {
        throw new ExecutionFailedException("its events cannot be written: " + failed, failed);
      }
      if (!isActive && versions.of(id) >= options.sinceVersion() && used.contains(id)) {
        state.events().beginLate();
      }
      reached(versions);
    }
  }

  /** Loads the feed of a checkpoint, before the machines load their states. */
  void restore(CheckpointSource checkpoint, ExecutedVersions versions)
      throws IOException, ExecutionFailedException {
    checkpoint.restoreFeed(state);
    if (machine != null) {
      hasStoredState &= !checkpoint.contains(id);
      reached(versions);
    }
  }

  private void reached(ExecutedVersions versions) throws ExecutionFailedException {
    if (hasStoredState) {
      calls.begin(id);
      try {
        requireNonNull(machine).discardStoredState();
      } catch (IOException | RuntimeException failed) {
        throw new ExecutionFailedException(
            "machine " + id + " cannot discard its stored state: " + failed, failed);
      } finally {
        calls.end();
      }
      hasStoredState = false;
    }
    isActive = versions.of(id) >= options.sinceVersion();
  }
}
