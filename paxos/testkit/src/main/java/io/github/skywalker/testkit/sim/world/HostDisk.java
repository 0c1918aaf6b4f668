package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.CrashDisk.Operation;
import io.github.skywalker.storage.checkpoint.CheckpointCopies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The disk of a host, with errors, power failures and silent faults. */
public final class HostDisk {

  private static final String CHECKPOINT = "checkpoint-";

  /** The size of a magic number, a length and a checksum. */
  private static final int COPIES_HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

  /** The data directory of the node. */
  private static final Path DATA = Path.of("/data").toAbsolutePath();

  /**
   * The depth of the path of a checkpoint, such as {@code /data/groups/7/checkpoint-9}. The paths
   * of log files are shorter.
   */
  private static final int CHECKPOINT_DEPTH = 4;

  private final CrashDisk disk;
  private final Figures figures;
  private final SplittableRandom random;
  private boolean writeInFlight;
  private boolean failsNext;
  private int failsAfter = Integer.MAX_VALUE;
  private long volumeBytes = Long.MAX_VALUE;
  private int operations;
  private boolean hasFailed;
  private final SilentDiskFaults silentFaults;
  private Runnable onWrite = () -> {};
  private Deletion onDeletion = (group, instance) -> {};
  private final Consumer<Path> onOutside;

  /** Listens for checkpoints that are about to be deleted. */
  public interface Deletion {
    void of(int group, long instance);
  }

  /**
   * Takes over a disk that nothing else uses.
   *
   * @param lies draws the silent faults
   * @param onOutside called with each file that the node opens or creates outside its directories
   */
  HostDisk(
      CrashDisk disk,
      Figures figures,
      SplittableRandom random,
      SplittableRandom lies,
      Consumer<Path> onOutside) {
    this.onOutside = onOutside;
    this.disk = disk;
    this.figures = figures;
    this.random = random;
    silentFaults = new SilentDiskFaults(disk, figures, lies);
    disk.setFaults(this::fault);
  }

  CrashDisk disk() {
    return disk;
  }

  /** Returns whether data was written and not synced yet. */
  public boolean isWriteInFlight() {
    return writeInFlight;
  }

  /**
   * Returns the number of syncs so far, which shows whether a node has really synced its writes.
   */
  public long forces() {
    return disk.forces();
  }

  private IOException fault(Operation operation, Path file) {
    if ((operation == Operation.OPEN || operation == Operation.NAME) && isOutside(file)) {
      onOutside.accept(file);
    }
    operations++;
    if (operations > failsAfter) {
      hasFailed = true;
      return new IOException("The power went out at " + operation + " of " + file);
    }
    boolean isLog = file.toString().contains("log");
    if (failsNext
        && isLog
        && (operation == Operation.WRITE || operation == Operation.FORCE)
        && random.nextInt(3) == 0) {
      failsNext = false;
      hasFailed = true;
      figures.count(operation == Operation.WRITE ? "disk errors on write" : "disk errors on sync");
      return new IOException("Input/output error at " + operation + " of " + file);
    }
    if (operation == Operation.WRITE) {
      writeInFlight = true;
      if (isLog) {
        onWrite.run();
      }
    } else if (operation == Operation.FORCE) {
      writeInFlight = false;
      silentFaults.forced(file);
    } else if (operation == Operation.NAME && isCheckpoint(file)) {
      int group = Integer.parseInt(file.getParent().getFileName().toString());
      // A rename is reported with the old path, so this is not the creation of a checkpoint.
      onDeletion.of(group, instanceOf(file));
    }
    return null;
  }

  /**
   * Returns whether a path is outside the data directory, or leads out of its own subdirectory by
   * {@code ..}.
   */
  private static boolean isOutside(Path path) {
    int depth = Math.min(CHECKPOINT_DEPTH, path.getNameCount());
    Path home = path.getRoot().resolve(path.subpath(0, depth));
    return !path.startsWith(DATA) || !path.normalize().startsWith(home);
  }

  private static boolean isCheckpoint(Path path) {
    String name = path.getFileName().toString();
    return name.startsWith(CHECKPOINT) && !name.startsWith(CheckpointCopies.FILE);
  }

  private static long instanceOf(Path checkpoint) {
    return Long.parseLong(checkpoint.getFileName().toString().substring(CHECKPOINT.length()));
  }

  /** Returns the instances of the durable checkpoints of a group. */
  public SortedSet<Long> checkpoints(int group) {
    TreeSet<Long> held = new TreeSet<>();
    Path directory = Path.of("/data/groups/" + group).toAbsolutePath();
    try {
      if (disk.exists(directory)) {
        for (String name : disk.list(directory)) {
          Path each = directory.resolve(name);
          if (isCheckpoint(each) && disk.isDurable(each)) {
            held.add(instanceOf(each));
          }
        }
      }
      copiedCheckpoint(group).ifPresent(held::add);
      return held;
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Returns the checkpoint of a group that a start restores from its synced copy. Rule C21. */
  private OptionalLong copiedCheckpoint(int group) {
    ByteBuffer file = ByteBuffer.wrap(disk.durableContentOf(DATA.resolve(CheckpointCopies.FILE)));
    long end = file.hasRemaining() ? file.getLong(Long.BYTES) : 0;
    long instance = 0;
    for (int at = COPIES_HEADER_BYTES; at < end; at += file.getInt(at)) {
      if (file.getInt(at + Integer.BYTES) == group) {
        instance = file.getLong(at + 2 * Integer.BYTES);
      }
    }
    return instance == 0 ? OptionalLong.empty() : OptionalLong.of(instance);
  }

  /** Sets a listener for the deletion of checkpoints. */
  void onDeletion(Deletion listener) {
    onDeletion = listener;
  }

  /** Makes one of the next writes or syncs of the log fail. */
  public void failSoon() {
    failsNext = true;
  }

  /** Makes all operations fail after this number of further operations. */
  public void cutPowerAfter(int more) {
    operations = 0;
    failsAfter = more;
  }

  /** Returns the part that causes silent faults. */
  public SilentDiskFaults silentFaults() {
    return silentFaults;
  }

  /** Cancels {@link #cutPowerAfter}. */
  public void cutNoPower() {
    failsAfter = Integer.MAX_VALUE;
  }

  /** Stops all faults. Damage that has happened remains. */
  public void calm() {
    failsAfter = Integer.MAX_VALUE;
    failsNext = false;
    silentFaults.calm();
    disk.setReportedSpace(Long.MAX_VALUE);
  }

  /** Sets a listener that is called before each write to the log. */
  void onWrite(Runnable listener) {
    onWrite = listener;
  }

  /** Sets the free space that the disk reports. No write fails because of it. */
  public void reportSpace(long bytes) {
    disk.setReportedSpace(bytes);
  }

  /** See {@link CrashDisk#setReportedVolume}. */
  public void reportVolume(long bytes, long foreignBytes) {
    disk.setReportedVolume(bytes, foreignBytes);
  }

  /** Reports a volume that other programs fill, except for some bytes. */
  public void leaveFree(long volumeBytes, long freeBytes) {
    reportVolume(volumeBytes, 0);
    reportVolume(volumeBytes, disk.usableBytes(DATA) - freeBytes);
  }

  /** Gives the disk a size beyond which writes fail. It outlasts restarts. */
  public void setVolume(long bytes) {
    volumeBytes = bytes;
    disk.setCapacity(bytes);
  }

  /** Fills the disk. */
  public void fill() {
    hasFailed = true;
    disk.setCapacity(1);
  }

  /** Ends the process. Data in the page cache of the system survives. */
  void kill() {
    writeInFlight = false;
    disk.kill();
    reset();
  }

  /** Cuts the power. Data that was not synced may be lost. */
  void crash() {
    writeInFlight = false;
    disk.crash();
    reset();
  }

  /** Returns whether a disk fault may cause groups to halt. */
  public boolean mayHalt() {
    return hasFailed || mayReturnWrongData();
  }

  /** Returns whether reads may return other data than was written. */
  public boolean mayReturnWrongData() {
    return silentFaults.hasDamaged() || silentFaults.hasReturnedWrongPage();
  }

  private void reset() {
    silentFaults.reset();
    hasFailed = false;
    failsNext = false;
    failsAfter = Integer.MAX_VALUE;
    disk.setCapacity(volumeBytes);
  }
}
