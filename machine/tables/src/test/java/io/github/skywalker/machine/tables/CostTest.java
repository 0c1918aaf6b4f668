package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.testkit.RecordingEffects;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** A checkpoint and a digest in memory do not copy the state on the apply loop. */
final class CostTest {
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Scripted machine = new Scripted();

  private void put(int from, int to) throws Exception {
    machine.script =
        scripted -> {
          for (int key = from; key < to; key++) {
            scripted.log.put(key, "value");
          }
          return "";
        };
    byte[] command = Scripted.SERVICE.codecs().command(new Scripted.Run());
    var _ =
        Scripted.SERVICE.resultOf(
            new Scripted.Run(), machine.execute(new RecordingEffects(0).proposal(command)));
  }

  private long bytesOfCaptureDigestAndCommand() throws Exception {
    long before = threads.getCurrentThreadAllocatedBytes();
    Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture();
    var _ = BothStores.digestOf(machine);
    put(7, 8);
    snapshot.close();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void aThousandTimesTheRowsCostOnlyFurtherLevelsOfTheTree() throws Exception {
    put(0, 100);
    var _ = bytesOfCaptureDigestAndCommand(); // Loads the classes.
    long small = bytesOfCaptureDigestAndCommand();
    put(0, 100_000);
    long large = bytesOfCaptureDigestAndCommand();

    assertTrue(large < small + 2048, small + " bytes have become " + large);
  }
}
