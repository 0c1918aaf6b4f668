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
import org.junit.jupiter.params.provider.CsvSource;

class TextFileTest {
  @TempDir Path directory;

  private Path save(String text, String encoding) throws IOException {
    return Files.writeString(directory.resolve("saved.txt"), text, Charset.forName(encoding));
  }

  private static void assertRefused(String cause, Executable reading) {
    String message = assertThrows(IOException.class, reading).getMessage();
    assertTrue(message.contains("saved.txt") && message.contains(cause), message);
  }

  @Test
  void aByteOrderMarkIsNoPartOfTheText() throws IOException {
    Path file = save("\uFEFFGrün\r\nb", "UTF-8");
    assertEquals("Grün\r\nb", TextFile.read(file));
    assertEquals("Grün", new String(new PasswordFile(file).read()));
  }

  @ParameterizedTest
  @CsvSource({"Grün, windows-1252", "Green, UTF-16", "Green, UTF-16LE", "Green, UTF-16BE"})
  void anotherEncodingIsRefused(String text, String encoding) throws IOException {
    assertRefused("save it in UTF-8", new PasswordFile(save(text, encoding))::read);
  }
}
