package io.github.skywalker.examples.saber.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Identity;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the options that a server derives from its settings for the library. */
class NodeOptionsTest {

  @TempDir Path directory;

  private final ConfigFile file = new ConfigFile();

  private GroupOptions group() throws IOException {
    file.set("dataDir", directory.toString());
    Settings settings = Settings.of(file);
    SaberMachine machine = new SaberMachine(new Clients());
    return Server.nodeOptions(
            settings, Identity.createFounder(settings), null, machine, new NodeEvents())
        .groups()
        .get(0);
  }

  @Test
  void digestCountSetsTheDistanceBetweenDigestsIndependentlyOfCheckpoints() throws IOException {
    file.set("snapCount", "500");
    assertEquals(100_000, group().digestInstances());

    file.set("digestCount", "70");
    assertEquals(70, group().digestInstances());
    assertEquals(500, group().checkpointInstances());
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 100})
  void masterPriorityIsPassedOn(int priority) throws IOException {
    file.set("dataDir", directory.toString());
    file.set("masterPriority", Integer.toString(priority));
    SaberMachine machine = new SaberMachine(new Clients());
    Settings settings = Settings.of(file);
    assertEquals(
        priority,
        Server.nodeOptions(
                settings, Identity.createFounder(settings), null, machine, new NodeEvents())
            .masterPriority());
  }
}
