package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.TextFile;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine;

/** The files of options that a command line names with {@code @}. Thread: any. */
public final class OptionFiles {

  private OptionFiles() {}

  /**
   * Checks that picocli can read these files. It takes a byte order mark for a part of an option.
   *
   * @throws CommandLine.ParameterException if a file must be saved in another encoding
   */
  public static void check(CommandLine program, String... words) {
    for (String word : words) {
      if (word.startsWith("@") && new File(word.substring(1)).isFile()) {
        try {
          TextFile.requireNoMark(Path.of(word.substring(1)));
        } catch (IOException unreadable) {
          throw new CommandLine.ParameterException(program, unreadable.getMessage(), unreadable);
        }
      }
    }
  }
}
