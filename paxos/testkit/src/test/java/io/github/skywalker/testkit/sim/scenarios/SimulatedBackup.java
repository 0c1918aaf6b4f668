package io.github.skywalker.testkit.sim.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.BackupSource;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.testkit.sim.world.CheckpointFiles;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.ScratchDirectory;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Backs a simulated managed cluster up to real files, and restores it onto empty simulated disks.
 * Both steps run the production code. The cluster continues while the backup waits for a node.
 */
@NullMarked
final class SimulatedBackup implements BackupSource, AutoCloseable {

  /** Replaces the random digits of the backup and of the new cluster, so that a seed repeats. */
  private static final String DIGITS = "0123456789abcdef";

  /** All files of the simulator are smaller. */
  private static final int MAX_FILE_BYTES = 256 << 10;

  private record SavedFile(int group, long instance, int number) {}

  private final Script script;
  private final Node node;
  private final Runnable beforeCheckpoint;
  private final ScratchDirectory scratch = new ScratchDirectory();
  private final Path directory = scratch.fresh();

  /** The node that has taken the last checkpoint of each group. It is called directly. */
  private final Map<Integer, Node> holders = new HashMap<>();

  /*
   * The backup repeats some calls after real times. The repetitions must not reach the simulation.
   */
  private final Map<SavedFile, byte[]> files = new HashMap<>();
  private final Set<SavedFile> keptLogs = new HashSet<>();

  SimulatedBackup(Script script, Runnable beforeCheckpoint) {
    this.script = script;
    this.node = Script.node(script.hosts.get(0));
    this.beforeCheckpoint = beforeCheckpoint;
  }

  void write() throws IOException {
    BackupManifest manifest =
        ClusterBackup.of(this).bytesPerSecond(Long.MAX_VALUE).writeTo(directory);
    Path file = directory.resolve(BackupManifest.FILE);
    String text = Files.readString(file).replace(manifest.id(), DIGITS + DIGITS);
    String content = text.substring(0, text.lastIndexOf("checksum="));
    Files.writeString(
        file,
        content
            + "checksum="
            + HexFormat.of().toHexDigits(Checksum.of(content.getBytes(UTF_8)))
            + "\n");
    script.fabric.figures().count(Feature.BACKUPS.figure());
  }

  /** Stops all hosts, and gives them the data directories of a new cluster. Returns the content. */
  BackupManifest restore(ManagedHosts managed) throws IOException {
    List<String> nodes =
        managed.fullHosts().stream()
            .map(host -> ManagedHosts.address(host) + "=" + managed.zone(host))
            .sorted()
            .toList();
    String hash =
        CatalogImages.clusterId(
            (DIGITS + BackupManifest.read(directory).id() + nodes).getBytes(UTF_8));
    ManagedRestore restore =
        ManagedRestore.of(
            directory,
            nodes.stream().map(ManagedRestore.Host::parse).toList(),
            DIGITS + hash.substring(DIGITS.length()));
    for (Host host : script.hosts) {
      managed.emptyDisk(host);
      if (managed.isWitness(host)) {
        continue; // It joins the new cluster.
      }
      new CheckpointFiles(host.disk(), scratch)
          .save(
              Path.of("/data").toAbsolutePath(),
              local -> {
                restore.createNode(Address.parse(ManagedHosts.address(host)), local);
                if (script.swarm.isMixed()) {
                  shortenSegments(local.resolve(NodeDirectory.LOG));
                }
              });
    }
    managed.replaceCluster(restore.clusterId());
    return BackupManifest.read(directory);
  }

  /** Cuts the unused end of each file of a log, whose scan would take longer than the whole run. */
  private static void shortenSegments(Path log) throws IOException {
    try (Stream<Path> files = Files.list(log)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
          channel.truncate(MAX_FILE_BYTES);
        }
      }
    }
  }

  @Override
  public boolean isManaged() {
    return true;
  }

  @Override
  public String clusterName() {
    return node.clusterName();
  }

  @Override
  public SortedSet<Integer> groups() {
    return node.groups();
  }

  @Override
  public long checkpoint(int group) throws IOException {
    beforeCheckpoint.run();
    List<Node> replicas =
        script.hosts.stream()
            .filter(host -> host.isUp() && !host.isWitness())
            .map(Script::node)
            .filter(each -> each.groups().contains(group))
            .toList();
    if (replicas.isEmpty()) { // A split has not yet created the group, or has removed it.
      throw new IOException("No node has group " + group + ".");
    }
    Node holder = replicas.get(script.random.nextInt(replicas.size()));
    holders.put(group, holder);
    return script
        .call("a checkpoint", () -> ClusterBackup.checkpoint(holder, group))
        .orElseThrow(InterruptedIOException::new);
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    SavedFile wanted = new SavedFile(group, instance, file);
    if (file == ClusterControl.LOG_FILE) {
      return readLog(wanted, offset, length);
    }
    byte[] content = files.get(wanted);
    if (content == null) {
      content = fetch(wanted, 0, MAX_FILE_BYTES);
      files.put(wanted, content);
    }
    return Arrays.copyOfRange(
        content, (int) offset, (int) Math.min(content.length, offset + length));
  }

  private byte[] readLog(SavedFile log, long after, int length) throws IOException {
    if (length == 0) {
      return keptLogs.add(log) ? fetch(log, after, 0) : new byte[0];
    }
    beforeCheckpoint.run();
    script.fabric.figures().count("pieces of logs in backups");
    return fetch(log, after, length);
  }

  private byte[] fetch(SavedFile file, long offset, int length) throws IOException {
    CompletableFuture<byte[]> piece =
        Objects.requireNonNull(holders.get(file.group))
            .control()
            .readCheckpoint(file.group, file.instance, file.number, offset, length);
    script.pass(4 * script.swarm.hopNanos); // Mostly enough; await takes much longer steps.
    script.await("a piece of a checkpoint", piece::isDone);
    if (script.hasFailed()) {
      throw new InterruptedIOException();
    }
    try {
      return piece.join();
    } catch (CompletionException failed) {
      throw new IOException(failed);
    }
  }

  @Override
  public void close() {
    scratch.close();
  }
}
