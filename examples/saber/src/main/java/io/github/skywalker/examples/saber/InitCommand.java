package io.github.skywalker.examples.saber;

import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Lobby;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code saber init}. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Founds a new ensemble. Run it once, on the computer of one server, while all servers wait"
          + " with empty data directories.",
      "Never put it into a start script: servers that have lost their disks would found a second"
          + " ensemble."
    },
    footer = {"Example:", "  saber init --data /var/lib/saber"})
final class InitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the waiting server (dataDir)")
  private Path data = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean hasWaited = Lobby.requestFounding(Settings.nodeDirectory(data));
    spec.commandLine()
        .getOut()
        .println(
            hasWaited
                ? "The server has an ensemble now."
                : "The server has an ensemble already. Nothing was changed.");
    return 0;
  }
}
