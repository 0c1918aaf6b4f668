package io.github.skywalker.examples.saber.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectResponse;

/** The replicated state of a session. Guarded by the monitor of {@code SaberMachine}. */
public final class Session {

  /** The deadline of a session while its server has a connection to the client. */
  static final long CONNECTED = Long.MAX_VALUE;

  final long id;
  final byte[] password;
  int timeoutMillis;

  /** The server process to which the client has connected last. */
  long process;

  /** The only connection that may write. */
  long connection;

  /** The number of the next batch of writes from the connection. */
  long nextBatch;

  /** The time at which the session expires, by the clock of {@link Sessions}. */
  long deadline = CONNECTED;

  List<Id> identities = List.of();

  Session(long id, byte[] password) {
    this.id = id;
    this.password = password;
  }

  public long id() {
    return id;
  }

  public long connection() {
    return connection;
  }

  public int timeoutMillis() {
    return timeoutMillis;
  }

  /** The address of the connection, and the users that it has authenticated. */
  public List<Id> identities() {
    return identities;
  }

  /** Returns the reply to the client that has opened or resumed this session. */
  public ConnectResponse response() {
    return new ConnectResponse(0, timeoutMillis, id, password, false);
  }

  void addIdentity(Id identity) {
    identities = Stream.concat(identities.stream(), Stream.of(identity)).distinct().toList();
  }

  void writeTo(Encoder out) {
    out.putLong(id).putBuffer(password).putInt(timeoutMillis);
    out.putLong(process).putLong(connection).putLong(nextBatch).putLong(deadline);
    identities.forEach(out::put);
  }

  static Session readFrom(Decoder in) throws IOException {
    Session session = new Session(in.readLong("id"), requireNonNull(in.readBuffer("password")));
    session.timeoutMillis = in.readInt("timeout");
    session.process = in.readLong("process");
    session.connection = in.readLong("connection");
    session.nextBatch = in.readLong("nextBatch");
    session.deadline = in.readLong("deadline");
    while (in.hasMore()) {
      session.addIdentity(in.read(new Id()));
    }
    return session;
  }
}
