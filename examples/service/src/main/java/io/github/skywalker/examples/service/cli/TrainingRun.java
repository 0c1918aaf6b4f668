package io.github.skywalker.examples.service.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;

/**
 * Runs two nodes of a service, its shell and a load in one process, so that the JVM can store their
 * classes and profiles in an AOT cache. The nodes use the loopback interface and the working
 * directory. The commands are in {@code service.properties}.
 */
final class TrainingRun {

  private static final int LIMIT_MINUTES = 10;
  private static final int ATTEMPTS = 5;
  private static final int CLIENTS = 16;
  private static final String HOST = "127.0.0.1";

  private TrainingRun() {}

  public static void main(String[] arguments) {
    CompletableFuture.delayedExecutor(LIMIT_MINUTES, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(1));
    try {
      System.exit(train());
    } catch (Exception failed) { // The threads of the nodes would keep the process alive.
      failed.printStackTrace(System.err);
      Runtime.getRuntime().halt(1);
    }
  }

  /** Returns the worst exit code of the commands. */
  private static int train() throws Exception {
    List<Integer> ports = freePorts(4);
    for (int id = 1; id <= 2; id++) {
      String line =
          Program.property("trainingServer")
              .replace("{id}", Integer.toString(id))
              .replace(
                  "{members}", "1=" + HOST + ":" + ports.get(0) + ",2=" + HOST + ":" + ports.get(1))
              .replace("{addresses}", HOST + ":" + ports.get(0) + "," + HOST + ":" + ports.get(1))
              .replace("{address}", HOST + ":" + ports.get(id - 1))
              .replace("{clientPort}", ports.get(id + 1).toString());
      CommandLine program = program();
      // The command returns only if the node cannot start.
      new Thread(() -> System.exit(program.execute(line.split(" ", 0)))).start();
    }
    awaitListener(ports.get(2));
    awaitListener(ports.get(3));
    String shell =
        Program.property("trainingShell")
            .replace("{servers}", HOST + ":" + ports.get(2) + "," + HOST + ":" + ports.get(3));
    int worst = program().execute("help");
    for (String command : Program.property("trainingCommands").split(",", 0)) {
      worst = Math.max(worst, executeWithRetries(shell + " " + command));
    }
    String load = Program.property("trainingLoad", "");
    if (!load.isEmpty()) {
      send(
          CommandLine.defaultFactory().create(Class.forName(load).asSubclass(TrainingLoad.class)),
          ports.subList(2, 4));
    }
    return worst;
  }

  private static void send(TrainingLoad load, List<Integer> ports) throws Exception {
    List<Future<?>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (int i = 0; i < CLIENTS; i++) {
        var server =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(i % ports.size()));
        clients.add(
            threads.submit(() -> {
              load.send(server, LIMIT_MINUTES * 60_000);
              return null;
            }));
      }
    }
    for (Future<?> client : clients) {
      var _ = client.get();
    }
  }

  /**
   * Runs a command, and repeats it after a failure. Commands can time out, because the launcher
   * gives this process the lowest CPU priority.
   */
  private static int executeWithRetries(String line) throws Exception {
    int code = 1;
    for (int attempt = 0; attempt < ATTEMPTS && code != 0; attempt++) {
      code = program().execute(line.split(" ", 0));
    }
    return code;
  }

  private static CommandLine program() throws Exception {
    return Program.commandLine(
        CommandLine.defaultFactory().create(Class.forName(Program.property("mainClass"))));
  }

  private static List<Integer> freePorts(int count) throws IOException {
    Set<Integer> ports = new HashSet<>();
    while (ports.size() < count) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        ports.add(socket.getLocalPort());
      }
    }
    return List.copyOf(ports);
  }

  private static void awaitListener(int port) throws InterruptedException {
    while (true) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return;
      } catch (IOException notYet) {
        Thread.sleep(100);
      }
    }
  }
}
