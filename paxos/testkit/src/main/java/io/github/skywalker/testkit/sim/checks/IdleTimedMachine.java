package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A machine that stores its own state, always wants to be woken, and never gets a proposal. It must
 * not be woken, also after it has loaded a checkpoint and was restarted. Rule T3.
 */
@NullMarked
public final class IdleTimedMachine implements StateMachine, Checkpoint {

  public static final int ID = 2001;

  private final Host host;
  private final MachineDisk disk;
  private final Judge judge;

  public IdleTimedMachine(Host host, MachineDisk disk, Judge judge) {
    this.host = host;
    this.disk = disk;
    this.judge = judge;
  }

  @Override
  public int machineId() {
    return ID;
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    judge.fail(
        "only proposed values are chosen",
        "node %d executes a value in the idle machine",
        host.id());
    return null;
  }

  @Override
  public long executedUpTo() {
    return disk.instance();
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return Optional.of(Instant.EPOCH);
  }

  @Override
  public void wakeUp(Instant time) {
    judge.fail(
        "equal states at equal instances",
        "node %d wakes a machine before its first execution",
        host.id());
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        host.disk().open(directory.resolve("nothing")).close();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The simulator checks each load itself.
  }

  @Override
  public void restore(long instance, Path directory) {
    disk.restored(instance, 0);
  }
}
