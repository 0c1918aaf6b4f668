package io.github.skywalker.paxos;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Turns small requests into large results. A request is "KIND NUMBER BYTES", and its result is the
 * {@link #content} for these numbers. The kind "emit" makes an event, "output" an output or answer,
 * and "send" 20 messages to the group {@link #TARGET}. The state is the number of replies.
 */
final class AmplifyingMachine implements QueryMachine, StreamCheckpoint {
  static final String TYPE = "amplifier";
  static final String TARGET = "target";
  static final int MESSAGES = 20;

  /** The query for the number of messages that have reached the target intact, and are answered. */
  static final byte[] REPLIES = new byte[0];

  private final int id;
  private int replies;

  AmplifyingMachine() {
    this(FIRST_USER_MACHINE_ID);
  }

  AmplifyingMachine(int id) {
    this.id = id;
  }

  @Override
  public int machineId() {
    return id;
  }

  static byte[] request(String kind, int number, int bytes) {
    return TestCluster.bytes(kind + " " + number + " " + bytes);
  }

  static byte[] content(int number, int bytes) {
    byte[] content = new byte[bytes];
    Arrays.fill(content, (byte) number);
    for (int at = 1; at < bytes; at += 997) {
      content[at] = (byte) (at / 997 + (number >> 8));
    }
    return content;
  }

  private static byte[] contentOf(byte[] request) {
    List<String> words = Splitter.on(' ').splitToList(ManagedCluster.text(request));
    return content(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)));
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  public byte[] execute(Execution execution) {
    byte[] request = execution.copyValue();
    if (execution.reply().isPresent()) {
      replies += execution.reply().get().output().length;
      return new byte[0];
    }
    if (execution.sender().isPresent()) {
      return new byte[Arrays.equals(request, content(request[0] & 0xff, request.length)) ? 1 : 0];
    }
    byte[] content = contentOf(request);
    if (ManagedCluster.text(request).startsWith("emit")) {
      execution.effects().emit(request, content);
    } else if (ManagedCluster.text(request).startsWith("send")) {
      int sent = 0;
      while (sent < MESSAGES && execution.effects().send(TARGET, content)) {
        sent++;
      }
      return new byte[sent];
    } else {
      return content;
    }
    return new byte[0];
  }

  @Override
  public byte[] query(byte[] question) {
    return question.length == 0 ? new byte[replies] : contentOf(question);
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    int captured = replies;
    return out -> out.writeInt(captured);
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    replies = in.readInt();
  }
}
