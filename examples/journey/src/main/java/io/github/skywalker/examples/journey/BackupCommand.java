package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.paxos.tool.BackupFlags;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code journey backup}. */
@Command(
    name = "backup",
    footer = {"Example:", "  journey backup --to monday"},
    mixinStandardHelpOptions = true,
    description = {
      "Copies the keys and values of a running cluster to a directory on this machine.",
      "The backup contains every change that was acknowledged before the command. \"journey"
          + " restore\" makes a new cluster from it."
    })
final class BackupCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private BackupFlags backup = new BackupFlags();

  @Mixin private AnyServer servers = new AnyServer();

  @Override
  public Integer call() throws IOException {
    backup.check();
    PrintWriter out = spec.commandLine().getOut();
    try (Servers.Connection server = connect(out)) {
      backup.write(new RemoteNode(server), out);
    }
    return 0;
  }

  private Servers.Connection connect(PrintWriter out) throws IOException {
    return servers.connect(server -> {
      out.println("Copying the groups of the server " + server);
      out.flush();
    });
  }
}
