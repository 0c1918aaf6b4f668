package io.github.skywalker.examples.torture.service.journey;

import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.UnexpectedAnswer;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.service.Filler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Executes the commands of the history as commands, transactions and scripts of Redis. */
final class JourneyConnection implements Connection {

  /** Scales the padding of commands down, because a damaged log is never shortened. */
  private static final int PADDING_DIVISOR = 8;

  private final RedisClient client;
  private final HashTags tags;

  JourneyConnection(RedisClient client, HashTags tags) {
    this.client = client;
    this.tags = tags;
  }

  @Override
  public NodeAnswer execute(int group, Command command) throws IOException {
    Register register =
        new Register(DataType.of(command.key().hashCode()), tags.of(group) + command.key());
    List<List<String>> padding =
        command.padding() == 0
            ? List.of()
            : List.of(
                List.of(
                    "SET",
                    tags.of(group) + "padding",
                    Filler.pad(command.value(), command.padding() / PADDING_DIVISOR)));
    return switch (command.kind()) {
      case READ -> read(register);
      case WRITE -> write(register.write(command.value()), padding);
      case APPEND -> write(List.of(register.append(command.value())), padding);
      case CAS -> compareAndSet(register, command, padding);
    };
  }

  private NodeAnswer read(Register register) throws IOException {
    Reply reply = client.send(register.read());
    return reply.isError()
        ? failure(register.read(), reply)
        : new NodeAnswer(Step.Type.OK, register.value(reply));
  }

  private NodeAnswer write(List<List<String>> commands, List<List<String>> padding)
      throws IOException {
    if (commands.size() > 1 || !padding.isEmpty()) {
      return transaction(commands, padding);
    }
    Reply reply = client.send(commands.get(0));
    return reply.isError() ? failure(commands.get(0), reply) : new NodeAnswer(Step.Type.OK, "");
  }

  private NodeAnswer compareAndSet(Register register, Command command, List<List<String>> padding)
      throws IOException {
    // After an error of WATCH, the transaction must abort.
    client.send(List.of("WATCH", register.key()));
    NodeAnswer found = read(register);
    if (found.type() == Step.Type.OK && found.text().equals(command.expected())) {
      return transaction(register.write(command.value()), padding);
    }
    client.call("UNWATCH");
    return new NodeAnswer(found.type() == Step.Type.OK ? Step.Type.MISMATCH : Step.Type.FAIL, "");
  }

  private NodeAnswer transaction(List<List<String>> commands, List<List<String>> padding)
      throws IOException {
    List<List<String>> all = new ArrayList<>();
    all.add(List.of("MULTI"));
    all.addAll(commands);
    all.addAll(padding);
    all.add(List.of("EXEC"));
    Reply reply = client.pipeline(all).get(all.size() - 1);
    if (reply.isError() || reply.elements().stream().anyMatch(Reply::isError)) {
      return failure(commands.get(0), reply);
    }
    return reply.type() == Reply.Type.NIL
        ? new NodeAnswer(Step.Type.FAIL, "a watched key has changed")
        : new NodeAnswer(Step.Type.OK, "");
  }

  private NodeAnswer failure(List<String> command, Reply reply) throws UnexpectedAnswer {
    if (!reply.isRefusal() && !reply.isUnknown()) {
      throw client.unexpected(command, reply);
    }
    return new NodeAnswer(reply.isRefusal() ? Step.Type.FAIL : Step.Type.INFO, reply.text());
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
