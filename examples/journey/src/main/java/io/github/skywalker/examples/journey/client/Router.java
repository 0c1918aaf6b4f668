package io.github.skywalker.examples.journey.client;

import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.ShellException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of the shell to the servers. The first server to try is the master of the
 * group that holds the key. If the master is unknown or does not answer, any other server can
 * forward the command. The router repeats a command until it is answered or its time is over. It
 * does not repeat a write whose outcome is unknown: the write might be executed twice, or undo a
 * change of another client.
 */
public final class Router {

  /** The time limit for a command. */
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** The time limit for a command while no server can be reached. */
  static final Duration TIMEOUT_WITHOUT_SERVERS = Duration.ofSeconds(3);

  private static final long ROUND_PAUSE_MILLIS = 200;

  private final Servers servers;
  private final LongSupplier nanoTime;
  private final Pause pause;

  /** Waits between two attempts. */
  public interface Pause {
    void millis(long time) throws InterruptedException;
  }

  /** Returns the function that waits between two attempts. */
  Pause pause() {
    return pause;
  }

  public Router(Servers servers, LongSupplier nanoTime, Pause pause) {
    this.servers = servers;
    this.nanoTime = nanoTime;
    this.pause = pause;
  }

  /** Whether a command reads or writes. Only a read may be repeated after its connection broke. */
  enum Effect {
    READS,
    WRITES
  }

  /**
   * Sends a command until it is answered.
   *
   * @param key the key whose master is asked first
   * @param words the command
   * @param effect whether the command may be repeated when its outcome is unknown
   * @throws ShellException if there is no answer, or if the answer is an error
   */
  Answer send(byte[] key, List<byte[]> words, Effect effect)
      throws ShellException, InterruptedException {
    return send(key, (connection, millis) -> connection.call(words, millis), effect);
  }

  /**
   * One attempt, which sends commands on one connection. {@code millis} limits the wait for each
   * answer.
   */
  interface Exchange {
    Answer run(Servers.Connection connection, int millis) throws IOException;
  }

  /** Like {@link #send(byte[], List, Effect)}. Without a key, the first server is asked first. */
  Answer send(byte @Nullable [] key, Exchange exchange, Effect effect)
      throws ShellException, InterruptedException {
    long start = nanoTime.getAsLong();
    long deadline = start + TIMEOUT.toNanos();
    Optional<String> refusal = Optional.empty();
    while (true) {
      for (InetSocketAddress address : inOrder(key, deadline)) {
        int millis = millisUntil(deadline);
        if (millis <= 0) {
          break;
        }
        Optional<Answer> answer = attempt(address, exchange, effect, millis);
        Optional<InetSocketAddress> moved = answer.flatMap(Router::movedTo);
        if (moved.isPresent()) {
          answer = attempt(moved.get(), exchange, effect, millis);
        }
        if (answer.isPresent()) {
          if (!(answer.get() instanceof Answer.Failure failure)) {
            return answer.get();
          }
          if (!failure.mayBeRepeated()) {
            throw new ShellException(describe(failure));
          }
          refusal = Optional.of(failure.text());
        }
      }
      servers.checkPassword();
      Duration timeout = servers.isAnyConnected() ? TIMEOUT : TIMEOUT_WITHOUT_SERVERS;
      if (millisUntil(start + timeout.toNanos()) <= ROUND_PAUSE_MILLIS) {
        throw new ShellException(refusal.map(Router::refused).orElse(noAnswer(timeout)));
      }
      pause.millis(ROUND_PAUSE_MILLIS);
    }
  }

  /** Returns the address in the error {@code MOVED slot host:port}. */
  private static Optional<InetSocketAddress> movedTo(Answer answer) {
    return answer instanceof Answer.Failure failure && failure.text().startsWith("MOVED ")
        ? Optional.of(
            Addresses.parse(failure.text().substring(failure.text().lastIndexOf(' ') + 1)))
        : Optional.empty();
  }

  /** Sends a command to one server. Returns empty if the command may be sent to another server. */
  private Optional<Answer> attempt(
      InetSocketAddress address, Exchange exchange, Effect effect, int millis)
      throws ShellException {
    Servers.Connection connection;
    try {
      connection = servers.connection(address);
    } catch (IOException unreachable) {
      return Optional.empty();
    }
    try {
      return Optional.of(exchange.run(connection, millis));
    } catch (IOException broken) {
      servers.failed(address, broken);
      if (effect == Effect.READS) {
        return Optional.empty();
      }
      String reason =
          broken instanceof SocketTimeoutException
              ? "did not answer in time"
              : "closed the connection before it answered";
      throw new ShellException(
          "The outcome is unknown: "
              + Addresses.show(address)
              + " "
              + reason
              + ". The change may have taken effect, or may still do so. Read the key to find"
              + " out.");
    }
  }

  /** Returns the master first, if it is known, then all other servers. */
  private List<InetSocketAddress> inOrder(byte @Nullable [] key, long deadline) {
    List<InetSocketAddress> order = new ArrayList<>();
    if (key != null) {
      master(key, deadline).ifPresent(order::add);
    }
    for (InetSocketAddress address : servers.all()) {
      if (!order.contains(address)) {
        order.add(address);
      }
    }
    return order;
  }

  /** Returns the address of the master of the key's group, from the first server that answers. */
  private Optional<InetSocketAddress> master(byte[] key, long deadline) {
    for (InetSocketAddress address : servers.all()) {
      if (millisUntil(deadline) <= 0) {
        break;
      }
      try {
        List<Fields> groups = servers.inspect(address, "MASTER");
        OptionalInt group = groupOf(key, groups);
        return group.isEmpty()
            ? Optional.empty()
            : groups.get(group.getAsInt()).number("master").flatMap(servers::find);
      } catch (IOException unreachable) {
        // Ask the next server.
      }
    }
    return Optional.empty();
  }

  private static OptionalInt groupOf(byte[] key, List<Fields> groups) {
    // A server of a managed cluster lists only its own groups, and not their slots.
    if (groups.isEmpty() || Servers.isManaged(groups)) {
      return OptionalInt.empty();
    }
    boolean hasSlots =
        groups.get(0).get("distribution").equals(Optional.of(Distribution.SLOTS.name()));
    return OptionalInt.of(
        (hasSlots ? Distribution.SLOTS : Distribution.CHECKSUM).groupOf(key, groups.size()));
  }

  private int millisUntil(long deadline) {
    return (int) ((deadline - nanoTime.getAsLong()) / 1_000_000);
  }

  static String describe(Answer.Failure failure) {
    return failure.isUnknown()
        ? "The outcome is unknown: " + withoutClass(failure.text())
        : withoutClass(failure.text());
  }

  /** Removes the prefix of an error, such as ERR, which is meant for programs. */
  private static String withoutClass(String text) {
    return text.replaceFirst("^[A-Z]+ ", "");
  }

  private static String refused(String refusal) {
    return "The command was refused for " + TIMEOUT.toSeconds() + " s: " + withoutClass(refusal);
  }

  private String noAnswer(Duration timeout) {
    return "No server answered within "
        + timeout.toSeconds()
        + " s ("
        + servers.failures()
        + "). Is the cluster running? \"journey cluster\" starts one.";
  }
}
