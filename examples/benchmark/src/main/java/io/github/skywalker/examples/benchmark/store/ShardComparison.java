package io.github.skywalker.examples.benchmark.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shards, and as many single groups, in one cluster. Both get the same writes to random tenants.
 * The handles of the single groups are kept in a list, and the number of a tenant selects one.
 */
public final class ShardComparison {
  private static final int REPLICAS = 3;
  private static final int VALUE_BYTES = 100;

  /** The place of the tenants' state. The name of a constant is that of its group type. */
  public enum State {
    MEMORY,
    ROCKSDB
  }

  /** The two ways from a tenant to its group. */
  public enum Route {
    SHARDS,
    GROUPS
  }

  private final Shards shards;
  private final List<GroupHandle> groups;
  private final int tenants;
  private final int inFlight;

  /** Creates the shards and the single groups. */
  public ShardComparison(Client client, State state, int count, int tenants, int inFlight)
      throws IOException {
    this.tenants = tenants;
    this.inFlight = inFlight;
    this.shards = client.shards("shards");
    this.groups =
        IntStream.range(0, count).<GroupHandle>mapToObj(i -> client.group("group-" + i)).toList();
    Waiting.result("The creation of the shards", shards.create(state.name(), count, REPLICAS));
    for (CompletableFuture<Integer> creation :
        groups.stream().map(group -> group.create(state.name(), REPLICAS)).toList()) {
      Waiting.result("The creation of a group", creation);
    }
  }

  /**
   * Writes for a time, and returns the writes per second.
   *
   * @throws IOException if a write has failed
   */
  public double rate(Route route, Duration time) throws IOException {
    Semaphore window = new Semaphore(inFlight);
    AtomicReference<@Nullable ProposeResult> failed = new AtomicReference<>();
    ThreadLocalRandom random = ThreadLocalRandom.current();
    byte[] value = new byte[VALUE_BYTES];
    long began = System.nanoTime();
    long writes = 0;
    for (; System.nanoTime() - began < time.toNanos() && failed.get() == null; writes++) {
      window.acquireUninterruptibly();
      int tenant = random.nextInt(tenants);
      String name = "tenant-" + tenant;
      random.nextBytes(value);
      GroupHandle group =
          route == Route.SHARDS ? shards.of(name) : groups.get(tenant % groups.size());
      group.propose(
          StoreMachine.CODECS.command(List.of(new Put(name.getBytes(UTF_8), value))),
          ProposeOptions.DEFAULT,
          result -> {
            if (result.status() != Status.OK) {
              failed.set(result);
            }
            window.release();
          });
    }
    window.acquireUninterruptibly(inFlight);
    ProposeResult failure = failed.get();
    if (failure != null) {
      throw new IOException(
          "A write has failed with " + failure.status() + ": " + failure.detail());
    }
    return writes * 1e9 / (System.nanoTime() - began);
  }
}
