package io.github.skywalker.examples.torture.cluster;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * The options that select and size the service under test.
 *
 * @param kind the service
 * @param jar the jar of the servers; empty for the one that this checkout has built
 * @param heapMebibytes the heap of a node
 * @param dataMebibytes the size of the data that journey gets before the first fault
 * @param formerJar the jar with which a run of growth begins, as a cluster with {@code --members}
 * @param hasWitness whether the last node of the ledger is a witness
 */
public record ServiceSettings(
    Kind kind,
    Optional<Path> jar,
    int heapMebibytes,
    int dataMebibytes,
    Optional<Path> formerJar,
    boolean hasWitness) {

  /** The default size of journey's data, as a multiple of the heap. */
  public static final int HEAPS_OF_DATA = 3;

  /** The services, with the defaults of the options that depend on them. */
  public enum Kind {
    /** The library with a small key-value machine. */
    LIBRARY(192, 3, 3, 300, 1_000_000),
    /** The same machine in the groups of a managed cluster. */
    MANAGED(96, 7, 4, 100, 100),
    JOURNEY(96, 3, 3, 1000, 1000),
    /** A managed cluster of journey that gets more servers and groups. */
    GROWTH(128, 3, 12, 300, 300),
    SABER(192, 3, 1, 1000, 100),
    /** A managed cluster whose state is in RocksDB. */
    LEDGER(128, 3, 2, 200, 100);

    public final int heapMebibytes;
    public final int nodes;
    public final int groups;
    public final int checkpointInstances;
    public final int keptInstances;

    Kind(int heapMebibytes, int nodes, int groups, int checkpointInstances, int keptInstances) {
      this.heapMebibytes = heapMebibytes;
      this.nodes = nodes;
      this.groups = groups;
      this.checkpointInstances = checkpointInstances;
      this.keptInstances = keptInstances;
    }

    /** Whether the library places the groups, and changes their members. */
    public boolean isManaged() {
      return this == MANAGED || this == GROWTH || this == LEDGER;
    }

    /** The name of the program that the nodes run. */
    public String program() {
      return (this == GROWTH ? JOURNEY : this).toString();
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Checks the options. The messages name the options of the command line. */
  public ServiceSettings {
    RunSettings.require("--heap-mb", heapMebibytes, 32, 16_384);
    RunSettings.require("--data-mb", dataMebibytes, 1, 65_536);
    if ((kind == Kind.LIBRARY || kind == Kind.MANAGED) && jar.isPresent()) {
      throw new IllegalArgumentException("--jar needs --service journey, growth, saber or ledger");
    }
    if (kind != Kind.GROWTH && formerJar.isPresent()) {
      throw new IllegalArgumentException("--convert-from needs --service growth");
    }
  }

  /** Returns the default options of a service. */
  public static ServiceSettings of(Kind kind) {
    return new ServiceSettings(
        kind,
        Optional.empty(),
        kind.heapMebibytes,
        HEAPS_OF_DATA * kind.heapMebibytes,
        Optional.empty(),
        kind == Kind.LEDGER);
  }
}
