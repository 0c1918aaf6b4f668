package io.github.skywalker.examples.saber;

import io.github.skywalker.examples.saber.importer.ImportCommand;
import io.github.skywalker.examples.saber.shell.ShellCommand;
import io.github.skywalker.examples.service.cli.Program;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line program of saber. */
@Command(
    name = "saber",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      ClusterCommand.class,
      ServerCommand.class,
      InitCommand.class,
      ShellCommand.class,
      ImportCommand.class
    },
    description = "A coordination service that speaks the client protocol of ZooKeeper.")
public final class Main {

  private Main() {}

  public static void main(String[] arguments) {
    Program.runAndExit(program(), arguments);
  }

  static CommandLine program() {
    return Program.commandLine(new Main());
  }
}
