package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.shell.Printable;
import io.github.skywalker.examples.service.shell.ShellException;
import io.github.skywalker.examples.service.shell.ShellLoop;
import io.github.skywalker.paxos.tool.Failures;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * The shell, a client for people and scripts. It runs a single command, the commands that are typed
 * in a terminal, or the lines of standard input.
 */
public final class Shell implements ShellLoop.Commands {

  private final ShellCommands commands;
  private final RedisCommands redis;
  private final CommandLine parser;
  private final PrintWriter err;

  public Shell(ShellCommands commands, PrintWriter out, PrintWriter err) {
    this.commands = commands;
    this.redis = commands.redisCommands();
    this.err = err;
    this.parser = new CommandLine(commands);
    commands.operations().addTo(parser);
    parser
        .setOut(out)
        .setErr(err)
        // A key or a value may begin with a dash or an @.
        .setExpandAtFiles(false)
        .setUnmatchedOptionsArePositionalParams(true)
        .setExecutionExceptionHandler(this::failed)
        .setParameterExceptionHandler(this::invalidUsage);
  }

  /**
   * Runs the shell.
   *
   * @param servers the servers to try first
   * @param words a command; empty to read commands from the terminal or standard input
   * @return the exit code: 0 if every command succeeded
   */
  public static int run(
      List<InetSocketAddress> servers, List<String> words, Servers.Connector connector)
      throws IOException {
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, UTF_8);
    try (Servers connections = new Servers(servers, connector)) {
      Router router = new Router(connections, System::nanoTime, Thread::sleep);
      Shell shell = new Shell(new ShellCommands(connections, router, out, err), out, err);
      int code = new ShellLoop("journey", shell, err).run(words);
      if (shell.redis.isInTransaction()) {
        err.println("The commands after MULTI were not executed, because EXEC is missing.");
        return CommandLine.ExitCode.SOFTWARE;
      }
      return code;
    }
  }

  @Override
  public int execute(List<String> words) {
    String name = words.get(0);
    boolean isOwn =
        parser.getSubcommands().containsKey(name)
            && !(name.equals("move") && words.size() == 3) // MOVE of Redis.
            && !(redis.isInTransaction() && RedisCommands.ALIASES.containsKey(name));
    int code = isOwn ? parser.execute(words.toArray(String[]::new)) : executeInRedis(words);
    parser.getOut().flush();
    err.flush();
    return code;
  }

  @Override
  public boolean exited() {
    return commands.exited();
  }

  @Override
  public Collection<String> complete(List<String> before, String prefix) {
    if (!before.isEmpty()) {
      return redis.completeKey(before, prefix);
    }
    boolean capitals = !prefix.isEmpty() && Character.isUpperCase(prefix.charAt(0));
    return capitals
        ? RedisCommands.names().map(name -> name.toUpperCase(Locale.ROOT)).toList()
        : Stream.concat(
                parser.getSubcommands().values().stream().map(CommandLine::getCommandName),
                RedisCommands.names())
            .distinct()
            .toList();
  }

  @Override
  public boolean isSecret(String line) {
    return line.matches("(?is)\\W*(auth|hello|acl|config\\W+set)\\b.*");
  }

  private int executeInRedis(List<String> words) {
    try {
      return redis.execute(words) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    } catch (ShellException failure) {
      String message = String.valueOf(failure.getMessage());
      if (message.startsWith("unknown command") && !words.get(0).equalsIgnoreCase("exec")) {
        err.println("Unknown command \"" + words.get(0) + "\"; type help for a list of commands.");
        return CommandLine.ExitCode.USAGE;
      }
      err.println(Printable.show(message.getBytes(UTF_8)));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return CommandLine.ExitCode.SOFTWARE;
  }

  private int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (!(failure instanceof ShellException)) {
      return Failures.print(failure, command, parsed);
    }
    err.println(failure.getMessage());
    return CommandLine.ExitCode.SOFTWARE;
  }

  private int invalidUsage(CommandLine.ParameterException misuse, String[] words) {
    err.println(misuse.getMessage());
    misuse.getCommandLine().usage(err);
    return CommandLine.ExitCode.USAGE;
  }
}
