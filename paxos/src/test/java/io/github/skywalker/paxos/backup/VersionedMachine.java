package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.ManagedCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;

/** Keeps each value with the version of its execution, as in "a@0,b@1". */
final class VersionedMachine implements QueryMachine, StreamCheckpoint {
  private final int version;

  /** Thread: any. */
  volatile String values = "";

  /** Whether the machine has loaded a checkpoint. Thread: any. */
  volatile boolean wasRestored;

  VersionedMachine(int version) {
    this.version = version;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public byte[] execute(Execution execution) {
    String value = ManagedCluster.text(execution.copyValue()) + "@" + execution.version();
    values = values.isEmpty() ? value : String.join(",", values, value);
    return ManagedCalls.bytes(value);
  }

  @Override
  public byte[] query(byte[] question) {
    return ManagedCalls.bytes(values);
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    String captured = values;
    return out -> out.writeUTF(captured);
  }

  @Override
  public boolean needsTrial() {
    return false; // The tests ask whether a checkpoint was loaded.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    values = in.readUTF();
    wasRestored = true;
  }
}
