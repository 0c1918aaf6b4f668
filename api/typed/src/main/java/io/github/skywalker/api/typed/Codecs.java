package io.github.skywalker.api.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.NoOutputException;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of one {@link TypedMachine}. Callers use them with a node or a client:
 *
 * <pre>{@code
 * TypedGroup<C, Q, R> group = codecs.on(nodeOrClient.group(name));
 * R result = group.propose(command).get();
 * R ofStaticGroup = codecs.result(node.propose(id, codecs.command(command)).get());
 * }</pre>
 *
 * <p>Commands and queries are the bytes of their codecs. An output or an answer is the byte 0 and
 * the encoded result, or the byte 1 and the reason of a refusal in UTF-8; see {@link
 * #withPrefixes}. The byte 0xFF and the value of a refusal may follow; see {@link #withRefusals}.
 * Thread: any.
 *
 * @param <C> the type of the commands
 * @param <Q> the type of the queries
 * @param <R> the type of the results of both
 */
public final class Codecs<C, Q, R> {
  private static final byte RESULT = 0;
  private static final byte REFUSAL = 1;

  /** Ends the text of a refusal that has a value. UTF-8 never has this byte. */
  private static final byte VALUE = (byte) 0xFF;

  final Codec<C> commands;
  final Codec<Q> queries;
  private final Codec<R> results;
  private final byte[] resultPrefix;
  private final byte[] refusalPrefix;
  final Optional<MachineTypes> types;
  private final @Nullable RefusalCodec refusals;

  /** Combines three codecs. */
  public Codecs(Codec<C> commands, Codec<Q> queries, Codec<R> results) {
    this(
        commands,
        queries,
        results,
        new byte[] {RESULT},
        new byte[] {REFUSAL},
        Optional.empty(),
        null);
  }

  private Codecs(
      Codec<C> commands,
      Codec<Q> queries,
      Codec<R> results,
      byte[] resultPrefix,
      byte[] refusalPrefix,
      Optional<MachineTypes> types,
      @Nullable RefusalCodec refusals) {
    this.commands = requireNonNull(commands, "commands");
    this.queries = requireNonNull(queries, "queries");
    this.results = requireNonNull(results, "results");
    this.resultPrefix = resultPrefix;
    this.refusalPrefix = refusalPrefix;
    this.types = types;
    this.refusals = refusals;
  }

  /**
   * Returns codecs whose replies begin with other bytes than 0 and 1, for a service whose clients
   * exist already. The arrays are copied.
   *
   * @param result precedes each encoded result; may be empty
   * @param refusal precedes the reason of each refusal. A result whose reply begins with these
   *     bytes is a fault of the machine, like an exception.
   * @throws IllegalArgumentException if {@code result} begins with {@code refusal}
   */
  public Codecs<C, Q, R> withPrefixes(byte[] result, byte[] refusal) {
    if (startsWith(result, refusal)) {
      throw new IllegalArgumentException(
          "The prefix of refusals must not be empty, or the start of the prefix of results");
    }
    return new Codecs<>(
        commands, queries, results, result.clone(), refusal.clone(), types, refusals);
  }

  /** Returns codecs whose machine has types; see {@link TypedMachine#machineTypes}. */
  public Codecs<C, Q, R> withTypes(MachineTypes described) {
    return new Codecs<>(
        commands, queries, results, resultPrefix, refusalPrefix, Optional.of(described), refusals);
  }

  /** Returns codecs whose refusals carry their {@linkplain RefusedException#reason() values}. */
  public Codecs<C, Q, R> withRefusals(RefusalCodec values) {
    return new Codecs<>(commands, queries, results, resultPrefix, refusalPrefix, types, values);
  }

  /** Returns codecs whose codec of commands is changed by a function. */
  public Codecs<C, Q, R> withCommands(UnaryOperator<Codec<C>> change) {
    return new Codecs<>(
        change.apply(commands), queries, results, resultPrefix, refusalPrefix, types, refusals);
  }

  /** Returns codecs for one machine, whose check runs at the same time as its other calls. */
  Codecs<C, Q, R> forMachine() {
    if (commands.isThreadSafe()) {
      return this;
    }
    Object lock = new Object(); // One for all, because the three codecs may share a buffer.
    return new Codecs<>(
        LockedCodec.of(commands, lock),
        LockedCodec.of(queries, lock),
        LockedCodec.of(results, lock),
        resultPrefix,
        refusalPrefix,
        types,
        refusals);
  }

  /** Returns a group of a node or a client, with the types of these codecs. */
  public TypedGroup<C, Q, R> on(GroupHandle group) {
    return new TypedGroup<>(group, this);
  }

  /** Returns the bytes to propose for a command. */
  public byte[] command(C command) {
    return commands.encode(command);
  }

  /** Returns whether the codec decodes a command. */
  boolean isCommand(byte[] bytes) {
    try {
      var _ = commands.decodeRequest(bytes);
      return true;
    } catch (IOException | RuntimeException invalid) {
      return false; // The machine logs the error when it refuses the command.
    }
  }

  /** Returns the bytes to ask for a query. */
  public byte[] query(Q query) {
    return queries.encode(query);
  }

  /**
   * Returns the result of a proposed command.
   *
   * @throws RefusedException if the machine has refused the command, or could not decode it
   * @throws NoOutputException with {@link Status#OK}, if the command was executed, but its result
   *     is lost or cannot be decoded
   * @throws NodeException with the status of the proposal, if that has failed
   */
  public R result(ProposeResult proposal) {
    return decode(proposal.outputBytes(), proposal.detail());
  }

  /**
   * Returns the result in the answer to a query, or in the output of a command.
   *
   * @throws RefusedException if the machine has refused the request, or could not decode it
   * @throws NoOutputException if the bytes cannot be decoded. This method cannot tell an answer
   *     from an output, so it throws that exception for a query too.
   */
  public R result(byte[] answer) {
    return decode(answer, "");
  }

  /** Whether an output or an answer is a refusal; see {@link TypedMachine#isRefusal}. */
  public boolean isRefusal(byte[] reply) {
    return startsWith(reply, refusalPrefix);
  }

  private R decode(byte[] answer, String detail) {
    if (startsWith(answer, refusalPrefix)) {
      throw decodeRefusal(withoutPrefix(refusalPrefix, answer), detail, true);
    }
    if (!startsWith(answer, resultPrefix)) {
      throw new NoOutputException(
          "The reply is not that of a TypedMachine; check the group and the machine id");
    }
    try {
      return results.decode(withoutPrefix(resultPrefix, answer));
    } catch (IOException | RuntimeException invalid) {
      NoOutputException failure =
          new NoOutputException(
              "The machine has replied, but its result cannot be decoded; use the codecs of the"
                  + " machine. The error was: "
                  + invalid);
      failure.initCause(invalid);
      throw failure;
    }
  }

  private RefusedException decodeRefusal(byte[] bytes, String detail, boolean showsValue) {
    int end = 0;
    while (end < bytes.length && bytes[end] != VALUE) {
      end++;
    }
    String text = new String(bytes, 0, end, UTF_8);
    if (end == bytes.length || refusals == null) {
      return new RefusedException(text, detail, null);
    }
    try {
      Object reason = refusals.decode(Arrays.copyOfRange(bytes, end + 1, bytes.length));
      return new RefusedException(showsValue ? reason.toString() : text, detail, reason);
    } catch (IOException | RefusedException ofLaterRelease) {
      RefusedException refusal = new RefusedException(text, detail, null);
      refusal.addSuppressed(ofLaterRelease);
      return refusal;
    }
  }

  /**
   * Returns the command in the bytes of {@link #command}, for example for the test kit.
   *
   * @throws IOException if they were encoded with other codecs
   */
  public C decodeCommand(byte[] bytes) throws IOException {
    return commands.decode(bytes);
  }

  /**
   * Returns the command of a message that was sent with {@link #command}.
   *
   * @throws IOException if it was encoded with other codecs. In a machine, that halts the group.
   */
  public C commandOf(MessageReply reply) throws IOException {
    try {
      return commands.decode(reply.command());
    } catch (RuntimeException invalid) { // Also a refusal by the codec.
      throw new IOException(
          "The command for "
              + reply.target()
              + " cannot be decoded; use the codecs that have encoded it",
          invalid);
    }
  }

  /**
   * Returns whether the target of a message, a machine with these codecs, has accepted its command.
   *
   * @return {@code NEVER} if the command was refused or not executed, so that the sender can undo
   *     its own part. {@code UNKNOWN} if the output is lost, or has neither prefix of these codecs.
   */
  public Status.Fate fateOf(MessageReply reply) {
    if (reply.outcome() != MessageReply.Outcome.EXECUTED) {
      return reply.outcome().fate() == Status.Fate.NEVER ? Status.Fate.NEVER : Status.Fate.UNKNOWN;
    }
    if (startsWith(reply.output(), refusalPrefix)) {
      return Status.Fate.NEVER;
    }
    return startsWith(reply.output(), resultPrefix) ? Status.Fate.APPLIED : Status.Fate.UNKNOWN;
  }

  /**
   * Returns the reason why the {@link #fateOf} a message is {@code NEVER}; otherwise empty. Its
   * text is equal on all replicas, so it has only the name of a {@linkplain #withRefusals value}.
   */
  public Optional<RefusedException> refusalOf(MessageReply reply) {
    if (fateOf(reply) != Status.Fate.NEVER) {
      return Optional.empty();
    }
    return Optional.of(
        switch (reply.outcome()) {
          case EXECUTED -> decodeRefusal(withoutPrefix(refusalPrefix, reply.output()), "", false);
          case NO_GROUP -> new RefusedException("\"" + reply.target() + "\" does not exist");
          default ->
              new RefusedException(
                  "\""
                      + reply.target()
                      + "\" has not executed the message: its machine has no"
                      + " feedOptions, the policy forbids the message, or the command was skipped");
        });
  }

  /**
   * Returns the query in a question, for {@link io.github.skywalker.api.QueryMachine#captureQuery}.
   *
   * @return empty if it cannot be decoded. {@link TypedMachine#query} refuses such a question.
   */
  public Optional<Q> queryOf(byte[] question) {
    try {
      return Optional.ofNullable(queries.decodeRequest(question));
    } catch (IOException | RuntimeException invalid) {
      return Optional.empty();
    }
  }

  /**
   * Computes the result of a query, and encodes it or its {@link RefusedException}.
   *
   * @throws Exception any other exception of the computation
   */
  public byte[] answer(Callable<R> computation) throws Exception {
    R result;
    try {
      result = computation.call();
    } catch (RefusedException refusal) {
      return encodeRefusal(refusal);
    }
    return encodeResult(result);
  }

  /** Null becomes an empty result, because the command has had its effect. */
  byte[] encodeResult(@Nullable R result) {
    byte[] reply =
        result == null ? resultPrefix.clone() : withPrefix(resultPrefix, results.encode(result));
    if (startsWith(reply, refusalPrefix)) {
      throw new IllegalStateException(
          "A result begins with the prefix of refusals; change its codec or Codecs.withPrefixes");
    }
    return reply;
  }

  byte[] encodeRefusal(RefusedException refusal) {
    return encodeRefusal(refusal, Integer.MAX_VALUE);
  }

  /** The text of a value can differ between replicas, so only its name is sent. */
  private byte[] encodeRefusal(RefusedException refusal, int maxBytesWithValue) {
    Object reason = refusal.reason().orElse(null);
    if (reason == null) {
      return refusalWith(String.valueOf(refusal.getMessage()));
    } else if (refusals == null) {
      return refusalWith("The value of a refusal cannot be sent; use Codecs.withRefusals");
    }
    byte[] value;
    try {
      value = refusals.encode(reason);
    } catch (IllegalArgumentException invalid) {
      return refusalWith("The value of a refusal cannot be sent: " + invalid.getMessage());
    }
    byte[] name = refusalWith(refusals.nameOf(reason));
    return name.length + 1L + value.length > maxBytesWithValue
        ? name
        : withPrefix(name, withPrefix(new byte[] {VALUE}, value));
  }

  private byte[] refusalWith(String text) {
    return withPrefix(refusalPrefix, text.getBytes(UTF_8));
  }

  /** Shortens the text, or drops the value, so that the sender of a message gets the refusal. */
  byte[] encodeRefusalOfMessage(RefusedException refusal) {
    byte[] reply = encodeRefusal(refusal, Effects.MAX_OUTPUT_BYTES);
    if (reply.length <= Effects.MAX_OUTPUT_BYTES) {
      return reply;
    }
    int end = Effects.MAX_OUTPUT_BYTES;
    while (end > refusalPrefix.length && (reply[end] & 0xC0) == 0x80) {
      end--; // This byte continues a character.
    }
    return Arrays.copyOf(reply, end);
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static byte[] withPrefix(byte[] prefix, byte[] content) {
    return ByteBuffer.allocate(prefix.length + content.length).put(prefix).put(content).array();
  }

  private static byte[] withoutPrefix(byte[] prefix, byte[] reply) {
    return Arrays.copyOfRange(reply, prefix.length, reply.length);
  }
}
