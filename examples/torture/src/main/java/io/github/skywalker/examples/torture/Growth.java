package io.github.skywalker.examples.torture;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.fault.FaultInjector;
import io.github.skywalker.examples.torture.fault.NodeRecovery;
import io.github.skywalker.examples.torture.service.journey.Conversion;
import io.github.skywalker.examples.torture.service.journey.GrowthService;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** The steps of the operator at the beginning of a run of {@link GrowthService}. */
record Growth(Cluster cluster, NodeRecovery recovery, FaultInjector injector, PrintStream out) {

  /** Converts the cluster if it is static, and starts as many servers again as it has. */
  void run(GrowthService service) throws IOException, InterruptedException {
    List<Integer> founders = List.copyOf(cluster.nodes());
    if (service.conversion().isPresent()) {
      convert(service.conversion().get(), founders);
    }
    for (int added = 0; added < founders.size(); added++) {
      recovery.start(cluster.make());
    }
  }

  private void convert(Conversion conversion, List<Integer> founders)
      throws IOException, InterruptedException {
    injector.causeAny();
    for (int node : founders) {
      out.println("upgrading node " + node);
      cluster.stop(node);
      conversion.upgrade(node);
      startDuringFault(node);
    }
    recovery.heal();
    conversion.finalizeUpgrade();
    for (int node : founders) {
      out.println("converting node " + node);
      cluster.stop(node);
      conversion.convert(node);
      startDuringFault(node);
    }
  }

  private void startDuringFault(int node) throws IOException, InterruptedException {
    recovery.start(node);
    injector.causeAny();
  }
}
