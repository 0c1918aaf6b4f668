package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.ShellException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The servers that a client knows, with a connection to each server that it has used. The list
 * starts with the given servers, and grows by the nodes that these servers name. Not thread-safe.
 */
public final class Servers implements AutoCloseable {

  private static final int CONNECT_MILLIS = 2000;

  /** The timeout for commands that only report the state of a server. */
  static final int INSPECT_MILLIS = 5000;

  /** A connection to one server. */
  public interface Connection extends AutoCloseable {

    /**
     * Sends a command and waits for its answer. After an exception the connection cannot be used
     * again.
     *
     * @param words the name of the command and its arguments
     * @param timeoutMillis how long to wait for each part of the answer
     */
    Answer call(List<byte[]> words, int timeoutMillis) throws IOException;

    /** Like {@link #call}, for several commands, which may be sent before the first answer. */
    default List<Answer> callAll(List<List<byte[]>> commands, int timeoutMillis)
        throws IOException {
      List<Answer> answers = new ArrayList<>();
      for (List<byte[]> words : commands) {
        answers.add(call(words, timeoutMillis));
      }
      return answers;
    }

    @Override
    void close();
  }

  /** Connects to a server. */
  public interface Connector {
    Connection connect(InetSocketAddress address, int timeoutMillis) throws IOException;
  }

  private final Connector connector;
  private final Set<InetSocketAddress> known;
  private final Map<InetSocketAddress, Connection> connections = new HashMap<>();
  private final Map<Integer, InetSocketAddress> clientAddresses = new HashMap<>();

  /** The default client addresses of nodes that have not answered there yet, by node id. */
  private final Map<Integer, InetSocketAddress> assumed = new HashMap<>();

  /** The ids of the nodes without a client port. */
  private final SortedSet<Integer> witnesses = new TreeSet<>();

  private final Map<InetSocketAddress, IOException> failures = new LinkedHashMap<>();

  public Servers(List<InetSocketAddress> given, Connector connector) {
    this.known = new LinkedHashSet<>(given);
    this.connector = connector;
  }

  /** Returns the addresses of all servers, the given ones first. */
  List<InetSocketAddress> all() {
    return List.copyOf(known);
  }

  /** Returns the ids of the witnesses that the servers have named. */
  List<Integer> witnesses() {
    return List.copyOf(witnesses);
  }

  /**
   * Returns the client address of a node. Connects to the servers whose node id is not known yet.
   */
  Optional<InetSocketAddress> find(long nodeId) {
    for (InetSocketAddress address : all()) {
      if (clientAddresses.containsKey((int) nodeId)) {
        break;
      }
      if (!connections.containsKey(address)) {
        tryConnect(address);
      }
    }
    return Optional.ofNullable(clientAddresses.get((int) nodeId));
  }

  private void tryConnect(InetSocketAddress address) {
    try {
      connection(address);
    } catch (IOException unreachable) {
      // connection() has recorded the failure.
    }
  }

  /**
   * Returns a connection to a server. An existing connection is tested with PING first, because the
   * outcome of a command that is sent on a broken connection would be unknown. A new connection
   * also asks the server for its node id and for the other nodes.
   */
  public Connection connection(InetSocketAddress address) throws IOException {
    Connection existing = connections.get(address);
    if (existing != null) {
      try {
        existing.call(List.of("PING".getBytes(UTF_8)), INSPECT_MILLIS);
        return existing;
      } catch (IOException broken) {
        failed(address, broken);
      }
    }
    try {
      Connection connection = connector.connect(address, CONNECT_MILLIS);
      connections.put(address, connection);
      identify(address, connection);
      failures.remove(address);
      return connection;
    } catch (IOException failure) {
      failed(address, failure);
      throw failure;
    }
  }

  private void identify(InetSocketAddress address, Connection connection) throws IOException {
    List<Fields> self = ask(connection, "NODE", INSPECT_MILLIS);
    if (self.isEmpty()) {
      throw new IOException("this is not a journey server");
    }
    assumed.values().remove(address);
    self.get(0).number("node").ifPresent(id -> setClientAddress(id.intValue(), address));
    known.add(address);
    addOthers(ask(connection, "MEMBERS", INSPECT_MILLIS));
  }

  private void setClientAddress(int nodeId, InetSocketAddress address) {
    clientAddresses.put(nodeId, address);
    forgetDefaultAddress(nodeId);
  }

  private void forgetDefaultAddress(int nodeId) {
    InetSocketAddress wrong = assumed.remove(nodeId);
    if (wrong != null) {
      known.remove(wrong);
    }
  }

  private void addOthers(List<Fields> members) {
    for (Fields group : members) {
      for (String id : group.all("witnesses")) {
        witnesses.add(Integer.valueOf(id));
        forgetDefaultAddress(Integer.parseInt(id));
      }
      group.all("member").forEach(this::addDefaultAddress);
      group.all("follower").forEach(this::addDefaultAddress);
    }
  }

  /** Asks all servers for the nodes of the cluster, and adds those that are not known yet. */
  void findNewServers() {
    witnesses.clear(); // One may have been removed.
    for (InetSocketAddress address : all()) {
      try {
        addOthers(inspect(address, "MEMBERS"));
      } catch (IOException unreachable) {
        // inspect() has recorded the failure.
      }
    }
  }

  /**
   * Adds a node with its default client address. The membership contains only the port for other
   * nodes, so the client port is assumed.
   */
  private void addDefaultAddress(String member) {
    Member parsed = Member.parse(member);
    int port = parsed.port() + Addresses.CLIENT_PORT_OFFSET;
    if (!clientAddresses.containsKey(parsed.nodeId())
        && !witnesses.contains(parsed.nodeId())
        && port < 1 << 16) {
      InetSocketAddress address = InetSocketAddress.createUnresolved(parsed.host(), port);
      if (known.add(address)) {
        assumed.put(parsed.nodeId(), address);
      }
    }
  }

  /** Whether the lines that a server has answered for its groups include the catalog. */
  static boolean isManaged(List<Fields> groups) {
    return groups.stream().anyMatch(line -> line.number("group").orElse(0L) == Catalog.GROUP);
  }

  /** Sends a JOURNEY command to a server, and returns the lines of its answer. */
  public List<Fields> inspect(InetSocketAddress address, String what) throws IOException {
    return inspect(address, what, INSPECT_MILLIS);
  }

  /**
   * Like {@link #inspect(InetSocketAddress, String)}, with a timeout for commands that take longer.
   */
  public List<Fields> inspect(InetSocketAddress address, String what, int millis)
      throws IOException {
    try {
      return ask(connection(address), what, millis);
    } catch (IOException failure) {
      failed(address, failure);
      throw failure;
    }
  }

  private static List<Fields> ask(Connection connection, String what, int millis)
      throws IOException {
    try {
      Answer answer =
          connection.call(List.of("JOURNEY".getBytes(UTF_8), what.getBytes(UTF_8)), millis);
      if (answer instanceof Answer.Failure failure && failure.text().startsWith("NOAUTH")) {
        throw new PasswordException("the server needs a password");
      }
      PasswordException.checkNotDenied(answer);
      return Answer.lines(answer);
    } catch (IllegalArgumentException unreadable) {
      throw new IOException("this is not a journey server", unreadable);
    }
  }

  /**
   * Closes a connection that has failed, and records the reason. The next command connects again.
   */
  void failed(InetSocketAddress address, IOException failure) {
    failures.put(address, failure);
    Connection broken = connections.remove(address);
    if (broken != null) {
      broken.close();
    }
  }

  /** Fails if no server is connected, and one has refused the password. */
  void checkPassword() throws ShellException {
    for (var failure : failures.entrySet()) {
      if (!isAnyConnected() && failure.getValue() instanceof PasswordException) {
        throw new ShellException(
            Addresses.show(failure.getKey()) + ": " + failure.getValue().getMessage());
      }
    }
  }

  /** Whether at least one server is connected. */
  boolean isAnyConnected() {
    return !connections.isEmpty();
  }

  /** Returns the reason of the last failure of a server. */
  String failure(InetSocketAddress address) {
    IOException failure = failures.get(address);
    return failure == null ? "" : String.valueOf(failure.getMessage());
  }

  /** Returns the last failure of each server, for an error message. */
  String failures() {
    List<String> sentences = new ArrayList<>();
    failures.forEach(
        (address, failure) -> sentences.add(Addresses.show(address) + ": " + failure.getMessage()));
    return String.join("; ", sentences);
  }

  @Override
  public void close() {
    connections.values().forEach(Connection::close);
    connections.clear();
  }
}
