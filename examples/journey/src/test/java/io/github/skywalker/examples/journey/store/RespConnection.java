package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;

/** A connection to a server on this machine. */
final class RespConnection implements AutoCloseable {

  private final Socket socket;
  private final InputStream in;

  RespConnection(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  Resp call(String... words) throws IOException {
    send(words);
    return read();
  }

  Resp read() throws IOException {
    return Resp.read(in);
  }

  boolean hasReply() throws IOException {
    return in.available() > 0;
  }

  void send(String... words) throws IOException {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    socket.getOutputStream().write(Bytes.of(request.toString()));
  }

  /** Sends a command. A blocking one goes into a transaction, where it does not wait. */
  Resp callWithoutWaiting(String... words) throws IOException {
    CommandSpec command = DataCommands.find(Bytes.of(words[0]));
    if (Blocking.of(command, Replica.words(words)) == null || !command.accepts(words.length)) {
      return call(words);
    }
    call("multi");
    call(words);
    return call("exec").elements().get(0);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
