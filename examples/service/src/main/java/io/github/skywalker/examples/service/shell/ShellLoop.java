package io.github.skywalker.examples.service.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.paxos.DataPaths;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine;

/**
 * Reads the commands of a shell: from the command line, from a terminal with history and
 * completion, or from the lines of standard input.
 */
public final class ShellLoop {

  /** The commands of one service. */
  public interface Commands {

    /** Runs one command, prints its result, and returns its exit code. */
    int execute(List<String> words);

    /** Whether the user has left the shell. */
    boolean exited();

    /**
     * Returns the words that can follow the words {@code before}. Words that do not begin with
     * {@code prefix} may be left out.
     */
    Collection<String> complete(List<String> before, String prefix);

    /** Whether a line can contain a password. Such a line is left out of the history. */
    default boolean isSecret(String line) {
      return false;
    }
  }

  /** The character that a decoder returns for bytes that are invalid in its encoding. */
  private static final char UNREADABLE = '\uFFFD';

  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final String name;
  private final Commands commands;
  private final PrintWriter err;

  /**
   * Creates a loop. The name of the service is the prompt, and part of the name of the history
   * file.
   */
  public ShellLoop(String name, Commands commands, PrintWriter err) {
    this.name = name;
    this.commands = commands;
    this.err = err;
  }

  /**
   * Runs the shell.
   *
   * @param words a command; empty to read commands from the terminal or standard input
   * @return the exit code: 0 if every command succeeded; always 0 after a session in a terminal
   */
  public int run(List<String> words) throws IOException {
    if (!words.isEmpty()) {
      return execute(words);
    }
    if (!isTerminal()) {
      return executeLines(new InputStreamReader(System.in, UTF_8));
    }
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      interact(terminal, Path.of(System.getProperty("user.home"), "." + name + "_history"));
      return 0;
    }
  }

  @SuppressWarnings("SystemConsoleNull") // null is handled
  private static boolean isTerminal() {
    Console console = System.console();
    if (console == null) {
      return false;
    }
    try {
      // Since JDK 22 a console can exist without a terminal. This method, new in JDK 22, tells the
      // difference.
      return Console.class.getMethod("isTerminal").invoke(console).equals(true);
    } catch (ReflectiveOperationException olderJdk) {
      return true;
    }
  }

  /**
   * Runs the commands in a text, one for each line. Skips blank lines and lines that begin with #.
   * Returns the highest exit code.
   */
  public int executeLines(Reader text) throws IOException {
    int worst = 0;
    BufferedReader lines = new BufferedReader(text);
    String line;
    while (!commands.exited() && (line = lines.readLine()) != null) {
      worst =
          Math.max(worst, executeLine(line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line));
    }
    return worst;
  }

  private int executeLine(String line) {
    if (line.isBlank() || line.stripLeading().startsWith("#")) {
      return 0;
    }
    List<String> words;
    try {
      words = Words.split(line);
    } catch (IllegalArgumentException unbalanced) {
      err.println("Cannot read this line: " + unbalanced.getMessage());
      return CommandLine.ExitCode.USAGE;
    }
    if (words.get(0).indexOf('\0') >= 0) {
      err.println("This line is not text, or is in UTF-16. Use UTF-8.");
      return CommandLine.ExitCode.USAGE;
    }
    return execute(words);
  }

  /**
   * Runs a command. Refuses words with bytes that could not be decoded, because different words
   * would become equal.
   */
  private int execute(List<String> words) {
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).indexOf(UNREADABLE) >= 0) {
        err.println(
            "Word "
                + (i + 1)
                + " of the command has bytes that cannot be decoded. Use UTF-8 and a locale for it,"
                + " for example LC_ALL=C.UTF-8.");
        return CommandLine.ExitCode.USAGE;
      }
    }
    return commands.execute(words);
  }

  /** Runs the commands that are typed in a terminal, until the user leaves. */
  void interact(Terminal terminal, Path history) {
    LineReader reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .completer((_, line, candidates) -> candidates.addAll(candidates(line)))
            .history(new HistoryWithoutSecrets())
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .build();
    try {
      createPrivately(history);
      reader.setVariable(LineReader.HISTORY_FILE, history);
    } catch (IOException failure) {
      err.println(
          "The history of this session is not saved, because " + history + " cannot be created.");
    }
    terminal
        .writer()
        .println(name + " shell: type help for a list of commands, exit or Ctrl-D to leave");
    while (!commands.exited()) {
      try {
        executeLine(reader.readLine(name + "> "));
      } catch (UserInterruptException interrupted) {
        // Ctrl-C discards the current line.
      } catch (EndOfFileException end) {
        break;
      }
    }
  }

  private static void createPrivately(Path file) throws IOException {
    if (!Files.exists(file)) {
      DataPaths.createFile(file);
    }
  }

  private List<Candidate> candidates(ParsedLine line) {
    List<String> before = line.words().subList(0, line.wordIndex());
    return commands.complete(before, line.word().substring(0, line.wordCursor())).stream()
        // Names come from servers, and must not control the terminal.
        .filter(word -> word.chars().noneMatch(Character::isISOControl))
        // No blank follows a path, because it can be continued.
        .map(word -> new Candidate(word, word, null, null, null, null, !word.startsWith("/")))
        .toList();
  }

  private final class HistoryWithoutSecrets extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
      if (!commands.isSecret(line)) {
        super.add(time, line);
      }
    }
  }
}
