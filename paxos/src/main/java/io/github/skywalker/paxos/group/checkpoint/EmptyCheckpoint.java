package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.machine.CheckpointSource;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The part of a witness's checkpoint that machines would load: no state, and no versions. */
final class EmptyCheckpoint implements CheckpointSource {

  @Override
  public boolean contains(int machine) {
    return false;
  }

  @Override
  public boolean isUsed(int machine) {
    return false;
  }

  @Override
  public byte @Nullable [] requests() {
    return null;
  }

  @Override
  public void begin() {}

  @Override
  public Path directoryOf(int machine) {
    throw new IllegalStateException("The checkpoint of a witness contains no machine");
  }

  @Override
  public void end() {}
}
