package io.github.skywalker.examples.service.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.github.skywalker.examples.service.cli.FaultyServer.Fault;
import io.github.skywalker.paxos.tool.ServerLifetime;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exit status of a server that runs without the options of the launcher. */
@Tag("extended")
@Tag("real-time")
class ServerLifetimeTest {

  @TempDir Path directory;

  private Process server;

  @AfterEach
  void kill() {
    server.destroyForcibly().onExit().join();
  }

  private void start(Fault fault) throws IOException {
    server =
        Jvm.of(
                FaultyServer.class,
                "server",
                fault.name(),
                FreePorts.find(),
                ServerLifetime.STOP_AT_END_OF_INPUT)
            .options("-Xmx64m")
            .start(directory.resolve("output"));
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  private void assertExit(int status) throws Exception {
    assertTrue(server.waitFor(60, TimeUnit.SECONDS), "The process still runs: " + output());
    assertEquals(status, server.exitValue(), output());
  }

  @ParameterizedTest
  @CsvSource({
    "FULL_HEAP, 3, has run out of memory",
    "DIRECT_MEMORY_IN_NETTY, 3, direct buffer memory",
    "ERROR_IN_DISABLED_LOG, 3, has run out of memory",
    "ERROR_IN_MACHINE, 3, has run out of memory",
    "NODE_CLOSES, 4, the group was closed"
  })
  void aFaultEndsTheProcess(Fault fault, int status, String text) throws Exception {
    start(fault);
    assertExit(status);
    assertTrue(output().contains(text), output());
  }

  @ParameterizedTest
  @CsvSource({"true, 143", "false, 0"})
  void aNormalStopKeepsItsStatus(boolean bySignal, int status) throws Exception {
    assumeFalse(bySignal && OS.WINDOWS.isCurrentOs(), "Windows has no SIGTERM");
    start(Fault.NONE);
    while (!output().contains("listens for clients")) {
      assertFalse(server.waitFor(20, TimeUnit.MILLISECONDS), output());
    }
    if (bySignal) {
      server.toHandle().destroy(); // Unlike Process.destroy, leaves standard input open.
    } else {
      server.getOutputStream().close();
    }
    assertExit(status);
    assertFalse(output().contains("The server exits"), output());
  }
}
