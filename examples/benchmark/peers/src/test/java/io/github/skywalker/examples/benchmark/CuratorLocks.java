package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.locks.LockSystem;
import io.github.skywalker.examples.benchmark.locks.LockWorker;
import io.github.skywalker.examples.benchmark.system.FreePorts;
import io.github.skywalker.examples.benchmark.system.SystemUnderTest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** Curator on ZooKeeper with its default options, for {@code benchmark locks}. */
final class CuratorLocks implements LockSystem {
  private static final String HOST = "127.0.0.1";
  private static final int NODES = SystemUnderTest.NODES;

  public static void main(String[] arguments) throws Exception {
    LockWorker.serve(new CuratorLocks(), arguments);
  }

  /** The times are those of ZooKeeper's sample configuration. */
  @Override
  public String start(Path directory, List<Closeable> servers) throws IOException {
    List<Integer> ports = FreePorts.find(3 * NODES);
    List<String> shared = new ArrayList<>(List.of("tickTime=2000", "initLimit=10", "syncLimit=5"));
    shared.addAll(List.of("admin.enableServer=false", "maxClientCnxns=0"));
    shared.add("clientPortAddress=" + HOST);
    for (int i = 0; i < NODES; i++) {
      String peerPorts = ports.get(NODES + i) + ":" + ports.get(2 * NODES + i);
      shared.add("server." + (i + 1) + "=" + HOST + ":" + peerPorts);
    }
    List<String> addresses = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      Path data = Files.createDirectories(directory.resolve("node-" + i));
      Files.writeString(data.resolve("myid"), Integer.toString(i + 1));
      List<String> lines = new ArrayList<>(shared);
      lines.addAll(List.of("dataDir=" + data, "clientPort=" + ports.get(i)));
      List<String> command = LockWorker.sameJava();
      command.add("org.apache.zookeeper.server.quorum.QuorumPeerMain");
      command.add(Files.write(data.resolve("zoo.cfg"), lines).toString());
      Process server =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
      servers.add(() -> server.destroyForcibly().onExit().join());
      addresses.add(HOST + ":" + ports.get(i));
    }
    return String.join(",", addresses);
  }

  @Override
  public Contender connect(String address, Duration lease) throws Exception {
    int millis = (int) lease.toMillis();
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(address, millis, millis, new RetryNTimes(10, 100));
    client.start();
    if (!client.blockUntilConnected(1, TimeUnit.MINUTES)) {
      throw new IOException("ZooKeeper has not started in a minute.");
    }
    InterProcessMutex lock = new InterProcessMutex(client, "/lock");
    return new Contender() {
      @Override
      public void underLock(Runnable task) throws Exception {
        lock.acquire();
        try {
          task.run();
        } finally {
          lock.release();
        }
      }

      @Override
      public void lead(String election) throws Exception {
        LeaderLatch latch = new LeaderLatch(client, "/" + election);
        latch.start();
        latch.await();
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}
