package io.github.skywalker.examples.benchmark.system;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that counts the executed values and hashes them, so that replicas can be
 * compared. It supports checkpoints, so that the log is cleaned in a long run as in a real
 * application.
 */
public final class CountingMachine implements QueryMachine, StreamCheckpoint {

  /** Written by the apply loop only. */
  private volatile Digest digest = Digest.NOTHING;

  @Override
  public @Nullable Object execute(Execution execution) {
    executeAll(List.of(execution));
    return null;
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public @Nullable Object[] executeAll(List<Execution> executions) {
    long hash = digest.hash();
    for (Execution execution : executions) {
      hash = Digest.mix(hash, execution.value());
    }
    digest = new Digest(digest.executed() + executions.size(), hash);
    return new @Nullable Object[executions.size()];
  }

  /** Answers each question with the number of executed values. */
  @Override
  public byte[] query(byte[] question) {
    return Longs.toByteArray(digest.executed());
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    Digest captured = digest;
    return out -> out.writeUTF(captured.toString());
  }

  @Override
  public boolean needsTrial() {
    return false; // The benchmark reads this object, and compares the counts itself.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    digest = Digest.parse(in.readUTF());
  }

  Digest digest() {
    return digest;
  }
}
