package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the program as a user does. */
@Tag("extended")
@Tag("real-time")
class ClusterCommandTest {

  @Test
  void theClusterServesAtTheAddressesThatItPrints(@TempDir Path directory) throws Exception {
    int base = FreePorts.findBase(0, 1, 2, 1000, 1001, 1002, 1500, 1501, 1502);
    Path output = directory.resolve("output");
    ProcessBuilder command =
        ProcessCluster.java(Main.class, "cluster", "--base-port", base)
            .builder()
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    command.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    Process cluster = command.start();
    try {
      Matcher servers = Pattern.compile("shell --servers (\\S+)\n").matcher("");
      Await.until(
          "the cluster is ready",
          () -> {
            assertTrue(cluster.isAlive(), Files.readString(output));
            return servers.reset(Files.readString(output)).find();
          });
      for (String server : Splitter.on(',').split(servers.group(1))) {
        try (RawClient client = RawClient.open(Addresses.parse(server))) {
          client.succeed(Call.create("/" + server, null));
        }
      }
    } finally {
      cluster.destroy();
      cluster.waitFor();
    }
  }
}
