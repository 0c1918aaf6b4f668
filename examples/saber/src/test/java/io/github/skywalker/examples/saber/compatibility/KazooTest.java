package io.github.skywalker.examples.saber.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.testing.LocalCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Python client kazoo, from the package python3-kazoo, against three servers. */
@Tag("extended")
@Tag("real-time")
class KazooTest {

  @Test
  void kazooUsesNodesWatchesTransactionsAclsAndRecipes(@TempDir Path directory) throws Exception {
    Path script = Path.of(KazooTest.class.getResource("/kazoo_session.py").toURI());
    try (LocalCluster cluster = LocalCluster.start(directory, 3, LocalCluster.LONG_LEASE)) {
      Process python =
          new ProcessBuilder("/usr/bin/python3", script.toString(), cluster.connectString())
              .redirectErrorStream(true)
              .start();
      String output = new String(python.getInputStream().readAllBytes(), UTF_8);
      assertEquals(0, python.waitFor(), output);
    }
  }
}
