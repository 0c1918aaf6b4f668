package io.github.skywalker.paxos.space;

import io.github.skywalker.util.Descriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The free space of a volume that the {@link VolumePlan}s leave to the files of machines. It
 * connects the nodes of a process with its database engines, which do not know each other.
 *
 * <p>Thread: any.
 */
public final class MachineShare {

  private static final int ASSUMED_FILE_LIMIT = 8192;

  /** A process uses few volumes, so none is ever removed. */
  private static final Map<Object, MachineShare> VOLUMES = new ConcurrentHashMap<>();

  private final Map<VolumePlan, Long> withheld = new ConcurrentHashMap<>();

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

  /** Sets the free space that a plan has given to other uses. */
  public void withhold(VolumePlan plan, long bytes) {
    var unused = bytes == 0 ? withheld.remove(plan) : withheld.put(plan, bytes);
  }

  /** Returns the part of the free space that machines may use. */
  public long within(long freeBytes) {
    return Math.max(0, freeBytes - withheld.values().stream().mapToLong(Long::longValue).sum());
  }
}
