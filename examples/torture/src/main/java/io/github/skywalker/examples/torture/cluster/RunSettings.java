package io.github.skywalker.examples.torture.cluster;

import java.io.File;
import java.nio.file.Path;
import java.util.List;

/**
 * The options of a run.
 *
 * @param service the service under test
 * @param seconds the duration of the faults
 * @param seed selects faults and operations
 * @param nodes the number of founding members
 * @param groups the number of groups
 * @param clients the number of clients
 * @param leaseMillis the lease of a master
 * @param faults the faults that may happen; empty for all
 * @param loseUnsynced whether SIGKILL loses unsynced data, like a power failure
 * @param checkpointInstances the number of instances between two checkpoints
 * @param keptInstances the number of instances before the newest checkpoint that stay in the logs
 * @param directory the directory for all files of the run
 * @param keep whether to keep the files of a run that passes
 * @param classPathFront an entry that is put first in the class path of the nodes, such as a
 *     deliberately broken build; empty for none
 */
public record RunSettings(
    ServiceSettings service,
    int seconds,
    long seed,
    int nodes,
    int groups,
    int clients,
    int leaseMillis,
    List<Fault> faults,
    boolean loseUnsynced,
    int checkpointInstances,
    int keptInstances,
    Path directory,
    boolean keep,
    String classPathFront) {

  /** Checks the options. The messages name the options of the command line. */
  public RunSettings {
    require("--seconds", seconds, 1, 100_000_000);
    require("--nodes", nodes, 1, 9);
    require("--groups", groups, 1, 64);
    require("--clients", clients, 1, 256);
    require("--lease-ms", leaseMillis, 100, 60_000);
    require("--checkpoint-instances", checkpointInstances, 1, Integer.MAX_VALUE);
    require("--kept-instances", keptInstances, 0, Integer.MAX_VALUE);
    if (service.kind() == ServiceSettings.Kind.MANAGED) {
      require("--nodes of managed", nodes, 6, 9);
    }
    if (service.kind() == ServiceSettings.Kind.LEDGER) {
      require("--nodes of ledger", nodes, 3, 3);
    }
    for (Fault fault : faults) {
      if (!fault.fits(service.kind())) {
        throw new IllegalArgumentException(
            "--faults: " + fault.words() + " is not possible with --service " + service.kind());
      }
    }
    if (service.kind() == ServiceSettings.Kind.SABER) {
      require("--groups of saber", groups, 1, 1);
      require("--lease-ms of saber", leaseMillis, 200, 60_000);
      require("--checkpoint-instances of saber", checkpointInstances, 2, Integer.MAX_VALUE);
    }
  }

  /** Returns the options with another directory. */
  public RunSettings in(Path where) {
    return new RunSettings(
        service,
        seconds,
        seed,
        nodes,
        groups,
        clients,
        leaseMillis,
        faults,
        loseUnsynced,
        checkpointInstances,
        keptInstances,
        where,
        keep,
        classPathFront);
  }

  /** Returns the class path of the nodes, from the class path of the service. */
  public String classPath(String ofService) {
    return classPathFront.isEmpty() ? ofService : classPathFront + File.pathSeparator + ofService;
  }

  static void require(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          option + " must be between " + least + " and " + most + "; got " + value);
    }
  }
}
