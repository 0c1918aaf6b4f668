package io.github.skywalker.examples.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.util.Await;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * A client that writes all the time. Each write must succeed, and finds the effect of all earlier
 * ones. So a lost write, a repeated one and a loss of the majority each fail the test.
 */
final class Load {
  private final AtomicInteger writes = new AtomicInteger();
  private volatile long longestNanos;

  private Load(IntConsumer write) {
    Scenario.inBackground(() -> {
      while (true) {
        long start = System.nanoTime();
        write.accept(writes.get() + 1);
        longestNanos = Math.max(longestNanos, System.nanoTime() - start);
        writes.incrementAndGet();
        Thread.sleep(50);
      }
    });
  }

  /** Writes a new key each time, and reads an earlier one. */
  static Load onMap(Client client) {
    SharedMap map = Coordination.open(client.group("coordination"), "load").map();
    return new Load(number -> {
      var _ = map.put("load/" + number, "value " + number).join();
      for (int earlier : new int[] {1, Math.max(1, number - 1), (number + 1) / 2}) {
        assertEquals("value " + earlier, map.get("load/" + earlier).join().orElseThrow().value());
      }
    });
  }

  /** Deposits 1 in an account of each tenant, and compares the balance with the count. */
  static Load onLedger(Supplier<Client> client, String... tenants) {
    for (String tenant : tenants) {
      assertEquals("alice 0", execute(client.get(), tenant, "open alice"));
    }
    return new Load(number -> {
      for (String tenant : tenants) {
        assertEquals("alice " + number, execute(client.get(), tenant, "deposit alice 1"));
      }
    });
  }

  private static String execute(Client client, String tenant, String command) {
    ProposeResult result = client.group(tenant).propose(command.getBytes(UTF_8)).join();
    return result.output() instanceof byte[] output
        ? new String(output, UTF_8).strip()
        : result.toString();
  }

  /** Waits for further writes, after a step of the test. */
  void continuesAfter(String step) {
    int before = writes.get();
    Await.slowly(90, "writes after " + step).until(() -> writes.get() > before + 5);
    Scenario.note(
        "after %s: %d writes, the longest took %d ms"
            .formatted(step, writes.get(), longestNanos / 1_000_000));
    longestNanos = 0;
  }
}
