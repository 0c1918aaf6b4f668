package io.github.skywalker.examples.benchmark.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SkywalkerTenantsTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final SkywalkerTenants system =
      new SkywalkerTenants(new PrintStream(printed, true, UTF_8));

  private boolean end(int group, Status status, long millis) {
    ProposeResult result =
        new ProposeResult(
            status, 0, null, Optional.empty(), "the reason", status == Status.OK, false);
    return system.checkWrite(group, result, millis * 1_000_000);
  }

  @Test
  void theStatusOfAFailedWriteIsPrintedAtMostOnceInASecond() {
    assertTrue(end(1, Status.OK, 0));
    assertFalse(end(2, Status.TIMEOUT, 0));
    assertFalse(end(3, Status.TIMEOUT, 500));
    assertFalse(end(4, Status.OVERLOADED, 500));
    assertFalse(end(5, Status.TIMEOUT, 1_000));

    assertEquals(
        List.of(
            "A write to group 2 has failed with TIMEOUT: the reason",
            "A write to group 4 has failed with OVERLOADED: the reason",
            "A write to group 5 has failed with TIMEOUT: the reason"),
        printed.toString(UTF_8).lines().toList());
  }
}
