package io.github.skywalker.api.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The codecs of one {@link TypedMachine}. Callers use them with a node or a client:
 *
 * <pre>{@code
 * R result = codecs.result(node.propose(group, codecs.command(command)).get());
 * R answer = codecs.result(node.query(group, codecs.query(query), consistency).get());
 * }</pre>
 *
 * <p>Commands and queries are the bytes of their codecs. An output or an answer is the byte 0 and
 * the encoded result, or the byte 1 and the reason of a refusal in UTF-8. Thread: any.
 *
 * @param <C> the type of the commands
 * @param <Q> the type of the queries
 * @param <R> the type of the results of both
 */
public final class Codecs<C, Q, R> {
  private static final byte RESULT = 0;
  private static final byte REFUSAL = 1;

  final Codec<C> commands;
  final Codec<Q> queries;
  private final Codec<R> results;

  /** Combines three codecs. */
  public Codecs(Codec<C> commands, Codec<Q> queries, Codec<R> results) {
    this.commands = requireNonNull(commands, "commands");
    this.queries = requireNonNull(queries, "queries");
    this.results = requireNonNull(results, "results");
  }

  /** Returns the bytes to propose for a command. */
  public byte[] command(C command) {
    return commands.encode(command);
  }

  /** Returns the bytes to ask for a query. */
  public byte[] query(Q query) {
    return queries.encode(query);
  }

  /**
   * Returns the result of a proposed command.
   *
   * @throws RefusedException if the machine has refused the command, or could not decode it
   * @throws NodeException with the status of the proposal, if it has no output that can be decoded.
   *     With {@link Status#OK}, the command was executed, and must not be proposed again.
   */
  public R result(ProposeResult proposal) {
    if (proposal.status() != Status.OK) {
      throw new NodeException(
          proposal.status(),
          "The proposal has ended with "
              + proposal.status()
              + (proposal.detail().isEmpty() ? "" : ": " + proposal.detail()));
    }
    if (!proposal.isOutputKnown()) {
      throw new NodeException(
          Status.OK, "The command was executed, but its result is lost; query the state instead");
    }
    if (!(proposal.output() instanceof byte[] output)) {
      throw notTyped();
    }
    return result(output);
  }

  /**
   * Returns the result in the answer to a query, or in the output of a command.
   *
   * @throws RefusedException if the machine has refused the request, or could not decode it
   * @throws NodeException with {@link Status#OK}, if the bytes cannot be decoded
   */
  public R result(byte[] answer) {
    if (answer.length == 0 || (answer[0] != RESULT && answer[0] != REFUSAL)) {
      throw notTyped();
    }
    byte[] content = Arrays.copyOfRange(answer, 1, answer.length);
    if (answer[0] == REFUSAL) {
      throw new RefusedException(new String(content, UTF_8));
    }
    try {
      return results.decode(content);
    } catch (IOException | RuntimeException invalid) {
      NodeException failure =
          new NodeException(
              Status.OK,
              "The machine has replied, but its result cannot be decoded; use the codecs of the"
                  + " machine. The error was: "
                  + invalid);
      failure.initCause(invalid);
      throw failure;
    }
  }

  private static NodeException notTyped() {
    return new NodeException(
        Status.OK, "The reply is not that of a TypedMachine; check the group and the machine id");
  }

  byte[] encodeResult(R result) {
    return tagged(RESULT, results.encode(requireNonNull(result, "The result must not be null")));
  }

  static byte[] encodeRefusal(RefusedException refusal) {
    return tagged(REFUSAL, String.valueOf(refusal.getMessage()).getBytes(UTF_8));
  }

  private static byte[] tagged(byte tag, byte[] content) {
    return ByteBuffer.allocate(1 + content.length).put(tag).put(content).array();
  }
}
