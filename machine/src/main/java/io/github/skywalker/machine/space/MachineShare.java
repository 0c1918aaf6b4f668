package io.github.skywalker.machine.space;

import io.github.skywalker.util.Descriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The free space and the time that the nodes on a volume leave to the files of machines. It
 * connects the nodes of a process with its database engines, which do not know each other.
 *
 * <p>Thread: any.
 */
public final class MachineShare {

  private static final int ASSUMED_FILE_LIMIT = 8192;

  /** A process uses few volumes, so none is ever removed. */
  private static final Map<Object, MachineShare> VOLUMES = new ConcurrentHashMap<>();

  private final Map<Object, Long> withheld = new ConcurrentHashMap<>();
  private final Map<Object, CompactionBudget> budgets = new ConcurrentHashMap<>();
  private final AtomicLong requestsForSpace = new AtomicLong();

  /** Returns the share of the volume on which an existing directory lies. */
  public static MachineShare of(Path directory) throws IOException {
    Object volume =
        directory.getFileSystem().supportedFileAttributeViews().contains("unix")
            ? Files.getAttribute(directory, "unix:dev")
            : Files.getFileStore(directory);
    return VOLUMES.computeIfAbsent(volume, id -> new MachineShare());
  }

  /** Returns the open files that machines may use. The others are for the log and the sockets. */
  public static int openFiles() {
    return Descriptors.knownLimit().orElse(ASSUMED_FILE_LIMIT) / 2;
  }

  /** Sets the free space that a node has given to other uses. */
  public void withhold(Object node, long bytes) {
    var _ = bytes == 0 ? withheld.remove(node) : withheld.put(node, bytes);
  }

  public void add(Object node, CompactionBudget budget) {
    budgets.put(node, budget);
  }

  /** Forgets a node that closes. */
  public void remove(Object node) {
    withheld.remove(node);
    budgets.remove(node);
  }

  /** Returns the lowest {@link CompactionBudget#speed} of the nodes; 1 if there is none. */
  public double compactionSpeed() {
    return budgets.values().stream().mapToDouble(CompactionBudget::speed).min().orElse(1);
  }

  /** See {@link CompactionBudget#worked}. */
  public void compacted(long nanos) {
    budgets.values().forEach(budget -> budget.worked(nanos));
  }

  /** Asks the databases to free the space of their deleted records, for another node. Rule C19. */
  public void wantDeletedSpace() {
    requestsForSpace.incrementAndGet();
  }

  /** Returns the number of calls of {@link #wantDeletedSpace}. */
  public long requestsForSpace() {
    return requestsForSpace.get();
  }

  /** Returns the part of the free space that machines may use. */
  public long within(long freeBytes) {
    return Math.max(0, freeBytes - withheld.values().stream().mapToLong(Long::longValue).sum());
  }
}
