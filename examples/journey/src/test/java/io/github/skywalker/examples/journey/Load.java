package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Clients that write all the time, and read each value from another server. They record every wrong
 * answer, except for the error "try again".
 */
final class Load implements AutoCloseable {

  private static final int CLIENTS = 4;
  private static final int KEYS_OF_CLIENT = 500;
  private static final int MILLIS = 30_000;

  private final List<Thread> threads = new ArrayList<>();
  private final long[] counts = new long[CLIENTS];
  private final List<String> failures = new ArrayList<>();
  private final Steps steps;
  private List<InetSocketAddress> used;
  private int inFlight;
  private boolean stopped;

  /** A command, and a regular expression for its answer. */
  record Step(String answer, List<String> words) {}

  /** Returns further commands that a client sends after each write and read. */
  interface Steps {
    List<Step> of(int client, long round);
  }

  Load(List<InetSocketAddress> used) {
    this(used, (client, round) -> List.of());
  }

  Load(List<InetSocketAddress> used, Steps steps) {
    this.used = used;
    this.steps = steps;
    for (int client = 0; client < CLIENTS; client++) {
      int number = client;
      Thread thread = new Thread(() -> run(number), "client " + client);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  /**
   * Sends all further commands to these servers. Waits for the commands that other servers have not
   * answered yet.
   */
  synchronized void use(List<InetSocketAddress> servers) throws InterruptedException {
    used = List.of();
    while (inFlight > 0) {
      wait();
    }
    used = servers;
    notifyAll();
  }

  /** Returns how many values were written and read. */
  synchronized long written() {
    return Arrays.stream(counts).sum();
  }

  synchronized List<String> failures() {
    return List.copyOf(failures);
  }

  void stop() throws InterruptedException {
    close();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void run(int client) {
    try (Servers servers = new Servers(List.of(), RedisClient::connect)) {
      for (long number = 0;
          writeAndRead(servers, client, number) && sendSteps(servers, client, number);
          number++) {
        synchronized (this) {
          counts[client] = number + 1;
        }
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** Writes a value and reads it. Returns false when the load has been stopped. */
  private boolean writeAndRead(Servers servers, int client, long number)
      throws InterruptedException {
    byte[] key = key(client, number);
    byte[] value = value(client, number);
    Answer set = call(servers, client + number, List.of(bytes("SET"), key, value));
    if (set == null) {
      return false;
    }
    if (!(set instanceof Answer.Simple)) {
      fail(new String(key, UTF_8) + " was not written: " + set);
    }
    Answer get = call(servers, client + number + 1, List.of(bytes("GET"), key));
    if (get == null) {
      return false;
    }
    if (!(get instanceof Answer.Bulk bulk) || !Arrays.equals(value, bulk.bytes())) {
      fail(new String(key, UTF_8) + " was read as " + get);
    }
    return true;
  }

  /** Sends each step to another server. Returns false when the load has been stopped. */
  private boolean sendSteps(Servers servers, int client, long number) throws InterruptedException {
    long turn = number;
    for (Step step : steps.of(client, number)) {
      Answer answer = call(servers, turn++, step.words().stream().map(Load::bytes).toList());
      if (answer == null) {
        return false;
      }
      if (answer instanceof Answer.Failure || !KeyDump.text(answer).matches(step.answer())) {
        fail(step + " was answered with " + KeyDump.text(answer));
      }
    }
    return true;
  }

  /**
   * Sends a command to one server after the other, until the answer is not "try again". Returns
   * null when the load has been stopped.
   */
  private Answer call(Servers servers, long turn, List<byte[]> words) throws InterruptedException {
    while (true) {
      InetSocketAddress server = take(turn);
      if (server == null) {
        return null;
      }
      Answer answer = null;
      try {
        Servers.Connection connection = servers.connection(server);
        answer = ask(connection, server, words);
      } catch (IOException unreachable) {
        // No command was sent.
      } finally {
        done();
      }
      if (answer != null
          && !(answer instanceof Answer.Failure refusal && refusal.mayBeRepeated())) {
        return answer;
      }
      Thread.sleep(20);
    }
  }

  private static Answer ask(
      Servers.Connection connection, InetSocketAddress server, List<byte[]> words) {
    try {
      return connection.call(words, MILLIS);
    } catch (IOException disconnected) {
      return new Answer.Failure(server + " closed the connection: " + disconnected.getMessage());
    }
  }

  private synchronized InetSocketAddress take(long turn) throws InterruptedException {
    while (used.isEmpty() && !stopped) {
      wait();
    }
    if (stopped) {
      return null;
    }
    inFlight++;
    return used.get((int) (turn % used.size()));
  }

  private synchronized void done() {
    inFlight--;
    notifyAll();
  }

  private synchronized void fail(String what) {
    failures.add(what);
  }

  /** Reuses keys after a while, so that the state does not grow without limit. */
  private static byte[] key(int client, long number) {
    return bytes("key " + client + " " + number % KEYS_OF_CLIENT);
  }

  private static byte[] value(int client, long number) {
    return bytes("value " + number + " of " + client + " " + "x".repeat(200));
  }

  /** Reads the last acknowledged value of each key, after the load has been stopped. */
  void assertThere(Servers servers) throws IOException {
    Servers.Connection connection = servers.connection(used.get(0));
    for (int client = 0; client < CLIENTS; client++) {
      // The last write may have been acknowledged without being counted.
      long first = Math.max(0, counts[client] - KEYS_OF_CLIENT + 1);
      for (long number = first; number < counts[client]; number++) {
        Answer answer = connection.call(List.of(bytes("GET"), key(client, number)), MILLIS);
        assertEquals(new String(value(client, number), UTF_8), ((Answer.Bulk) answer).text());
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @Override
  public synchronized void close() {
    stopped = true;
    notifyAll();
  }
}
