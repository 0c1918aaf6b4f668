package io.github.skywalker.paxos.virtual;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.FlowControl;
import io.github.skywalker.network.VirtualPorts;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The surroundings of a node on a {@link Timeline}. */
record VirtualWorld(Timeline clock, VirtualPorts ports, Disk disk) implements World {
  /** The log takes longer than other loops, so that its batches have several records. */
  private static final long MAX_SYNC_NANOS = 500 * Scheduler.MICROS;

  @Override
  public RunLoop loop(String name) {
    return name.endsWith("-log") ? new TimelineLoop(clock, name, MAX_SYNC_NANOS) : clock.loop(name);
  }

  @Override
  public RunLoop networkLoop(String name, Duration polling) {
    return loop(name);
  }

  @Override
  public RunLoop onDemandLoop(String name) {
    return loop(name);
  }

  @Override
  public Executor subscribers() {
    return loop("subscribers");
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) {
    return clock.runUntil(future::isDone, nanos);
  }

  /** Does not depend on the heap of the JVM. */
  @Override
  public long lagBytes() {
    return 256 << 20;
  }

  /** The real index has a thread of its own. Each start fills this one from the log. */
  @Override
  public SegmentIndex index(Path directory, long reserveBytes) {
    return new MemoryIndex();
  }

  @Override
  public BoundAddress bind(RunLoop loop, NodeOptions options) throws IOException {
    return FlowControl.over(ports.bind(loop, options), loop, clock, options);
  }

  @Override
  public byte[] freshDataId() {
    byte[] id = new byte[16];
    clock.random().nextBytes(id);
    return id;
  }

  @Override
  public long seed() {
    return clock.random().nextLong();
  }
}
