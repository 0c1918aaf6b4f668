package io.github.skywalker.examples.saber.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.machine.Commands;
import io.github.skywalker.examples.saber.machine.LocalClients;
import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.machine.Sessions;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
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

  /**
   * An unanswered request. If {@code refusal} is set, that error code is the answer. Otherwise the
   * machine answers a write, and {@link Reads} answers a read.
   */
  private record Open(Request request, boolean isWrite, long weight, @Nullable Code refusal) {}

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
    reads = new Reads(server.machine().tree(), server.clients().watches(), this);
    authentication = new Authentication(server.settings().superDigest(), address.getAddress());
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

  Traffic traffic() {
    return traffic;
  }

  @Nullable Session session() {
    return session;
  }

  List<Id> identities() {
    return requireNonNull(session).identities();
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
    if (!input.isEmpty() && !server.heartbeat().hasLease()) {
      close(Heartbeat.NO_LEASE);
    }
    int taken = 0;
    while (!input.isEmpty() && hasRoom() && taken < TURN_BYTES && outbox.size() < TURN_BYTES) {
      Request request = input.remove();
      silentMillis = 0;
      traffic.countRequest();
      if (phase == Phase.NEW) {
        connect(request);
      } else if (request.type() == OpCode.sync && synced == 0) {
        synced = input.size() + 1;
        await(
            request,
            server
                .node()
                .readBarrier(Shared.GROUP, ReadConsistency.LINEARIZABLE)
                .thenApply(instance -> Code.OK));
      } else {
        dispatch(request, Math.min(inputBytes - taken, TURN_BYTES));
      }
      synced = Math.max(0, synced - 1);
      taken += request.weight();
    }
    return taken;
  }

  /** Returns the command for the requests that were just admitted, if they need one. */
  byte @Nullable [] takeProposal() {
    byte[] taken = batch == null ? proposal : batch.toArray();
    batch = null;
    proposal = null;
    return taken;
  }

  private void connect(Request first) {
    ConnectRequest request;
    try {
      // Older clients do not send the last field, a boolean.
      request =
          new Decoder(Arrays.copyOf(first.frame(), first.frame().length + 1))
              .read(new ConnectRequest());
    } catch (IOException malformed) {
      expel("its connect request is malformed: " + malformed.getMessage());
      return;
    }
    Settings settings = server.settings();
    request.setTimeOut(
        Math.max(
            settings.minSessionTimeout(),
            Math.min(request.getTimeOut(), settings.maxSessionTimeout())));
    if (request.getSessionId() == 0) {
      request.setPasswd(new byte[PASSWORD_BYTES]);
      RANDOM.nextBytes(request.getPasswd());
    }
    phase = Phase.WAITING;
    proposal =
        Commands.connect(
            server.clients().process(), id, request, address.getAddress().getHostAddress());
  }

  @Override
  public void connected(@Nullable Session result) {
    session = result;
    if (result == null) {
      send(new ConnectResponse(0, 0, 0, new byte[PASSWORD_BYTES], false), null);
      close("the session has expired");
    } else {
      phase = Phase.SERVING;
      send(result.response(), null);
    }
  }

  private void dispatch(Request request, int batchBytes) {
    switch (request.type()) {
      case OpCode.create,
          OpCode.create2,
          OpCode.createContainer,
          OpCode.createTTL,
          OpCode.delete,
          OpCode.setData,
          OpCode.setACL,
          OpCode.multi ->
          write(request, request.frame(), batchBytes);
      case OpCode.closeSession -> {
        phase = Phase.ENDING;
        write(request, request.frame(), batchBytes);
      }
      case OpCode.auth -> {
        List<Id> identities = authentication.authenticate(request);
        if (identities.isEmpty()) {
          endWith(request, Code.AUTHFAILED);
        } else {
          write(request, Commands.authenticated(request.xid(), identities), batchBytes);
        }
      }
      case OpCode.sasl -> endWith(request, Code.AUTHFAILED);
      case OpCode.reconfig ->
          await(request, new Reconfiguration(server).start(request, authentication.identities()));
      default -> {
        if (Reads.answers(request.type())) {
          read(request, null);
        } else {
          endWith(request, Code.UNIMPLEMENTED);
        }
      }
    }
  }

  private void write(Request request, byte[] frame, int batchBytes) {
    if (batch == null) {
      batch = Commands.batch(requireNonNull(session).id(), id, batches++, batchBytes);
    }
    batch.putBuffer(frame);
    largestOpenWrite = Math.max(largestOpenWrite, frame.length);
    enqueue(new Open(request, true, request.weight(), null));
  }

  private void read(Request request, @Nullable Code refusal) {
    if (open.isEmpty()) {
      answer(request, refusal);
    } else {
      // The open writes can make the reply larger than it would be now.
      enqueue(
          new Open(
              request,
              false,
              request.weight() + reads.replyBytes(request) + largestOpenWrite,
              refusal));
    }
  }

  private void endWith(Request request, Code refusal) {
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
    var unused =
        outcome.whenComplete(
            (code, failure) -> {
              synchronized (server.machine()) {
                if (failure != null) {
                  close(failure.toString());
                } else if (phase == Phase.WAITING) {
                  phase = Phase.SERVING;
                  read(request, code == Code.OK ? null : code);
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
    reply(dequeue().request(), code, body);
    while (!open.isEmpty() && !open.element().isWrite()) {
      Open read = dequeue();
      answer(read.request(), read.refusal());
    }
  }

  private void answer(Request request, @Nullable Code refusal) {
    if (refusal != null) {
      reply(request, refusal, null);
      return;
    }
    try {
      reply(request, Code.OK, reads.answer(request));
    } catch (RequestException failure) {
      reply(request, failure.code(), null);
    }
  }

  private void reply(Request request, Code code, @Nullable Record body) {
    long zxid = request.type() == OpCode.auth ? 0 : server.machine().tree().zxid();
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
    return silentMillis - Sessions.HEARTBEAT_MILLIS
        >= (session == null ? HANDSHAKE_MILLIS : session.timeoutMillis());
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
