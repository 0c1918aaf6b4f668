package io.github.skywalker.storage.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.SmallLists;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The small files beside the checkpoints of a group, which record facts about its state for the
 * next start. Thread: as for {@link GroupCheckpoints}.
 */
public final class GroupMarkers {

  private static final String LOADING = "loading";

  private static final String DISAGREEMENT = "disputed";

  private static final String DAMAGED = "damaged";

  private static final String SKIPPED = "skipped";
  private static final String DIFFERENT_STATES = "different-states";
  private static final String KEPT_OUTPUTS = "kept-outputs";
  private static final String UNREADABLE = "unreadable";
  private static final String FOREIGN = "foreign";
  private static final String UNLOADED = "unloaded";

  private final GroupCheckpoints group;
  private final Disk disk;

  /** Guards the file {@link #LOADING}, which a load and a skip write on different threads. */
  private final Object loadingLock = new Object();

  /** The checked files that were listed or written. The others cost no access to the disk. */
  private volatile List<String> checked = List.of();

  private volatile boolean isDamaged;
  private volatile UnreadableCheckpoints unreadable = UnreadableCheckpoints.NONE;

  /** False if the file {@link #LOADING} was not listed, and not written since. */
  private volatile boolean mayBeLoading;

  GroupMarkers(GroupCheckpoints group) {
    this.group = group;
    this.disk = group.disk;
  }

  /** Notes a name in the directory of the group. */
  void listed(String name) throws IOException {
    if (List.of(SKIPPED, DIFFERENT_STATES, KEPT_OUTPUTS, FOREIGN, UNLOADED).contains(name)) {
      setExists(name, true);
    } else if (name.equals(UNREADABLE)) {
      setExists(name, true);
      readUnreadable();
    } else if (name.equals(DAMAGED)) {
      isDamaged = true;
    } else if (name.equals(LOADING)) {
      mayBeLoading = true;
    }
  }

  private void readUnreadable() throws IOException {
    try {
      unreadable = UnreadableCheckpoints.decode(new CheckedFile(group, UNREADABLE).read());
    } catch (DamagedException damaged) {
      unreadable = UnreadableCheckpoints.NONE; // The machines find these checkpoints again.
    }
  }

  /** Returns the checkpoints that the machines must not load. */
  public UnreadableCheckpoints unreadable() {
    return unreadable;
  }

  /** Records durably which checkpoints the machines must not load. Thread: any. */
  public void noteUnreadable(UnreadableCheckpoints next) throws IOException {
    synchronized (loadingLock) {
      CheckedFile file = new CheckedFile(group, UNREADABLE);
      if (next.exists()) {
        unreadable = next; // Keeps the log, also if the disk is full.
        file.write(next.encode());
      } else if (unreadable.exists()) {
        file.delete();
        disk.syncDirectory(group.directory());
        unreadable = next;
      }
    }
  }

  boolean exists(String checkedFile) {
    return checked.contains(checkedFile);
  }

  synchronized void setExists(String checkedFile, boolean exists) {
    List<String> others = SmallLists.without(checked, checkedFile);
    checked = exists ? SmallLists.with(others, checkedFile) : others;
  }

  /** Notes that the directory is being deleted. */
  void deleted() {
    isDamaged = false;
  }

  /**
   * Records durably that machines begin to load a checkpoint. After a crash, {@link #isLoading}
   * then tells that a machine may have loaded only a part. Thread: any.
   */
  public void noteLoading(long instance) throws IOException {
    synchronized (loadingLock) {
      mayBeLoading = true;
      write(LOADING, Long.toString(instance));
    }
  }

  /** Records durably that all machines have loaded the checkpoint. Thread: any. */
  public void noteLoaded() throws IOException {
    noteLoadedIf(() -> true);
  }

  /**
   * Like {@link #noteLoaded}, if a condition holds. No {@link #noteLoading} runs between the check
   * and the change. Thread: any.
   */
  public void noteLoadedIf(BooleanSupplier condition) throws IOException {
    synchronized (loadingLock) {
      if (condition.getAsBoolean() && isLoading()) {
        disk.delete(group.directory().resolve(LOADING));
        disk.syncDirectory(group.directory());
      }
    }
  }

  /** Returns whether machines began to load a checkpoint, and did not finish. */
  public boolean isLoading() throws IOException {
    return mayBeLoading && disk.exists(group.directory().resolve(LOADING));
  }

  /**
   * Records durably that the node has executed an instance for which another node holds a different
   * value. The log may hold the value only as a vote.
   */
  public void noteDisagreement(long instance) throws IOException {
    write(DISAGREEMENT, Long.toString(instance));
  }

  private void write(String name, String text) throws IOException {
    DurableFiles.createDirectories(disk, group.directory());
    DurableFiles.write(disk, group.directory().resolve(name), text.getBytes(UTF_8));
  }

  /** Returns the instance of the last {@link #noteDisagreement}; 0 if there was none. */
  public long disagreementInstance() throws IOException {
    byte[] text = DurableFiles.read(disk, group.directory().resolve(DISAGREEMENT));
    return text == null ? 0 : GroupCheckpoints.instanceOf("", new String(text, UTF_8));
  }

  /**
   * Records durably that no machine may load the checkpoints, and that no node may get them. Rule
   * H3.
   *
   * @param file the name of a damaged file in the newest checkpoint, or another cause
   */
  public void noteDamage(String file) throws IOException {
    isDamaged = true;
    write(DAMAGED, file);
  }

  /** Ends the effect of {@link #noteDamage}. */
  public void forgetDamage() throws IOException {
    group.discard(group.directory().resolve(DAMAGED));
    disk.syncDirectory(group.directory());
    isDamaged = false;
  }

  public boolean isDamaged() {
    return isDamaged;
  }

  /** Returns the file of the {@link #noteDamage} that is in effect; null if there is none. */
  public @Nullable String damagedFile() throws IOException {
    byte[] name = isDamaged ? DurableFiles.read(disk, group.directory().resolve(DAMAGED)) : null;
    return name == null ? null : new String(name, UTF_8);
  }

  /**
   * Records durably that the machines have not loaded a received checkpoint, and still share their
   * files with an earlier one. Rule C10. Thread: any.
   */
  void noteUnloaded(long received, long ofMachines) throws IOException {
    synchronized (loadingLock) {
      new CheckedFile(group, UNLOADED)
          .write(ByteBuffer.allocate(2 * Long.BYTES).putLong(received).putLong(ofMachines).array());
    }
  }

  /** Ends {@link #noteUnloaded}. The next sync of the directory makes that durable. Thread: any. */
  void forgetUnloaded() throws IOException {
    synchronized (loadingLock) {
      new CheckedFile(group, UNLOADED).delete();
    }
  }

  /** Returns the checkpoint that {@link #noteUnloaded} has named for a received one; else 0. */
  long beforeUnloaded(long received) throws IOException {
    try {
      ByteBuffer noted = ByteBuffer.wrap(new CheckedFile(group, UNLOADED).read());
      return noted.remaining() == 2 * Long.BYTES && noted.getLong() >= received
          ? noted.getLong()
          : 0;
    } catch (DamagedException damaged) {
      return 0; // The next checkpoint then reads all files of the machines.
    }
  }

  /** Returns the file with the list of skipped commands. */
  public CheckedFile skipped() {
    return new CheckedFile(group, SKIPPED);
  }

  /** Returns the record of different digests, and of the decision between them. Rule H8. */
  public CheckedFile differentStates() {
    return new CheckedFile(group, DIFFERENT_STATES);
  }

  /** Returns the instance of a stored state that was found to be of another history. Rule V7. */
  public CheckedFile foreignState() {
    return new CheckedFile(group, FOREIGN);
  }

  /** Returns the outputs of requests with an id, between a close and the next start. Rule E8. */
  public CheckedFile keptOutputs() {
    return new CheckedFile(group, KEPT_OUTPUTS);
  }
}
