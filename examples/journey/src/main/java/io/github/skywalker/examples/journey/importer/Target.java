package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that receives an import. Sends commands in batches, and follows the slots of servers
 * that redirect. Not thread-safe.
 */
public final class Target implements AutoCloseable {

  private static final int CONNECT_MILLIS = 5000;
  private static final int ANSWER_MILLIS = 120_000;
  private static final int BATCH_COMMANDS = 1000;
  private static final int BATCH_BYTES = 2 << 20;

  /** A failure after which the unanswered commands may or may not have taken effect. */
  static final class Interruption extends IOException {
    private static final long serialVersionUID = 1L;

    Interruption(String reason) {
      super(reason);
    }
  }

  /** Receives the answer to a command. */
  interface Receiver {
    void accept(Answer answer) throws IOException;
  }

  /** A connection, with the commands that wait to be sent on it. */
  private static final class Link {
    final Servers.Connection connection;
    final List<List<byte[]>> commands = new ArrayList<>();
    final List<Receiver> receivers = new ArrayList<>();
    int database;

    Link(Servers.Connection connection) {
      this.connection = connection;
    }
  }

  private final List<InetSocketAddress> servers;
  private final Servers.Connector connector;
  private final Map<InetSocketAddress, Link> links = new LinkedHashMap<>();

  /** The master for the first slot of each range; empty unless the servers redirect. */
  private final NavigableMap<Integer, InetSocketAddress> masters = new TreeMap<>();

  private Runnable afterBatch = () -> {};
  private boolean redirects;
  private int server;
  private int waitingCommands;
  private long waitingBytes;

  /** The clock of the server minus the clock of this machine. */
  private long clockOffset;

  public Target(List<InetSocketAddress> servers, Servers.Connector connector) {
    this.servers = servers;
    this.connector = connector;
  }

  /** Connects to the first server that answers. */
  void connect() throws IOException {
    List<String> failures = new ArrayList<>();
    for (server = 0; server < servers.size(); server++) {
      try {
        Answer node = call(Words.of("JOURNEY", "NODE"));
        if (node instanceof Answer.Failure failure) {
          throw new IOException(
              failure.text().startsWith("NOAUTH")
                  ? "it needs a password; give it with --pass-file or --pass"
                  : "this is not a journey server");
        }
        clockOffset = Words.millis(call(Words.of("TIME"))) - System.currentTimeMillis();
        return;
      } catch (Interruption unreachable) {
        failures.add(unreachable.getMessage());
      } catch (IOException refused) {
        failures.add(Addresses.show(servers.get(server)) + ": " + refused.getMessage());
      }
      close();
    }
    throw new IOException("No server answers (" + String.join("; ", failures) + ").");
  }

  /** Returns the time of the cluster, in milliseconds since 1970. */
  long now() {
    return System.currentTimeMillis() + clockOffset;
  }

  /** Sends a command without keys at once. */
  Answer call(List<byte[]> words) throws Interruption {
    return exchange(servers.get(server), List.of(words)).get(0);
  }

  /** Returns the error with which the cluster refuses a database; null if it has the database. */
  @Nullable String refusalOf(int database) throws Interruption {
    return select(servers.get(server), database);
  }

  private @Nullable String select(InetSocketAddress address, int database) throws Interruption {
    Answer answer = exchange(address, List.of(Words.of("SELECT", database))).get(0);
    if (answer instanceof Answer.Failure failure) {
      return failure.text();
    }
    link(address).database = database;
    return null;
  }

  /**
   * Adds a command for a key to the batch, and sends the batch if it is full.
   *
   * @param answerBytes the expected length of the answer
   */
  void add(int database, byte[] key, List<byte[]> words, long answerBytes, Receiver receiver)
      throws IOException {
    InetSocketAddress address = serverOf(key);
    Link link = link(address);
    if (link.database != database) {
      // SELECT is not pipelined: after its failure, the commands would use another database.
      flush();
      String refusal = select(address, database);
      if (refusal != null) {
        throw new IOException("The cluster refuses database " + database + ": " + refusal);
      }
    }
    link.commands.add(words);
    link.receivers.add(receiver);
    waitingBytes += answerBytes + words.stream().mapToLong(word -> word.length).sum();
    if (++waitingCommands >= BATCH_COMMANDS || waitingBytes >= BATCH_BYTES) {
      flush();
    }
  }

  private InetSocketAddress serverOf(byte[] key) throws Interruption {
    if (redirects && masters.isEmpty()) {
      SlotRange.parse(call(Words.of("CLUSTER", "SLOTS")), servers.get(server))
          .forEach(range -> masters.put(range.first(), range.master()));
    }
    Map.Entry<Integer, InetSocketAddress> range = masters.floorEntry(Slots.of(key));
    return range == null ? servers.get(server) : range.getValue();
  }

  /** Sends the batch, and passes the answers to their receivers. */
  void flush() throws IOException {
    for (Map.Entry<InetSocketAddress, Link> each : links.entrySet()) {
      Link link = each.getValue();
      List<Answer> answers = exchange(each.getKey(), link.commands);
      for (int i = 0; i < answers.size(); i++) {
        link.receivers.get(i).accept(answers.get(i));
      }
      link.commands.clear();
      link.receivers.clear();
    }
    waitingCommands = 0;
    waitingBytes = 0;
    afterBatch.run();
  }

  /** Sets the action that runs after each batch. */
  void onBatch(Runnable action) {
    afterBatch = action;
  }

  private List<Answer> exchange(InetSocketAddress address, List<List<byte[]>> commands)
      throws Interruption {
    Servers.Connection connection = link(address).connection;
    List<Answer> answers;
    try {
      answers = connection.callAll(commands, ANSWER_MILLIS);
    } catch (IOException broken) {
      throw new Interruption(Addresses.show(address) + ": " + broken.getMessage());
    }
    for (Answer answer : answers) {
      if (answer instanceof Answer.Failure failure && isTemporary(failure)) {
        redirects |= failure.text().startsWith("MOVED ");
        throw new Interruption(Addresses.show(address) + ": " + failure.text());
      }
    }
    return answers;
  }

  private static boolean isTemporary(Answer.Failure failure) {
    return failure.mayBeRepeated() || failure.text().matches("(UNKNOWN|LOADING) .*");
  }

  private Link link(InetSocketAddress address) throws Interruption {
    Link link = links.get(address);
    if (link == null) {
      try {
        link = new Link(connector.connect(address, CONNECT_MILLIS));
      } catch (IOException unreachable) {
        throw new Interruption(Addresses.show(address) + ": " + unreachable.getMessage());
      }
      links.put(address, link);
    }
    return link;
  }

  /** Discards the batch after an {@link Interruption}. The next command goes to the next server. */
  void changeServer() {
    close();
    server = (server + 1) % servers.size();
  }

  @Override
  public void close() {
    links.values().forEach(link -> link.connection.close());
    links.clear();
    masters.clear();
    waitingCommands = 0;
    waitingBytes = 0;
  }
}
