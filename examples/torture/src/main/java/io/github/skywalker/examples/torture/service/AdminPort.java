package io.github.skywalker.examples.torture.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.torture.cluster.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends requests to the admin port of a node. Any status but 200 is an {@link IOException}. */
public record AdminPort(Addresses addresses, int node, int answerMillis) {

  public String get(String path) throws IOException {
    return request("GET " + path, "");
  }

  public String post(String path, String token) throws IOException {
    return request("POST " + path, "Authorization: Bearer " + token + "\r\nContent-Length: 0\r\n");
  }

  private String request(String line, String headers) throws IOException {
    InetSocketAddress address = addresses.admin(node);
    try (Socket socket = Sockets.connect(address, answerMillis)) {
      String request =
          line + " HTTP/1.1\r\nHost: " + Addresses.words(address) + "\r\nConnection: close\r\n";
      socket.getOutputStream().write((request + headers + "\r\n").getBytes(ISO_8859_1));
      String response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      Matcher length = Pattern.compile("(?i)content-length: (\\d+)").matcher(response);
      String body =
          response.substring(Math.min(response.length(), response.indexOf("\r\n\r\n") + 4));
      if (!response.startsWith("HTTP/1.1 200")
          || !length.find()
          || Integer.parseInt(length.group(1)) != body.length()) {
        throw new IOException("node " + node + " has answered " + line + " with " + response);
      }
      return body;
    }
  }
}
