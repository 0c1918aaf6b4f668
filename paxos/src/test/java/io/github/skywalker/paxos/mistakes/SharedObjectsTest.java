package io.github.skywalker.paxos.mistakes;

import static io.github.skywalker.paxos.mistakes.Notes.bytes;
import static io.github.skywalker.paxos.mistakes.Notes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each group gets a new machine object, and the program injects their state. Rule H19. */
@NullMarked
@VirtualTime
final class SharedObjectsTest {
  private static final String SHARED = "has the state of another machine";

  @TempDir Path directory;

  private static final class Injected extends Notes {
    private final boolean hasDigest;

    Injected(List<String> notes, boolean hasDigest) {
      this.notes = notes;
      this.hasDigest = hasDigest;
    }

    @Override
    public Optional<StateDigest> stateDigest() throws IOException {
      return hasDigest ? super.stateDigest() : Optional.empty();
    }
  }

  private static GroupHandle startSharing(Service service, boolean hasDigest) throws IOException {
    service.startEach(_ -> {
      List<String> bean = new ArrayList<>();
      return group -> group.machine(new Injected(bean, hasDigest));
    });
    return service.node(0).group("second");
  }

  private static void assertFirstGroupHas(Service service, int commands) {
    for (int place = 0; place < Service.NODES; place++) {
      assertEquals(commands, service.commandsAt(place).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterGroupNeitherReadsNorChangesTheSharedState(boolean hasDigest) throws IOException {
    try (Service service = new Service(directory)) {
      GroupHandle second = startSharing(service, hasDigest);
      assertFirstGroupHas(service.write(5), 5);
      var _ = second.create(Service.TYPE, Service.NODES);
      service.awaitInHealth(SHARED);
      assertThrows(CompletionException.class, second.query(new byte[0])::join);
      assertNotEquals(Status.OK, second.propose(bytes("mixed")).join().status());
      assertFirstGroupHas(service.write(1), 6);
    }
  }

  @Test
  void ofTwoEmptyGroupsOnlyOneExecutes() throws IOException {
    try (Service service = new Service(directory)) {
      GroupHandle second = startSharing(service, true);
      second.create(Service.TYPE, Service.NODES).join();
      assertFirstGroupHas(service.write(3), 3);
      assertNotEquals(Status.OK, second.propose(bytes("mixed")).join().status());
      service.awaitInHealth(SHARED);
      assertFirstGroupHas(service.write(1), 4);
    }
  }

  @Test
  void eachGroupMayHaveAFirstStateOfItsOwn() throws IOException {
    try (Service service = new Service(directory)) {
      service.start(
          group -> group.machine(new Injected(new ArrayList<>(List.of("" + group.id())), true)));
      service.write(3);
      for (String name : List.of("second", "third")) {
        GroupHandle other = service.node(0).group(name);
        other.create(Service.TYPE, Service.NODES).join();
        assertEquals("2", text(other.propose(bytes("own")).join().outputBytes()));
      }
      var _ = Wait.seconds(30).until(() -> service.node(0).health().warnings(), List::isEmpty);
    }
  }
}
