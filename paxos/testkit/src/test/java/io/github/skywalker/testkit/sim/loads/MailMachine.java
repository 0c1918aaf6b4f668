package io.github.skywalker.testkit.sim.loads;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.StateMachine;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A machine with a version and a feed. Its commands are {@code emit KEY}, {@code send TARGET
 * VERSION TEXT} and {@code throw}. Each output is the version of the execution, and {@code full}
 * for a message without room.
 */
@NullMarked
public final class MailMachine implements StateMachine {
  /** The size of the events that a group keeps without a consumer. */
  public static final int KEPT_BYTES = 1 << 10;

  /** Learns of the executions of messages and replies, also of repeated ones after a restart. */
  public interface Observer {
    void got(String text, int requiredVersion, int version);

    void replied(String text, MessageReply.Outcome outcome);
  }

  private final int version;
  private final Observer observer;

  public MailMachine(int version, Observer observer) {
    this.version = version;
    this.observer = observer;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT.withKeptBytes(KEPT_BYTES).withHeldBytes(1 << 20));
  }

  @Override
  public byte[] execute(Execution execution) {
    MessageReply reply = execution.reply().orElse(null);
    byte[] command = reply == null ? execution.copyValue() : reply.command();
    List<String> words = List.of(new String(command, UTF_8).split(" ", -1));
    if (reply != null) {
      observer.replied(words.get(3), reply.outcome());
    } else if (execution.sender().isPresent()) {
      observer.got(words.get(3), Integer.parseInt(words.get(2)), execution.version());
    } else if (words.get(0).equals("emit")) {
      execution.effects().emit(words.get(1).getBytes(UTF_8), new byte[KEPT_BYTES / 2]);
    } else if (words.get(0).equals("throw")) {
      throw new IllegalStateException("The machine fails on all hosts");
    } else if (!execution.effects().send(words.get(1), command, Integer.parseInt(words.get(2)))) {
      return "full".getBytes(UTF_8);
    }
    return Integer.toString(execution.version()).getBytes(UTF_8);
  }
}
