package io.github.skywalker.paxos;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.network.FrameStream;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Frame;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/** A process that connects to a node and sends any bytes that a test wants to send. */
final class Stranger implements AutoCloseable {

  private static final int PATIENCE_MILLIS = 20_000;

  private final Socket socket;

  private Stranger(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(PATIENCE_MILLIS);
  }

  /** Connects, and sends nothing. */
  static Stranger at(Member node) throws IOException {
    return new Stranger(new Socket(node.host(), node.port()));
  }

  /** Connects with a certificate, and sends nothing. */
  static Stranger at(Member node, TlsFiles files) throws IOException {
    return new Stranger(files.context().getSocketFactory().createSocket(node.host(), node.port()));
  }

  /** Returns the first message that a correct node sends. */
  static Hello.Builder hello(int node, int expectedNode) {
    return Hello.newBuilder()
        .setOldestVersion(1)
        .setNewestVersion(1)
        .setClusterName("skywalker")
        .setNodeId(node)
        .setDataId(ByteString.copyFromUtf8("the data of node " + node))
        .setBoot(1)
        .setHost("127.0.0.1")
        // The port of the discard service, which does not run.
        .setPort(9)
        .setExpectedNode(expectedNode)
        .setStart(
            StartRecord.newBuilder()
                .setNewestFormat(NodeDirectory.NEWEST_FORMAT)
                .setFormat(NodeDirectory.NEWEST_FORMAT)
                .setId(node));
  }

  /** Sends a handshake; returns the reason of the refusal, or an empty text if it was admitted. */
  String greet(Hello hello) throws IOException {
    send(hello);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] payload = new byte[in.readInt()];
    in.readInt();
    in.readInt();
    in.readFully(payload);
    return Hello.parseFrom(payload).getRefusal();
  }

  /** Sends a handshake that is admitted. */
  Stranger as(int node, int expectedNode) throws IOException {
    String refusal = greet(hello(node, expectedNode).build());
    if (!refusal.isEmpty()) {
      throw new IOException(refusal);
    }
    return this;
  }

  void say(Envelope... messages) throws IOException {
    send(Frame.newBuilder().addAllMessages(List.of(messages)).build());
  }

  private void send(MessageLite message) throws IOException {
    socket.getOutputStream().write(FrameStream.frame(message));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
