package io.github.skywalker.api.typed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine with typed commands, queries and results. A result of null is sent as one without
 * bytes. The rules of {@link StateMachine} apply. Thread: apply loop.
 *
 * <p>The node that puts a command into the log decodes it first. If that fails, all replicas refuse
 * the command, and the group continues. Otherwise a replica that cannot decode the command waits at
 * it, as at an exception.
 *
 * @param <C> the type of the commands
 * @param <Q> the type of the queries
 * @param <R> the type of the results of both
 */
public abstract class TypedMachine<C, Q, R> implements QueryMachine, RefusingMachine {
  private static final Logger log = LoggerFactory.getLogger(TypedMachine.class);

  private final Codecs<C, Q, R> codecs;

  private boolean hasWarned;

  /** Creates a machine whose callers use the same codecs. */
  protected TypedMachine(Codecs<C, Q, R> codecs) {
    this.codecs = requireNonNull(codecs, "codecs").forMachine();
  }

  /**
   * Executes a command.
   *
   * @param execution the instance, time and version of the command
   * @throws RefusedException to refuse the command. This class drops its events and messages, but
   *     undoes no change, so throw it before the first one.
   * @throws Exception any other exception halts the group, as in {@link StateMachine#execute}
   */
  protected abstract R apply(C command, Execution execution) throws Exception;

  /**
   * Answers a query, and does not change the state.
   *
   * @throws RefusedException to refuse the query
   * @throws Exception any other exception fails the query, as in {@link QueryMachine#query}
   */
  protected abstract R answer(Q query) throws Exception;

  /**
   * Takes the result of a message that this machine has sent. Default: does nothing.
   *
   * @throws Exception halts the group, as in {@link StateMachine#execute}. So does a {@link
   *     RefusedException}, because the reply would be lost.
   */
  protected void replied(MessageReply reply, Execution execution) throws Exception {}

  /** Returns a check that decodes the command. */
  @Override
  public final Optional<CommandCheck> commandCheck() {
    return Optional.of(codecs::isCommand);
  }

  /** Returns the types of the codecs. Those of a service of records have some. */
  @Override
  public Optional<MachineTypes> machineTypes() {
    return codecs.types;
  }

  @Override
  public final byte[] execute(Execution execution) throws Exception {
    if (execution.reply().isPresent()) {
      takeReply(execution.reply().get(), execution);
      return new byte[0];
    }
    R result;
    int savepoint = execution.effects().savepoint();
    try {
      result = apply(commandOf(execution), execution);
    } catch (RefusedException refusal) {
      execution.effects().rollBack(savepoint);
      return execution.sender().isPresent()
          ? codecs.encodeRefusalOfMessage(refusal)
          : codecs.encodeRefusal(refusal);
    } catch (RuntimeException fault) {
      execution.effects().rollBack(savepoint); // For a subclass that undoes its changes.
      throw fault;
    }
    return codecs.encodeResult(result);
  }

  private void takeReply(MessageReply reply, Execution execution) throws Exception {
    int savepoint = execution.effects().savepoint();
    try {
      replied(reply, execution);
    } catch (RefusedException refusal) {
      if (execution.format() >= 9) {
        throw new IllegalStateException(
            "The machine has refused a reply, which would lose its effect. Start the node with a"
                + " release that takes each reply, and reads a refusal of the target with"
                + " Codecs.fateOf. The reason was: "
                + refusal.getMessage(),
            refusal);
      }
      execution.effects().rollBack(savepoint);
      log.error(
          "Group {}: the machine has refused a reply at instance {}, so its effect is lost. After"
              + " the upgrade is finalized, such a refusal stops the group.",
          execution.group(),
          execution.instance());
    }
  }

  @Override
  public boolean isRefusal(@Nullable Object output) {
    return output instanceof byte[] reply && codecs.isRefusal(reply);
  }

  @Override
  public final byte[] query(byte[] question) throws Exception {
    return codecs.answer(() -> answer(queryOf(question)));
  }

  private C commandOf(Execution execution) throws IOException {
    byte[] bytes = execution.copyValue();
    if (execution.validity() == Validity.INVALID) {
      throw refusalOfInvalid(bytes);
    }
    try {
      return codecs.commands.decode(bytes);
    } catch (IOException | RuntimeException invalid) {
      if (execution.validity() == Validity.VALID) {
        throw new IOException(
            "This release cannot decode a command that was valid when it entered the log. Start the"
                + " node with a release whose codec decodes it. The error was: "
                + invalid,
            invalid);
      }
      warnOnce(execution, invalid);
      throw refusal("command", bytes.length, invalid);
    }
  }

  /** Decodes the command only to find a reason that the codec gives to its caller. */
  private RefusedException refusalOfInvalid(byte[] command) {
    try {
      var _ = codecs.commands.decodeRequest(command);
      return undecodable("command", command.length);
    } catch (IOException | RuntimeException | StackOverflowError invalid) {
      return refusal("command", command.length, invalid);
    }
  }

  private void warnOnce(Execution execution, Exception invalid) {
    if (!hasWarned && !(invalid instanceof RefusedException)) {
      hasWarned = true;
      log.warn(
          "Group {}: an unchecked command of instance {} cannot be decoded, and is refused. If an"
              + " earlier release has executed it, return to that release before the next"
              + " checkpoint. Further such commands are logged at DEBUG.",
          execution.group(),
          execution.instance());
    }
  }

  private Q queryOf(byte[] question) {
    try {
      return codecs.queries.decodeRequest(question);
    } catch (IOException | RuntimeException invalid) {
      throw refusal("query", question.length, invalid);
    }
  }

  /** The refusal omits the error, whose text can depend on the version of a library. */
  private static RefusedException refusal(String kind, int bytes, Throwable invalid) {
    if (invalid instanceof RefusedException ofCodec) {
      return ofCodec;
    }
    log.debug("A {} of {} bytes cannot be decoded", kind, bytes, invalid);
    return undecodable(kind, bytes);
  }

  private static RefusedException undecodable(String kind, int bytes) {
    return new RefusedException(
        "The machine cannot decode the "
            + kind
            + " of "
            + bytes
            + " bytes; encode it with the codecs of the machine");
  }
}
