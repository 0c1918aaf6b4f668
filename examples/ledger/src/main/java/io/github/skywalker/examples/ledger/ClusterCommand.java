package io.github.skywalker.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.cluster.ClusterPlan;
import io.github.skywalker.examples.service.files.DataLock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command {@code cluster}: starts nodes, and reads commands that start, kill and deploy them.
 */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description =
        "Runs six nodes in three zones on this machine. Then reads the commands \"start N\", \"kill"
            + " N\", \"deploy N RELEASE\" and \"exit\".",
    footer = {"Example:", "  ledger cluster"})
final class ClusterCommand implements Callable<Integer> {
  private static final int FOUNDERS = 3;
  private static final int MAX_NODES = 12;
  private static final Pattern COMMAND = Pattern.compile("(start|kill)\\s+(\\d{1,2})");
  private static final Pattern DEPLOY = Pattern.compile("deploy\\s+(\\d{1,2})\\s+(\\S+)");
  private static final String HELP =
      "Type \"start N\" or \"kill N\", with N from 1 to " + MAX_NODES + ", or \"exit\".";

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "directory for the data and the logs of all nodes; default: ${DEFAULT-VALUE}")
  private Path data = Path.of("ledger-data");

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "port of node 1; its admin port is "
              + AdminPages.PORT_OFFSET
              + " higher; default: ${DEFAULT-VALUE}")
  private int basePort = 7501;

  @Option(
      names = "--size",
      paramLabel = "N",
      description = "number of nodes in a new cluster; default: ${DEFAULT-VALUE}")
  private int size = 6;

  @Mixin private RolloutFlags rollout = new RolloutFlags();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (size < FOUNDERS || size > MAX_NODES) {
      throw new ParameterException(
          spec.commandLine(),
          "--size must be from " + FOUNDERS + " to " + MAX_NODES + "; got " + size);
    }
    ClusterPlan plan = new ClusterPlan(data, MAX_NODES, 1, basePort, true);
    DataLock lock = DataLock.take(data);
    try (lock;
        NodeProcesses nodes = new NodeProcesses(plan, rollout)) {
      Runtime.getRuntime().addShutdownHook(new Thread(nodes::close, "stop"));
      for (int node = 1; node <= MAX_NODES; node++) {
        if (node <= size || Files.exists(plan.dataOf(node))) {
          nodes.start(node);
        }
      }
      nodes.awaitReady();
      System.out.println(nodes.explainPages() + HELP);
      readCommands(nodes);
    }
    return 0;
  }

  private static void readCommands(NodeProcesses nodes) throws IOException, InterruptedException {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Matcher command = COMMAND.matcher(line.strip());
      int node = command.matches() ? Integer.parseInt(command.group(2)) : 0;
      if (line.strip().equals("exit")) {
        return;
      } else if (line.strip().startsWith("deploy")) {
        deploy(nodes, line.strip());
      } else if (node < 1 || node > MAX_NODES) {
        System.out.println(HELP);
      } else if (command.group(1).equals("start")) {
        nodes.start(node);
      } else {
        nodes.kill(node);
      }
    }
    new CountDownLatch(1).await(); // Without input, the nodes run until a signal ends the process.
  }

  private static void deploy(NodeProcesses nodes, String line)
      throws IOException, InterruptedException {
    Matcher command = DEPLOY.matcher(line);
    Optional<Release> release =
        command.matches() ? Release.find(command.group(2)) : Optional.empty();
    int node = release.isPresent() ? Integer.parseInt(command.group(1)) : 0;
    if (node < 1 || node > MAX_NODES) {
      System.out.println(
          "Type \"deploy N RELEASE\", with N from 1 to "
              + MAX_NODES
              + ", and the release "
              + Release.NUMBERS
              + ".");
    } else {
      nodes.deploy(node, release.orElseThrow());
    }
  }
}
