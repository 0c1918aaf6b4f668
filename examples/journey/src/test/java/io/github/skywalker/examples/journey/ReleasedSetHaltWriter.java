package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.RedisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Writes the test data for {@link ReleasedSetHaltTest}: the directories of three servers with
 * {@code --join}, which {@code SET key new GET} has halted. It runs with the jar of version 0.4.0,
 * and fails with a version that does not halt.
 *
 * <p>Server 0 has executed and acknowledged the command, and the others have thrown. The data has
 * two clusters:
 *
 * <ul>
 *   <li>In {@link #CLOSED}, servers 0 and 1 were then stopped in order, and server 2 was killed.
 *   <li>In {@link #RESTARTED}, all were killed and started again. Server 0 no longer had the
 *       client, so the command threw there too.
 * </ul>
 */
final class ReleasedSetHaltWriter {
  static final String CLOSED = "closed";
  static final String RESTARTED = "restarted";

  /** The list that has got the number of each server, through that server. */
  static final String LIST = "list";

  private static final int FIRST_PORT = 27_241;
  private static final int FIRST_CLIENT_PORT = 28_241;
  private static final List<String> ADDRESSES =
      IntStream.range(0, 3).mapToObj(server -> "127.0.0.1:" + (FIRST_PORT + server)).toList();

  private final Path cluster;
  private final List<Process> servers = new ArrayList<>();

  private ReleasedSetHaltWriter(Path cluster) {
    this.cluster = cluster;
  }

  /** Fills the directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    for (String name : List.of(CLOSED, RESTARTED)) {
      ReleasedSetHaltWriter writer = new ReleasedSetHaltWriter(Path.of(arguments[0], name));
      try {
        writer.halt();
        if (name.equals(CLOSED)) {
          writer.stop(0);
          writer.stop(1);
        } else {
          writer.killAll();
          writer.startAll();
          await(0, answer -> answer.contains("failed") || answer.contains("CLUSTERDOWN"));
          writer.stop(0);
        }
      } finally {
        writer.killAll();
      }
    }
  }

  static Path dataOf(Path cluster, int server) {
    return cluster.resolve("server-" + server);
  }

  /** Returns the arguments of journey for a server. */
  private static List<String> words(
      Path cluster, int server, List<String> addresses, int clientPort) {
    return List.of(
        "server",
        "--join=" + String.join(",", addresses),
        "--address=" + addresses.get(server),
        "--found-at-once",
        "--client-port=" + clientPort,
        "--data=" + dataOf(cluster, server),
        "--stop-at-end-of-input");
  }

  private void halt() throws Exception {
    startAll();
    for (int server = 0; server < 3; server++) {
      await(server, "OK"::equals);
      try (RedisClient client = connect(server)) {
        KeyDump.call(client, "RPUSH", LIST, Integer.toString(server));
      }
    }
    try (RedisClient client = connect(0)) {
      KeyDump.call(client, "SET", "key", "old");
      String old = KeyDump.call(client, "SET", "key", "new", "GET");
      if (!old.equals("old")) {
        throw new IOException("SET was answered with " + old);
      }
    }
    for (int server = 0; server < 3; server++) {
      await(server, answer -> answer.contains("CLUSTERDOWN"));
    }
  }

  private void startAll() throws IOException {
    for (int server = 0; server < 3; server++) {
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
      command.addAll(words(cluster, server, ADDRESSES, FIRST_CLIENT_PORT + server));
      servers.add(
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.INHERIT)
              .start());
    }
  }

  private void stop(int server) throws IOException, InterruptedException {
    servers.get(server).getOutputStream().close();
    servers.get(server).waitFor();
  }

  private void killAll() throws InterruptedException {
    for (Process server : servers) {
      server.destroyForcibly().waitFor();
    }
    servers.clear();
  }

  private static RedisClient connect(int server) throws IOException {
    return RedisClient.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST_CLIENT_PORT + server),
        30_000);
  }

  /** Repeats a write until its answer is the awaited one. */
  private static void await(int server, Predicate<String> isAwaited) throws Exception {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (true) {
      String answer;
      try (RedisClient client = connect(server)) {
        answer = KeyDump.text(KeyDump.send(client, "SET", "probe", "any"));
      } catch (IOException notYet) {
        answer = notYet.toString();
      }
      if (isAwaited.test(answer)) {
        return;
      } else if (System.nanoTime() - end > 0) {
        throw new IOException("Server " + server + " still answers " + answer);
      }
      Thread.sleep(100);
    }
  }
}
