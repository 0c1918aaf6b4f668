package io.github.skywalker.paxos;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Execution;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Code of the application throws outside the execution of a command. The cluster continues. */
@VirtualTime
final class FaultyApplicationTest {
  @TempDir Path directory;
  private final AtomicInteger closings = new AtomicInteger();
  private final AtomicInteger notices = new AtomicInteger();

  private record Unclosable(int machineId, AtomicInteger closings) implements CloseableMachine {
    @Override
    public byte[] execute(Execution execution) {
      return execution.copyValue();
    }

    @Override
    public void close() {
      closings.incrementAndGet();
      throw new IllegalStateException("thrown by the test");
    }
  }

  @Test
  void theOtherListenersAndMachinesAreStillCalled() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.groupOptions =
          group ->
              group
                  .machine(new Unclosable(1002, closings))
                  .machine(new Unclosable(1003, closings))
                  .onMaster((id, master) -> {
                    throw new AssertionError("thrown by the test");
                  })
                  .onMaster((id, master) -> notices.incrementAndGet());
      Catalog catalog = cluster.startFirst(3).catalog(0);
      catalog.createGroup("a", ManagedCluster.TYPE, 3).join();
      TestCluster.await(() -> notices.get() >= 3);

      catalog.deleteGroup("a").join();
      TestCluster.await(() -> closings.get() == 6);
      catalog.createGroup("b", ManagedCluster.TYPE, 3).join();
      TestCluster.await(() -> notices.get() >= 6);
    }
  }
}
