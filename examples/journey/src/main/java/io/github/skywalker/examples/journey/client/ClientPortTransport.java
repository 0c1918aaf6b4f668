package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.protocol.OperationWords;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.ShellException;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Parameter;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.paxos.tool.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes the operations of the library to the client ports of the servers, as JOURNEY commands. It
 * asks each server itself. A witness is asked through a server.
 */
record ClientPortTransport(Servers servers) implements Transport {

  /** The timeout for a change; the checkpoints of large databases take long. */
  private static final int CHANGE_MILLIS = 900_000;

  @Override
  public Report call(Request request) throws IOException {
    servers.findNewServers();
    if (servers.witnesses().contains(request.node())) {
      return askWitness(request.node(), request);
    }
    if (request.node() != 0) {
      InetSocketAddress address =
          servers
              .find(request.node())
              .orElseThrow(() -> noAnswer("Node " + request.node() + " does not answer"));
      return ask(address, request)
          .orElseThrow(() -> noAnswer("Node " + request.node() + " does not answer"));
    }
    return request.operation().scope() == Operation.Scope.EACH_NODE
        ? askAll(request)
        : askFirst(request);
  }

  /** Asks each server of the cluster, including those that the user has not named. */
  private Report askAll(Request request) throws IOException {
    List<Row> rows = new ArrayList<>();
    List<String> missing = new ArrayList<>();
    Set<InetSocketAddress> asked = new HashSet<>();
    List<InetSocketAddress> next = servers.all();
    while (!next.isEmpty()) {
      for (InetSocketAddress address : next) {
        try {
          ask(address, request)
              .ifPresentOrElse(
                  report -> rows.addAll(report.rows()),
                  () ->
                      missing.add(
                          Addresses.show(address)
                              + " does not answer: "
                              + servers.failure(address)));
        } catch (IOException refused) {
          missing.add(Addresses.show(address) + " refuses: " + refused.getMessage());
        }
      }
      asked.addAll(next);
      // The answers can add servers to the list.
      next = servers.all().stream().filter(address -> !asked.contains(address)).toList();
    }
    if (!servers.isAnyConnected()) {
      throw noAnswer("No server answers");
    }
    List<Integer> witnesses = request.operation().needsFullNode() ? List.of() : servers.witnesses();
    for (int witness : witnesses) {
      try {
        rows.addAll(askWitness(witness, request).rows());
      } catch (IOException failure) {
        missing.add("The witness " + witness + " gives no result: " + failure.getMessage());
      }
    }
    return new Report(rows, missing);
  }

  /** Asks through the first server that reaches the witness. */
  private Report askWitness(int id, Request request) throws IOException {
    IOException refusal = null;
    for (InetSocketAddress address : servers.all()) {
      try {
        Optional<Report> report =
            ask(address, request, OperationWords.ON_NODE, Integer.toString(id));
        if (report.isPresent()) {
          return report.get();
        }
      } catch (IOException refused) {
        refusal = refused;
      }
    }
    throw refusal != null ? refusal : noAnswer("No server answers");
  }

  /**
   * Asks the first server that answers, but not a member that is to be removed. If a connection
   * breaks, the next server completes the change.
   */
  private Report askFirst(Request request) throws IOException {
    Optional<InetSocketAddress> leaving =
        request.warning().isEmpty()
            ? Optional.empty()
            : request.argument(Parameter.ID).map(Longs::tryParse).flatMap(servers::find);
    IOException unknown = null;
    for (InetSocketAddress address : servers.all()) {
      if (!leaving.equals(Optional.of(address))) {
        try {
          Optional<Report> report = ask(address, request);
          if (report.isPresent()) {
            return report.get();
          }
        } catch (IOException refused) {
          if (!String.valueOf(refused.getMessage()).contains("unknown JOURNEY command")) {
            throw refused;
          }
          unknown = refused; // A later server may run this version.
        }
      }
    }
    throw unknown != null ? unknown : noAnswer("No server answers");
  }

  /**
   * Sends a command to one server.
   *
   * @param route the words between JOURNEY and the operation
   * @return empty if the server does not answer
   * @throws IOException if the server refuses the command
   */
  private Optional<Report> ask(InetSocketAddress address, Request request, String... route)
      throws IOException {
    List<byte[]> words =
        Stream.of(
                List.of("JOURNEY"),
                List.of(route),
                List.of(OperationWords.of(request.operation())),
                request.arguments())
            .flatMap(List::stream)
            .map(word -> word.getBytes(UTF_8))
            .toList();
    Answer answer;
    try {
      answer =
          servers
              .connection(address)
              .call(
                  words, request.operation().isReadOnly() ? Servers.INSPECT_MILLIS : CHANGE_MILLIS);
    } catch (IOException failure) {
      servers.failed(address, failure);
      return Optional.empty();
    }
    if (answer instanceof Answer.Failure failure) {
      throw new IOException(failure.text());
    }
    return Optional.of(Report.of(Answer.lines(answer).stream().map(Fields::toRow).toList()));
  }

  @Override
  public List<Row> reportOf(Member node) throws IOException {
    if (servers.witnesses().contains(node.nodeId())) {
      Operation report = OperationWords.find("REPORT").orElseThrow();
      return askWitness(node.nodeId(), new Request(report, List.of(), node.nodeId())).rows();
    }
    return servers.inspect(clientAddress(node), "REPORT").stream().map(Fields::toRow).toList();
  }

  static InetSocketAddress clientAddress(Member node) {
    return InetSocketAddress.createUnresolved(
        node.host(), node.port() + Addresses.CLIENT_PORT_OFFSET);
  }

  private IOException noAnswer(String subject) {
    try {
      servers.checkPassword();
    } catch (ShellException refused) {
      return new IOException(refused.getMessage(), refused);
    }
    return new IOException(
        subject
            + " ("
            + servers.failures()
            + "). Is the cluster running? \"journey cluster\" starts one.");
  }
}
