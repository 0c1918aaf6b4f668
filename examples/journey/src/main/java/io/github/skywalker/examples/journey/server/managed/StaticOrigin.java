package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The past of a server with {@code --join}: whether its cluster was static, and whether the server
 * still opens the static groups itself. Such a cluster keeps its {@link ClusterName}.
 *
 * @param nodeDirectory the directory of the library
 * @param groups the number of groups that the static cluster had; 0 if it was always managed
 * @param opensStaticGroups whether the conversion of this server has begun, and had not ended at
 *     its start
 */
public record StaticOrigin(Path nodeDirectory, int groups, boolean opensStaticGroups) {

  /** The file that exists during the conversion. The databases may be deleted, but not this one. */
  private static final String CONVERTING = "converting";

  /** Reads the state of the conversion in the directory of the library. */
  public static StaticOrigin read(Path nodeDirectory, int groups) {
    return new StaticOrigin(nodeDirectory, groups, Files.exists(nodeDirectory.resolve(CONVERTING)));
  }

  public boolean wasStatic() {
    return groups > 0;
  }

  /** Stores that all groups have recorded their slots. */
  public StaticOrigin beginConversion() throws IOException {
    DataPaths.write(nodeDirectory.resolve(CONVERTING), new byte[0]);
    return new StaticOrigin(nodeDirectory, groups, true);
  }

  /** Stores that the catalog has all groups, and opens them at later starts. */
  void endConversion() throws IOException {
    Files.deleteIfExists(nodeDirectory.resolve(CONVERTING));
  }
}
