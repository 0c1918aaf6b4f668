package io.github.skywalker.examples.saber.machine;

import com.google.common.collect.Maps;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.examples.saber.tree.Transaction;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * The state machine: the tree, the sessions and the addresses of the servers. Its monitor guards
 * all of them.
 */
public final class SaberMachine implements StateMachine, Checkpoint {

  /** The maximum number of containers and TTL nodes that one heartbeat deletes. */
  private static final int SWEEP_NODES = 10_000;

  private final Tree tree = new Tree();
  private final Sessions sessions = new Sessions();
  private final LocalClients clients;

  /** The addresses of each member and observer; empty until a member has announced them. */
  private final SortedMap<Integer, String> servers = new TreeMap<>();

  /** The size of the tree that each member can hold. The smallest one is the limit. */
  private final SortedMap<Integer, Long> limits = new TreeMap<>();

  private long lastSweep;

  public SaberMachine(LocalClients clients) {
    this.clients = clients;
  }

  public Tree tree() {
    return tree;
  }

  public Sessions sessions() {
    return sessions;
  }

  /** Returns the announced addresses of each server; empty for a member that has announced none. */
  public synchronized SortedMap<Integer, String> servers() {
    return new TreeMap<>(servers);
  }

  /** Whether the announced addresses are those of an observer. */
  public static boolean isObserver(String addresses) {
    return addresses.endsWith(":observer") || addresses.contains(":observer;");
  }

  /** Whether the announced addresses are those of a witness. */
  public static boolean isWitness(String addresses) {
    return addresses.endsWith(":witness");
  }

  /** Whether {@link Commands#limit} would change nothing. */
  public synchronized boolean hasLimit(int server, long bytes, Set<Integer> members) {
    return Long.valueOf(bytes).equals(limits.get(server)) && members.containsAll(limits.keySet());
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public synchronized @Nullable Object execute(Execution execution) throws IOException {
    Decoder in = new Decoder(execution.value().duplicate());
    long time = execution.time().toEpochMilli();
    int command = in.readInt("command");
    switch (command) {
      case Commands.CONNECT -> connect(in, time);
      case Commands.BATCH -> batch(in, time);
      case Commands.HEARTBEAT -> heartbeat(in, time);
      case Commands.ANNOUNCE -> announce(in, Map.of(), time);
      case Commands.LIST -> announce(in, remainingObservers(in), time);
      case Commands.LIMIT -> limit(in);
      default -> throw new IOException("Command " + command + " needs a later version of saber");
    }
    return null;
  }

  private void connect(Decoder in, long time) throws IOException {
    long process = in.readLong("process");
    long connection = in.readLong("connection");
    ConnectRequest request = in.read(new ConnectRequest());
    boolean isNew = request.getSessionId() == 0;
    Session session = sessions.find(request.getSessionId());
    if (session != null && !MessageDigest.isEqual(session.password, request.getPasswd())) {
      session = null;
    }
    LocalClients.Receiver receiver = clients.find(connection);
    if ((isNew || session != null) && request.getLastZxidSeen() > tree.zxid()) {
      if (receiver != null) {
        receiver.expel("it has seen newer data than this cluster has; restart the client");
      }
      return;
    }
    if (isNew) {
      session = sessions.open(request.getPasswd(), time);
      new Transaction(tree, time, List.of()).commit(clients);
    } else if (session != null) {
      disconnect(session.connection, "the session has moved to another connection");
    }
    if (session != null) {
      sessions.attach(session, process, connection, request.getTimeOut(), in.readString("address"));
    }
    if (receiver != null) {
      receiver.connected(session);
    }
  }

  /**
   * Executes a batch of writes if it is the next batch from the session's current connection.
   * Otherwise drops the batch and closes the connection, which preserves the client's order.
   */
  private void batch(Decoder in, long time) throws IOException {
    Session session = sessions.find(in.readLong("session"));
    long connection = in.readLong("connection");
    if (session == null
        || session.connection != connection
        || session.nextBatch != in.readLong("number")) {
      disconnect(connection, "the session has ended or moved, or an earlier write was lost");
      return;
    }
    session.nextBatch++;
    LocalClients.Receiver receiver = clients.find(connection);
    int type = 0;
    while (in.hasMore() && type != OpCode.closeSession) {
      Decoder request = in.readFrame();
      type = request.read(new RequestHeader()).getType();
      Code code = Code.OK;
      Record reply = null;
      try {
        reply = write(session, type, request, time);
      } catch (RequestException failure) {
        code = failure.code();
      }
      if (receiver != null) {
        receiver.written(code, reply);
      }
    }
  }

  private @Nullable Record write(Session session, int type, Decoder request, long time)
      throws IOException, RequestException {
    if (type == OpCode.auth) {
      while (request.hasMore()) {
        session.addIdentity(request.read(new Id()));
      }
      return null;
    }
    if (type == OpCode.closeSession) {
      end(session, time);
      return null;
    }
    Transaction transaction = new Transaction(tree, time, session.identities);
    try {
      Record reply = Writes.execute(type, request, transaction, session.id);
      transaction.commit(clients);
      return reply;
    } catch (RequestException refusal) {
      transaction.commit(clients); // A failed write takes a zxid, as in ZooKeeper.
      throw refusal;
    } catch (IOException malformed) {
      throw new RequestException(Code.MARSHALLINGERROR);
    }
  }

  private void heartbeat(Decoder in, long time) throws IOException {
    sessions.advanceClock(time, in.readBool("serves"));
    sessions.renew(in.readLong("process"), in.readInt("lease"));
    int sweepMillis = in.readInt("sweep");
    while (in.hasMore()) {
      sessions.lose(
          new Commands.LostClient(
              in.readLong("session"), in.readLong("connection"), in.readInt("remaining")));
    }
    for (Session session : sessions.expired()) {
      disconnect(session.connection, "the session has expired");
      end(session, time);
    }
    if (time - lastSweep >= sweepMillis || time < lastSweep) {
      List<String> expired = tree.expired(time, SWEEP_NODES);
      expired.forEach(path -> remove(List.of(path), time));
      if (expired.size() < SWEEP_NODES) {
        lastSweep = time;
      }
    }
  }

  private void end(Session session, long time) {
    sessions.remove(session);
    remove(tree.ephemerals(session.id), time);
  }

  private void remove(List<String> paths, long time) {
    Transaction transaction = new Transaction(tree, time, List.of());
    paths.forEach(transaction::remove);
    transaction.commit(clients);
  }

  /**
   * Updates the list of servers. Writes it to {@link Tree#CONFIG} only when the addresses of all
   * members are known, because Curator replaces its own list with that one. Witnesses are left out
   * there, because clients cannot parse their role.
   */
  private void announce(Decoder in, Map<Integer, String> observers, long time) throws IOException {
    Map<Integer, String> before = Map.copyOf(servers);
    servers.clear();
    servers.putAll(observers);
    while (in.hasMore()) {
      int member = in.readInt("member");
      String addresses = in.readString("addresses");
      servers.put(member, addresses.isEmpty() ? before.getOrDefault(member, "") : addresses);
    }
    if (!servers.equals(before) && !servers.containsValue("")) {
      StringBuilder lines = new StringBuilder();
      Maps.filterValues(servers, text -> !isWitness(text))
          .forEach((id, text) -> lines.append("server." + id + "=" + text + "\n"));
      Transaction transaction = new Transaction(tree, time, List.of());
      transaction.setConfig(lines.toString());
      transaction.commit(clients);
    }
  }

  private Map<Integer, String> remainingObservers(Decoder in) throws IOException {
    Map<Integer, String> observers =
        new HashMap<>(Maps.filterValues(servers, SaberMachine::isObserver));
    for (int left = in.readInt("leaving"); left > 0; left--) {
      observers.remove(in.readInt("server"));
    }
    return observers;
  }

  private void limit(Decoder in) throws IOException {
    limits.put(in.readInt("server"), in.readLong("bytes"));
    Set<Integer> members = new HashSet<>();
    while (in.hasMore()) {
      members.add(in.readInt("member"));
    }
    limits.keySet().retainAll(members);
    applyLimits();
  }

  private void applyLimits() {
    tree.setLimit(limits.values().stream().min(Long::compare).orElse(Long.MAX_VALUE));
  }

  private void disconnect(long connection, String reason) {
    LocalClients.Receiver receiver = clients.find(connection);
    if (receiver != null) {
      receiver.close(reason);
    }
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    return Optional.of(image());
  }

  @Override
  public Checkpoint.Snapshot capture() {
    return image();
  }

  private synchronized Image image() {
    Encoder header = new Encoder().putLong(tree.zxid()).putLong(lastSweep).putInt(servers.size());
    servers.forEach((id, addresses) -> header.putInt(id).putString(addresses));
    sessions.writeTo(header);
    // A state without limits must have the digest that version 0.2.0 has computed.
    if (!limits.isEmpty()) {
      header.putInt(limits.size());
      limits.forEach((id, bytes) -> header.putInt(id).putLong(bytes));
    }
    return new Image(header.toArray(), tree.snapshot());
  }

  @Override
  public boolean needsTrial() {
    return false; // A load closes the connections of all clients.
  }

  /**
   * Loads a checkpoint. Closes all connections first, so that the clients set their watches again
   * and receive the events that they missed.
   */
  @Override
  public synchronized void restore(long instance, Path directory) throws IOException {
    clients.closeAll("this server loads a checkpoint");
    tree.clear();
    Image image = Image.readFrom(directory);
    Decoder header = new Decoder(image.header());
    tree.load(image.nodes(), header.readLong("zxid"));
    lastSweep = header.readLong("lastSweep");
    servers.clear();
    for (int left = header.readInt("servers"); left > 0; left--) {
      servers.put(header.readInt("id"), header.readString("addresses"));
    }
    sessions.readFrom(header);
    limits.clear();
    for (int left = header.hasMore() ? header.readInt("limits") : 0; left > 0; left--) {
      limits.put(header.readInt("id"), header.readLong("bytes"));
    }
    applyLimits();
  }
}
