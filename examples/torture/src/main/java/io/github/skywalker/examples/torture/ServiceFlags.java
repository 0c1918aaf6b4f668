package io.github.skywalker.examples.torture;

import io.github.skywalker.examples.torture.cluster.ServiceSettings;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command line options that select and size the service under test. */
final class ServiceFlags {

  @Option(
      names = "--service",
      paramLabel = "NAME",
      description = "what the nodes run: ${COMPLETION-CANDIDATES}; default library")
  private ServiceSettings.Kind kind = ServiceSettings.Kind.LIBRARY;

  @Option(
      names = "--jar",
      paramLabel = "FILE",
      description =
          "jar of journey, saber or ledger; default: the one that this checkout has built")
  private @Nullable Path jar;

  @Option(
      names = "--convert-from",
      paramLabel = "FILE",
      description =
          "with growth: a jar of journey that begins the run with --members; the cluster is then"
              + " upgraded and converted")
  private @Nullable Path formerJar;

  @Option(
      names = "--heap-mb",
      paramLabel = "MIB",
      description =
          "heap of a node; default 192, 128 for growth and ledger, and 96 for journey and managed")
  private @Nullable Integer heapMebibytes;

  @Option(
      names = "--data-mb",
      paramLabel = "MIB",
      description = "size of journey's data; default: three times the heap")
  private @Nullable Integer dataMebibytes;

  @Option(names = "--no-witness", description = "with ledger: the third node is a full node too")
  private boolean lacksWitness;

  ServiceSettings settings() {
    if (lacksWitness && kind != ServiceSettings.Kind.LEDGER) {
      throw new IllegalArgumentException("--no-witness needs --service ledger");
    }
    if (dataMebibytes != null && kind != ServiceSettings.Kind.JOURNEY) {
      throw new IllegalArgumentException("--data-mb needs --service journey");
    }
    int heap = Objects.requireNonNullElse(heapMebibytes, kind.heapMebibytes);
    int data = Objects.requireNonNullElse(dataMebibytes, ServiceSettings.HEAPS_OF_DATA * heap);
    return new ServiceSettings(
        kind,
        Optional.ofNullable(jar),
        heap,
        data,
        Optional.ofNullable(formerJar),
        kind == ServiceSettings.Kind.LEDGER && !lacksWitness);
  }
}
