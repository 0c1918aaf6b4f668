package io.github.skywalker.examples.saber.server;

import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.examples.saber.machine.Session;
import java.security.MessageDigest;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the clients of a server in read-only mode. Their sessions are not replicated. A new
 * one has a negative id, which no replicated session has. Guarded by the monitor of {@code
 * SaberMachine}.
 */
final class ReadOnlySessions {

  private ReadOnlySessions() {}

  /** Returns the session for a connect request; null if the client must find another server. */
  static @Nullable ConnectResponse open(ConnectRequest request, SaberMachine machine) {
    long id = request.getSessionId();
    if (!request.getReadOnly()
        || request.getLastZxidSeen() > machine.tree().zxid()
        || (id > 0 && !mayContinue(request, machine))) {
      return null;
    }
    return new ConnectResponse(
        0,
        request.getTimeOut(),
        id == 0 ? ThreadLocalRandom.current().nextLong(Long.MIN_VALUE, 0) : id,
        request.getPasswd(),
        true);
  }

  /** The owner of ephemeral nodes must not stay connected, because a majority may delete them. */
  private static boolean mayContinue(ConnectRequest request, SaberMachine machine) {
    Session session = machine.sessions().find(request.getSessionId());
    return session != null
        && MessageDigest.isEqual(session.response().getPasswd(), request.getPasswd())
        && machine.tree().ephemerals(session.id()).isEmpty();
  }

  /** Whether a request needs a majority. */
  static boolean refuses(int type) {
    return switch (type) {
      case OpCode.sync, OpCode.reconfig, OpCode.check -> true;
      default -> Request.isWrite(type);
    };
  }
}
