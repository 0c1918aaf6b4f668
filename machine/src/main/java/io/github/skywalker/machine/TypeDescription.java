package io.github.skywalker.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A text of {@link io.github.skywalker.api.MachineTypes#describe}, as the log and the checkpoints
 * store it. Rule U9.
 *
 * @param compressed the text in UTF-8 and gzip, with one character for each byte. Only its proposer
 *     compresses it, so all replicas have the same bytes.
 */
public record TypeDescription(String compressed) {
  private static final int MAX_TEXT_BYTES = 64 << 20;

  /** Compresses a text. */
  public static TypeDescription of(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return ofBytes(bytes.toByteArray());
  }

  /** Takes a result of {@link #bytes}. Thousands of groups with equal ones share a string. */
  public static TypeDescription ofBytes(byte[] compressed) {
    return new TypeDescription(new String(compressed, ISO_8859_1).intern());
  }

  public byte[] bytes() {
    return compressed.getBytes(ISO_8859_1);
  }

  public String text() throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes()))) {
      return new String(in.readNBytes(MAX_TEXT_BYTES), UTF_8);
    }
  }
}
