package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries leave a replica whose machine lags. Rule E14. */
@VirtualTime
final class LaggingReaderTest {
  private final int[] executed = new int[3];
  private IntPredicate isSlow = _ -> false;
  private int asked;
  private ManagedCluster cluster;
  private VirtualClient client;
  private int master;

  private final class Counter implements QueryMachine {
    private final int place;
    private int count;

    Counter(int place) {
      this.place = place;
    }

    @Override
    public byte[] execute(Execution execution) {
      if (isSlow.test(place)) {
        VirtualBed.work(Duration.ofMillis(100));
      }
      executed[place] = ++count;
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      asked++;
      return Integer.toString(count).getBytes(UTF_8);
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    int[] started = {0};
    cluster.managedOptions =
        managed -> {
          int place = started[0]++;
          return managed.groupType("counter", group -> group.machine(new Counter(place)));
        };
    cluster.startFirst(3);
    cluster.catalog(0).createGroup("visits", "counter", 3).join();
    VirtualBed.pass(Duration.ofSeconds(10));
    client = VirtualClient.connect(cluster.address(0));
    client.handle("visits").query(new byte[1]).join();
    int id = client.handle("visits").master().join().member().nodeId();
    master = IntStream.range(0, 3).filter(i -> cluster.node(i).self().nodeId() == id).sum();
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /** Writes 40 commands a second. */
  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      var _ = cluster.node((master + 1) % 3).group("visits").propose(new byte[1]);
      VirtualBed.pass(Duration.ofMillis(25));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheFirstQueryWaitsForTheLaggingMaster(boolean isOnItsNode) {
    GroupHandle reader =
        isOnItsNode ? cluster.node(master).group("visits") : client.handle("visits");
    isSlow = place -> place == master;
    write(60);

    for (int i = 0; i < 10; i++) {
      int least = Arrays.stream(executed).max().orElseThrow();
      assertTrue(least - executed[master] > 30);
      CompletableFuture<byte[]> answer = reader.query(new byte[1]);
      write(i == 0 ? 20 : 2);
      assertTrue(answer.isDone(), "query " + i);
      assertTrue(Integer.parseInt(new String(answer.join(), UTF_8)) >= least);
    }
  }

  @Test
  void replicasThatAllLagRepeatNoQuery() {
    isSlow = _ -> true;
    write(15);
    asked = 0;

    for (int i = 0; i < 4; i++) {
      CompletableFuture<byte[]> answer = client.handle("visits").query(new byte[1]);
      write(10);
      answer.join();
      write(10);
    }

    VirtualBed.pass(Duration.ofSeconds(5));
    assertEquals(4, asked);
    assertEquals(1, Arrays.stream(executed).distinct().count());
  }
}
