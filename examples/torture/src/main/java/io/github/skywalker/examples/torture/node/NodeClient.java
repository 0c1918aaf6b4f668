package io.github.skywalker.examples.torture.node;

import static io.github.skywalker.examples.torture.node.Json.GSON;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A connection to the client port of a node, for one request at a time. */
public final class NodeClient implements AutoCloseable {

  private static final int CONNECT_MILLIS = 1000;

  private final Socket socket = new Socket();
  private final BufferedReader in;
  private final BufferedWriter out;

  public NodeClient(InetSocketAddress address, int answerMillis) throws IOException {
    try {
      socket.connect(address, CONNECT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(answerMillis);
      in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      out =
          new BufferedWriter(
              new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8));
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }

  /**
   * Sends a request, and waits for the answer.
   *
   * @throws IOException if there is no answer; the outcome is unknown, and the connection cannot be
   *     used again
   */
  public NodeAnswer ask(NodeRequest ask) throws IOException {
    out.write(GSON.toJson(ask));
    out.newLine();
    out.flush();
    String line = in.readLine();
    if (line == null) {
      throw new EOFException("the node closed the connection");
    }
    return GSON.fromJson(line, NodeAnswer.class);
  }

  /** Returns the status of a node. */
  public static NodeStatus status(InetSocketAddress address, NodeRequest.Verb verb, int millis)
      throws IOException {
    try (NodeClient client = new NodeClient(address, millis)) {
      return GSON.fromJson(client.ask(NodeRequest.of(verb, 0)).text(), NodeStatus.class);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
