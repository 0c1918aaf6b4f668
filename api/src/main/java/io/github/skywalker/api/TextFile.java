package io.github.skywalker.api;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the text files of users, which must be in UTF-8. A file has at most 16 MiB. The message of
 * each {@link IOException} names the file and the cause, and quotes no content. Thread: any.
 */
public final class TextFile {
  private static final int MAX_BYTES = 16 << 20;

  private TextFile() {}

  /** Returns the text of a file, without a byte order mark. */
  public static String read(Path file) throws IOException {
    if (Files.notExists(file) || Files.isDirectory(file)) {
      throw new IOException("There is no file " + file);
    }
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new IOException(file + " is too large; at most " + MAX_BYTES + " bytes are allowed");
      }
      String text = Files.readString(file);
      if (text.indexOf('\0') >= 0) {
        throw new CharacterCodingException();
      }
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (AccessDeniedException denied) {
      throw new IOException(file + " cannot be read. Check its permissions.", denied);
    } catch (CharacterCodingException other) {
      throw new IOException(
          file
              + " is not text in UTF-8. If it is in another encoding, such as UTF-16 or"
              + " Windows-1252, save it in UTF-8.",
          other);
    }
  }

  /** Like {@link #read}, for the first line without its end. */
  public static String firstLine(Path file) throws IOException {
    return read(file).lines().findFirst().orElse("");
  }
}
