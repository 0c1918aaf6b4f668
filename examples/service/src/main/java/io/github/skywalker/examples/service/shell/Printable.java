package io.github.skywalker.examples.service.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Formats bytes for display: as text if they are printable UTF-8, otherwise with a hexadecimal
 * number for each byte that is not printable ASCII.
 */
public final class Printable {

  private Printable() {}

  public static String show(byte[] bytes) {
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (text.replace("\r\n", "\n")
          .chars()
          .noneMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\t')) {
        return text;
      }
    } catch (CharacterCodingException binary) {
      // The code below formats binary values.
    }
    StringBuilder shown = new StringBuilder();
    for (byte next : bytes) {
      if (next >= ' ' && next < 0x7f && next != '\\') {
        shown.append((char) next);
      } else {
        shown.append(String.format("\\x%02x", next));
      }
    }
    return shown.toString();
  }
}
