package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.paxos.tool.RecoverGroupCommand;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code journey recover-group}, which uses the client port. */
@Command(
    name = "recover-group",
    footer = {"Example:", "  journey recover-group --all --servers db3:8001"})
final class GroupRecoveryCommand extends RecoverGroupCommand {

  /** The survivor copies its replica before the answer. */
  private static final int ANSWER_MILLIS = 3_600_000;

  @Mixin private AnyServer server = new AnyServer();

  @Override
  protected List<Catalog.Outage> outages() throws IOException {
    return Answer.lines(call("JOURNEY", "OUTAGES")).stream()
        .map(GroupRecoveryCommand::outage)
        .toList();
  }

  private static Catalog.Outage outage(Fields line) {
    return new Catalog.Outage(
        line.number("group").orElseThrow().intValue(),
        line.get("name").orElseThrow(),
        line.number("survivor").orElseThrow().intValue(),
        line.number("chosenUpTo").orElseThrow(),
        line.number("reportedUpTo").orElseThrow());
  }

  @Override
  protected int recover(int group) throws IOException {
    String number = Integer.toString(group);
    Answer answer =
        stoppedNodes().isEmpty()
            ? call("JOURNEY", "RECOVER", number)
            : call("JOURNEY", "RECOVER", number, stoppedNodes());
    if (answer instanceof Answer.Count id) {
      return (int) id.value();
    }
    throw new IOException("the server has not answered with the id of a group");
  }

  private Answer call(String... words) throws IOException {
    try (Servers.Connection connection = server.connect(address -> {})) {
      Answer answer = connection.call(Stream.of(words).map(Bytes::of).toList(), ANSWER_MILLIS);
      if (answer instanceof Answer.Failure failure) {
        throw new IOException(failure.text().replaceFirst("^ERR ", ""));
      }
      return answer;
    }
  }
}
