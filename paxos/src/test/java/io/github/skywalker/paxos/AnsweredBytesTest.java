package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that nodes release the bytes of answered proposals. It takes a heap dump under steady load,
 * and searches it for these bytes.
 */
@Tag("extended")
@Tag("real-time")
final class AnsweredBytesTest {

  private static final int VALUE_BYTES = 10_000;

  /** The number of proposals in flight at each node, so that some are pending at any time. */
  private static final int IN_FLIGHT = 64;

  private static final int ANSWERS = 2_700;

  /**
   * The largest number of answered values that may be found. Each node keeps two chosen values for
   * nodes that lag. The others are in buffers that will be reused.
   */
  private static final int MAX_KEPT = 200;

  @TempDir Path directory;

  /** The first bytes of each value, before its number. */
  private final long mark = new Random().nextLong();

  private final AtomicInteger numbers = new AtomicInteger();
  private final Set<Integer> answered = new ConcurrentSkipListSet<>();
  private final AtomicBoolean finished = new AtomicBoolean();
  private final Semaphore completed = new Semaphore(0);

  /** A state machine that keeps no values. */
  private static final class StatelessMachine implements StateMachine {
    private static final int ID = FIRST_USER_MACHINE_ID + 1;

    @Override
    public int machineId() {
      return ID;
    }

    @Override
    public Object execute(Execution execution) {
      return execution.instance();
    }
  }

  @Test
  void nodesReleaseTheBytesOfAnsweredProposals() throws Exception {
    TestCluster cluster = new TestCluster(directory, 3, 3);
    cluster.groupOptions =
        group ->
            group.windowInstances(1).maxValueBytes(VALUE_BYTES).machine(new StatelessMachine());
    try (cluster) {
      cluster.startFounders();
      cluster.master();
      for (int i = 0; i < 3 * IN_FLIGHT; i++) {
        propose(cluster, 1 + i % 3);
      }
      TestCluster.await(() -> answered.size() >= ANSWERS);
      Set<Integer> before = Set.copyOf(answered);
      Path dump = directory.resolve("heap.hprof");
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpHeap(dump.toString(), true);
      finished.set(true);
      completed.acquire(3 * IN_FLIGHT);
      Map<Integer, Integer> copies = copies(dump);
      copies.keySet().retainAll(before);
      assertTrue(
          copies.size() <= MAX_KEPT,
          () -> copies.size() + " are kept; copies of each value, by its number: " + copies);
    }
  }

  /** Proposes a value, and the next one when it is answered, until the test has finished. */
  private void propose(TestCluster cluster, int node) {
    int number = numbers.incrementAndGet();
    byte[] value = new byte[VALUE_BYTES];
    ByteBuffer.wrap(value).putLong(mark).putInt(number);
    cluster
        .node(node)
        .propose(
            0,
            value,
            ProposeOptions.DEFAULT.withMachine(StatelessMachine.ID),
            result -> {
              answered.add(number);
              if (finished.get() || result.status() != Status.OK) {
                completed.release();
              } else {
                propose(cluster, node);
              }
            });
  }

  /** Counts the copies of each value in a file, by the number of the value. */
  private Map<Integer, Integer> copies(Path dump) throws IOException {
    Map<Integer, Integer> copies = new TreeMap<>();
    try (FileChannel file = FileChannel.open(dump, StandardOpenOption.READ)) {
      MappedByteBuffer bytes = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size());
      byte first = (byte) (mark >>> 56);
      for (int at = 0; at < bytes.limit() - Long.BYTES - Integer.BYTES; at++) {
        if (bytes.get(at) == first && bytes.getLong(at) == mark) {
          copies.merge(bytes.getInt(at + Long.BYTES), 1, Integer::sum);
        }
      }
    }
    return copies;
  }
}
