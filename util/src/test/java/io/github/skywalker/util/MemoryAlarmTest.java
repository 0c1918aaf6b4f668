package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
final class MemoryAlarmTest {

  @Test
  void theFirstErrorOfAProcessRaisesTheAlarmAndFreesMemory(@TempDir Path directory)
      throws Exception {
    String output =
        Jvm.of(FullHeap.class).options("-Xmx32m", "-XX:+UseG1GC").run(directory.resolve("output"));

    assertTrue(output.contains("The alarm was raised"), output);
  }

  /** Fills its heap for good. The JVM has not needed the class of the error before. */
  static final class FullHeap {
    private static Object[] kept = {};

    private FullHeap() {}

    public static void main(String[] args) throws InterruptedException {
      CountDownLatch raised = new CountDownLatch(1);
      try (MemoryAlarm alarm = MemoryAlarm.start("alarm", raised::countDown)) {
        try {
          fill();
        } catch (Throwable full) {
          MemoryAlarm.check(full);
        }
        kept = new Object[] {kept, new byte[100][16 << 10]}; // As a node that closes needs.
        raised.await();
        System.out.println("The alarm was raised by " + alarm.cause());
      }
    }

    private static void fill() {
      while (true) {
        kept = new Object[] {kept};
      }
    }
  }
}
