package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.HealingProcess.CODECS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A managed cluster of three processes repairs each kind of fault of a replica, while a client
 * writes. It has no spare node. Rules H1 to H7.
 */
@Tag("long")
@Tag("real-time")
class HealingTest {

  private static final int VOLUME_MEBIBYTES = 192;

  /** The state takes 45 % of a volume, so a second one does not fit beside the reserve. */
  private static final int LARGE_KEYS =
      (VOLUME_MEBIBYTES << 20) / 100 * 45 / HealingProcess.LARGE_BYTES;

  @TempDir Path directory;

  private final Closer resources = Closer.create();
  private final List<Server> servers = new ArrayList<>();
  private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final AtomicInteger keys = new AtomicInteger();
  private RemoteGroup table;
  private int group;

  private final class Server {
    final String address = "127.0.0.1:" + FreePorts.find();
    final Path volume = directory.resolve("volume-" + servers.size());
    private Process process;
    private BufferedReader out;
    private Writer in;

    Server() throws IOException {
      resources.register(SmallMount.at(Files.createDirectory(volume), VOLUME_MEBIBYTES));
    }

    void start() throws IOException {
      process =
          Jvm.of(HealingProcess.class, volume.resolve("data"), address, addresses(servers))
              .builder()
              .redirectErrorStream(true)
              .start();
      out = process.inputReader(UTF_8);
      in = process.outputWriter(UTF_8);
    }

    void kill() throws InterruptedException {
      if (process != null) {
        process.destroyForcibly().waitFor();
      }
    }

    /** Copies the log of the process to the output of the test, up to the answer. */
    String ask(String verb, Object argument) throws IOException {
      in.write(verb + " " + group + " " + argument + "\n");
      in.flush();
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        if (line.startsWith(HealingProcess.ANSWER)) {
          return line.substring(HealingProcess.ANSWER.length());
        }
        System.out.println(address + " " + line);
      }
      throw new IOException("The process at " + address + " has ended");
    }

    void await(String verb, Object argument, String pattern) {
      Await.slowly(90, verb + " at " + address)
          .until(() -> ask(verb, argument), answer -> answer.matches(pattern));
    }

    void awaitRepair(RepairCause cause) {
      await("repairs", "", ".*" + cause + "=[1-9].*");
      await("state", "", "SERVING");
    }

    /** Returns the directory of a new checkpoint. */
    Path checkpoint() {
      String instance =
          Await.slowly(60, "a checkpoint")
              .until(() -> ask("checkpoint", ""), it -> it.matches("\\d+"));
      return ofGroup("checkpoint-" + instance);
    }

    Path ofGroup(String name) {
      return volume.resolve("data/groups/" + group).resolve(name);
    }
  }

  private static String addresses(List<Server> some) {
    return some.stream().map(server -> server.address).collect(Collectors.joining(","));
  }

  @AfterEach
  void stop() throws Exception {
    try (resources) {
      load.shutdownNow();
      for (Server server : servers) {
        server.kill();
      }
    }
  }

  private CompletableFuture<ProposeResult> propose(String verb, String key, String rest) {
    return table
        .propose(CODECS.command(verb + " " + key + rest))
        .whenComplete(
            (result, failure) -> {
              if (failure == null && result.status() == Status.OK && isDone(result)) {
                acknowledged.add(key);
              }
            });
  }

  private static boolean isDone(ProposeResult result) {
    return result.output() instanceof byte[] output && new String(output, UTF_8).endsWith("done");
  }

  @Test
  void eachFaultOfAReplicaIsRepairedUnderLoadAndNothingIsLost() throws Exception {
    for (int i = 0; i < 3; i++) {
      servers.add(new Server());
    }
    for (Server server : servers) {
      server.start();
    }
    servers.forEach(server -> server.await("nodes", "", "3"));
    group = Integer.parseInt(servers.get(0).ask("create", ""));
    Client client =
        Client.connect(servers.stream().map(server -> server.address).toArray(String[]::new));
    resources.register(client::close);
    table = client.group(HealingProcess.TYPE);
    var unused =
        load.scheduleWithFixedDelay(
            () -> {
              var unusedResult = propose("put", "k" + keys.incrementAndGet(), "");
            },
            0,
            20,
            TimeUnit.MILLISECONDS);
    requireAllKeys();

    twoMachinesThrow();
    requireAllKeys();
    aStateDiffers(servers.get(2));
    requireAllKeys();
    aFileIsDamaged(servers.get(0));
    requireAllKeys();
    theOnlyCheckpointHasASkippedCommand(servers.get(1));
    requireAllKeys();
    aMemberHasNoRoomForASecondState(servers.get(2));
    requireAllKeys();
  }

  /** Waits for further writes, and then until each replica has all acknowledged keys. */
  private void requireAllKeys() {
    int before = acknowledged.size();
    Await.slowly(60, "further writes").until(() -> acknowledged.size() > before + 20);
    for (List<String> part : Iterables.partition(List.copyOf(acknowledged), 1_000)) {
      String all = String.join(",", part);
      for (Server server : servers) {
        server.await("state", "", "SERVING");
        Await.slowly(60, "all keys at " + server.address)
            .until(() -> server.ask("has", all).equals(all));
      }
    }
  }

  private void twoMachinesThrow() {
    List<Server> victims = servers.subList(0, 2);
    ProposeResult result = propose("throw", "survivor", " " + addresses(victims)).join();
    assertEquals(Status.OK, result.status(), result.detail());
    victims.forEach(victim -> victim.awaitRepair(RepairCause.FAILED_MACHINE));
  }

  private void aStateDiffers(Server victim) throws IOException {
    assertEquals(Status.OK, propose("diverge", "differs", " " + victim.address).join().status());
    victim.awaitRepair(RepairCause.DIFFERENT_STATE);
    assertEquals("", victim.ask("has", "wrong"));
    assertTrue(Files.exists(victim.ofGroup("suspect/manifest")));
  }

  private void aFileIsDamaged(Server victim) throws IOException {
    try (Stream<Path> files = Files.walk(victim.checkpoint());
        RandomAccessFile table =
            new RandomAccessFile(
                files
                    .filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow()
                    .toFile(),
                "rw")) {
      int first = table.read();
      table.seek(0);
      table.write(first ^ 1);
    }
    // The machine shares the table, and may read it before the check of the files does.
    victim.await("repairs", "", ".*(DAMAGED_FILE=1|FAILED_MACHINE=2).*");
  }

  private void theOnlyCheckpointHasASkippedCommand(Server robust) throws Exception {
    List<Server> fragile = servers.stream().filter(server -> !server.equals(robust)).toList();
    Path signal = directory.resolve("signal");
    var unused = table.propose(CODECS.command("throw bad " + addresses(fragile) + " " + signal));
    robust.await("has", "bad", "bad");
    robust.checkpoint();
    String id = robust.ask("id", "");
    robust.kill();
    Files.createFile(signal);

    fragile.forEach(server -> server.await("state", "", "WAITING"));
    fragile.get(0).await("skip", id, "1 OK");
    fragile.forEach(server -> server.await("state", "", "SERVING"));
    robust.start();
    robust.awaitRepair(RepairCause.SKIPPED_COMMAND);
    assertEquals("", robust.ask("has", "bad"));
  }

  private void aMemberHasNoRoomForASecondState(Server victim) throws Exception {
    writeLargeKeys();
    requireAllKeys();
    victim.checkpoint();
    victim.kill();
    writeLargeKeys();
    servers.stream().filter(server -> !server.equals(victim)).forEach(Server::checkpoint);
    victim.start();
    victim.awaitRepair(RepairCause.NO_ROOM);
  }

  private void writeLargeKeys() {
    String padding = " - " + "x".repeat(HealingProcess.LARGE_BYTES);
    for (List<Integer> part :
        Iterables.partition(IntStream.range(0, LARGE_KEYS).boxed().toList(), 16)) {
      Await.slowly(90, "space")
          .until(
              () ->
                  part.stream()
                      .map(key -> propose("large", "large" + key, padding))
                      .toList()
                      .stream()
                      .map(CompletableFuture::join)
                      .allMatch(HealingTest::isDone));
    }
  }
}
