package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The exception of a query reaches the caller as one bounded line. */
@VirtualTime
@Tag("extended")
final class QueryExceptionsTest {
  private static final String MESSAGE = "one\ntwo\n".repeat(10_000);

  @TempDir Path directory;

  private static final class Throwing implements QueryMachine, CapturedQuery {
    @Override
    public int machineId() {
      return 1001;
    }

    @Override
    public Object execute(Execution execution) {
      return null;
    }

    @Override
    public byte[] query(byte[] question) throws IOException {
      if (new String(question, UTF_8).equals("error")) {
        throw new AssertionError(MESSAGE);
      }
      throw new IOException(MESSAGE);
    }

    @Override
    public Optional<CapturedQuery> captureQuery(byte[] question) {
      return new String(question, UTF_8).equals("lost state")
          ? Optional.of(this)
          : Optional.empty();
    }

    @Override
    public byte[] answer() {
      throw new NodeException(Status.UNAVAILABLE, MESSAGE);
    }

    @Override
    public void close() {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"exception", "error", "lost state"})
  void theTextNamesTheMachineAndIsOneShortLine(String question) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType("throwing", group -> group.machine(new Throwing()));
      cluster.startFirst(3).catalog(0).createGroup("a", "throwing", 3).join();

      var answer = cluster.node(0).group("a").query(question.getBytes(UTF_8));
      String text = assertThrows(CompletionException.class, answer::join).getMessage();

      assertTrue(text.length() < 1_500, text.length() + " characters");
      assertTrue(text.contains("one\\x0atwo"), text);
      assertTrue(text.contains("The machine of group"), text);
    }
  }
}
