package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.service.shell.Printable;
import io.github.skywalker.examples.service.shell.ShellException;
import io.github.skywalker.paxos.tool.OperationRunner;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands of the shell. */
@Command(
    name = "journey shell",
    synopsisSubcommandLabel = "COMMAND",
    description = "Reads and changes a journey cluster.")
public final class ShellCommands {

  private static final int OK = 0;
  private static final int FAILED = 1;

  private static final String NODE = "id=host:port, with the port for other nodes";

  private final Servers servers;
  private final Router router;

  private final PrintWriter out;
  private final PrintWriter err;
  private boolean exited;

  public ShellCommands(Servers servers, Router router, PrintWriter out, PrintWriter err) {
    this.servers = servers;
    this.router = router;

    this.out = out;
    this.err = err;
  }

  /** Returns the runner for Redis commands, which uses the same connections. */
  RedisCommands redisCommands() {
    return new RedisCommands(servers, router, out);
  }

  /** Returns the runner for the operations of the library, which uses the same connections. */
  OperationRunner operations() {
    return new OperationRunner(new ClientPortTransport(servers), out, err);
  }

  /** Whether the user has left the shell. */
  boolean exited() {
    return exited;
  }

  @Command(description = "Sets KEY to VALUE.")
  int put(
      @Parameters(paramLabel = "KEY", description = "at most 64 KiB") String key,
      @Parameters(paramLabel = "VALUE", description = "at most 1 MiB") String value)
      throws ShellException, InterruptedException {
    send(key, List.of("SET", key, value), Router.Effect.WRITES);
    out.println("OK");
    return OK;
  }

  @Command(description = "Prints the value of KEY; fails if KEY does not exist.")
  int get(@Parameters(paramLabel = "KEY", description = "the key") String key)
      throws ShellException, InterruptedException {
    Answer answer = send(key, List.of("GET", key), Router.Effect.READS);
    if (answer instanceof Answer.Bulk value) {
      out.println(Printable.show(value.bytes()));
      return OK;
    }
    err.println("There is no key " + key);
    return FAILED;
  }

  @Command(description = "Deletes keys, and prints how many of them existed.")
  int delete(
      @Parameters(paramLabel = "KEY", arity = "1..*", description = "one key, or several")
          List<String> keys)
      throws ShellException, InterruptedException {
    List<String> words = new ArrayList<>();
    words.add("DEL");
    words.addAll(keys);
    Answer answer = send(keys.get(0), words, Router.Effect.WRITES);
    long count = answer instanceof Answer.Count number ? number.value() : 0;
    out.println(count == 1 ? "1 key deleted" : count + " keys deleted");
    return OK;
  }

  @Command(
      name = "add-follower",
      description =
          "Waits until a node follows all groups. Prints how to start the node if it does not run.")
  int addFollower(@Parameters(paramLabel = "MEMBER", description = NODE) String node)
      throws ShellException, InterruptedException {
    return new FollowerWait(servers, router.pause(), out, err).awaitFollower(Member.parse(node));
  }

  @Command(
      aliases = {"quit", "QUIT", "EXIT"},
      description = "Leaves the shell.")
  int exit() {
    exited = true;
    return OK;
  }

  @Command(description = "Prints the commands.")
  int help() {
    out.print(
        """
        put KEY VALUE              Sets KEY to VALUE.
        get KEY                    Prints the value of KEY.
        delete KEY...              Deletes keys, and prints how many of them existed.
        help                       Prints this list.
        exit                       Leaves the shell.
        add-follower MEMBER        Waits until a node follows all groups, or the catalog.
        """
            + OperationRunner.help()
            + """

            All other commands are those of Redis, for example: hset user:1 name Ada
            Tab completes commands and keys.
            Put quotes around a key or a value that contains blanks.
            """);
    return OK;
  }

  private Answer send(String key, List<String> words, Router.Effect effect)
      throws ShellException, InterruptedException {
    List<byte[]> bytes = words.stream().map(word -> word.getBytes(UTF_8)).toList();
    return router.send(key.getBytes(UTF_8), bytes, effect);
  }
}
