package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.failover.WaitingClients;
import io.github.skywalker.examples.benchmark.system.NodeProcess;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures SOFAJRaft for the command {@code benchmark table}. With the argument {@code node}, runs
 * one node of it. With further arguments, runs one node for {@code benchmark failover}.
 */
final class JRaftWorker {

  /**
   * The highest number of threads in the thread pools of SOFAJRaft. When all threads are busy, the
   * pools reject tasks, and the operations concerned are never answered. With the default of 64
   * threads this happens in most runs with 64 groups.
   */
  private static final String MAX_POOL_THREADS = "1024";

  private JRaftWorker() {}

  /** Sets up a JVM for SOFAJRaft. Returns the stream for the answers of the process. */
  static PrintStream prepareProcess() {
    PrintStream answers = System.out;
    System.setOut(
        System.err); // Standard output is only for results, and SOFAJRaft also prints to it.
    System.setProperty("jraft.closure.threadpool.size.max", MAX_POOL_THREADS);
    System.setProperty("jraft.internal.closure.threadpool.size.max", MAX_POOL_THREADS);
    return answers;
  }

  public static void main(String[] arguments) throws Exception {
    PrintStream answers = prepareProcess();
    if (List.of(arguments).equals(List.of("node"))) {
      NodeProcess.serve(new JRaftSystem(), System.in, answers);
    } else if (arguments.length <= 1) {
      Worker.serve(new JRaftSystem(), JRaftWorker.class, System.in, answers);
    } else {
      int groups = Integer.parseInt(arguments[2]);
      List<String> members = Stream.of(arguments).skip(3).toList();
      WaitingClients.serve(
          JRaftSystem.startNode(
              Integer.parseInt(arguments[0]), members, groups, Path.of(arguments[1])),
          groups,
          System.in,
          answers);
    }
    System.exit(0); // Some threads of SOFAJRaft would keep the process alive.
  }
}
