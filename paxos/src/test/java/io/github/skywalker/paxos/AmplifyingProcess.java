package io.github.skywalker.paxos;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * A managed node with the {@link AmplifyingMachine} and default limits. The arguments are its data
 * directory, its address, and the join addresses. For each group name on standard input, it waits
 * until its own replica is up to date, and prints the number of the newest event.
 */
final class AmplifyingProcess {
  private AmplifyingProcess() {}

  public static void main(String[] arguments) throws IOException {
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(arguments[1])
            .join(Arrays.copyOfRange(arguments, 2, arguments.length))
            .foundingDelay(Duration.ZERO)
            .maxClients(100)
            .clientsMaySubscribe(true)
            .clientsMayCreate(AmplifyingMachine.TYPE, 99)
            .groupType(
                AmplifyingMachine.TYPE,
                group ->
                    group.machine(new AmplifyingMachine()).proposeTimeout(Duration.ofMinutes(5)))
            .build();
    NodeOptions options =
        NodeOptions.builder()
            .dataDirectory(Path.of(arguments[0]))
            .segmentBytes(4 << 20)
            .managed(managed)
            .build();
    try (Node node = PaxosNode.start(options)) {
      System.out.println(ChildProcess.READY);
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String name = in.readLine(); name != null; name = in.readLine()) {
        node.ready().join();
        if (name.isEmpty()) {
          System.out.println(ChildProcess.READY);
          continue;
        }
        System.out.println(
            node.feeds()
                .group(name)
                .query(AmplifyingMachine.REPLIES, ReadConsistency.LINEARIZABLE)
                .join()
                .position()
                .number());
      }
    }
  }
}
