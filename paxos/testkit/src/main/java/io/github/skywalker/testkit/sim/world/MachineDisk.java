package io.github.skywalker.testkit.sim.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The simulated disk of a state machine that stores its own state, across restarts of its node. The
 * machine stores the instance and its state after each call. After a crash, the disk holds the
 * state after one of the last calls, but never an older state than at the previous start.
 */
public final class MachineDisk {

  /** The largest number of states that may not be synced yet. */
  private static final int MAX_UNSYNCED = 40;

  private record State(long instance, int executed) {}

  private final SplittableRandom random;
  private final List<State> possibleStates = new ArrayList<>();

  public MachineDisk(SplittableRandom random) {
    this.random = random;
    possibleStates.add(new State(0, 0));
  }

  /** Returns a disk that holds one state only. */
  public static MachineDisk holding(long instance, int executed) {
    MachineDisk disk = new MachineDisk(new SplittableRandom(0));
    disk.restored(instance, executed);
    return disk;
  }

  /**
   * Notes that a call of the machine has returned.
   *
   * @param instance the instance of the entries in the call
   * @param executed the number of entries that were executed so far
   */
  public void called(long instance, int executed) {
    possibleStates.add(new State(instance, executed));
    if (possibleStates.size() > MAX_UNSYNCED) {
      possibleStates.remove(0);
    }
  }

  /**
   * Notes that the machine has begun to load a checkpoint. If it crashes now, its disk may already
   * claim the instance of the checkpoint while it still holds the old state.
   */
  public void restoring(long instance) {
    possibleStates.add(new State(instance, last().executed));
  }

  /** Notes that a checkpoint was loaded and synced. */
  public void restored(long instance, int executed) {
    possibleStates.clear();
    possibleStates.add(new State(instance, executed));
  }

  /**
   * Restarts the machine: it finds the oldest or newest state that the disk may hold, or one
   * between them.
   */
  public void reopen() {
    int at =
        switch (random.nextInt(3)) {
          case 0 -> 0;
          case 1 -> possibleStates.size() - 1;
          default -> random.nextInt(possibleStates.size());
        };
    State state = possibleStates.get(at);
    possibleStates.clear();
    possibleStates.add(state);
  }

  private State last() {
    return possibleStates.get(possibleStates.size() - 1);
  }

  /** The instance up to which the machine has executed everything. */
  public long instance() {
    return last().instance;
  }

  /** The number of entries that the machine has executed. */
  public int executed() {
    return last().executed;
  }
}
