package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Sends messages, and keeps a journal of them. Its commands are {@code send TARGET TEXT}, {@code
 * flow TARGET}, after which each reply causes a further message, {@code stop}, and {@code fail}.
 */
public final class CorrespondentMachine implements QueryMachine, StreamCheckpoint {
  public static final String TYPE = "correspondent";

  private final List<String> journal = new ArrayList<>();
  private boolean flows;

  public static ManagedOptions.Builder addType(ManagedOptions.Builder managed) {
    return managed.groupType(
        TYPE,
        group ->
            group.machine(new CorrespondentMachine()).maxElectionDelay(Duration.ofMillis(100)));
  }

  public static void tell(Node node, String group, String command) {
    ProposeResult result =
        node.propose(node.control().catalog().findGroup(group).join(), bytes(command)).join();
    assertEquals(Status.OK, result.status(), result.detail());
  }

  /**
   * Returns the texts in a journal of one kind: {@code sent}, {@code got}, or the outcome of
   * replies.
   */
  public static List<String> texts(Node node, String group, String kind) {
    int id = node.control().catalog().findGroup(group).join();
    return Splitter.on(',')
        .omitEmptyStrings()
        .splitToList(text(node.query(id, bytes(kind + " "), ReadConsistency.LINEARIZABLE).join()));
  }

  /** Sends a message, and waits for its reply. */
  public static void exchange(Node node, String sender, String target, String text) {
    tell(node, sender, "send " + target + " " + text);
    Wait.seconds(30).until(() -> texts(node, sender, "EXECUTED").contains(text));
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  public byte[] execute(Execution execution) {
    String value = text(execution.copyValue());
    if (execution.reply().isPresent()) {
      MessageReply reply = execution.reply().get();
      journal.add(reply.outcome() + " " + text(reply.output()));
      if (flows) {
        send(execution, reply.target(), "m" + journal.size());
      }
    } else if (execution.sender().isPresent()) {
      journal.add("got " + value);
    } else {
      obey(execution, Splitter.on(' ').splitToList(value));
    }
    return bytes(value);
  }

  private void obey(Execution execution, List<String> words) {
    switch (words.get(0)) {
      case "send" -> send(execution, words.get(1), words.get(2));
      case "flow" -> {
        flows = true;
        send(execution, words.get(1), "m" + journal.size());
      }
      case "stop" -> flows = false;
      default -> throw new IllegalStateException("The machine fails at " + words);
    }
  }

  private void send(Execution execution, String target, String text) {
    assertTrue(execution.effects().send(target, bytes(text)));
    journal.add("sent " + text);
  }

  @Override
  public byte[] query(byte[] question) {
    String prefix = text(question);
    return bytes(
        String.join(
            ",",
            journal.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList()));
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    byte[] all = query(new byte[0]);
    boolean flowed = flows;
    return out -> {
      out.writeBoolean(flowed);
      out.write(all);
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // A load would split the entries that contain a comma.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    flows = in.readBoolean();
    journal.clear();
    journal.addAll(Splitter.on(',').omitEmptyStrings().splitToList(text(in.readAllBytes())));
  }
}
