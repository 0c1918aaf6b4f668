package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes any bytes as printable ASCII, which has no effect on a terminal, and reads that form. */
final class EscapedBytes {
  private static final Pattern PART = Pattern.compile("\\\\x(\\p{XDigit}{2})|\\\\(\\\\)|[^\\\\]+");

  private EscapedBytes() {}

  static String format(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes) {
      if (each == '\\') {
        text.append("\\\\");
      } else if (each >= ' ' && each <= '~') {
        text.append((char) each);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return text.toString();
  }

  /**
   * Reads a result of {@link #format}. Other characters stand for their bytes in UTF-8.
   *
   * @param option the source of the text, for the message of an {@link IllegalArgumentException}
   */
  static byte[] parse(String option, String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Matcher part = PART.matcher(text);
    for (int at = 0; at < text.length(); at = part.end()) {
      if (!part.region(at, text.length()).lookingAt()) {
        throw new IllegalArgumentException(
            option
                + " has a single backslash at character "
                + (at + 1)
                + ". Write a byte as \\x1f, and a backslash as \\\\");
      }
      if (part.group(1) != null) {
        bytes.write(HexFormat.fromHexDigits(part.group(1)));
      } else {
        bytes.writeBytes(Objects.requireNonNullElse(part.group(2), part.group()).getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }
}
