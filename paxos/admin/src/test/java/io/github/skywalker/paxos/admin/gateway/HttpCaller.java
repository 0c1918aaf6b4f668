package io.github.skywalker.paxos.admin.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A caller of a gateway on loopback.
 *
 * @param headers names and values in turn
 */
record HttpCaller(int port, List<String> headers) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A server-sent event with data. */
  record Event(String name, String id, JsonObject data) {}

  /** An open stream of events. */
  record Events(BufferedReader lines) implements AutoCloseable {
    Event next() throws IOException {
      String name = "message";
      String id = "";
      while (true) {
        String line = lines.readLine();
        if (line.startsWith("data: ")) {
          return new Event(name, id, JsonParser.parseString(line.substring(6)).getAsJsonObject());
        }
        name = line.startsWith("event: ") ? line.substring(7) : name;
        id = line.startsWith("id: ") ? line.substring(4) : id;
      }
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }

  HttpCaller(Gateway gateway) {
    this(gateway.address().getPort(), List.of());
  }

  HttpCaller with(String header, String value) {
    return new HttpCaller(port, Stream.concat(headers.stream(), Stream.of(header, value)).toList());
  }

  HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(60));
    return headers.isEmpty() ? request : request.headers(headers.toArray(String[]::new));
  }

  static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  HttpResponse<String> get(String path) throws Exception {
    return send(request(path));
  }

  /** Sends JSON, in which single quotes stand for double ones. */
  HttpResponse<String> post(String path, String json) throws Exception {
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))));
  }

  /** Returns the body of a successful answer, with single quotes. */
  String call(String path, String json) throws Exception {
    HttpResponse<String> answer = post(path, json);
    assertEquals(answer.body().isEmpty() ? 204 : 200, answer.statusCode(), answer.body());
    return answer.body().replace('"', '\'');
  }

  Events events(String path) throws Exception {
    var answer = HTTP.send(request(path).build(), HttpResponse.BodyHandlers.ofInputStream());
    BufferedReader lines = new BufferedReader(new InputStreamReader(answer.body(), UTF_8));
    assertEquals("text/event-stream", answer.headers().firstValue("Content-Type").get());
    return new Events(lines);
  }

  /** Sends text on a new connection, and returns all that arrives until its end. */
  String raw(String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** Checks that an answer is a problem of RFC 9457, and returns its body. */
  static JsonObject assertProblem(int status, String type, HttpResponse<String> answer) {
    assertEquals(status, answer.statusCode(), answer.body());
    assertEquals("application/problem+json", answer.headers().firstValue("Content-Type").get());
    JsonObject problem = JsonParser.parseString(answer.body()).getAsJsonObject();
    assertEquals("urn:skywalker:problem:" + type, problem.get("type").getAsString());
    assertEquals(status, problem.get("status").getAsInt());
    return problem;
  }
}
