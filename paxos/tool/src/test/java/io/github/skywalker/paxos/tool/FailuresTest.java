package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.EOFException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class FailuresTest {

  @Test
  void aFailureWithoutAMessageIsNamedByItsClass() throws Exception {
    StringWriter text = new StringWriter();
    CommandLine command = new CommandLine(CommandSpec.create()).setErr(new PrintWriter(text));

    assertEquals(1, Failures.print(new EOFException(), command, command.parseArgs()));
    assertEquals("java.io.EOFException", text.toString().strip());
  }
}
