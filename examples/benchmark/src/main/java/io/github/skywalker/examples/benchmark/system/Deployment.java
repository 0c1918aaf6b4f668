package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.service.process.JavaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts the nodes of a system in this JVM or in three others, as each workload demands. The other
 * JVMs stay alive between clusters, so that they stay warm. Without a node, they use no processor.
 */
public final class Deployment implements SystemUnderTest, AutoCloseable {

  /** The system property with the JVM options of the nodes' processes, separated by spaces. */
  public static final String NODE_OPTIONS = "benchmark.nodeOptions";

  private static final Duration LONGEST_ELECTION = Duration.ofMinutes(1);

  private final SystemUnderTest system;
  private final Class<?> main;
  private final List<String> javaOptions;
  private final List<ChildProcess> processes = new ArrayList<>();

  /**
   * Creates a deployment, which has no processes yet.
   *
   * @param main a program that calls {@link NodeProcess#serve} if its argument is {@code node}
   */
  public Deployment(SystemUnderTest system, Class<?> main) {
    this(system, main, List.of());
  }

  /** Creates a deployment whose JVMs get further options. */
  public Deployment(SystemUnderTest system, Class<?> main, List<String> javaOptions) {
    this.javaOptions = javaOptions;
    this.system = system;
    this.main = main;
  }

  /** Starts a JVM for a node. */
  public static ChildProcess startProcess(Class<?> main) throws IOException {
    return startProcess(main, List.of());
  }

  private static ChildProcess startProcess(Class<?> main, List<String> javaOptions)
      throws IOException {
    List<String> command = new ArrayList<>(JavaProcess.command());
    command.addAll(javaOptions);
    String options = System.getProperty(NODE_OPTIONS, "");
    if (!options.isEmpty()) {
      command.addAll(List.of(options.split(" ", -1)));
    }
    command.addAll(List.of(main.getName(), "node"));
    return ChildProcess.start(command);
  }

  @Override
  public String name() {
    return system.name();
  }

  @Override
  public List<String> addresses() {
    return system.addresses();
  }

  @Override
  public Endpoint startNode(int id, List<String> addresses, Workload work, Path directory)
      throws IOException {
    if (work.mode() == Workload.Mode.ONE_JVM) {
      return system.startNode(id, addresses, work, directory);
    }
    while (processes.size() < NODES) {
      processes.add(startProcess(main, javaOptions));
    }
    return RemoteNode.open(processes.get(id - 1), id, addresses, work, directory);
  }

  @Override
  public Endpoint startClient(List<String> addresses, Workload work, Path directory)
      throws IOException {
    return system.startClient(addresses, work, directory);
  }

  /** A single group is always led by the first process, in which the leader's code is warm. */
  @Override
  public List<Endpoint> start(Workload work, Path directory) throws IOException {
    if (work.mode() == Workload.Mode.ONE_JVM) {
      return system.start(work, directory);
    }
    List<Endpoint> endpoints = SystemUnderTest.super.start(work, directory);
    try {
      if (work.groups() == 1 && work.proposeAt() != Workload.ProposeAt.ANY) {
        Endpoints.moveLeaderToFirst(endpoints, LONGEST_ELECTION);
      }
      return endpoints;
    } catch (IOException | RuntimeException failed) {
      Endpoints.close(endpoints);
      throw failed;
    }
  }

  @Override
  public void close() throws IOException {
    for (ChildProcess process : processes) {
      process.endInput();
    }
    for (ChildProcess process : processes) {
      process.close();
    }
  }
}
