package io.github.skywalker.examples.journey;

import static io.github.skywalker.examples.journey.ReleasedClusterWriter.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.collect.Lists;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts this version on three stopped servers with the data of version 0.1.0 or 0.2.0, and kills
 * them during the conversion. In some archives, a later version has run without finalizing its
 * upgrade. {@link ReleasedClusterWriter} describes and writes the data.
 */
@Tag("extended")
@Tag("real-time")
class ReleasedClusterTest {

  private static final int MILLIS = 30_000;

  private static final Path OLDEST = Path.of("src/test/resources/released-cluster/0.1.0.zip");

  @TempDir Path directory;

  private ServerProcesses processes;

  static Stream<Path> otherReleases() throws IOException {
    return Releases.archives("released-cluster").filter(archive -> !archive.equals(OLDEST));
  }

  @BeforeEach
  void findAddresses() throws IOException {
    processes = new ServerProcesses(directory, 3);
    processes.lease = Duration.ofSeconds(3); // A starting JVM can keep the others from running.
  }

  @AfterEach
  void killServers() {
    processes.close();
  }

  @Test
  void serversThatAreKilledAndStartAtDifferentTimesKeepEveryKey() throws Exception {
    convertWithKills(OLDEST);
  }

  @ParameterizedTest
  @MethodSource("otherReleases")
  void theDataOfOtherReleasesSurvivesTheSameKills(Path release) throws Exception {
    convertWithKills(release);
  }

  private void convertWithKills(Path release) throws Exception {
    Releases.unpack(release, directory);

    // Server 3 lacks the last writes, and has no majority.
    Path third = processes.dataOf(3);
    killWhen(
        3, "the conversion of group 0", () -> Files.exists(third.resolve("journey/converted")));
    killWhen(3, "the conversion of group 1", () -> Files.exists(third.resolve("journey/group-1")));
    Path meta = third.resolve("paxos").resolve(DataPaths.NODE_FILE);
    byte[] oldMeta = Files.readAllBytes(meta);
    killWhen(3, "the new format", () -> !Arrays.equals(oldMeta, Files.readAllBytes(meta)));
    start(3);
    killWhen(1, "a deletion", () -> !Files.exists(processes.dataOf(1).resolve("journey/1")));
    processes.kill(3);

    // Server 2 still has its old directory, and gets the last values from one server only.
    start(1);
    start(2);
    try (RedisClient client = connect(2)) {
      ReleasedTypesTest.awaitNewestMachineVersion(client);
    }
    start(3);

    for (int node = 1; node <= 3; node++) {
      assertHoldsEveryKey(node);
      Path databases = processes.dataOf(node).resolve("journey");
      processes.await(
          "the deletion of the old databases",
          () -> Stream.of("0", "1").map(databases::resolve).noneMatch(Files::exists));
    }
    assertFalse(processes.logs().contains(" halts on "), processes::logs);
  }

  private void start(int node) throws IOException {
    processes.start(node, "--members", processes.joined(1, 2, 3));
  }

  /** Starts a server, and kills it as soon as its files show a step. */
  private void killWhen(int node, String step, Callable<Boolean> isReached) throws Exception {
    start(node);
    Await.slowly(120, step).pollInterval(Duration.ofMillis(2)).until(isReached);
    processes.kill(node);
  }

  /** Connects, and waits until the server counts all keys. */
  private RedisClient connect(int node) throws IOException {
    Await.slowly(120, "the keys on node " + node)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              try (RedisClient probe = RedisClient.connect(processes.address(node), MILLIS)) {
                return KeyDump.call(probe, "DBSIZE");
              }
            },
            Integer.toString(KEYS)::equals);
    return RedisClient.connect(processes.address(node), MILLIS);
  }

  /** A server with {@code --members} answers each read from its own replica. */
  private void assertHoldsEveryKey(int node) throws IOException {
    int runs = Integer.parseInt(Files.readString(directory.resolve(ReleasedClusterWriter.RUNS)));
    try (RedisClient client = connect(node)) {
      for (List<Integer> numbers :
          Lists.partition(IntStream.range(0, KEYS).boxed().toList(), 200)) {
        List<Answer> values =
            client.callAll(
                Lists.transform(
                    numbers, each -> Utf8.words("GET", ReleasedClusterWriter.key(each))),
                MILLIS);
        for (int i = 0; i < numbers.size(); i++) {
          assertEquals(
              ReleasedClusterWriter.value(numbers.get(i), runs),
              KeyDump.text(values.get(i)),
              ReleasedClusterWriter.key(numbers.get(i)));
        }
      }
    }
  }
}
