package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.wire.Probe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a server whose directory the others refuse as a process, and reads its last line. */
@Tag("long")
@Tag("real-time")
class HaltAdviceTest {

  @TempDir Path directory;

  @Test
  void anObserverWithAnEarlierCopyIsToldToStartEmptyAndNotToReplaceAMember() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory, 2)) {
      List<String> lines = List.of(cluster.line(1), cluster.line(2) + ":observer");
      cluster.launchWith(1, lines);
      cluster.launchWith(2, lines);
      Await.until("the observer serves", () -> Probe.isServing(cluster.address(2)));
      cluster.stop(2);
      Path copy = directory.resolve("copy");
      copy(cluster.data(2).getParent(), copy);
      cluster.launchWith(2, lines);
      Await.until("the observer serves", () -> Probe.isServing(cluster.address(2)));
      cluster.stop(2);

      Path output = directory.resolve("output");
      Process observer =
          ProcessCluster.java(Main.class)
              .arguments(List.of("server", "--id=2", "--data=" + copy))
              .arguments(lines.stream().map(line -> "--set=" + line).toList())
              .arguments(List.of("--client-port=" + cluster.address(2).getPort()))
              .arguments(List.of("--set=clientPortAddress=127.0.0.1"))
              .options("-Xmx64m")
              .start(output);
      try {
        assertTrue(observer.waitFor(Await.LIMIT_SECONDS, TimeUnit.SECONDS));
        assertEquals(4, observer.exitValue(), Files.readString(output));
      } finally {
        observer.destroyForcibly().onExit().join();
      }
      List<String> printed = Files.readAllLines(output);
      String last = printed.get(printed.size() - 1);
      assertTrue(last.contains("move " + copy.resolve("saber") + " away"), last);
      assertFalse(last.contains("replace-member"), last);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
