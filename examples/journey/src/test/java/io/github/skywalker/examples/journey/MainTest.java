package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.shell.Words;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.tool.ServerLifetime;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the help of the command line, and the messages for wrong input. */
class MainTest {

  @TempDir Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final CommandLine program =
      Main.program().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "server", "shell"})
  void eachCommandHasHelp(String command) {
    assertEquals(0, program.execute(command, "--help"));
    assertTrue(out.toString().startsWith("Usage: journey " + command), out.toString());
    assertFalse(out.toString().contains(ServerLifetime.STOP_AT_END_OF_INPUT), out.toString());
    assertFalse(
        out.toString().matches("(?s).*<\\w+>.*"),
        () -> "an option without a parameter label: " + out);
  }

  @ParameterizedTest
  @ValueSource(strings = {"help", "--help"})
  void theHelpHasAValidExampleOfEveryCommand(String word) {
    assertEquals(0, program.execute(word));
    Set<String> shown = new HashSet<>();
    for (String line :
        out.toString().lines().filter(each -> each.startsWith("  journey ")).toList()) {
      String[] words = Words.split(line).stream().skip(1).toArray(String[]::new);
      shown.add(program.parseArgs(words).subcommand().commandSpec().name());
    }
    assertEquals(Set.copyOf(program.getSubcommands().keySet()), shown);
  }

  @Test
  void aValueThatBeginsWithAnAtSignIsNotAFile() {
    assertEquals(
        List.of("put", "k", "@pom.xml"),
        program
            .parseArgs("shell", "put", "k", "@pom.xml")
            .subcommand()
            .matchedPositional(0)
            .stringValues());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--version", "server --version"})
  void theVersionIsPrinted(String words) {
    assertEquals(0, program.execute(words.split(" ", 0)));
    assertEquals("journey " + PaxosNode.version(), out.toString().strip());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "server|--id|4|--members|1=127.0.0.1:7001|--data|DIR"
            + "->--id 4 is not one of --members 1=127.0.0.1:7001",
        "server|--id|1|--members|1=127.0.0.1:7001|--data|DIR|--master-priority|101"
            + "->--master-priority must be between -100 and 100",
        "server|--id|4|--data|DIR->Give either --members, for a founding member, or both"
            + " --follow and --address",
        "server|--id|4|--follow|1=127.0.0.1:7001|--data|DIR->Give either --members",
        "server|--id|1|--members|127.0.0.1:7001|--data|DIR->A member is written id=host:port",
        "server|--id|1|--members|1=127.0.0.1:7001|--data|DIR|--groups|0"
            + "->--groups must be between 1 and 1024; got 0",
        "cluster|--nodes|0|--data|DIR->--nodes must be between 1 and 99; got 0",
        "shell|--tls-cert|c.pem->Give all of --tls-cert, --tls-key and --tls-ca, or none",
        "shell|--tls-cert|DIR/c|--tls-key|DIR/k|--tls-ca|DIR/a->There is no file",
        "server|--id|1|--members|1=127.0.0.1:7001|--data|DIR|--tls-ca|a"
            + "->Give all of --tls-cert, --tls-key and --tls-ca, or none",
        "shell|--servers|here->Expected the address of a server",
      })
  @Tag("extended")
  void wrongInputIsAnsweredWithOneLine(String inputAndSentence) {
    String[] parts = inputAndSentence.split("->", 2);
    assertEquals(1, program.execute(parts[0].replace("DIR", directory.toString()).split("\\|", 0)));
    assertTrue(err.toString().startsWith(parts[1]), err.toString());
    assertEquals(1, err.toString().lines().count(), err.toString());
  }
}
