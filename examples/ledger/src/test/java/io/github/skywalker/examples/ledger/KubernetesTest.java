package io.github.skywalker.examples.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Compares the StatefulSet with the command line. {@code examples/kubernetes} runs it. */
final class KubernetesTest {
  @Test
  void theServerAcceptsTheArgumentsOfTheStatefulSet() throws IOException {
    String[] arguments =
        Files.readAllLines(Path.of("kubernetes.yaml")).stream()
            .map(String::strip)
            .dropWhile(line -> !line.equals("args:"))
            .skip(1)
            .takeWhile(line -> line.startsWith("- "))
            .map(line ->
                line.substring(2).replace("$(POD)", "ledger-2").replace("$(NAMESPACE)", "default"))
            .toArray(String[]::new);

    CommandLine.ParseResult server = Main.program().parseArgs(arguments).subcommand();

    Address own = Address.parse(server.matchedOptionValue("--address", ""));
    assertEquals(2, Address.parseAll(server.matchedOptionValue("--join", "")).indexOf(own));
  }
}
