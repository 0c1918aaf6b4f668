package io.github.skywalker.examples.versions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.records.Vectors;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the bytes of records on other JDKs. */
@Tag("extended")
@Tag("real-time")
class RecordVectorsTest {
  @Test
  void theVectorsHoldOnNewerJdks() throws Exception {
    List<Path> newer = EnvironmentsTest.newerJdks();
    assumeTrue(!newer.isEmpty(), "no newer JDK is installed beside this one");
    for (Path jdk : newer) {
      Process process =
          new ProcessBuilder(
                  jdk.resolve("bin/java").toString(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  Vectors.class.getName())
              .redirectErrorStream(true)
              .start();
      try {
        assertEquals("", new String(process.getInputStream().readAllBytes(), UTF_8), jdk::toString);
        assertEquals(0, process.waitFor());
      } finally {
        process.destroyForcibly();
      }
    }
  }
}
