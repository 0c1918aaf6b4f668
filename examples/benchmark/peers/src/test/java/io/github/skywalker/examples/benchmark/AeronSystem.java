package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** Runs Aeron Cluster, which has one group and no reads. */
final class AeronSystem implements SystemUnderTest {

  private static final long PARK_NANOS = 50_000;

  /** A member has addresses for ingress, consensus, log, catch-up and archive, in this order. */
  private static final int ADDRESSES = 5;

  private final boolean parks;

  /**
   * Creates the system.
   *
   * @param parks whether a thread without work parks for 50 µs; otherwise it yields
   */
  AeronSystem(boolean parks) {
    this.parks = parks;
  }

  @Override
  public String name() {
    return parks ? "aeron-parking" : "aeron-yielding";
  }

  @Override
  public List<String> addresses() {
    List<Integer> ports = FreePorts.find(NODES * ADDRESSES);
    return IntStream.range(0, NODES)
        .mapToObj(
            member ->
                ports.subList(member * ADDRESSES, (member + 1) * ADDRESSES).stream()
                    .map(port -> AeronSettings.HOST + ":" + port)
                    .collect(Collectors.joining(",", member + ",", "")))
        .toList();
  }

  @Override
  public Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    if (work.groups() != 1 || work.reads() > 0 || !work.sync()) {
      throw new IOException("Aeron Cluster is measured with one group, on disk and without reads.");
    }
    return AeronNode.start(id - 1, addresses, idle(), directory);
  }

  @Override
  public Endpoint startClient(List<String> addresses, Workload work, Path directory)
      throws IOException {
    return new AeronUdpClient(addresses, idle(), directory);
  }

  private IdleStrategy idle() {
    return parks ? new SleepingIdleStrategy(PARK_NANOS) : YieldingIdleStrategy.INSTANCE;
  }
}
