package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class JoinFlagsTest {

  private static String failure(String line) {
    StringWriter err = new StringWriter();
    assertNotEquals(
        0, Main.program().setErr(new PrintWriter(err, true)).execute(line.split(" ", 0)));
    return err.toString();
  }

  @Test
  void aServerFindsItsOwnAddressAmongThoseThatItJoins() throws IOException {
    // The other addresses are reserved for documentation, and are only compared with local ones.
    assertEquals(
        Address.parse("127.0.0.1:7002"),
        JoinFlags.ownAddress(
            Address.parseAll("198.51.100.1:7001,127.0.0.1:7002,198.51.100.3:7003")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server --join 127.0.0.1:1,127.0.0.1:2 | give the address of this one with --address",
        "server --join 127.0.0.1:1 --id 1 | --join replaces",
        "server --join 127.0.0.1:1 --replicas 10 | --replicas must be between 1 and 9",
        "server --join 127.0.0.1:1 --groups 257 | --groups must be between 1 and 256",
        "server --id 1 --members 1=127.0.0.1:1 --zone a | need --join",
        "server --members 1=127.0.0.1:1 | Missing required option: '--id=N'"
      })
  void wrongOptionsAreExplained(String line, String message, @TempDir Path data) {
    String output = failure(line + " --data " + data);
    assertTrue(output.contains(message), output);
  }

  @Test
  void aDryRunNamesTheCommandsThatStopWorkingAndAsksNoServer() {
    StringWriter out = new StringWriter();
    assertEquals(
        0,
        Main.program()
            .setOut(new PrintWriter(out, true))
            .execute(
                "reshard",
                "--groups",
                "2",
                "--dry-run",
                "--servers",
                "127.0.0.1:" + FreePorts.find()));
    assertTrue(out.toString().contains("MSET"), out.toString());
  }
}
