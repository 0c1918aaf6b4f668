package io.github.skywalker.examples.saber.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.machine.Commands;
import io.github.skywalker.examples.saber.machine.LocalClients;
import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.machine.Sessions;
import io.github.skywalker.examples.saber.wire.ConnectCall;
import io.github.skywalker.examples.saber.wire.Encoder;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the requests of one connection in their order. Guarded by the monitor of {@code
 * SaberMachine}.
 *
 * <p>Writes that arrive together form one proposal, and many proposals can be in flight. A request
 * is open until it is answered. A read that follows an open write waits in the same queue. The read
 * is answered while the machine executes the proposal, between that write and the next one. So a
 * read does not delay later writes.
 */
final class Client implements LocalClients.Receiver {

  private static final Logger LOG = LoggerFactory.getLogger(Client.class);
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The limit for the open requests and their expected replies. */
  private static final int MAX_OPEN_BYTES = 4 << 20;

  /** The limit for the input and for the output of one call of {@link #admit}. */
  private static final int TURN_BYTES = 128 << 10;

  private static final int HANDSHAKE_MILLIS = 10_000;
  private static final int PASSWORD_BYTES = 16;
  private static final int EVENT_XID = -1;

  private enum Phase {
    /** The next frame is the connect request. */
    NEW,
    SERVING,
    /** Takes no requests until a connect, sync or reconfig has ended. */
    WAITING,
    /** Takes no requests, and closes after the last open one. */
    ENDING,
    CLOSED
  }

  /** The source of the answer to an open request. */
  private enum Kind {
    /** {@link Reads}, unless the answer is known already. */
    READ,
    /** The machine. */
    WRITE,
    /** Nobody: this server has added the write before the request, to store identities. */
    OWN_WRITE
  }

  /** An unanswered request. */
  private record Open(Request request, Kind kind, long weight, @Nullable Answer answer) {}

  private final Shared server;
  private final InetSocketAddress address;
  private final Outbox outbox;
  private final long id;
  private final Reads reads;
  private final Authentication authentication;
  private final Traffic traffic;
  private final Queue<Open> open = new ArrayDeque<>(2);
  private Phase phase = Phase.NEW;
  private @Nullable Session session;
  private @Nullable ConnectCall connectCall;

  /** The session of a client in read-only mode, in place of {@link #session}. */
  private @Nullable ConnectResponse readOnly;

  private byte @Nullable [] proposal;
  private @Nullable Encoder batch;
  private long batches;
  private long openBytes;
  private int largestOpenWrite;
  private long silentMillis;

  /**
   * The number of requests in the input that arrived before the last read barrier began. A {@code
   * sync} among them needs no barrier of its own.
   */
  private int synced;

  Client(Shared server, InetSocketAddress address, Outbox outbox) {
    this.server = server;
    this.address = address;
    this.outbox = outbox;
    id = server.clients().nextId();
    traffic = new Traffic(server.clients().traffic());
    reads = new Reads(server, this);
    authentication = new Authentication(server.settings().access(), address.getAddress());
  }

  long id() {
    return id;
  }

  InetSocketAddress address() {
    return address;
  }

  Outbox outbox() {
    return outbox;
  }

  boolean isReadOnly() {
    return readOnly != null;
  }

  Traffic traffic() {
    return traffic;
  }

  @Nullable Session session() {
    return session;
  }

  Authentication authentication() {
    return authentication;
  }

  List<Id> identities() {
    return session == null ? authentication.identities() : session.identities();
  }

  int openRequests() {
    return open.size();
  }

  boolean isClosed() {
    return phase == Phase.CLOSED;
  }

  boolean hasRoom() {
    boolean mayAdd =
        open.isEmpty() || (openBytes < MAX_OPEN_BYTES && !server.proposer().isCongested());
    return mayAdd && (phase == Phase.NEW || phase == Phase.SERVING);
  }

  /**
   * Takes requests from the input, and returns the sum of their {@link Request#weight}. The caller
   * must call {@link #takeProposal} afterwards.
   */
  int admit(Queue<Request> input, int inputBytes) {
    if (!input.isEmpty()) {
      checkLease(server.heartbeat().hasLease());
    }
    int taken = 0;
    while (!input.isEmpty() && hasRoom() && taken < TURN_BYTES && outbox.size() < TURN_BYTES) {
      Request request = input.remove();
      silentMillis = 0;
      traffic.countRequest(request, phase == Phase.NEW);
      if (phase == Phase.NEW) {
        connect(request);
      } else if (!authentication.permits(request.type())) {
        endWith(request, Answer.of(Code.SESSIONCLOSEDREQUIRESASLAUTH));
      } else if (readOnly != null && ReadOnlySessions.refuses(request.type())) {
        read(request, Answer.of(Code.NOTREADONLY));
      } else if (request.type() == OpCode.sync && synced == 0) {
        synced = input.size() + 1;
        await(
            request,
            server
                .replica()
                .readBarrier(ReadConsistency.LINEARIZABLE)
                .thenApply(instance -> Code.OK));
      } else {
        dispatch(request, Math.min(inputBytes - taken, TURN_BYTES));
      }
      synced = Math.max(0, synced - 1);
      taken += request.weight();
    }
    return taken;
  }

  /** Closes the connection if its session has begun in another mode than the server has now. */
  void checkLease(boolean hasLease) {
    if (phase != Phase.NEW && hasLease == (readOnly != null)) {
      close(hasLease ? "this server has left read-only mode" : Heartbeat.NO_LEASE);
    }
  }

  /** Returns the command for the requests that were just admitted, if they need one. */
  byte @Nullable [] takeProposal() {
    byte[] taken = batch == null ? proposal : batch.toArray();
    batch = null;
    proposal = null;
    return taken;
  }

  private void connect(Request first) {
    try {
      connectCall = ConnectCall.decode(first.frame());
    } catch (IOException malformed) {
      expel("its connect request is malformed: " + malformed.getMessage());
      return;
    }
    ConnectRequest request = connectCall.request();
    Settings settings = server.settings();
    request.setTimeOut(
        Math.max(
            settings.minSessionTimeout(),
            Math.min(request.getTimeOut(), settings.maxSessionTimeout())));
    if (request.getSessionId() == 0) {
      request.setPasswd(new byte[PASSWORD_BYTES]);
      RANDOM.nextBytes(request.getPasswd());
    } else {
      server.clients().traffic().countResume();
    }
    if (server.heartbeat().hasLease()) {
      phase = Phase.WAITING;
      proposal =
          Commands.connect(
              server.clients().process(), id, request, address.getAddress().getHostAddress());
      return;
    }
    readOnly = server.isReadOnly() ? ReadOnlySessions.open(request, server.machine()) : null;
    if (readOnly == null) {
      close(Heartbeat.NO_LEASE);
    } else {
      greet(readOnly);
    }
  }

  @Override
  public void connected(@Nullable Session result) {
    session = result;
    if (result == null) {
      greet(new ConnectResponse(0, 0, 0, new byte[PASSWORD_BYTES], false));
      close("the session has expired");
    } else {
      greet(result.response());
    }
  }

  private void greet(ConnectResponse response) {
    phase = Phase.SERVING;
    send(requireNonNull(connectCall).reply(response), null);
    connectCall = null;
  }

  private void dispatch(Request request, int batchBytes) {
    List<Id> unstored = authentication.takeUnstored();
    if (!unstored.isEmpty() && readOnly == null) {
      write(request, Kind.OWN_WRITE, Commands.authenticated(0, unstored), batchBytes);
    }
    switch (request.type()) {
      case OpCode.closeSession -> {
        phase = Phase.ENDING;
        write(request, Kind.WRITE, request.frame(), batchBytes);
      }
      case OpCode.auth, OpCode.sasl -> logIn(request, batchBytes);
      case OpCode.reconfig ->
          await(request, new Reconfiguration(server).start(request, authentication.identities()));
      default -> {
        if (Request.isWrite(request.type())) {
          write(request, Kind.WRITE, request.frame(), batchBytes);
        } else if (Reads.answers(request.type())) {
          read(request, null);
        } else {
          endWith(request, Answer.of(Code.UNIMPLEMENTED));
        }
      }
    }
  }

  private void logIn(Request request, int batchBytes) {
    try {
      if (request.type() == OpCode.sasl) {
        Answer answer = authentication.sasl(request.body().read(new GetSASLRequest()));
        phase = answer.code() == Code.OK ? phase : Phase.ENDING;
        read(request, answer);
        return;
      }
      List<Id> identities = authentication.authenticate(request.body().read(new AuthPacket()));
      if (identities.isEmpty()) {
        endWith(request, Answer.of(Code.AUTHFAILED));
      } else {
        write(request, Kind.WRITE, Commands.authenticated(request.xid(), identities), batchBytes);
      }
    } catch (IOException malformed) {
      expel("its login is malformed: " + malformed.getMessage());
    }
  }

  private void write(Request request, Kind kind, byte[] frame, int batchBytes) {
    if (readOnly != null) { // A login or the end of a session, which only this connection knows.
      read(request, Answer.of(Code.OK));
      return;
    }
    if (batch == null) {
      batch = Commands.batch(requireNonNull(session).id(), id, batches++, batchBytes);
    }
    batch.putBuffer(frame);
    largestOpenWrite = Math.max(largestOpenWrite, frame.length);
    enqueue(new Open(request, kind, request.weight(), null));
  }

  private void read(Request request, @Nullable Answer known) {
    if (open.isEmpty()) {
      answer(request, known);
    } else {
      // The open writes can make the reply larger than it would be now.
      long weight = request.weight() + reads.replyBytes(request) + largestOpenWrite;
      enqueue(new Open(request, Kind.READ, weight, known));
    }
  }

  private void endWith(Request request, Answer refusal) {
    phase = Phase.ENDING;
    read(request, refusal);
  }

  private void enqueue(Open request) {
    open.add(request);
    openBytes += request.weight();
  }

  private Open dequeue() {
    Open request = open.remove();
    openBytes -= request.weight();
    if (open.isEmpty()) {
      largestOpenWrite = 0;
    }
    return request;
  }

  /** Takes no further requests until the outcome of this one is known. */
  private void await(Request request, CompletableFuture<Code> outcome) {
    phase = Phase.WAITING;
    var _ =
        outcome.whenComplete((code, failure) -> {
          synchronized (server.machine()) {
            if (failure != null) {
              close(failure.toString());
            } else if (phase == Phase.WAITING) {
              phase = Phase.SERVING;
              read(request, code == Code.OK ? null : Answer.of(code));
              outbox.wake();
            }
          }
        });
  }

  @Override
  public void written(Code code, @Nullable Record body) {
    if (isClosed()) {
      return;
    }
    Open write = dequeue();
    if (write.kind() == Kind.WRITE) {
      reply(write.request(), code, body);
    }
    while (!open.isEmpty() && open.element().kind() == Kind.READ) {
      Open read = dequeue();
      answer(read.request(), read.answer());
    }
  }

  private void answer(Request request, @Nullable Answer known) {
    if (known != null) {
      reply(request, known.code(), known.body());
      return;
    }
    try {
      reply(request, Code.OK, reads.answer(request));
    } catch (RequestException failure) {
      reply(request, failure.code(), null);
    }
  }

  private void reply(Request request, Code code, @Nullable Record body) {
    boolean isLogin =
        request.type() == OpCode.auth
            || request.type() == OpCode.sasl
            || code == Code.SESSIONCLOSEDREQUIRESASLAUTH;
    long zxid = isLogin ? 0 : server.machine().tree().zxid();
    traffic.countReply(request, zxid);
    send(new ReplyHeader(request.xid(), zxid, code.intValue()), body);
    if (phase == Phase.ENDING && open.isEmpty()) {
      close("its last request is answered");
    }
  }

  void sendEvent(EventType type, String path, long zxid) {
    send(
        new ReplyHeader(EVENT_XID, zxid, 0),
        new WatcherEvent(type.getIntValue(), KeeperState.SyncConnected.getIntValue(), path));
  }

  private void send(Record header, @Nullable Record body) {
    if (!isClosed() && !server.clients().allowsOutput(this)) {
      outbox.take();
      expel("it does not read its replies and events");
    }
    if (!isClosed()) {
      traffic.countFrame();
      outbox.add(header, body);
    }
  }

  /**
   * Resets the silence timer when a request arrives, even if unsent output delays its admission.
   */
  void endSilence() {
    silentMillis = 0;
  }

  /**
   * Adds one heartbeat period to the silence timer, and returns whether the client was silent for
   * its whole timeout. Time in which this process is paused, or in which the client waits for the
   * cluster, does not count.
   */
  boolean countSilence() {
    boolean waits = phase == Phase.WAITING || !open.isEmpty();
    silentMillis = waits ? 0 : silentMillis + Sessions.HEARTBEAT_MILLIS;
    int timeout =
        session != null
            ? session.timeoutMillis()
            : readOnly != null ? readOnly.getTimeOut() : HANDSHAKE_MILLIS;
    return silentMillis - Sessions.HEARTBEAT_MILLIS >= timeout;
  }

  /** Closes the connection. Thread: any. Takes the monitor of the machine. */
  void fail(String reason) {
    synchronized (server.machine()) {
      close(reason);
    }
  }

  @Override
  public void expel(String reason) {
    if (!isClosed()) {
      server.clients().traffic().countDrop();
      server.clients().warn(this, reason);
      close(reason);
    }
  }

  @Override
  public void close(String reason) {
    if (!isClosed()) {
      LOG.debug("Closing the connection of {}: {}", address, reason);
      phase = Phase.CLOSED;
      open.clear();
      server.clients().remove(this);
      outbox.wake();
    }
  }
}
