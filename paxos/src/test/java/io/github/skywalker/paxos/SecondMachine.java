package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A machine that a group has in addition to its {@link TestCluster.Recorder}. It stores the
 * executed values in order, returns their number, and offers digests.
 */
final class SecondMachine implements StateMachine {

  static final int ID = FIRST_USER_MACHINE_ID + 1;

  final List<String> executed = new CopyOnWriteArrayList<>();

  /** Runs while a digest is computed. */
  volatile Runnable whileDigesting = () -> {};

  /** Stored in addition to each value: a fault if it differs between nodes. */
  private final String suffix;

  SecondMachine() {
    this("");
  }

  SecondMachine(String suffix) {
    this.suffix = suffix;
  }

  @Override
  public int machineId() {
    return ID;
  }

  @Override
  public Object execute(Execution execution) {
    executed.add(new String(execution.copyValue(), UTF_8) + suffix);
    return executed.size();
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    byte[] now = String.join("\n", executed).getBytes(UTF_8);
    return Optional.of(() -> {
      whileDigesting.run();
      return now;
    });
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() {
            List<String> now = List.copyOf(executed);
            return new Snapshot() {
              @Override
              public void writeTo(Path to) throws IOException {
                Files.write(to.resolve("second"), now);
              }

              @Override
              public void close() {}
            };
          }

          @Override
          public boolean needsTrial() {
            return false; // The tests block and count its digests.
          }

          @Override
          public void restore(long instance, Path from) throws IOException {
            executed.clear();
            executed.addAll(Files.readAllLines(from.resolve("second")));
          }
        });
  }
}
