package io.github.skywalker.paxos.admin.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The description that a gateway gets from a group. */
@VirtualTime
final class DescribeTest {
  @TempDir Path directory;

  @Test
  void aNewGroupAnswersWhenItHasItsDescription() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType(Bank.TYPE, group -> group.machine(Bank::new));
      Node node = cluster.startFirst(3).node(0);
      Wait.seconds(60).until(() -> node.formats().isFinalized());

      for (int i = 0; i < 5; i++) {
        GroupHandle group = node.group("bank-" + i);
        group.create(Bank.TYPE, 3).join();
        assertEquals(Optional.of(new Bank().service().describe()), group.describe().join());
      }

      node.group("plain").create(ManagedCluster.TYPE, 3).join();
      assertEquals(Optional.empty(), node.group("plain").describe().join());
    }
  }
}
