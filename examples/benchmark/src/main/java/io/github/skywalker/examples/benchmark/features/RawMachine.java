package io.github.skywalker.examples.benchmark.features;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Does nothing for a command. A question is the size of its answer. */
final class RawMachine implements QueryMachine, StreamCheckpoint {
  static final String GROUP = "raw";

  static byte[] question(int answerBytes) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(answerBytes).array();
  }

  @Override
  public byte @Nullable [] execute(Execution execution) {
    return null;
  }

  @Override
  public byte[] query(byte[] question) {
    return new byte[ByteBuffer.wrap(question).getInt()];
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    return _ -> {};
  }

  @Override
  public boolean needsTrial() {
    return false; // The checkpoint is empty.
  }

  @Override
  public void restoreStream(DataInputStream in) {}
}
