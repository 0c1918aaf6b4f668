package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.service.shell.ShellException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of Redis that are typed in the shell. A transaction is collected until EXEC,
 * because its keys decide which server receives it.
 */
final class RedisCommands {

  /** The commands that tab completion offers in addition to the data commands. */
  private static final List<String> OTHER_NAMES =
      List.of(
          "client",
          "cluster",
          "command",
          "config",
          "discard",
          "exec",
          "info",
          "multi",
          "psubscribe",
          "pubsub",
          "role",
          "ssubscribe",
          "subscribe",
          "unwatch",
          "wait",
          "watch");

  /** Maps the shell's own command names to the Redis commands that they stand for. */
  static final Map<String, String> ALIASES = Map.of("put", "set", "get", "get", "delete", "del");

  private static final int NO_TIMEOUT = 0;
  private static final int COMPLETION_MILLIS = 1000;
  private static final int COMPLETION_SCANS = 20;

  private final Servers servers;
  private final Router router;
  private final PrintWriter out;

  /** The commands since MULTI; null outside a transaction. */
  private @Nullable List<List<byte[]>> queued;

  /** The connection on which keys are watched. */
  private Servers.@Nullable Connection watching;

  /**
   * The last successful SELECT. It is repeated before each command, which may use any connection.
   */
  private @Nullable List<byte[]> selection;

  RedisCommands(Servers servers, Router router, PrintWriter out) {
    this.servers = servers;
    this.router = router;
    this.out = out;
  }

  boolean isInTransaction() {
    return queued != null;
  }

  /**
   * Runs a command and prints its answer. Returns false if a transaction was aborted or has an
   * error.
   */
  boolean execute(List<String> typed) throws ShellException, InterruptedException {
    List<String> words = new ArrayList<>(typed);
    String name = words.get(0).toLowerCase(Locale.ROOT);
    words.set(0, ALIASES.getOrDefault(name, name));
    Answer answer = answer(name, bytes(words));
    out.println(AnswerText.of(words, answer));
    return !name.equals("exec")
        || (answer instanceof Answer.Many many
            && many.items().stream().noneMatch(Answer.Failure.class::isInstance));
  }

  private Answer answer(String name, List<byte[]> words)
      throws ShellException, InterruptedException {
    if (List.of("auth", "hello", "reset").contains(name)) {
      throw new ShellException(
          "The shell sets up its connections itself. For a password, start it with --askpass or"
              + " --pass-file.");
    }
    List<List<byte[]>> transaction = queued;
    if (transaction != null) {
      return continueTransaction(transaction, name, words);
    }
    byte[] first = words.size() > 1 ? words.get(1) : null;
    return switch (name) {
      case "multi" -> {
        queued = new ArrayList<>();
        yield new Answer.Simple("OK");
      }
      case "watch" ->
          sendWhereWatched(
              first, selected((connection, millis) -> watch(connection, words, millis)));
      case "unwatch" -> unwatch();
      case "select" -> {
        Answer answer = send(words);
        selection = answer instanceof Answer.Failure ? selection : words;
        yield answer;
      }
      case "subscribe", "psubscribe", "ssubscribe" ->
          router.send(
              first,
              (connection, millis) -> subscribe(connection, words, millis),
              Router.Effect.READS);
      default -> send(words);
    };
  }

  private Answer send(List<byte[]> words) throws ShellException, InterruptedException {
    CommandSpec spec = DataCommands.find(words.get(0));
    boolean blocks = spec != null && spec.isBlocking();
    return router.send(
        keys(words).findFirst().orElse(null),
        selected((connection, millis) -> connection.call(words, blocks ? NO_TIMEOUT : millis)),
        spec != null && spec.isReadOnly() ? Router.Effect.READS : Router.Effect.WRITES);
  }

  private Router.Exchange selected(Router.Exchange exchange) {
    return (connection, millis) ->
        selection != null && connection.call(selection, millis) instanceof Answer.Failure failure
            ? failure
            : exchange.run(connection, millis);
  }

  private Answer continueTransaction(
      List<List<byte[]>> transaction, String name, List<byte[]> words)
      throws ShellException, InterruptedException {
    if (name.equals("select")) {
      throw new ShellException("The shell does not queue SELECT. Use it before MULTI.");
    }
    if (!name.equals("exec") && !name.equals("discard")) {
      transaction.add(words);
      return new Answer.Simple("QUEUED");
    }
    queued = null;
    if (name.equals("discard")) {
      return unwatch();
    }
    try {
      return sendWhereWatched(
          transaction.stream().flatMap(RedisCommands::keys).findFirst().orElse(null),
          selected((connection, millis) -> transact(connection, transaction, millis)));
    } finally {
      watching = null;
    }
  }

  private static Answer transact(
      Servers.Connection connection, List<List<byte[]>> transaction, int millis)
      throws IOException {
    if (connection.call(bytes(List.of("MULTI")), millis) instanceof Answer.Failure failure) {
      return failure;
    }
    for (List<byte[]> words : transaction) {
      if (connection.call(words, millis) instanceof Answer.Failure failure) {
        connection.call(bytes(List.of("DISCARD")), millis);
        return failure;
      }
    }
    return connection.call(bytes(List.of("EXEC")), millis);
  }

  private Answer watch(Servers.Connection connection, List<byte[]> words, int millis)
      throws IOException {
    Answer answer = connection.call(words, millis);
    if (!(answer instanceof Answer.Failure)) {
      watching = connection;
    }
    return answer;
  }

  private Answer unwatch() throws ShellException, InterruptedException {
    try {
      return sendWhereWatched(
          null, (connection, millis) -> connection.call(bytes(List.of("UNWATCH")), millis));
    } finally {
      watching = null;
    }
  }

  /**
   * Sends through the router, or on the connection that has watched keys, if there is one. In that
   * case there is only one attempt, because a second one would run without the watches.
   */
  private Answer sendWhereWatched(byte @Nullable [] key, Router.Exchange exchange)
      throws ShellException, InterruptedException {
    Servers.Connection connection = watching;
    if (connection == null) {
      return router.send(key, exchange, Router.Effect.WRITES);
    }
    try {
      Answer answer = exchange.run(connection, (int) Router.TIMEOUT.toMillis());
      if (answer instanceof Answer.Failure failure) {
        throw new ShellException(Router.describe(failure));
      }
      return answer;
    } catch (IOException broken) {
      connection.close();
      throw new ShellException(
          "The outcome is unknown: the connection with the watched keys has failed: "
              + broken.getMessage());
    }
  }

  /**
   * Subscribes, and prints messages until the connection or the output is closed. Returns an error
   * that names the cause.
   */
  private Answer subscribe(Servers.Connection connection, List<byte[]> words, int millis)
      throws IOException {
    Answer answer = connection.call(words, millis);
    if (answer instanceof Answer.Failure || !(connection instanceof RedisClient client)) {
      return answer;
    }
    try (client) {
      out.println(AnswerText.of(answer));
      while (!out.checkError()) {
        out.println(AnswerText.of(client.receive()));
      }
      return new Answer.Failure("ERR The output is closed.");
    } catch (IOException broken) {
      return new Answer.Failure("ERR The subscription has ended: " + broken.getMessage());
    }
  }

  static Stream<String> names() {
    return Stream.concat(DataCommands.all().stream().map(CommandSpec::name), OTHER_NAMES.stream());
  }

  /**
   * Returns the keys that begin with a prefix, if the command in {@code before} takes a key as its
   * next word. A large database is searched only in part.
   */
  Set<String> completeKey(List<String> before, String prefix) {
    Set<String> keys = new TreeSet<>();
    CommandSpec spec =
        DataCommands.find(ALIASES.getOrDefault(before.get(0), before.get(0)).getBytes(UTF_8));
    if (spec == null
        || before.size() < spec.firstKey()
        || (spec.lastKey() >= 0 && before.size() > spec.lastKey())) {
      return keys;
    }
    for (InetSocketAddress address : servers.all()) {
      try {
        scan(servers.connection(address), prefix.replaceAll("[*?\\[\\\\]", "\\\\$0") + "*", keys);
      } catch (IOException unreachable) {
        servers.failed(address, unreachable);
      }
    }
    return keys;
  }

  private void scan(Servers.Connection connection, String pattern, Set<String> keys)
      throws IOException {
    if (selection != null) {
      connection.call(selection, COMPLETION_MILLIS);
    }
    String cursor = "0";
    for (int i = 0; i < COMPLETION_SCANS && (i == 0 || !cursor.equals("0")); i++) {
      Answer answer =
          connection.call(
              bytes(List.of("SCAN", cursor, "MATCH", pattern, "COUNT", "500")), COMPLETION_MILLIS);
      if (!(answer instanceof Answer.Many page
          && page.items().get(1) instanceof Answer.Many found)) {
        return;
      }
      cursor = AnswerText.of(page.items().get(0));
      found.items().forEach(key -> keys.add(AnswerText.of(key)));
    }
  }

  private static Stream<byte[]> keys(List<byte[]> words) {
    CommandSpec spec = DataCommands.find(words.get(0));
    return spec == null || !spec.accepts(words.size())
        ? Stream.empty()
        : spec.keys(words.toArray(byte[][]::new)).stream();
  }

  private static List<byte[]> bytes(List<String> words) {
    return words.stream().map(word -> word.getBytes(UTF_8)).toList();
  }
}
