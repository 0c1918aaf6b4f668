package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.space.MachineShare;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.FlowControl;
import io.github.skywalker.network.NettyAddress;
import io.github.skywalker.network.SocketLoop;
import io.github.skywalker.network.feed.SubscriberThreads;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.index.LevelDbIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.OnDemandLoop;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.SharedLoops;
import io.github.skywalker.util.TaskLoop;
import io.github.skywalker.util.ThreadLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The clock, threads, file system and network of this computer. */
public final class SystemWorld implements World {

  private static final int DATA_ID_BYTES = 16;

  private final SecureRandom random = new SecureRandom();

  /** Each replica needs seeds, and {@link #random} is slow. */
  private final SplittableRandom seeds = new SplittableRandom(random.nextLong());

  private final Disk disk = new FileDisk();

  /**
   * The loops that the network thread may run. A callback can also reach those of another node in
   * the same JVM, but a node that closes looks for stuck code only among its own threads.
   */
  private final Set<Object> guests = ConcurrentHashMap.newKeySet();

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public RunLoop loop(String name) {
    return new ThreadLoop(name, Clock.SYSTEM);
  }

  @Override
  public RunLoop inlineLoop(String name, Duration limit) {
    RunLoop loop = new ThreadLoop(name, Clock.SYSTEM, limit);
    guests.add(loop);
    return loop;
  }

  @Override
  public List<TaskLoop> sharedLoops(String owner, List<String> roles) {
    List<TaskLoop> shared = SharedLoops.start(owner + "-machines", roles.size());
    guests.addAll(shared);
    return shared;
  }

  @Override
  public RunLoop onDemandLoop(String name) {
    return new OnDemandLoop(name, Clock.SYSTEM, Duration.ofSeconds(5));
  }

  @Override
  public Executor subscribers() {
    return new SubscriberThreads(Clock.SYSTEM);
  }

  @Override
  public boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    try {
      future.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | CancellationException failed) {
      return true;
    } catch (TimeoutException late) {
      return false;
    }
  }

  @Override
  public RunLoop networkLoop(String name, Duration polling) throws IOException {
    try {
      return new SocketLoop(name, Clock.SYSTEM, polling, guests::contains);
    } catch (RuntimeException e) { // Usually a lack of file descriptors.
      throw Descriptors.explain(
          "The network loop", new IOException(ExceptionText.rawMessage(e), e));
    }
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public MachineShare machineShare(Path directory) throws IOException {
    return MachineShare.of(directory);
  }

  @Override
  public boolean hasFilesAbove(double part) {
    return Descriptors.areUsedAbove(part);
  }

  @Override
  public SegmentIndex index(Path directory, long reserveBytes) throws IOException {
    return LevelDbIndex.open(directory, reserveBytes);
  }

  @Override
  public BoundAddress bind(RunLoop loop, NodeOptions options) throws IOException {
    return FlowControl.over(NettyAddress.bind((SocketLoop) loop, options), loop, clock(), options);
  }

  @Override
  public byte[] freshDataId() {
    byte[] id = new byte[DATA_ID_BYTES];
    random.nextBytes(id);
    return id;
  }

  @Override
  public long seed() {
    synchronized (seeds) {
      return seeds.nextLong();
    }
  }
}
