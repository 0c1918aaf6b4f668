package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An import is refused unless the machine has read the files, and has found something in them. */
@VirtualTime
class ImportContentTest extends ImportFixture {
  /** Begins empty if its file is missing. */
  static class Lenient extends Counter {
    @Override
    public void restore(long instance, Path from) throws IOException {
      if (Files.exists(from.resolve("count"))) {
        super.restore(instance, from);
      }
    }
  }

  static final class WithDigest extends Lenient {
    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] digest = Long.toString(count).getBytes(UTF_8);
      return Optional.of(() -> digest);
    }
  }

  static final class Verifying extends Lenient {
    @Override
    public OptionalLong verify(Path from) throws IOException {
      if (count < 0) {
        throw new IOException("the count is negative");
      }
      return OptionalLong.of(count);
    }
  }

  enum Evidence {
    CHECKPOINT,
    DIGEST,
    VERIFICATION;

    Counter machine() {
      return switch (this) {
        case CHECKPOINT -> new Lenient();
        case DIGEST -> new WithDigest();
        case VERIFICATION -> new Verifying();
      };
    }
  }

  private Node startWith(Supplier<Counter> machine) throws IOException {
    staticOptions = group -> group.machine(machine::get).beginsFromState(true);
    return startStatics(1, 2, 3);
  }

  private Path otherFolder() throws IOException {
    Path other = Files.createDirectories(directory.resolve("other"));
    Files.writeString(other.resolve("notes"), "no state");
    return other;
  }

  @ParameterizedTest
  @EnumSource
  void aFolderInWhichTheMachineFindsNothingIsRefused(Evidence evidence) throws IOException {
    Node node = startWith(evidence::machine);
    Path other = otherFolder();

    assertFails("finds nothing in", () -> GroupImport.of(node, other).createStaticGroup(0));
    assertEquals(List.of(), stagedStates());

    GroupImport.of(node, state("right", "7")).createStaticGroup(0);
    assertEquals("7", countOn(node, 0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theUserCanAskForAnEmptyGroup(boolean hasFiles) throws IOException {
    Node node = startWith(Lenient::new);
    Path folder = hasFiles ? otherFolder() : Files.createDirectories(directory.resolve("none"));

    GroupImport.of(node, folder).allowEmpty(true).createStaticGroup(0);
    assertEquals("1 in version 2", add(node, 0));

    statics.remove(3).close();
    assertEquals("1", countOn(startStatic(3), 0));
  }

  @Test
  void aStateThatFailsItsVerificationIsRefused() throws IOException {
    Node node = startWith(Verifying::new);
    Path state = state("negative", "-1");

    assertFails(
        "the count is negative",
        () -> GroupImport.of(node, state).allowEmpty(true).createStaticGroup(0));
  }

  @Test
  void someShardsMayBeEmptyButNotAll() throws IOException {
    try (ManagedCluster cluster = managed(3)) {
      Path shards = directory.resolve("shards");
      var _ = state("shards/shard-0-of-2", "0");
      var _ = state("shards/shard-1-of-2", "0");
      GroupImport call = GroupImport.of(cluster.node(0), shards);

      assertFails("finds nothing in", () -> call.createShards("s", TYPE, 2, 3));
      assertEquals(List.of(), cluster.catalog(0).namesOf(TYPE));

      var _ = state("shards/shard-1-of-2", "5");
      call.createShards("s", TYPE, 2, 3);
      call.createShards("s", TYPE, 2, 3);
    }
  }
}
