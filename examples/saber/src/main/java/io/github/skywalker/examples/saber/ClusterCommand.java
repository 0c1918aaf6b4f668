package io.github.skywalker.examples.saber;

import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.cluster.ClusterProcesses;
import io.github.skywalker.examples.service.cluster.ClusterService;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code saber cluster}. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "Starts a cluster on this machine, and stops it at Ctrl-C.",
    footer = {"Example:", "  saber cluster"})
final class ClusterCommand implements Callable<Integer> {

  private static final ClusterPlan.Defaults DEFAULTS = new ClusterPlan.Defaults(1, 1, 1181, false);

  @Option(names = "--nodes", paramLabel = "N", description = "number of servers; default 3")
  private @Nullable Integer nodes;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory for the data of all servers; default saber-data")
  private Path data = Path.of("saber-data");

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "port on which server 1 listens for other servers; its client port is 1000 higher;"
              + " default 1181")
  private @Nullable Integer basePort;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterPlan plan =
        ClusterPlan.of(data, given(nodes), OptionalInt.empty(), given(basePort), DEFAULTS);
    return new ClusterProcesses(plan, new Servers(plan), System.out).run();
  }

  private static OptionalInt given(@Nullable Integer number) {
    return number == null ? OptionalInt.empty() : OptionalInt.of(number);
  }

  private record Servers(ClusterPlan plan) implements ClusterService {

    @Override
    public List<String> serverArguments(int node) {
      InetSocketAddress clients = plan.clientAddressOf(node);
      return List.of(
          "server",
          "--id",
          Integer.toString(node),
          "--members",
          plan.members(),
          "--data",
          plan.dataOf(node).toString(),
          "--client-port",
          Integer.toString(clients.getPort()),
          "--set",
          "clientPortAddress=" + clients.getHostString());
    }

    @Override
    public int groupsWithMaster() {
      return plan.clientAddresses().stream().allMatch(Probe::isServing) ? 1 : 0;
    }

    @Override
    public String instructions() {
      String servers =
          String.join(",", plan.clientAddresses().stream().map(Addresses::show).toList());
      List<String> shell =
          plan.basePort() == DEFAULTS.basePort()
              ? List.of("shell")
              : List.of("shell", "--servers", servers);
      return String.format(
          "To use the cluster, run in another terminal%n  %s%nor give any ZooKeeper client the"
              + " connect string%n  %s%n",
          LaunchCommand.line(shell), servers);
    }
  }
}
