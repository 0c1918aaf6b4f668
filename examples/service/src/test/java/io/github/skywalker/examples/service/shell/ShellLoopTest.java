package io.github.skywalker.examples.service.shell;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the shell reads commands from texts and terminals. */
class ShellLoopTest implements ShellLoop.Commands {

  @TempDir Path directory;

  private final List<String> executed = new ArrayList<>();
  private final StringWriter err = new StringWriter();
  private final ShellLoop loop = new ShellLoop("test", this, new PrintWriter(err));

  @Override
  public int execute(List<String> words) {
    executed.add(String.join("|", words));
    return 0;
  }

  @Override
  public boolean exited() {
    return false;
  }

  @Override
  public Collection<String> complete(List<String> before, String prefix) {
    return before.isEmpty() ? List.of("get", "put") : List.of("my kü");
  }

  @Override
  public boolean isSecret(String line) {
    return line.startsWith("auth");
  }

  private void type(String keys) throws IOException {
    try (var terminal =
        new DumbTerminal(
            "test",
            "xterm",
            new ByteArrayInputStream(keys.getBytes(UTF_8)),
            OutputStream.nullOutputStream(),
            UTF_8)) {
      loop.interact(terminal, directory.resolve("history"));
    }
  }

  @Test
  void tabCompletesAndTheNextSessionHasTheHistoryWithoutPasswords() throws IOException {
    type("g\tm\t\nauth secret\n");
    type("\020\n"); // Ctrl-P
    assertEquals(List.of("get|my kü", "auth|secret", "get|my kü"), executed);
    if (!OS.WINDOWS.isCurrentOs()) {
      assertEquals(
          PosixFilePermissions.fromString("rw-------"),
          Files.getPosixFilePermissions(directory.resolve("history")));
    }
  }

  @Test
  void aScriptIsReadAsEditorsSaveIt() throws IOException {
    assertEquals(
        0, loop.executeLines(new StringReader("\uFEFFget a\r\n\r\n # Ada's key\r\nget\tb")));
    assertEquals(List.of("get|a", "get|b"), executed);
  }

  @Test
  void aScriptInUtf16IsExplained() throws IOException {
    assertEquals(2, executeBytes("\uFEFFget kü\r\n".getBytes(UTF_16LE)));
    assertEquals(2, executeBytes("\uFEFFget b\r\n".getBytes(UTF_16BE)));
    assertEquals(2, executeBytes("get c\r\n".getBytes(UTF_16LE)));
    assertEquals(List.of(), executed);
    assertTrue(err.toString().contains("is in UTF-16. Use UTF-8"), err::toString);
  }

  private int executeBytes(byte[] script) throws IOException {
    return loop.executeLines(new StringReader(new String(script, StandardCharsets.UTF_8)));
  }

  @Test
  void aWordThatTheLocaleCannotDecodeIsRefused() throws IOException {
    assertEquals(2, loop.run(List.of("get", new String("kü".getBytes(UTF_8), US_ASCII))));
    assertEquals(List.of(), executed);
    assertTrue(err.toString().startsWith("Word 2 "), err::toString);
  }
}
