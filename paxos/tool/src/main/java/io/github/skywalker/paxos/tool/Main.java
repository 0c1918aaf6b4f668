package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.storage.LogTool;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** The command line program {@code skywalker}. */
@Command(
    name = "skywalker",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    description =
        "Operates any service that is built on the Skywalker library, through the admin port of one"
            + " of its nodes.",
    footer = {
      "",
      "The exit code is 0 for success, 1 for a refusal or a cluster that is not ready, 2 for wrong"
          + " arguments, and 3 if no admin port answers.",
      "",
      "Examples:",
      "  skywalker status --admin db1:9001",
      "  skywalker backup --admin db1:9001 --admin-token-file token --to monday",
      "  skywalker help replace-member"
    })
public final class Main {

  static final String DEFAULT_ADDRESS = "127.0.0.1:9001";

  private static final int NO_ANSWER = 3;

  private Main() {}

  /** Runs a command, and ends the process with its exit code. */
  @SuppressWarnings("SystemConsoleNull") // null is handled
  public static void main(String[] arguments) {
    if (arguments.length > 0
        && List.of(WitnessCommand.NAME, GatewayCommand.NAME).contains(arguments[0])) {
      ServerLifetime.prepareProcess();
    } else if (System.getenv("LOG_LEVEL") == null) {
      System.getProperties().putIfAbsent("LOG_LEVEL", "WARN");
    }
    Console console = System.console();
    UnaryOperator<String> user =
        console == null ? null : question -> String.valueOf(console.readLine("%s", question));
    System.exit(program(user).execute(arguments));
  }

  /**
   * Returns the parser of all commands.
   *
   * @param user reads the answer to a question; null if nobody can be asked
   */
  static CommandLine program(@Nullable UnaryOperator<String> user) {
    CommandLine program =
        new CommandLine(new Main()) {
          @Override
          public ParseResult parseArgs(String... words) {
            return super.parseArgs(OptionFiles.expand(this, words));
          }
        };
    for (Operation operation : Operations.ALL) {
      OperationCommand options = new OperationCommand(user);
      program.addSubcommand(
          OperationRunner.command(operation, options::run)
              .addMixin("options", CommandSpec.forAnnotatedObject(options))
              .mixinStandardHelpOptions(true));
    }
    DataLayout plain = new DataLayout() {};
    program
        .addSubcommand(new TablesCommand())
        .addSubcommand(new RowsCommand())
        .addSubcommand(new TopCommand())
        .addSubcommand(new HistoryCommand())
        .addSubcommand(new RestoreKeyCommand(user))
        .addSubcommand(new WatchCommand())
        .addSubcommand(new LeadersCommand())
        .addSubcommand(new ImportCommand())
        .addSubcommand(new BackupCommand())
        .addSubcommand(new RestoreCommand(plain))
        .addSubcommand(new RecoverCommand(plain))
        .addSubcommand(new RestoreManagedCommand(plain))
        .addSubcommand(new AdminRecoveryCommand())
        .addSubcommand(new ExportCatalogCommand(plain))
        .addSubcommand(new RecoverCatalogCommand(plain))
        .addSubcommand(new LogCommand())
        .addSubcommand(new WitnessCommand())
        .addSubcommand(new GatewayCommand())
        .addSubcommand(new CertificatesCommand())
        .addSubcommand(new CommandLine.HelpCommand());
    String version = "skywalker " + PaxosNode.version();
    program.getCommandSpec().version(version);
    program.getSubcommands().values().forEach(each -> each.getCommandSpec().version(version));
    return program.setUsageHelpWidth(100).setExecutionExceptionHandler(Main::failed);
  }

  private static int failed(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    int code = Failures.print(failure, command, parsed);
    if (failure instanceof IllegalArgumentException) {
      return CommandLine.ExitCode.USAGE;
    }
    return failure instanceof AdminClient.NoAnswerException ? NO_ANSWER : code;
  }

  /** The command {@code skywalker backup}. */
  @Command(
      name = "backup",
      mixinStandardHelpOptions = true,
      description = {
        "Copies all groups of a running node, or of its managed cluster, to a directory on this"
            + " machine.",
        "The backup contains every change that was acknowledged before the command. \"skywalker"
            + " restore\" or \"restore-managed\" makes a new cluster from it."
      })
  private static final class BackupCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private AdminAccess access = new AdminAccess(DEFAULT_ADDRESS);
    @Mixin private BackupFlags backup = new BackupFlags();

    @Override
    public Integer call() throws IOException {
      PrintWriter out = spec.commandLine().getOut();
      backup.check();
      backup.write(new AdminBackupSource(access.client(), out), out);
      return 0;
    }
  }

  /** The command {@code skywalker log}, which passes its words to the tool of the storage. */
  @Command(
      name = "log",
      description =
          "Verifies or lists the log of a stopped node: log verify|dump|meta DIRECTORY. \"log"
              + " --help\" has the details.")
  private static final class LogCommand implements Callable<Integer> {
    @Unmatched private List<String> words = new ArrayList<>();

    @Override
    public Integer call() {
      return LogTool.run("skywalker log", System.out, System.err, words);
    }
  }
}
