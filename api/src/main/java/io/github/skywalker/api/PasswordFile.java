package io.github.skywalker.api;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A file with a password in its first line, in UTF-8. Only the program should be able to read it.
 *
 * @param file the path of the file
 */
public record PasswordFile(Path file) implements TlsOptions.KeyPassword {

  /**
   * Checks that the path is given. It does not read the file.
   *
   * @throws NullPointerException if the path is null
   */
  public PasswordFile {
    Objects.requireNonNull(file, "PasswordFile.file");
  }

  @Override
  public char[] read() throws IOException {
    String line = TextFile.firstLine(TlsFiles.requireRegular(file));
    if (line.isEmpty()) {
      throw new IOException("The first line of the password file " + file + " is empty");
    }
    return line.toCharArray();
  }
}
