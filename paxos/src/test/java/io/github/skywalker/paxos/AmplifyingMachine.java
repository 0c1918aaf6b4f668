package io.github.skywalker.paxos;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Turns small requests into large results. A request is "KIND NUMBER BYTES", and its result is the
 * {@link #content} for these numbers. The kind "emit" makes an event, "output" an output or answer,
 * and "send" 20 messages to the group {@link #TARGET}. "spread" sends NUMBER messages, each to one
 * of the {@link #TARGETS}, and "ask" sends NUMBER small messages with that output to the first of
 * them. The state is the number of correct replies.
 */
final class AmplifyingMachine implements QueryMachine, StreamCheckpoint {
  static final String TYPE = "amplifier";
  static final String TARGET = "target";
  static final int MESSAGES = 20;
  static final List<String> TARGETS = IntStream.range(0, 20).mapToObj(i -> TARGET + i).toList();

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

  private static int number(byte[] request, int word) {
    return Integer.parseInt(Splitter.on(' ').splitToList(ManagedCluster.text(request)).get(word));
  }

  private static byte[] contentOf(byte[] request) {
    return content(number(request, 1), number(request, 2));
  }

  private static boolean isKind(byte[] request, String kind) {
    return Arrays.mismatch(request, TestCluster.bytes(kind)) == kind.length();
  }

  private static boolean isCorrect(MessageReply reply) {
    if (!isKind(reply.command(), "output")) {
      return reply.output().length == 1;
    }
    return number(reply.command(), 2) > Effects.MAX_OUTPUT_BYTES
        ? reply.outcome() == MessageReply.Outcome.OUTPUT_LOST
        : Arrays.equals(contentOf(reply.command()), reply.output());
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  public byte[] execute(Execution execution) {
    byte[] request = execution.copyValue();
    if (execution.reply().isPresent()) {
      replies += isCorrect(execution.reply().get()) ? 1 : 0;
      return new byte[0];
    }
    if (execution.sender().isPresent() && !isKind(request, "output")) {
      return new byte[Arrays.equals(request, content(request[0] & 0xff, request.length)) ? 1 : 0];
    }
    if (isKind(request, "spread") || isKind(request, "ask")) {
      return new byte[sendMany(request, execution.effects())];
    }
    byte[] content = contentOf(request);
    if (isKind(request, "emit")) {
      execution.effects().emit(request, content);
    } else if (isKind(request, "send")) {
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

  /** Returns the number of messages that the backlog has taken. */
  private static int sendMany(byte[] request, Effects effects) {
    int bytes = number(request, 2);
    int sent = 0;
    for (int i = 0; i < number(request, 1); i++) {
      boolean isSent =
          isKind(request, "ask")
              ? effects.send(TARGETS.get(0), request("output", i, bytes))
              : effects.send(TARGETS.get(i % TARGETS.size()), content(i, bytes));
      sent += isSent ? 1 : 0;
    }
    return sent;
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
  public boolean needsTrial() {
    return false; // Trials have their own tests.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    replies = in.readInt();
  }
}
