package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  @TempDir Path directory;

  private Path save(String text, String encoding) throws IOException {
    return Files.writeString(directory.resolve("saved.txt"), text, Charset.forName(encoding));
  }

  private static void assertRefused(String cause, Executable reading) {
    String message = assertThrows(IOException.class, reading).getMessage();
    assertTrue(message.contains("saved.txt") && message.contains(cause), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aByteOrderMarkStatesTheEncoding(String encoding) throws IOException {
    Path file = save("\uFEFFGrün\r\nb", encoding);
    assertEquals("Grün\r\nb", TextFile.read(file));
    assertEquals("Grün\r\nb", TextFile.readSettings(file));
    assertEquals("Grün", new String(new PasswordFile(file).read()));
    assertRefused("byte order mark", () -> TextFile.requireNoMark(file));
  }

  @Test
  void aPasswordInAnUnknownEncodingIsRefused() throws IOException {
    assertRefused("Windows-1252", new PasswordFile(save("Grün", "windows-1252"))::read);
    assertRefused("UTF-16 without", new PasswordFile(save("Green", "UTF-16LE"))::read);
  }

  @Test
  void commentsMayBeInLatin1() throws IOException {
    Path file = save("a\n# Größe", "ISO-8859-1");
    assertEquals("a", TextFile.firstLine(file));
    assertEquals("a\n# Größe", TextFile.readSettings(file));
    assertRefused("line 2", () -> TextFile.read(file));
  }
}
