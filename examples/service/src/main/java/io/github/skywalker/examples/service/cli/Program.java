package io.github.skywalker.examples.service.cli;

import io.github.skywalker.paxos.OutOfMemoryWatch;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.tool.Failures;
import io.github.skywalker.paxos.tool.OptionFiles;
import io.github.skywalker.paxos.tool.ServerLifetime;
import java.util.Locale;
import java.util.Optional;
import java.util.ResourceBundle;
import picocli.CommandLine;

/**
 * The command line of the service that this process runs. The resource {@code service.properties}
 * of the service has its {@code name}, its {@code mainClass}, the {@code clusterName} in its
 * certificates, and the {@code keyPasswordVariable} for its private key.
 */
public final class Program {

  private static final ResourceBundle PROPERTIES = ResourceBundle.getBundle("service", Locale.ROOT);

  private Program() {}

  static String property(String key, String otherwise) {
    return PROPERTIES.containsKey(key) ? property(key) : otherwise;
  }

  static String property(String key) {
    return PROPERTIES.getString(key);
  }

  /**
   * Returns the parser for the commands of an annotated object. Adds {@code help} and {@code
   * --version}. The help of the program ends with the indented lines in the footers of its
   * commands, which are their examples.
   */
  public static CommandLine commandLine(Object commands) {
    CommandLine program =
        new CommandLine(commands) {
          @Override
          public ParseResult parseArgs(String... words) {
            // In a shell command, a word that begins with @ is data, not a file of options.
            setExpandAtFiles(false);
            boolean isShell = words.length > 0 && words[0].equals("shell");
            return super.parseArgs(isShell ? words : OptionFiles.expand(this, words));
          }
        };
    program.addSubcommand(helpCommand(program.getSubcommands().keySet().iterator().next()));
    program.setResourceBundle(PROPERTIES).setExecutionExceptionHandler(Failures::print);
    // The words after the name of a shell command belong to that command, even if they begin with a
    // dash.
    Optional.ofNullable(program.getSubcommands().get("shell"))
        .ifPresent(shell -> shell.setStopAtPositional(true));
    String version = property("name") + " " + PaxosNode.version();
    program.getCommandSpec().version(version);
    program.getSubcommands().values().forEach(command -> command.getCommandSpec().version(version));
    program
        .getHelpSectionMap()
        .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER, help -> examples(program));
    return program;
  }

  /**
   * Runs a command line, and ends the process with its status. The command {@code server} also ends
   * after an {@code OutOfMemoryError}.
   */
  public static void runAndExit(CommandLine program, String... words) {
    CommandLine.IExecutionStrategy usual = program.getExecutionStrategy();
    program.setExecutionStrategy(parsed -> {
      if (parsed.hasSubcommand() && parsed.subcommand().commandSpec().name().equals("server")) {
        ServerLifetime.prepareProcess();
      }
      return usual.execute(parsed);
    });
    int status = CommandLine.ExitCode.SOFTWARE;
    try {
      status = program.execute(words);
    } catch (Error failure) {
      OutOfMemoryWatch.check(failure);
      failure.printStackTrace(program.getErr());
      program.getErr().flush();
    } finally {
      System.exit(status); // Threads that the command has started would keep the process alive.
    }
  }

  private static CommandLine helpCommand(String example) {
    CommandLine help = new CommandLine(new CommandLine.HelpCommand());
    help.getCommandSpec()
        .usageMessage()
        .header("Prints the commands, or the options of one command.")
        .footer("Example:", "  " + property("name") + " help " + example);
    return help;
  }

  private static String examples(CommandLine program) {
    StringBuilder text = new StringBuilder(String.format("%nExamples:%n"));
    for (CommandLine command : program.getSubcommands().values()) {
      for (String line : command.getCommandSpec().usageMessage().footer()) {
        if (line.startsWith(" ")) {
          text.append(line).append(System.lineSeparator());
        }
      }
    }
    return text.toString();
  }
}
