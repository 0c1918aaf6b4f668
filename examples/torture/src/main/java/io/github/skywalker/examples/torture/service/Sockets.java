package io.github.skywalker.examples.torture.service;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Opens the connections of clients. */
public final class Sockets {

  private static final int CONNECT_MILLIS = 1000;

  private Sockets() {}

  /** Connects to an address. A read fails if no data arrives for {@code answerMillis}. */
  public static Socket connect(InetSocketAddress address, int answerMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(address, CONNECT_MILLIS);
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(answerMillis);
      return socket;
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }
}
