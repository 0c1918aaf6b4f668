package io.github.skywalker.examples.saber.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** One connection that sends frames as given. It neither pings nor reconnects. */
public final class RawClient implements AutoCloseable {

  /** A reply or an event. */
  public record Reply(ReplyHeader header, Decoder body) {
    public boolean isEvent() {
      return header.getXid() == -1;
    }

    public Code code() {
      return Code.get(header.getErr());
    }

    /** Decodes the reply to {@link Call#get}. */
    public GetDataResponse data() throws IOException {
      assertEquals(Code.OK, code());
      return body.read(new GetDataResponse());
    }
  }

  private final Socket socket;
  private final Encoder out = new Encoder();
  private ByteBuffer in = ByteBuffer.allocate(256).flip();
  private ConnectResponse session;
  private int xid;

  /** Connects without a session. */
  public RawClient(InetSocketAddress server) throws IOException {
    this(new Socket(server.getHostString(), server.getPort()));
  }

  public RawClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(Await.LIMIT_SECONDS * 1000);
  }

  /** Opens a session with the longest timeout that the server allows. */
  public static RawClient open(InetSocketAddress server) throws IOException {
    return open(server, 600_000);
  }

  public static RawClient open(InetSocketAddress server, int timeoutMillis) throws IOException {
    return new RawClient(server).requestSession(timeoutMillis).awaitSession();
  }

  public static RawClient resume(InetSocketAddress server, ConnectResponse session, long zxid)
      throws IOException {
    return new RawClient(server)
        .connect(
            new ConnectRequest(
                0, zxid, session.getTimeOut(), session.getSessionId(), session.getPasswd(), false))
        .awaitSession();
  }

  public RawClient requestSession(int timeoutMillis) throws IOException {
    return connect(new ConnectRequest(0, 0, timeoutMillis, 0, new byte[16], false));
  }

  public RawClient connect(ConnectRequest request) throws IOException {
    out.putBuffer(new Encoder().put(request).toArray());
    flush();
    return this;
  }

  public RawClient awaitSession() throws IOException {
    session = frame().read(new ConnectResponse());
    return this;
  }

  public ConnectResponse session() {
    return session;
  }

  /** Adds a request to the output, which is sent before the client waits for input. */
  public void send(Call call) {
    int start = out.beginFrame();
    out.put(new RequestHeader(call.type() == OpCode.ping ? -2 : ++xid, call.type()));
    if (call.body() != null) {
      out.put(call.body());
    }
    out.endFrame(start);
  }

  public void sendBytes(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  public void flush() throws IOException {
    socket.getOutputStream().write(out.view().array(), 0, out.size());
    out.truncate(0);
  }

  /** Sends a request, and returns the next frame. */
  public Reply call(Call call) throws IOException {
    send(call);
    return receive();
  }

  /** Sends a request that must succeed. */
  public Reply succeed(Call call) throws IOException {
    Reply reply = call(call);
    assertFalse(reply.isEvent());
    assertEquals(Code.OK, reply.code());
    return reply;
  }

  public Reply receive() throws IOException {
    Decoder frame = frame();
    return new Reply(frame.read(new ReplyHeader()), frame);
  }

  public Decoder frame() throws IOException {
    byte[] frame = new byte[fill(4).getInt()];
    fill(frame.length).get(frame);
    return new Decoder(frame);
  }

  private ByteBuffer fill(int length) throws IOException {
    while (in.remaining() < length) {
      flush();
      int capacity = Math.max(length, in.limit() == in.capacity() ? 1 << 16 : 0);
      in = capacity > in.capacity() ? ByteBuffer.allocate(capacity).put(in) : in.compact();
      int read = socket.getInputStream().read(in.array(), in.position(), in.remaining());
      if (read < 0) {
        throw new EOFException("the server has closed the connection");
      }
      in.position(in.position() + read).flip();
    }
    return in;
  }

  /** Fails unless the server closes the connection without another frame. */
  public void expectEnd() {
    IOException end = assertThrows(IOException.class, this::frame);
    assertFalse(end instanceof SocketTimeoutException, "the connection is still open");
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
