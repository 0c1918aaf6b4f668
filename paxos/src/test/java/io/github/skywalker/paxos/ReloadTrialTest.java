package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trial of a checkpoint in memory does no harm to a correct program. Rule C28. */
@VirtualTime
final class ReloadTrialTest extends TriedCounters {
  @TempDir Path directory;

  @Test
  void theFormerStateIsFreeBeforeTheNextMachineIsCreated() throws IOException {
    List<WeakReference<Counter>> created = new ArrayList<>();
    List<Long> statesAtCreation = new ArrayList<>();
    class Watched extends Counter {
      Watched() {
        if (executions.get() > 0) {
          System.gc();
          statesAtCreation.add(
              created.stream()
                  .map(WeakReference::get)
                  .filter(it -> it != null && it.count > 0)
                  .count());
        }
        created.add(new WeakReference<>(this));
      }

      @Override
      public StreamWriter captureStream() {
        byte held = count;
        return out -> write(out, held); // Refers to the machine.
      }

      void write(DataOutputStream out, byte held) throws IOException {
        out.writeByte(held);
      }
    }
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      Node node = start(cluster, 1, options -> options.machine(Watched::new));
      node.control().local().checkpoint(group).join();
      assertEquals(List.of(0L), statesAtCreation);
      assertEquals(1, count(node));
    }
  }

  @Test
  void eachCheckpointIsLoadedAndNothingIsExecutedTwice() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      Node node = start(cluster, 1, options -> options.machine(Counter::new));
      for (int round = 0; round < 3; round++) {
        write(node);
        node.control().local().checkpoint(group).join();
      }
      assertEquals(List.of(3, 4, 4), List.of(loads.get(), executions.get(), (int) count(node)));
      assertEquals(List.of(), node.health().warnings());
    }
  }
}
