package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.managed.Resharder;
import io.github.skywalker.examples.journey.store.Store;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The command {@code journey reshard}. The servers move the keys; the command starts the move and
 * prints its progress.
 */
@Command(
    name = "reshard",
    footer = {"Example:", "  journey reshard --groups 12 --servers 127.0.0.1:8001"},
    mixinStandardHelpOptions = true,
    description = {
      "With --groups, changes the number of groups of a cluster that was started with --join."
          + " Clients continue meanwhile.",
      "Without --groups, moves the keys of a cluster from version 0.1.0 to their hash slots, for"
          + " cluster clients. Commands of clients get TRYAGAIN until all keys have moved.",
      "The move continues if a server or this command stops."
    })
final class ReshardCommand implements Callable<Integer> {

  private static final int CONNECT_MILLIS = 2000;
  private static final int ANSWER_MILLIS = 30_000;
  private static final int PAUSE_MILLIS = 500;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

  private static final String CONSEQUENCES =
      """
      With several groups, these commands stop working:
        - MSET, RENAME, SINTER, BLPOP and all other commands with keys in different hash slots
        - MULTI, WATCH and scripts with keys in different hash slots
        - KEYS, SCAN, DBSIZE, RANDOMKEY, FLUSHALL and FLUSHDB in a transaction or script
        - SELECT of databases other than 0, MOVE and SWAPDB
      DEL, UNLINK, EXISTS, TOUCH and MGET accept any keys, but are atomic only within each slot.
      Keys with the same hash tag share a slot, as {user1}:name and {user1}:cart do.
      maxmemory is divided among the groups. A full group evicts keys or refuses writes, even if others have room.\
      """;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT",
      split = ",",
      defaultValue = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003",
      description = "client addresses of servers; default: ${DEFAULT-VALUE}")
  private List<String> servers = List.of();

  @Option(
      names = "--groups",
      paramLabel = "N",
      description = "new number of groups, from 1 to " + SlotPlan.MAX_GROUPS)
  private @Nullable Integer groups;

  @Option(names = "--dry-run", description = "with --groups: only say which commands stop working")
  private boolean isDryRun;

  @Mixin private ConnectionFlags access = new ConnectionFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Servers.Connector connector = access.connector();
    PrintWriter out = spec.commandLine().getOut();
    if (groups == null && isDryRun) {
      throw new IllegalArgumentException("--dry-run needs --groups");
    }
    if (groups != null) {
      SlotPlan.checkGroups(groups);
      out.println(groups > 1 ? CONSEQUENCES : "With one group, all commands work with any keys.");
      out.flush();
    }
    if (isDryRun) {
      return 0;
    }
    long deadline = System.nanoTime();
    String shown = "";
    while (true) {
      List<String> failures = new ArrayList<>();
      String progress = ask(connector, failures);
      if (progress != null) {
        deadline = System.nanoTime() + PATIENCE_NANOS;
      } else {
        progress = "No server can answer (" + String.join("; ", failures) + ").";
        if (System.nanoTime() - deadline >= 0) {
          throw new IOException(progress + " Repeat the command when the cluster runs.");
        }
      }
      if (!progress.equals(shown)) {
        shown = progress;
        out.println(progress);
        out.flush();
      }
      if (progress.startsWith(groups == null ? Store.RESHARDED : Resharder.DONE)) {
        return 0;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /** Starts the move if necessary. Returns its progress; null if no server can report it. */
  private @Nullable String ask(Servers.Connector connector, List<String> failures)
      throws IOException {
    List<byte[]> words =
        Stream.of("JOURNEY", "RESHARD", groups)
            .filter(Objects::nonNull)
            .map(word -> Bytes.of(word.toString()))
            .toList();
    for (String server : servers) {
      Answer answer;
      try (Servers.Connection connection =
          connector.connect(Addresses.parse(server), CONNECT_MILLIS)) {
        answer = connection.call(words, ANSWER_MILLIS);
      } catch (IOException unreachable) {
        failures.add(server + ": " + unreachable.getMessage());
        continue;
      }
      if (answer instanceof Answer.Bulk progress) {
        return progress.text();
      }
      String reason = answer instanceof Answer.Failure failure ? failure.text() : answer.toString();
      if (!reason.contains(Store.UNAVAILABLE)) {
        throw new IOException("The server " + server + " refuses: " + reason);
      }
      failures.add(server + ": " + reason);
    }
    return null;
  }
}
