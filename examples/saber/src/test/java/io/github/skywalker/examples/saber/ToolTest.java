package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.shell.Connector;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up, restores and recovers saber with the command {@code skywalker}, all as processes. */
@Tag("extended")
@Tag("real-time")
class ToolTest {

  private static final Class<?> SKYWALKER = io.github.skywalker.paxos.tool.Main.class;

  @TempDir Path directory;

  private final List<Process> processes = new ArrayList<>();

  /** The servers of one cluster, on free ports. */
  private final class Cluster {
    private final String name;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Integer> adminPorts = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private final List<Process> servers = new ArrayList<>();

    Cluster(String name, int size) throws IOException {
      this.name = name;
      for (int id = 1; id <= size; id++) {
        members.add(id + "=127.0.0.1:" + FreePorts.find());
        clientPorts.add(FreePorts.find());
        adminPorts.add(FreePorts.find());
      }
    }

    /** Returns the options that describe a server, for saber and for a restore. */
    String server(int id) {
      return " --cluster %s --members %s --id %d --data %s-%d"
          .formatted(name, String.join(",", members), id, name, id);
    }

    String admin() {
      return " --admin 127.0.0.1:" + adminPorts.get(0) + " --admin-token-file token";
    }

    void start() throws IOException {
      for (int id = 1; id <= members.size(); id++) {
        String line =
            "server"
                + server(id)
                + " --client-port "
                + clientPorts.get(id - 1)
                // With these two, clients see the replicated list of servers.
                + " --set reconfigEnabled=true --set standaloneEnabled=false"
                + " --set clientPortAddress=127.0.0.1 --admin-token-file token --admin-port "
                + adminPorts.get(id - 1);
        servers.add(launch(Main.class, line, name + "-" + id + ".log"));
      }
      for (int id = 1; id <= members.size(); id++) {
        InetSocketAddress address =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPorts.get(id - 1));
        Path log = directory.resolve(name + "-" + id + ".log");
        Await.slowly(90, log.toString())
            .until(() ->
                Files.readString(log).contains("has an admin page") && Probe.isServing(address));
      }
    }

    ZooKeeper connect(int id) throws Exception {
      return new Connector(null, 60).open("127.0.0.1:" + clientPorts.get(id - 1), event -> {});
    }

    void kill() {
      servers.forEach(server -> server.destroyForcibly().onExit().join());
    }
  }

  private Process launch(Class<?> program, String line, String log) throws IOException {
    Process process =
        Jvm.of(program).arguments(List.of(line.split(" "))).start(directory.resolve(log));
    processes.add(process);
    return process;
  }

  private String run(int code, Class<?> program, String line) throws Exception {
    String log = "command-" + processes.size() + ".log";
    Process process = launch(program, line, log);
    assertTrue(process.waitFor(90, TimeUnit.SECONDS), line);
    String output = Files.readString(directory.resolve(log));
    assertEquals(code, process.exitValue(), output);
    return output;
  }

  @AfterEach
  void stop() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private static void create(ZooKeeper client, String path) throws Exception {
    client.create(
        path,
        path.getBytes(StandardCharsets.UTF_8),
        ZooDefs.Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT);
  }

  /** Creates /load/0, /load/1 and so on, until it is stopped. Counts the acknowledged nodes. */
  private static Void load(ZooKeeper client, AtomicInteger created, AtomicBoolean stop)
      throws Exception {
    while (!stop.get()) {
      try {
        create(client, "/load/" + created.get());
        created.incrementAndGet();
      } catch (KeeperException.NodeExistsException createdBeforeTheLoss) {
        created.incrementAndGet();
      } catch (KeeperException.ConnectionLossException repeated) {
        // A slow computer causes elections.
      }
    }
    return null;
  }

  @Test
  void aBackupUnderLoadIsRestoredAndTheNewClusterIsRecoveredFromOneSurvivor() throws Exception {
    Files.writeString(directory.resolve("token"), "0123456789abcdef");
    Cluster first = new Cluster("saber", 3);
    first.start();
    ZooKeeper writer = first.connect(2);
    create(writer, "/load");
    AtomicInteger created = new AtomicInteger();
    AtomicBoolean stop = new AtomicBoolean();
    FutureTask<Void> load = new FutureTask<>(() -> load(writer, created, stop));
    new Thread(load, "load").start();
    int before;
    try {
      Await.slowly(60, "the load").until(() -> created.get() >= 100);
      before = created.get();
      run(0, SKYWALKER, "backup --to backup" + first.admin());
      assertTrue(created.get() > before, "The load has continued during the backup");
    } finally {
      stop.set(true);
    }
    load.get(60, TimeUnit.SECONDS);
    writer.close();
    String members = run(0, Main.class, "shell" + first.admin() + " members");
    assertTrue(members.contains(String.join(" ", first.members)), members);
    first.kill();

    Cluster second = new Cluster("second", 2);
    for (int id = 1; id <= 2; id++) {
      run(0, SKYWALKER, "restore --from backup" + second.server(id) + "/saber");
    }
    second.start();
    ZooKeeper reader = second.connect(2);
    Set<String> restored = Set.copyOf(reader.getChildren("/load", false));
    assertTrue(
        restored.size() >= before,
        restored.size() + " nodes, but " + before + " were acknowledged");
    assertEquals(
        IntStream.range(0, restored.size()).mapToObj(Integer::toString).collect(Collectors.toSet()),
        restored);
    create(reader, "/after-restore");
    reader.close();
    second.kill();

    Cluster third = new Cluster("third", 1);
    String recover = "recover --from second-2" + third.server(1) + "/saber";

    assertTrue(run(1, SKYWALKER, recover).contains("are lost, even if they were acknowledged"));
    assertFalse(Files.exists(directory.resolve("third-1")));
    run(0, SKYWALKER, recover + " --accept-data-loss");
    third.start();
    ZooKeeper last = third.connect(1);
    assertEquals(restored, Set.copyOf(last.getChildren("/load", false)));
    assertEquals(
        "/after-restore",
        new String(last.getData("/after-restore", false, null), StandardCharsets.UTF_8));
    create(last, "/after-recovery");
    Await.slowly(60, "the list of servers")
        .untilAsserted(() -> {
          String config = new String(last.getConfig(false, null), StandardCharsets.UTF_8);
          assertTrue(config.contains(third.members.get(0)) && !config.contains("server.2"), config);
        });
    last.close();
  }
}
