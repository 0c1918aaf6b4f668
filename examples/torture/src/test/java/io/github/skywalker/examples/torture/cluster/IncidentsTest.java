package io.github.skywalker.examples.torture.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.torture.service.ServerJar;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which faults excuse the exits and the messages of a node, and for how long. */
class IncidentsTest {

  private static final int OUT_OF_MEMORY = 3;
  private static final int HALTED = 4;

  private final Results results =
      new Results(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
  private final Incidents incidents = new Incidents(ServerJar::isRefusal, results);

  private void exits(int node, int code) {
    incidents.exited(node, Exit.of(code, List.of("The server exits.")), Path.of("node.log"));
  }

  @Test
  void aFailedDiskExcusesAHaltUntilTheNextStart() {
    incidents.diskFails(1);
    exits(1, HALTED);
    assertTrue(incidents.hasRefused(1));
    assertEquals(List.of(), results.wrong());

    incidents.starting(1);
    exits(1, HALTED);
    assertFalse(incidents.hasRefused(1));
    assertEquals(1, results.wrong().size());
  }

  @Test
  void damagedFilesExcuseAllLaterHaltsOfTheirNodeOnly() {
    incidents.filesDamaged(1);
    for (int start = 0; start < 5; start++) {
      incidents.starting(1);
      incidents.printed(1, "Group 0 halts on node 1: a file is damaged.");
      exits(1, HALTED);
    }
    assertEquals(List.of(), results.wrong());

    incidents.printed(2, "Group \"slots-0\" halts on node 127.0.0.1:7002: a file is damaged.");
    exits(2, HALTED);
    assertEquals(2, results.wrong().size());
  }

  @Test
  void damagedFilesExcuseNeitherALackOfMemoryNorDifferentStates() {
    incidents.filesDamaged(1);
    exits(1, OUT_OF_MEMORY);
    incidents.printed(1, "The state of machine 1 differs between nodes, in group 0.");
    assertEquals(2, results.wrong().size());
  }

  @Test
  void aNodeIsNotStartedAfterItsThirdCrash() {
    for (int start = 0; start < 3; start++) {
      incidents.starting(1);
      exits(1, OUT_OF_MEMORY);
    }
    incidents.starting(2);
    assertThrows(BrokenCluster.class, () -> incidents.starting(1));
  }
}
