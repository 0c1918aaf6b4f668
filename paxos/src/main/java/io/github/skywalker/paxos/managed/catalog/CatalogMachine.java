package io.github.skywalker.paxos.managed.catalog;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** The state machine of the catalog. Thread: apply loop, unless a method says otherwise. */
public final class CatalogMachine implements StateMachine, Checkpoint {
  /** The file of a checkpoint, which holds a {@link CatalogImage}. */
  public static final String FILE = "catalog";

  private final int self;
  private final Disk disk;
  private final Runnable changed;
  private final ChangedGroups rows;
  private volatile CatalogState state;
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong edits = new AtomicLong();
  private final AtomicLong reports = new AtomicLong();
  private volatile boolean isSealed = true;

  /**
   * Creates the machine of a node that has not joined a cluster, with an empty state.
   *
   * @param changed called when {@link #changes} has risen
   * @param rows is told each group that was added, changed or deleted
   */
  public CatalogMachine(int self, Disk disk, Runnable changed, ChangedGroups rows) {
    this.rows = rows;
    this.self = self;
    this.disk = disk;
    this.changed = changed;
    this.state = new CatalogState(self, CatalogImage.getDefaultInstance());
  }

  /** Sets the state before the first command. Thread: any, before the group is opened. */
  public void found(List<PlacedNode> founders) {
    load(CatalogState.founded(founders));
  }

  /** Sets the state. Thread: apply loop, or any before the group is opened. */
  void load(CatalogImage image) {
    CatalogState former = state;
    state = new CatalogState(self, image, rows::scanned);
    former.groupIds().forEach(rows::publish);
    state.publishChanges(rows::publish);
  }

  /** Thread: any. */
  public CatalogState state() {
    return state;
  }

  /** A number that rises with each change, except for reports of sizes. Thread: any. */
  public long changes() {
    return changes.get();
  }

  /** Like {@link #changes}, without creations of groups and plans without effect. Thread: any. */
  public long edits() {
    return edits.get();
  }

  /** A number that rises with each report of sizes. Thread: any. */
  public long reports() {
    return reports.get();
  }

  /**
   * Whether the last command, apart from reports of sizes, had no effect. A member that restarts
   * knows all other commands to be chosen without asking the others. Thread: any.
   */
  public boolean isSealed() {
    return isSealed;
  }

  @Override
  public byte[] execute(Execution execution) throws IOException {
    CatalogCommand command = CatalogCommand.parseFrom(execution.value());
    CatalogResult result = new CatalogCommands(state).execute(command);
    state.publishChanges(rows::publish);
    if (command.hasSizes()) {
      reports.incrementAndGet();
      return result.toByteArray();
    }
    isSealed = command.hasPlan() && command.getPlan().getSerializedSize() == 0;
    if (!isSealed && !command.hasCreate()) {
      edits.incrementAndGet();
    }
    changes.incrementAndGet();
    changed.run();
    return result.toByteArray();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Checkpoint.Snapshot capture() {
    CatalogImage image = state.image();
    return new Checkpoint.Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        DurableFiles.write(disk, directory.resolve(FILE), image.toByteArray());
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The library writes and loads this state.
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    byte[] bytes = DurableFiles.read(disk, directory.resolve(FILE));
    if (bytes == null) {
      throw new IOException(directory + " lacks the file " + FILE);
    }
    load(CatalogImage.parseFrom(bytes));
    edits.incrementAndGet();
    changes.incrementAndGet();
    changed.run();
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    CatalogImage image = state.image();
    return Optional.of(() -> Hashing.sha256().hashBytes(image.toByteArray()).asBytes());
  }
}
