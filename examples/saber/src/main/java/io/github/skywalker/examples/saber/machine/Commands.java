package io.github.skywalker.examples.saber.machine;

import com.google.common.collect.Sets;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;

/** Encodes the values that servers propose. {@link SaberMachine} decodes them. */
public final class Commands {

  static final int CONNECT = 1;
  static final int BATCH = 2;
  static final int HEARTBEAT = 3;

  /** A list without observers, which only old logs have. */
  static final int ANNOUNCE = 4;

  static final int LIST = 5;
  static final int LIMIT = 6;

  /** A connection that has closed or fallen silent, and the time until its session expires. */
  public record LostClient(long session, long connection, int remainingMillis) {}

  private Commands() {}

  /**
   * Opens or resumes a session.
   *
   * @param request the client's request, with the negotiated timeout and, for a new session, the
   *     new password
   * @param address the IP address of the client
   */
  public static byte[] connect(
      long process, long connection, ConnectRequest request, String address) {
    return new Encoder()
        .putInt(CONNECT)
        .putLong(process)
        .putLong(connection)
        .put(request)
        .putString(address)
        .toArray();
  }

  /**
   * Begins a batch of writes. Append each request, as the client has sent it, with {@link
   * Encoder#putBuffer}.
   *
   * @param number the sequence number of the batch within its connection, starting at 0
   * @param bytes the expected size of the requests
   */
  public static Encoder batch(long session, long connection, long number, int bytes) {
    return new Encoder(32 + bytes)
        .putInt(BATCH)
        .putLong(session)
        .putLong(connection)
        .putLong(number);
  }

  /**
   * Returns the entry that replaces an auth request in a batch. The entry contains only the proven
   * identities, which keeps passwords out of the log.
   */
  public static byte[] authenticated(int xid, List<Id> identities) {
    Encoder out = new Encoder().put(new RequestHeader(xid, OpCode.auth));
    identities.forEach(out::put);
    return out.toArray();
  }

  /**
   * Renews the lease of a server process, reports its lost clients, and triggers the expiry of
   * sessions and nodes.
   *
   * @param serves whether the process accepts clients now
   * @param sweepMillis the time between two searches for expired containers and TTL nodes
   */
  public static byte[] heartbeat(
      long process, boolean serves, int leaseMillis, int sweepMillis, List<LostClient> lost) {
    Encoder out =
        new Encoder()
            .putInt(HEARTBEAT)
            .putBool(serves)
            .putLong(process)
            .putInt(leaseMillis)
            .putInt(sweepMillis);
    lost.forEach(each ->
        out.putLong(each.session()).putLong(each.connection()).putInt(each.remainingMillis()));
    return out.toArray();
  }

  /**
   * Publishes the list of servers. Members without an entry in {@code addresses} keep their
   * addresses. The observers that are listed stay, except those that leave. A server in {@code
   * addresses} that is not among the members is an observer.
   */
  public static byte[] list(
      Set<Integer> members, Map<Integer, String> addresses, Set<Integer> leaving) {
    Encoder out = new Encoder().putInt(LIST).putInt(leaving.size());
    leaving.forEach(out::putInt);
    Sets.union(members, addresses.keySet())
        .forEach(id -> out.putInt(id).putString(addresses.getOrDefault(id, "")));
    return out.toArray();
  }

  /** Sets the size of the tree that a member can hold, and forgets the sizes of former members. */
  public static byte[] limit(int server, long bytes, Set<Integer> members) {
    Encoder out = new Encoder().putInt(LIMIT).putInt(server).putLong(bytes);
    members.forEach(out::putInt);
    return out.toArray();
  }
}
