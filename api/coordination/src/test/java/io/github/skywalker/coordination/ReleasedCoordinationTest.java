package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that this build opens the locks, elections and maps of released versions. {@link
 * ReleasedCoordinationWriter} describes and writes the data.
 */
@VirtualTime
@Tag("extended")
final class ReleasedCoordinationTest {

  @TempDir Path directory;

  private ManagedCluster cluster;
  private GroupHandle group;
  private Coordination coordination;

  static Stream<Path> releases() throws IOException {
    return Releases.archives("released-coordination");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void holdersStayUntilTheirLeasesEndAndSuccessorsGetHigherTokens(Path release) throws IOException {
    start(release, Duration.ofSeconds(1));
    List<Holder> holders = await(Coordination.holders(group));
    assertEquals(4, holders.size());
    assertEquals(
        Files.readAllLines(directory.resolve(ReleasedCoordinationWriter.CONTENT)),
        ReleasedCoordinationWriter.describe(holders, await(coordination.map().list(""))));
    assertEquals(Optional.empty(), await(coordination.tryLockAsync("checkpoint")));

    for (String name : List.of("checkpoint", "log")) {
      Hold hold =
          await(coordination.lockAsync(name, ReleasedCoordinationWriter.LEASE.multipliedBy(2)));
      assertTrue(holders.stream().allMatch(former -> former.token() < hold.token()));
    }

    assertEquals(
        List.of("checkpoint/expiring", "checkpoint/lasting", "log/expiring", "log/lasting"),
        keys());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void entriesExpireOrCanBeChangedByTheirVersions(Path release) throws IOException {
    start(release, ReleasedCoordinationWriter.EXPIRY);
    SharedMap map = coordination.map();

    for (String key : List.of("checkpoint/lasting", "log/lasting")) {
      long version = await(map.get(key)).orElseThrow().version();
      assertTrue(await(map.compareAndSet(key, version, "newer")));
      assertFalse(await(map.compareAndSet(key, version, "newest")));
    }

    assertEquals(List.of(), keys().stream().filter(key -> key.endsWith("expiring")).toList());
  }

  private List<String> keys() {
    return await(coordination.map().list("")).stream().map(SharedMap.Entry::key).toList();
  }

  private void start(Path release, Duration downtime) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    Releases.unpack(release, directory);
    String stopped = Files.readString(directory.resolve(ReleasedCoordinationWriter.TIME));
    cluster.setClocks(Instant.parse(stopped).plus(downtime));
    GroupType type = Coordination.groupType(TestBed.current().clock()::nanos);
    cluster.managedOptions = managed -> managed.groupType(Coordination.TYPE, type);
    group = cluster.startFirst(3).node(0).group(ReleasedCoordinationWriter.GROUP);
    coordination = new TestProcess(group, "successor", ThreeNodes.OPTIONS).coordination;
    await(coordination.ready());
  }
}
