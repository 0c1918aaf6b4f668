package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.HealingProcess.CODECS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.common.io.Closer;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A managed cluster of three processes meets each kind of fault of a replica, while a client
 * writes. It has no spare node. In the end, each replica has each acknowledged write. Rules H.
 */
@EnabledOnOs(OS.LINUX)
@Tag("real-time")
class HealingTest {

  private static final int VOLUME_MEBIBYTES = 192;

  /** The state takes 45 % of a volume, so a second one does not fit beside the reserve. */
  private static final int LARGE_KEYS =
      (VOLUME_MEBIBYTES << 20) / 100 * 45 / HealingProcess.LARGE_BYTES;

  private static LimitedJvm jvm;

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
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private Writer in;

    Server() throws IOException {
      resources.register(SmallMount.at(Files.createDirectory(volume), VOLUME_MEBIBYTES));
    }

    void start() throws IOException {
      process =
          jvm.of(HealingProcess.class, volume.resolve("data"), address, addresses(servers))
              .builder()
              .redirectErrorStream(true)
              .start();
      in = process.outputWriter(UTF_8);
      BufferedReader out = process.inputReader(UTF_8);
      new Thread(() -> out.lines().forEach(this::printed)).start();
    }

    private void printed(String line) {
      if (line.startsWith(HealingProcess.ANSWER)) {
        answers.add(line.substring(HealingProcess.ANSWER.length()));
      } else {
        log.add(line);
        System.out.println(address + " " + line);
      }
    }

    void kill() throws InterruptedException {
      if (process != null) {
        process.toHandle().destroyForcibly(); // Leaves the output open for its reader.
        process.waitFor();
      }
    }

    String ask(String verb, Object argument) throws IOException, InterruptedException {
      in.write(verb + " " + group + " " + argument + "\n");
      in.flush();
      return requireNonNull(answers.poll(90, TimeUnit.SECONDS), address + " does not answer");
    }

    String await(String verb, Object argument, String pattern) {
      return Await.slowly(90, verb + " at " + address)
          .until(() -> ask(verb, argument), answer -> answer.matches(pattern));
    }

    void awaitRepair(RepairCause cause) {
      await("repairs", "", ".*" + cause + "=[1-9].*");
      await("state", "", "SERVING");
    }

    void requireNoRepair() throws Exception {
      String repairs = ask("repairs", "");
      assertTrue(repairs.matches("\\{[^1-9]*}"), repairs);
      assertEquals(List.of(), log.stream().filter(line -> line.contains("is deleted")).toList());
      assertFalse(Files.exists(ofGroup("damaged")));
    }

    void limitOpenFiles(int limit) throws Exception {
      assertEquals(
          0,
          new ProcessBuilder("prlimit", "--pid=" + process.pid(), "--nofile=" + limit + ":")
              .start()
              .waitFor());
    }

    Path database() {
      return volume.resolve("data/rocks/group-" + group);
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
        .whenComplete((result, failure) -> {
          if (failure == null && result.status() == Status.OK && isDone(result)) {
            acknowledged.add(key);
          }
        });
  }

  private static boolean isDone(ProposeResult result) {
    return result.output() instanceof byte[] output && new String(output, UTF_8).endsWith("done");
  }

  @BeforeAll
  static void packClasses(@TempDir Path jars) throws IOException {
    jvm = new LimitedJvm(jars);
  }

  @BeforeEach
  void startCluster() throws Exception {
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
  }

  private void startLoad() {
    var _ =
        load.scheduleWithFixedDelay(
            () -> {
              var _ = propose("put", "k" + keys.incrementAndGet(), "");
            },
            0,
            20,
            TimeUnit.MILLISECONDS);
    requireAllKeys();
  }

  private void awaitWrites() {
    int before = acknowledged.size();
    Await.slowly(60, "further writes").until(() -> acknowledged.size() > before + 20);
  }

  /** Waits for further writes, and then until each replica has all acknowledged keys. */
  private void requireAllKeys() {
    awaitWrites();
    for (List<String> part : Iterables.partition(List.copyOf(acknowledged), 1_000)) {
      String all = String.join(",", part);
      for (Server server : servers) {
        server.await("state", "", "SERVING");
        Await.slowly(60, "all keys at " + server.address)
            .until(() -> server.ask("has", all).equals(all));
      }
    }
  }

  /* A machine throws. */

  /** Returns when the victims wait at a command that the last server has in a checkpoint. */
  private void throwUntil(Path corrected, List<Server> victims) {
    startLoad();
    ProposeResult result =
        propose("throw-until", "survivor", " " + addresses(victims) + " " + corrected).join();
    assertEquals(Status.OK, result.status(), result.detail());
    awaitWrites();
    servers.get(2).checkpoint();
    for (Server victim : victims) {
      victim.await("state", "", "WAITING");
      victim.await("ready", "", "false");
    }
    servers.get(2).await("skywalker", "status", "1 .*" + HealingProcess.BUG + ".*");
  }

  @Test
  @Tag("extended")
  void aPassingExceptionHealsWithoutAForeignState() throws Exception {
    Path corrected = directory.resolve("corrected");
    throwUntil(corrected, servers.subList(0, 2));

    Files.createFile(corrected);

    requireAllKeys();
    for (Server server : servers) {
      server.requireNoRepair();
    }
  }

  @Test
  @Tag("extended")
  void aLastingExceptionIsPassedOnlyByADecision() throws Exception {
    Server victim = servers.get(0);
    throwUntil(directory.resolve("never"), List.of(victim));
    victim.kill();
    awaitWrites();
    servers.subList(1, 3).forEach(Server::checkpoint);
    victim.start();
    victim.await("state", "", "WAITING");
    awaitWrites();
    victim.requireNoRepair();

    resolveFor(servers.get(2));

    victim.awaitRepair(RepairCause.FAILED_MACHINE);
    requireAllKeys();
  }

  private void resolveFor(Server right) throws Exception {
    String output =
        servers.get(1).ask("skywalker", "resolve-dispute " + group + " " + right.ask("id", ""));
    assertTrue(output.startsWith("0 "), output);
  }

  /* Digests differ. */

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void differentStatesStayUntilTheOperatorNamesTheRightOne(boolean isMajorityWrong)
      throws Exception {
    startLoad();
    Server minority = servers.get(2);
    List<Server> wrong = isMajorityWrong ? servers.subList(0, 2) : List.of(minority);
    assertEquals(Status.OK, propose("diverge", "differs", " " + addresses(wrong)).join().status());
    minority.await("state", "", "DISPUTED");
    for (Server restarted : List.of(minority, servers.get(0))) {
      restarted.kill();
      awaitWrites(); // The second time, they need the vote of the minority.
      restarted.start();
      minority.await("state", "", "DISPUTED");
    }
    for (Server server : servers) {
      server.await("ready", "", "true");
      server.await("skywalker", "dispute " + group, "0 .*differ after instance.*");
      server.requireNoRepair();
    }

    Server named = isMajorityWrong ? minority : servers.get(1);
    resolveFor(named);

    wrong.forEach(server -> server.awaitRepair(RepairCause.DIFFERENT_STATE));
    requireAllKeys();
    for (Server server : servers) {
      assertEquals("", server.ask("has", "wrong"));
      server.await("skywalker", "dispute " + group, "0 No different digests.*");
    }
    // Rule H10: the other right server fetches the state too.
    wrong.forEach(server -> assertTrue(Files.exists(server.ofGroup("suspect/manifest"))));
    assertFalse(Files.exists(named.ofGroup("suspect/manifest")));
  }

  /* A shortage. */

  @Test
  @Tag("extended")
  void aReplicaWaitsForOpenFilesAndForPermissions() throws Exception {
    startLoad();
    Server victim = servers.get(0);
    victim.checkpoint();
    Path marker = Files.createFile(victim.database().resolve("marker"));

    victim.limitOpenFiles(3);
    awaitShortage(victim, "open files");
    victim.limitOpenFiles(LimitedJvm.OPEN_FILES);
    requireAllKeys();

    Set<PosixFilePermission> usual = Files.getPosixFilePermissions(victim.database());
    Files.setPosixFilePermissions(victim.database(), PosixFilePermissions.fromString("r-x------"));
    awaitShortage(victim, "[Dd]enied");
    victim.requireNoRepair();
    victim.kill();
    victim.start();
    victim.await("skywalker", "health", "1 .*[Dd]enied.*");
    Files.setPosixFilePermissions(victim.database(), usual);
    requireAllKeys();

    victim.requireNoRepair();
    assertTrue(Files.exists(marker), "the database was replaced");
  }

  /** Returns when an attempt to open the database again has failed too. */
  private void awaitShortage(Server victim, String cause) throws Exception {
    awaitWrites();
    victim.ask("checkpoint", ""); // RocksDB needs a new file for it.
    victim.await("state", "", "WAITING");
    servers.get(1).await("skywalker", "status", "1 .*cannot be created.*" + cause + ".*");
    awaitWrites();
  }

  /* Proof. */

  @Test
  @Tag("extended")
  void aDamagedFileIsRepaired() throws IOException {
    startLoad();
    Server victim = servers.get(0);
    try (RandomAccessFile file =
        new RandomAccessFile(largestTable(victim.checkpoint()).toFile(), "rw")) {
      int first = file.read();
      file.seek(0);
      file.write(first ^ 1);
    }
    victim.awaitRepair(RepairCause.DAMAGED_FILE);
    requireAllKeys();
  }

  @Test
  @Tag("extended")
  void aQueryStartsTheRepairOfAGroupWithoutWritesAndIsAnswered() throws Exception {
    for (int key = 0; key < 9; key++) {
      assertTrue(isDone(propose("large", "large" + key, "").join()));
    }
    String all = String.join(",", acknowledged);
    Server victim = servers.get(0);
    victim.await("has", all, all);
    victim.checkpoint();
    victim.kill();
    Path file = largestTable(victim.database());
    byte[] content = Files.readAllBytes(file);
    content[content.length / 2] ^= 1;
    Files.delete(file); // The checkpoint stays intact, so only a query finds the damage.
    Files.write(file, content);
    victim.start();
    victim.await("ready", "", "true");
    victim.requireNoRepair();

    Await.slowly(90, "the repair")
        .until(() -> {
          try (Client reader = Client.connect(victim.address)) {
            assertEquals(
                all,
                CODECS.result(
                    reader
                        .group(HealingProcess.TYPE)
                        .query(CODECS.query(all), ReadConsistency.LOCAL)
                        .join()));
          }
          return victim.ask("repairs", "").contains("DAMAGED_FILE=1")
              && victim.ask("state", "").equals("SERVING");
        });
    victim.await("has", all, all);
  }

  private static Path largestTable(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> TableFiles.isTable(file.toString()))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }

  @Test
  @Tag("extended")
  void aStateWithASkippedCommandIsReplaced() throws Exception {
    startLoad();
    Server robust = servers.get(1);
    List<Server> fragile = servers.stream().filter(server -> !server.equals(robust)).toList();
    Path signal = directory.resolve("signal");
    var _ = table.propose(CODECS.command("throw-after bad " + addresses(fragile) + " " + signal));
    robust.await("has", "bad", "bad");
    robust.checkpoint();
    String id = robust.ask("id", "");
    robust.kill();
    Files.createFile(signal);

    fragile.forEach(server -> server.await("state", "", "WAITING"));
    String failure = "0 .*?failed at instance (\\d+):.*?Command (\\d+) has.*";
    String place =
        fragile
            .get(0)
            .await("skywalker", "failed-command " + group, failure)
            .replaceFirst(failure, " $1 $2 ");
    fragile.get(0).await("skywalker", "skip-command " + group + place + id, "0 .*");
    fragile.forEach(server -> server.await("state", "", "SERVING"));
    robust.start();
    robust.awaitRepair(RepairCause.SKIPPED_COMMAND);
    assertEquals("", robust.ask("has", "bad"));
    requireAllKeys();
  }

  @Test
  @Tag("long")
  void aMemberWithoutRoomForASecondStateIsRepaired() throws Exception {
    startLoad();
    Server victim = servers.get(2);
    writeLargeKeys();
    requireAllKeys();
    victim.checkpoint();
    victim.kill();
    writeLargeKeys();
    servers.stream().filter(server -> !server.equals(victim)).forEach(Server::checkpoint);
    victim.start();
    victim.awaitRepair(RepairCause.NO_ROOM);
    requireAllKeys();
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
                      .filter(result -> !isDone(result))
                      .map(result -> result.status() + " " + result.detail())
                      .toList(),
              List::isEmpty);
    }
  }
}
