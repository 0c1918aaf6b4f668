package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry without the result of a check, as all before format 8, keeps its meaning. Rule E18. */
@NullMarked
@VirtualTime
final class UncheckedCommandTest {

  /** Has no check of its commands. */
  private static final class Untyped implements StateMachine {
    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public Object execute(Execution execution) {
      return new byte[0];
    }
  }

  @Test
  void aReplicaStopsOnlyAtAnUndecodableCommandThatWasChecked(@TempDir Path directory)
      throws IOException {
    try (Service service = new Service(directory)) {
      service.start(group -> group.machine(new Untyped()));
      assertEquals(Status.OK, service.group().propose(bytes("OLD")).join().status());
      service.restartAll(place -> CodecMistakes.knowingAll());
      service.awaitReady();
      assertEquals(Status.OK, service.group().propose(bytes("NEW")).join().status());
      assertEquals(List.of("OLD", "NEW"), service.commandsAt(1));

      service.restart(1, CodecMistakes.without("OLD"));
      service.awaitReady();
      assertEquals(List.of("NEW"), service.commandsAt(1));
      service.restart(1, CodecMistakes.without("NEW"));
      service.awaitProblem("cannot decode a command that was valid");
    }
  }
}
