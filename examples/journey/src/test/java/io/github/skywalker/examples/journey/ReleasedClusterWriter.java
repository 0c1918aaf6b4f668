package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes the test data for {@link ReleasedClusterTest}: the directories of three servers with
 * {@code --members}. Server 3 is killed first, so it lacks the last values. Then the other two are
 * killed. Only {@code SET} is used, so that any released version can run this program:
 *
 * <pre>
 * java -cp "$(.ci/released-build COMMIT)" ReleasedClusterWriter.java DIRECTORY
 * </pre>
 *
 * <p>A second run with a later release continues in the same directories, and does not finalize its
 * upgrade. Pack them without the directories {@code native}.
 */
final class ReleasedClusterWriter {

  /** Each of the two groups needs more than one step to index its keys. */
  static final int KEYS = 9000;

  /** The file with the number of runs. */
  static final String RUNS = "runs.txt";

  /** Server 3 lacks the values of this many keys. A later run changes only these. */
  private static final int LAST_KEYS = 200;

  private static final String MEMBERS = "1=127.0.0.1:27221,2=127.0.0.1:27222,3=127.0.0.1:27223";
  private static final int CLIENT_PORT_OF_1 = 28_221;
  private static final int PIPELINED = 100;

  private ReleasedClusterWriter() {}

  static String key(int number) {
    return "key" + number;
  }

  /** Returns the value that a key has after some runs. */
  static String value(int number, int runs) {
    return number < KEYS - LAST_KEYS ? "v" + number : "run" + runs;
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Path counter = directory.resolve(RUNS);
    int run = Files.exists(counter) ? Integer.parseInt(Files.readString(counter)) + 1 : 1;
    List<Process> servers = new ArrayList<>();
    try {
      for (int node = 1; node <= 3; node++) {
        servers.add(start(directory, node));
      }
      for (int node = 1; node <= 3; node++) {
        set(node, run == 1 ? KEYS * (node - 1) / 3 : 0, run == 1 ? KEYS * node / 3 : 600, 0);
      }
      servers.get(2).destroyForcibly().waitFor();
      set(1, KEYS - LAST_KEYS, KEYS, run);
    } finally {
      for (Process server : servers) {
        server.destroyForcibly().waitFor();
      }
    }
    Files.writeString(counter, Integer.toString(run));
  }

  private static Process start(Path directory, int node) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add("io.github.skywalker.examples.journey.Main");
    command.addAll(List.of("server", "--id", "" + node, "--members", MEMBERS, "--groups", "2"));
    command.addAll(List.of("--data", directory.resolve("node-" + node).toString()));
    command.addAll(List.of("--client-port", "" + (CLIENT_PORT_OF_1 + node - 1)));
    command.addAll(List.of("--checkpoint-instances", "40", "--kept-instances", "0"));
    return new ProcessBuilder(command).inheritIO().start();
  }

  /** Sets a range of keys through one server. Repeats that while the cluster starts or elects. */
  private static void set(int node, int from, int to, int runs) throws Exception {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    int next = from;
    while (next < to) {
      try (Socket socket =
          new Socket(InetAddress.getLoopbackAddress(), CLIENT_PORT_OF_1 + node - 1)) {
        for (; next < to; next += PIPELINED) {
          setPipelined(socket, next, runs);
        }
      } catch (IOException notYet) {
        if (System.nanoTime() - end > 0) {
          throw notYet;
        }
        Thread.sleep(100);
      }
    }
  }

  private static void setPipelined(Socket socket, int first, int runs) throws IOException {
    StringBuilder requests = new StringBuilder();
    for (int number = first; number < first + PIPELINED; number++) {
      requests.append("SET " + key(number) + " " + value(number, runs) + "\r\n");
    }
    socket.getOutputStream().write(requests.toString().getBytes(UTF_8));
    BufferedReader answers =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    for (int i = 0; i < PIPELINED; i++) {
      String answer = answers.readLine();
      if (!"+OK".equals(answer)) {
        throw new IOException("The server answers " + answer);
      }
    }
  }
}
