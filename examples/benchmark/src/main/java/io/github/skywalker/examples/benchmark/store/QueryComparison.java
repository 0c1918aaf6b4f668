package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends linearizable queries or writes to one group, or to random keys of shards. */
public final class QueryComparison {
  static final String TYPE = "echo";

  private static final int REPLICAS = 3;
  private static final int VALUE_BYTES = 100;
  private static final int KEYS = 10_000;

  private final Supplier<GroupHandle> groups;
  private final int inFlight;

  private QueryComparison(Supplier<GroupHandle> groups, int inFlight) {
    this.groups = groups;
    this.inFlight = inFlight;
  }

  /** Creates a single group. */
  public static QueryComparison ofGroup(Client client, int inFlight) throws IOException {
    GroupHandle group = client.group("single");
    Waiting.result("The creation of the group", group.create(TYPE, REPLICAS));
    return new QueryComparison(() -> group, inFlight);
  }

  /** Creates shards. Each call takes a new handle for its key. */
  public static QueryComparison ofShards(Client client, int count, int inFlight)
      throws IOException {
    Shards shards = client.shards("shards");
    Waiting.result("The creation of the shards", shards.create(TYPE, count, REPLICAS));
    String[] keys = IntStream.range(0, KEYS).mapToObj(i -> "key-" + i).toArray(String[]::new);
    return new QueryComparison(
        () -> shards.of(keys[ThreadLocalRandom.current().nextInt(KEYS)]), inFlight);
  }

  /**
   * Sends queries or writes for a time, and returns their number per second.
   *
   * @throws IOException if one has failed, or has got the answer to another question
   */
  public double rate(boolean queries, Duration time) throws IOException {
    Semaphore window = new Semaphore(inFlight);
    AtomicReference<@Nullable String> failed = new AtomicReference<>();
    long began = System.nanoTime();
    long calls = 0;
    for (; System.nanoTime() - began < time.toNanos() && failed.get() == null; calls++) {
      window.acquireUninterruptibly();
      byte[] value = new byte[VALUE_BYTES];
      value[0] = (byte) calls;
      value[1] = (byte) (calls >> Byte.SIZE);
      if (queries) {
        var _ =
            groups
                .get()
                .query(value)
                .whenComplete((answer, failure) -> {
                  if (!Arrays.equals(answer, value)) {
                    failed.set(
                        "A query has "
                            + (failure == null ? "a wrong answer" : "failed: " + failure));
                  }
                  window.release();
                });
      } else {
        groups
            .get()
            .propose(
                value,
                result -> {
                  if (result.status() != Status.OK) {
                    failed.set(
                        "A write has failed with " + result.status() + ": " + result.detail());
                  }
                  window.release();
                });
      }
    }
    window.acquireUninterruptibly(inFlight);
    if (failed.get() != null) {
      throw new IOException(failed.get());
    }
    return calls * 1e9 / (System.nanoTime() - began);
  }

  /** Ignores commands, and answers a query with its question. So only the library is measured. */
  static final class Echo implements QueryMachine, StreamCheckpoint {
    @Override
    public byte @Nullable [] execute(Execution execution) {
      return null;
    }

    @Override
    public byte[] query(byte[] question) {
      return question;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      return out -> {};
    }

    @Override
    public boolean needsTrial() {
      return false; // The checkpoint is empty.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }
}
