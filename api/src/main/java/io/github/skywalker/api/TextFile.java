package io.github.skywalker.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the text files of users: in UTF-8 with or without a byte order mark, or in UTF-16 with one.
 * A file has at most 16 MiB. The message of each {@link IOException} names the file and the cause,
 * and quotes no content. Thread: any.
 */
public final class TextFile {
  private static final int MAX_BYTES = 16 << 20;
  private static final String MARK = "\uFEFF";

  /** Replaces invalid bytes in a decoded text. */
  private static final char INVALID = '\uFFFD';

  private TextFile() {}

  /** Returns the text of a file. Refuses other encodings, because a guess could change a secret. */
  public static String read(Path file) throws IOException {
    return checked(file, decode(bytes(file)));
  }

  /** Like {@link #read}, for the first line without its end. Ignores the other lines. */
  public static String firstLine(Path file) throws IOException {
    return checked(file, decode(bytes(file)).lines().findFirst().orElse(""));
  }

  /** Like {@link #read}, but takes any other encoding as Latin-1, as files of properties need. */
  public static String readSettings(Path file) throws IOException {
    byte[] bytes = bytes(file);
    String text = decode(bytes);
    return checked(
        file, text.indexOf(INVALID) < 0 || hasMark(bytes) ? text : new String(bytes, ISO_8859_1));
  }

  /** Checks a text file for a parser that opens it itself, and knows no byte order mark. */
  public static void requireNoMark(Path file) throws IOException {
    byte[] bytes = bytes(file);
    if (hasMark(bytes)) {
      throw new IOException(
          file + " begins with a byte order mark. Save it in UTF-8 without that mark.");
    }
    checked(file, new String(bytes, ISO_8859_1));
  }

  static byte[] bytes(Path file) throws IOException {
    if (Files.notExists(file) || Files.isDirectory(file)) {
      throw new IOException("There is no file " + file);
    } else if (!Files.isReadable(file)) {
      throw new IOException(file + " cannot be read. Check its permissions.");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException(file + " is too large; at most " + MAX_BYTES + " bytes are allowed");
      }
      return bytes;
    }
  }

  /** Decodes text in the encoding that its byte order mark states. Without a mark, it is UTF-8. */
  static String decode(byte[] bytes) {
    String text = new String(bytes, isUtf16(bytes) ? UTF_16 : UTF_8);
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  private static boolean isUtf16(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
    return mark == 0xFEFF || mark == 0xFFFE;
  }

  private static boolean hasMark(byte[] bytes) {
    return isUtf16(bytes) || new String(bytes, 0, Math.min(3, bytes.length), UTF_8).equals(MARK);
  }

  private static String checked(Path file, String text) throws IOException {
    if (text.indexOf('\0') >= 0) {
      throw new IOException(
          file
              + " is not a text file, or is in UTF-16 without a byte order mark. Save it in"
              + " UTF-8.");
    }
    int invalid = text.indexOf(INVALID);
    if (invalid >= 0) {
      throw new IOException(
          file
              + ", line "
              + text.substring(0, invalid + 1).lines().count()
              + ": a character is in another encoding, such as Windows-1252. Save the file in"
              + " UTF-8.");
    }
    return text;
  }
}
