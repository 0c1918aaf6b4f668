package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/** The files of options that a command line names with {@code @}. Thread: any. */
public final class OptionFiles {

  private OptionFiles() {}

  /**
   * Replaces each word that names a file with {@code @} by the words in that file. The syntax is
   * that of picocli, but the file is read by {@link TextFile}. Pass the result to the program,
   * which no longer expands files itself.
   *
   * @throws CommandLine.ParameterException if a file cannot be read
   */
  public static String[] expand(CommandLine program, String... words) {
    program.setExpandAtFiles(false);
    List<String> expanded = new ArrayList<>();
    try {
      for (String word : words) {
        add(word, expanded, new HashSet<>());
      }
    } catch (IOException unreadable) {
      throw new CommandLine.ParameterException(program, unreadable.getMessage(), unreadable);
    }
    return expanded.toArray(String[]::new);
  }

  private static void add(String word, List<String> words, Set<File> visited) throws IOException {
    if (word.startsWith("@@")) {
      words.add(word.substring(1));
      return;
    }
    File file = word.startsWith("@") ? new File(word.substring(1)) : null;
    if (file == null || !file.canRead()) {
      words.add(word);
    } else if (visited.add(file.getAbsoluteFile())) {
      StreamTokenizer tokens = new StreamTokenizer(new StringReader(TextFile.read(file.toPath())));
      tokens.resetSyntax();
      tokens.wordChars(' ' + 1, 255);
      tokens.whitespaceChars(0, ' ');
      tokens.quoteChar('"');
      tokens.quoteChar('\'');
      tokens.commentChar('#');
      while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
        add(tokens.sval, words, visited);
      }
    }
  }
}
