package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.SizeReports;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.moves.TypeVersions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogPlan;
import io.github.skywalker.proto.DiskUse;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.proto.TypeMachines;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the row of this node in the catalog up to date: its address, its zone, the versions of its
 * machines, its departure, and whether it has the disk space and the open files for further
 * replicas. It passes each measurement of the disk to {@link SizeReports}. Rule G14.
 *
 * <p>Thread: management loop.
 */
final class Registration {

  private static final Logger log = LoggerFactory.getLogger(Registration.class);

  /** With more than this part of its limit of open files, a node takes no further replicas. */
  private static final double MOST_FILES = 0.9;

  /** It takes them again at this part. */
  private static final double AMPLE_FILES = 0.8;

  private final PlacedNode self;
  private final ClusterView view;
  private final Tasks tasks;
  private final CatalogAccess catalog;
  private final SizeReports sizes;
  private final TypeVersions versions;
  private @Nullable Long measuredAt;

  /** Thread: any. */
  private volatile boolean lacksSpace;

  /** Thread: any. */
  private volatile boolean lacksFiles;

  Registration(
      PlacedNode self,
      ClusterView view,
      Tasks tasks,
      CatalogAccess catalog,
      SizeReports sizes,
      TypeVersions versions) {
    this.versions = versions;
    this.self = self;
    this.view = view;
    this.tasks = tasks;
    this.catalog = catalog;
    this.sizes = sizes;
  }

  /** Makes the next step. Returns whether the catalog knows this node. */
  boolean check(CatalogNode.Departure departure, long now) {
    measure(now);
    CatalogNode row = view.catalog().node(view.self());
    CatalogCommand.Builder command = CatalogCommand.newBuilder();
    if (row == null || !isCurrent(row)) {
      submit("Registering this node in the catalog", command.setRegister(self));
    } else if (row.getDeparture() != departure) {
      CatalogPlan.Builder plan = CatalogPlan.newBuilder();
      plan.addDeparturesBuilder().setMember(self.getMember()).setDeparture(departure);
      submit("Reporting to the catalog whether this node stays", command.setPlan(plan));
    } else if (row.getLacksSpace() != (lacksSpace || lacksFiles)
        || row.getLacksFiles() != lacksFiles) {
      command
          .getSpaceBuilder()
          .setMember(self.getMember())
          .setLacksSpace(lacksSpace || lacksFiles)
          .setLacksFiles(lacksFiles);
      submit("Reporting the free space to the catalog", command);
    } else {
      reportMachines(versions.unreported(row));
    }
    return row != null;
  }

  private void submit(String description, CatalogCommand.Builder command) {
    tasks.run(Tasks.REGISTER, description, () -> catalog.submit(command));
  }

  private void reportMachines(List<TypeMachines> changed) {
    if (changed.isEmpty()) {
      tasks.settled(Tasks.REGISTER);
      return;
    }
    CatalogCommand.Builder command = CatalogCommand.newBuilder();
    command.getMachinesBuilder().setMember(self.getMember()).addAllTypes(changed);
    submit("Reporting the versions of machines to the catalog", command);
  }

  /** Whether the catalog describes this process, and gives it replicas unless it is drained. */
  boolean isSettled() {
    CatalogNode row = view.catalog().node(view.self());
    return row != null && isCurrent(row) && row.getDeparture() == CatalogNode.Departure.STAYS;
  }

  private boolean isCurrent(CatalogNode row) {
    return row.getMember().equals(self.getMember())
        && row.getEphemeral() == self.getEphemeral()
        && row.getZone().equals(self.getZone())
        && (row.getState() == CatalogNode.State.ACTIVE
            || row.getState() == CatalogNode.State.DRAINING);
  }

  /** A disk is full if the log cannot make another file. It has room again if two files fit. */
  private void measure(long now) {
    NodeResources resources = view.resources();
    NodeOptions options = resources.options();
    if (measuredAt != null && now - measuredAt < options.lease().toNanos() / 4) {
      return;
    }
    measuredAt = now;
    lacksFiles = resources.world().hasFilesAbove(lacksFiles ? AMPLE_FILES : MOST_FILES);
    if (options.storage() == NodeOptions.Storage.MEMORY) {
      sizes.measured(DiskUse.getDefaultInstance(), now);
      return;
    }
    try {
      Path directory = options.dataDirectory().toAbsolutePath();
      long free = resources.world().disk().usableBytes(directory);
      long capacity = resources.world().disk().capacityBytes(directory);
      sizes.measured(
          DiskUse.newBuilder()
              .setCapacityBytes(capacity)
              .setFreeBytes(Math.min(free, capacity))
              .setReserveBytes(options.diskReserveBytes())
              .build(),
          now);
      long room = free - options.diskReserveBytes();
      lacksSpace = room < (lacksSpace ? 2L : 1L) * resources.world().segmentBytes(options);
    } catch (IOException failed) {
      if (!lacksSpace) {
        log.warn(
            "The free space of the data directory is unknown, so this node takes no further"
                + " replicas: {}",
            ExceptionText.rawMessage(failed));
      }
      lacksSpace = true;
    }
  }

  /** Returns why this node gets no further replicas; null if it gets some. Thread: any. */
  @Nullable String warning() {
    if (lacksFiles) {
      return "this node takes no further replicas, because its process is near its limit of open"
          + " files. Raise the limit (ulimit -Hn, or LimitNOFILE in the systemd unit), or lower"
          + " RocksEngine.Builder.openFiles";
    }
    return lacksSpace
        ? "this node takes no further replicas, because its disk has no room for the log beyond"
            + " NodeOptions.diskReserveBytes"
        : null;
  }
}
