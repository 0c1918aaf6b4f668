package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * Emits each command, message and reply as the key of an event, and answers with their number. The
 * command {@code TARGET<TEXT} sends a message instead.
 */
class EchoMachine implements QueryMachine, StreamCheckpoint {
  static final String TYPE = "echo";
  static final FeedOptions OPTIONS = FeedOptions.DEFAULT.withKeptBytes(64 << 10);

  long count;

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(OPTIONS);
  }

  @Override
  public byte[] execute(Execution execution) {
    String command = text(execution.copyValue());
    String[] parts = command.split("<", 2);
    if (parts.length == 2) {
      return bytes(String.valueOf(execution.effects().send(parts[0], bytes(parts[1]))));
    }
    String event =
        execution
            .reply()
            .map(reply ->
                (text(reply.command()) + " " + reply.outcome() + " " + text(reply.output()))
                    .strip())
            .orElse(command + execution.sender().map(sender -> " from " + sender).orElse(""));
    execution.effects().emit(bytes(event), new byte[100]);
    return bytes(Long.toString(++count));
  }

  @Override
  public byte[] query(byte[] question) {
    return bytes(Long.toString(count));
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    long captured = count;
    return out -> out.writeLong(captured);
  }

  @Override
  public boolean needsTrial() {
    return false; // Trials have their own tests.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    count = in.readLong();
  }
}
