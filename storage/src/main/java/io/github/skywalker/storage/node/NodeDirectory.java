package io.github.skywalker.storage.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.IdHash;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of one node: its lock, and the file {@code node.meta}. That file has the facts
 * about the node and its peers that the node needs before it sends any message. Rule D1.
 *
 * <p>Each change replaces the file atomically. Thread: any; the methods that write wait for the
 * disk.
 *
 * <p>The last release can open the directory until {@link #useFormat} is called with a newer
 * format. The directory of an earlier release is raised to the format of the last one when it
 * opens.
 */
public final class NodeDirectory implements Closeable {

  /** The file that identifies the node and its cluster. */
  public static final String META = "node.meta";

  /** The lock file, which excludes a second process. */
  public static final String LOCK = "lock";

  /** The file that keeps a node from taking part; see {@link #noteExclusion}. */
  public static final String EXCLUDED = "excluded";

  /** The file of a node that has joined a managed cluster; see {@link #noteCluster}. */
  public static final String CLUSTER = "cluster";

  /** The empty file that marks the directory of a witness. */
  public static final String WITNESS = "witness";

  public static final String LOG = "log";

  /** The newest format version of the data directory and of the messages that this build knows. */
  public static final int NEWEST_FORMAT = NodeMeta.NEWEST_FORMAT;

  /** The format of the last release. A node runs in no older one. */
  public static final int OLDEST_FORMAT = NodeMeta.OLDEST_FORMAT;

  /** A file that the releases up to 0.8.0 write before the first {@link #META}. It is not read. */
  private static final String MADE_FOR = "made-for-format";

  public static final int MAX_DATA_ID_BYTES = 64;

  /** Null for a node that stores nothing on disk. */
  private final @Nullable Disk disk;

  private final Path directory;
  private final Closeable lock;
  private final Path file;
  private final long longestLeaseAtStart;
  private final long start;

  /**
   * Identifies the version of {@code node.meta} that this process has written last; see {@link
   * #checkOwned}.
   */
  private volatile @Nullable Object written;

  private volatile NodeMeta meta;
  private volatile boolean isWitness;

  private NodeDirectory(
      @Nullable Disk disk, Path directory, Closeable lock, NodeMeta meta, long start) {
    this.disk = disk;
    this.directory = directory;
    this.lock = lock;
    this.file = directory.resolve(META);
    this.meta = meta;
    this.start = start;

    this.longestLeaseAtStart = meta.longestLeaseNanos();
  }

  /**
   * Opens the directory and increases the boot count, which is durable when this method returns.
   * Formats the directory if it is empty or does not exist.
   *
   * @param dataDirectory the directory of this node; no other node may use it
   * @param fresh random bytes, from 1 to {@link #MAX_DATA_ID_BYTES}. They identify this start. If
   *     the directory is formatted now, they also become its data id.
   * @throws DamagedException if the directory is damaged, or belongs to another node or cluster
   * @throws IOException if another process uses the directory, or if reading or writing fails
   */
  public static NodeDirectory open(
      Disk disk, Path dataDirectory, String clusterName, int nodeId, byte[] fresh)
      throws IOException {
    if (fresh.length == 0 || fresh.length > MAX_DATA_ID_BYTES) {
      throw new IllegalArgumentException(
          "A data id needs 1 to " + MAX_DATA_ID_BYTES + " bytes, but has " + fresh.length);
    }
    Path directory = dataDirectory.toAbsolutePath().normalize();
    Closeable lock = lock(disk, directory);
    try {
      NodeMeta meta = load(disk, directory, clusterName, nodeId, fresh);
      disk.makePrivate(directory);
      long start = IdHash.of(fresh);

      NodeDirectory opened = new NodeDirectory(disk, directory, lock, meta, start);
      opened.storeStart();
      return opened;
    } catch (IOException | RuntimeException e) {
      try (lock) {
        throw e;
      }
    }
  }

  private void storeStart() throws IOException {
    try {
      replace(meta.started(start));
    } catch (IOException failed) {
      throw new IOException(
          "The data directory "
              + directory
              + " cannot be written: "
              + failed
              + ". Free some space, or check the disk and the permissions, and start the node"
              + " again.",
          failed);
    }
  }

  /**
   * Returns an instance that stores everything in memory only, until the process ends.
   *
   * @param fresh random bytes, from 1 to {@link #MAX_DATA_ID_BYTES}
   */
  public static NodeDirectory inMemory(String clusterName, int nodeId, byte[] fresh) {
    long start = IdHash.of(fresh);
    NodeMeta meta = NodeMeta.fresh(clusterName, nodeId, fresh).started(start);
    return new NodeDirectory(null, Path.of(""), () -> {}, meta, start);
  }

  /**
   * Writes the file that identifies the node of a new data directory, whose log and checkpoints
   * were written before. A directory without this file is refused, so it must be written last.
   *
   * <p>The directory has the newest format from the beginning. So the peers store the first start
   * of the node, and detect a directory that is created in the same way again.
   *
   * @param dataId identifies the directory; from 1 to {@link #MAX_DATA_ID_BYTES} bytes
   * @param bootCount the boot count before the first start
   * @param peers the data ids of the nodes that are created together with this one. Other
   *     directories are refused for these nodes.
   */
  public static void create(
      Disk disk,
      Path dataDirectory,
      String clusterName,
      int nodeId,
      byte[] dataId,
      long bootCount,
      Map<Integer, byte[]> peers)
      throws IOException {
    SortedMap<Integer, PeerRecord> known = new TreeMap<>();
    peers.forEach((peer, id) -> known.put(peer, new PeerRecord(id, 0, 0)));
    NodeMeta meta =
        new NodeMeta(
            clusterName,
            nodeId,
            dataId.clone(),
            bootCount,
            true,
            0,
            known,
            NEWEST_FORMAT,
            NEWEST_FORMAT,
            List.of());
    Path directory = dataDirectory.toAbsolutePath().normalize();
    DurableFiles.write(disk, directory.resolve(META), meta.encode());
  }

  /**
   * Formats an empty directory like {@link #open}, and closes it. Changes nothing in a directory
   * that the node has already.
   */
  public static void claim(Disk disk, Path directory, String clusterName, int nodeId, byte[] fresh)
      throws IOException {
    if (stored(disk, directory) == null) {
      open(disk, directory, clusterName, nodeId, fresh).close();
      return;
    }
    lock(disk, directory).close();
    var _ = load(disk, directory, clusterName, nodeId, fresh);
  }

  private static Closeable lock(Disk disk, Path directory) throws IOException {
    try {
      DurableFiles.createDirectories(disk, directory);
      return disk.lock(directory.resolve(LOCK));
    } catch (FileSystemException e) {
      String why =
          e.getReason() == null ? "access to " + e.getFile() + " is denied" : e.getReason();
      throw new IOException(
          "The data directory "
              + directory
              + " cannot be written: "
              + why
              + ". Let the user that runs the node write there, or name another directory.",
          e);
    }
  }

  private static NodeMeta load(
      Disk disk, Path directory, String clusterName, int nodeId, byte[] freshDataId)
      throws IOException {
    Path file = directory.resolve(META);
    NodeMeta meta = stored(disk, directory);
    if (meta == null) {
      refuseOtherFiles(disk, directory);
      return NodeMeta.fresh(clusterName, nodeId, freshDataId);
    }
    if (!meta.clusterName().equals(clusterName)) {
      throw new DamagedException(
          String.format(
              "%s belongs to the cluster \"%s\", not to \"%s\", as %s says. Nothing was changed;"
                  + " name the right directory or the right cluster.",
              directory, meta.clusterName(), clusterName, file));
    }
    if (meta.nodeId() != nodeId) {
      throw new DamagedException(
          String.format(
              "%s belongs to node %s, not to node %s, as %s says. Nothing was changed; name the"
                  + " right directory or the right node.",
              directory, meta.nodeId(), nodeId, file));
    }
    return meta;
  }

  /**
   * Refuses to format a directory with other files: it may have belonged to a node whose votes must
   * not be forgotten.
   */
  private static void refuseOtherFiles(Disk disk, Path directory) throws IOException {
    List<String> found =
        disk.list(directory).stream()
            .filter(
                name -> !name.equals(LOCK) && !name.equals(META + DurableFiles.TEMPORARY_SUFFIX))
            .filter(name -> !name.equals("lost+found"))
            .toList();
    Set<String> ofInterruptedStart = Set.of(MADE_FOR, MADE_FOR + DurableFiles.TEMPORARY_SUFFIX);
    if (!ofInterruptedStart.containsAll(found)) {
      throw new DamagedException(
          String.format(
              "%s holds %s, but no %s to identify its node. Nothing was changed. If this is the"
                  + " directory of a node, restore that file. Otherwise name an empty directory. A"
                  + " node with static groups then needs an id that was never used.",
              directory, String.join(", ", found), META));
    }
  }

  /** Returns the id of the node that a directory belongs to; 0 if it belongs to none. */
  public static int storedNodeId(Disk disk, Path dataDirectory) throws IOException {
    NodeMeta meta = stored(disk, dataDirectory);
    return meta == null ? 0 : meta.nodeId();
  }

  /** Reads {@link #META} without a lock; null if the directory belongs to no node. */
  public static @Nullable NodeMeta stored(Disk disk, Path dataDirectory) throws IOException {
    Path file = dataDirectory.toAbsolutePath().normalize().resolve(META);
    byte[] bytes = DurableFiles.read(disk, file);
    return bytes == null ? null : NodeMeta.decode(bytes, file);
  }

  /** Returns the file with the ids of the managed groups that the node has forgotten. */
  public DeletedGroupsFile deletedGroups() {
    return new DeletedGroupsFile(disk, directory.resolve("deleted-groups"));
  }

  /** Stores durably which managed cluster the node has joined. Rule J2. */
  public void noteCluster(byte[] description) throws IOException {
    if (disk != null) {
      writeCluster(disk, directory, description);
    }
  }

  /** Like {@link #noteCluster}, for the directory of a node that does not run. */
  public static void writeCluster(Disk disk, Path directory, byte[] description)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + description.length);
    DurableFiles.write(
        disk,
        directory.resolve(CLUSTER),
        bytes.putInt(Checksum.of(description)).put(description).array());
  }

  /** Returns the bytes of {@link #noteCluster}; null if the node has joined no cluster. */
  public byte @Nullable [] cluster() throws IOException {
    return disk == null ? null : readCluster(disk, directory);
  }

  /** Like {@link #cluster}, for the directory of a node that does not run. */
  public static byte @Nullable [] readCluster(Disk disk, Path directory) throws IOException {
    Path stored = directory.resolve(CLUSTER);
    byte[] bytes = DurableFiles.read(disk, stored);
    if (bytes == null) {
      return null;
    }
    byte[] description =
        Arrays.copyOfRange(bytes, Math.min(bytes.length, Integer.BYTES), bytes.length);
    if (description.length == 0 || Checksum.of(description) != ByteBuffer.wrap(bytes).getInt()) {
      throw new DamagedException(
          stored
              + " is damaged: its checksum is wrong. Nothing was changed. Copy the file from"
              + " another node of the cluster, or start the node with an empty data directory.");
    }
    return description;
  }

  /** Returns a boot count that is above all earlier ones, and that no later start gets. Rule D9. */
  public synchronized int reserveBootCount() throws IOException {
    write(meta.withNextBootCount());
    return Math.toIntExact(meta.bootCount());
  }

  /** Returns a copy of the data id, by which other nodes recognize this directory. */
  public byte[] dataId() {
    return meta.dataId().clone();
  }

  /** Returns how often the node was started, including this start. */
  public long bootCount() {
    return meta.bootCount();
  }

  /** Returns the id of this start, which is unique. */
  public long start() {
    return start;
  }

  /**
   * Returns the ids of all starts since the directory was converted from format 1, the newest last.
   */
  public List<Long> starts() {
    return meta.starts();
  }

  public int format() {
    return meta.format();
  }

  /**
   * Returns the newest format whose features may be used, because every node of the cluster reads
   * it. It is older than {@link #format} only during a finalization, or after one that has failed.
   */
  public int finalizedFormat() {
    return Math.max(OLDEST_FORMAT, meta.finalizedFormat());
  }

  /**
   * Returns the finalized format that peers may take over. It is below {@link #OLDEST_FORMAT} in a
   * new or raised directory, which does not know yet whether its cluster has reached that format.
   */
  public int confirmedFormat() {
    return meta.finalizedFormat();
  }

  /** Returns whether the node has chosen or learned the format of its cluster. */
  public boolean isFormatConfirmed() {
    return confirmedFormat() >= OLDEST_FORMAT;
  }

  /** Converts the directory, unless it has this format or a newer one. Older builds refuse it. */
  public void useFormat(int format) throws IOException {
    raiseFormats(format, 1);
  }

  /** Like {@link #useFormat}, and stores that every node of the cluster uses this format. */
  public void finalizeFormat(int format) throws IOException {
    raiseFormats(format, format);
  }

  private synchronized void raiseFormats(int used, int finalized) throws IOException {
    Invariant.check(
        used <= NEWEST_FORMAT, "Format %d is newer than format %d", used, NEWEST_FORMAT);
    if (used > format() || finalized > confirmedFormat()) {
      write(
          meta.withFormat(
              Math.max(used, format()), Math.max(finalized, confirmedFormat()), starts()));
    }
  }

  /**
   * Stores the role of a new node, or compares it with the stored one. Must be called before {@link
   * #noteLog}. Rule W1.
   *
   * @throws DamagedException if the directory belongs to a node with the other role
   */
  public void requireRole(boolean witness) throws IOException {
    Disk files = Objects.requireNonNull(disk);
    isWitness = files.exists(directory.resolve(WITNESS));
    if (isWitness && !witness) {
      throw new DamagedException(
          directory
              + " belongs to a witness, and holds no state. Start it as a witness, or add a full"
              + " node with a new id and an empty data directory.");
    }
    if (witness && !isWitness) {
      if (hasLog()) {
        throw new DamagedException(
            directory
                + " belongs to a full node, whose state a witness would discard. Start the witness"
                + " with a new id and an empty data directory.");
      }
      markWitness(files, directory);
      isWitness = true;
    }
  }

  /** Marks the directory of a node that does not run as that of a witness. */
  public static void markWitness(Disk disk, Path directory) throws IOException {
    DurableFiles.write(disk, directory.resolve(WITNESS), new byte[0]);
  }

  /** Returns the role that {@link #requireRole} has found. */
  public boolean isWitness() {
    return isWitness;
  }

  public Path logDirectory() {
    return directory.resolve(LOG);
  }

  /** Returns whether a log was created here. If so, a missing log is an error. */
  public boolean hasLog() {
    return meta.hasLog();
  }

  /**
   * Records durably that the log was created. Must be called before the first record is written to
   * the log.
   */
  public synchronized void noteLog() throws IOException {
    if (!meta.hasLog()) {
      write(meta.withLog());
    }
  }

  public boolean hasPeers() {
    return !meta.peers().isEmpty();
  }

  public Set<Integer> peerIds() {
    return Set.copyOf(meta.peers().keySet());
  }

  /** Returns the facts that are stored about a peer; null if the peer was never admitted. */
  public @Nullable PeerRecord peer(int node) {
    return meta.peers().get(node);
  }

  /**
   * Stores facts about peers, by node id. They are durable when this method returns. The data id of
   * a peer never changes.
   */
  public synchronized void notePeers(Map<Integer, PeerRecord> changed) throws IOException {
    for (Map.Entry<Integer, PeerRecord> peer : changed.entrySet()) {
      PeerRecord known = meta.peers().get(peer.getKey());
      Invariant.check(
          known == null || known.hasDataId(peer.getValue().dataId()),
          "A peer was admitted with another data directory");
    }
    NodeMeta next = meta.withPeers(changed);
    if (!Arrays.equals(next.encode(), meta.encode())) {
      write(next);
    }
  }

  /** Stores durably why this directory must not take part, also after a restart. Rule S5. */
  public void noteExclusion(String reason) throws IOException {
    if (disk != null) {
      DurableFiles.write(disk, directory.resolve(EXCLUDED), reason.getBytes(UTF_8));
    }
  }

  /** Returns the reason of {@link #noteExclusion}; null if none is stored. */
  public @Nullable String exclusion() throws IOException {
    byte[] reason = disk == null ? null : DurableFiles.read(disk, directory.resolve(EXCLUDED));
    return reason == null ? null : new String(reason, UTF_8);
  }

  /** Returns the longest lease, in nanoseconds, that was stored when the node was started. */
  public long longestLeaseNanos() {
    return longestLeaseAtStart;
  }

  /**
   * Stores durably the longest lease that may run from now on, in nanoseconds. It may be shorter
   * than before.
   */
  public synchronized void noteLease(long nanos) throws IOException {
    if (nanos < 0) {
      throw new IllegalArgumentException("The lease is negative: " + nanos + " ns");
    }
    if (meta.longestLeaseNanos() != nanos) {
      write(meta.withLongestLeaseNanos(nanos));
    }
  }

  /**
   * Detects that a second process was started on this directory, which {@link Disk#lock} cannot
   * completely prevent. A process that starts replaces {@code node.meta}, and reads the log only
   * afterwards. So that process sees every record that was written before a successful check.
   * Thread: any.
   *
   * @throws IOException if another process was started on the directory, or it was deleted
   */
  public void checkOwned() throws IOException {
    if (!isOwned()) {
      synchronized (this) { // Another thread of this process may be replacing the file.
        if (!isOwned()) {
          requirePresent(file);
          throw new IOException(
              "Another process was started on the data directory "
                  + directory
                  + " while this node was using it, and has written "
                  + META
                  + "; this node writes nothing more there");
        }
      }
    }
  }

  @NotInlined
  private boolean isOwned() throws IOException {
    return disk == null || Objects.equals(disk.identity(file), written);
  }

  /**
   * Checks that {@code node.meta} and the directory of the log still exist. The open files of the
   * log take writes also after their deletion. Thread: any.
   *
   * @throws DamagedException if one of them was deleted
   */
  public void checkPresent() throws IOException {
    if (disk != null && (!disk.exists(file) || !disk.exists(logDirectory()))) {
      synchronized (this) { // As in checkOwned.
        requirePresent(file);
        requirePresent(logDirectory());
      }
    }
  }

  private void requirePresent(Path path) throws IOException {
    if (Objects.requireNonNull(disk).identity(path) == null) {
      throw new DamagedException(
          String.format(
              "The data directory %s was deleted or moved while this node was using it: %s is"
                  + " missing. Stop the node, and put the directory back, or replace the node by"
                  + " one with an empty directory",
              directory, directory.relativize(path)));
    }
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    lock.close();
  }

  private void write(NodeMeta changed) throws IOException {
    checkOwned();
    replace(changed);
  }

  private synchronized void replace(NodeMeta changed) throws IOException {
    if (disk != null) {
      try {
        DurableFiles.write(disk, file, changed.encode());
      } finally {
        // Needed even if the write has failed, because the file may have been replaced.
        written = disk.identity(file);
      }
    }
    meta = changed;
  }
}
