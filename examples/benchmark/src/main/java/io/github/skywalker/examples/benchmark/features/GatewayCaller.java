package io.github.skywalker.examples.benchmark.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.io.Closer;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.records.Command;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Times calls through a gateway. Each call in flight has a connection. A general HTTP client would
 * take more processor time than the gateway. Thread: one.
 */
final class GatewayCaller {
  private static final String LENGTH = "content-length: ";
  private static final int HEAD_BYTES = 1_024;
  private static final long PATIENCE_MILLIS = 60_000;
  private static final long FULL_SOCKET_NANOS = 50_000;

  private final InetSocketAddress gateway;
  private final ByteBuffer received = ByteBuffer.allocate(1 << 16);
  private long lastKey;

  GatewayCaller(InetSocketAddress gateway) {
    this.gateway = gateway;
  }

  /** Opens the connections before the time begins, and ends it after {@code last}. */
  Timing time(Case subject, Duration time, Closeable last) throws IOException {
    try (Closer closer = Closer.create()) {
      Selector selector = closer.register(Selector.open());
      List<Connection> connections = new ArrayList<>();
      while (connections.size() < subject.inFlight()) {
        SocketChannel channel = closer.register(SocketChannel.open(gateway));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        connections.add(new Connection(channel, subject));
        channel.register(selector, SelectionKey.OP_READ, connections.getLast());
      }
      return Timing.of(() -> {
        long calls = run(subject, connections, selector, ClosedLoop.during(time));
        last.close();
        return calls;
      });
    }
  }

  private long run(
      Case subject, List<Connection> connections, Selector selector, BooleanSupplier hasTime)
      throws IOException {
    Requests requests = new Requests(subject);
    String value = Base64.getEncoder().encodeToString(Requests.value(subject.bytes()));
    for (Connection connection : connections) {
      connection.send(requests.next(), value);
    }
    for (int waiting = connections.size(); waiting > 0; selector.selectedKeys().clear()) {
      if (selector.select(PATIENCE_MILLIS) == 0) {
        throw new IOException("The gateway does not answer");
      }
      boolean continues = hasTime.getAsBoolean();
      for (SelectionKey key : selector.selectedKeys()) {
        Connection connection = (Connection) key.attachment();
        if (!connection.readsAnswer()) {
          continue;
        }
        if (continues) {
          connection.send(requests.next(), value);
        } else {
          waiting--;
        }
      }
    }
    return connections.stream().mapToLong(connection -> connection.successes).sum();
  }

  private static String json(Record request, String value) {
    String data = ",\"data\":\"";
    return switch (request) {
      case Items.Put(String tenant, long first, int rows, _) ->
          of(tenant) + ",\"first\":" + first + ",\"rows\":" + rows + data + value + "\"}";
      case Items.PutRanked(String tenant, long first, int rows, long rank, _) ->
          (of(tenant) + ",\"first\":" + first + ",\"rows\":" + rows)
              + (",\"firstRank\":" + rank + data + value + "\"}");
      case Items.Send(String tenant, long id, _) ->
          of(tenant) + ",\"id\":" + id + data + value + "\"}";
      case Items.Get(String tenant, long id) -> of(tenant) + ",\"id\":" + id + "}";
      case Items.Remind(String tenant, long id) -> of(tenant) + ",\"id\":" + id + "}";
      case Items.Find(String tenant, long rank) -> of(tenant) + ",\"rank\":" + rank + "}";
      case Items.Take(String tenant) -> of(tenant) + "}";
      case Items.GetPage(String tenant) -> of(tenant) + "}";
      default -> throw new IllegalStateException("No JSON for " + request);
    };
  }

  private static String of(String tenant) {
    return "{\"tenant\":\"" + tenant + "\"";
  }

  /** Follows the server-sent events of a case. */
  Closeable subscribe(Case subject, FeedPosition after, Runnable onEvent) {
    URI events =
        URI.create(
            "http://localhost:%s/groups/%s/events?after=%s"
                .formatted(gateway.getPort(), encode(subject.group()), encode(after.toString())));
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    // A stream that fails shows as a missing event.
    var _ =
        client
            .sendAsync(HttpRequest.newBuilder(events).build(), BodyHandlers.ofLines())
            .thenAcceptAsync(answer ->
                answer.body().filter(line -> line.startsWith("data:")).forEach(_ -> onEvent.run()));
    return client::shutdownNow;
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, US_ASCII);
  }

  private final class Connection {
    private final SocketChannel channel;
    private final Case subject;
    private final String shards;

    /** The beginning of the present answer, until its head is complete. */
    private String head = "";

    /** The bytes of the present answer that have not arrived; unknown while it has a head. */
    private long missing;

    private long successes;

    Connection(SocketChannel channel, Case subject) {
      this.channel = channel;
      this.subject = subject;
      this.shards = subject.shards();
    }

    void send(Record request, String value) throws IOException {
      String body = json(request, value);
      String text =
          ("POST /shards/" + shards + (request instanceof Command ? "/commands/" : "/queries/"))
              + (request.getClass().getSimpleName() + " HTTP/1.1\r\nHost: localhost\r\n")
              + (subject.feature() == Feature.PUT_WITH_KEY
                  ? "Idempotency-Key: call-" + ++lastKey + "\r\n"
                  : "")
              + ("Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n")
              + body;
      for (ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(US_ASCII)); bytes.hasRemaining(); ) {
        if (channel.write(bytes) == 0) {
          LockSupport.parkNanos(FULL_SOCKET_NANOS);
        }
      }
    }

    /** Reads what has arrived, and returns whether that completes an answer. */
    boolean readsAnswer() throws IOException {
      int count = channel.read(received.clear());
      if (count < 0) {
        throw new EOFException("The gateway has closed a connection");
      } else if (missing > 0) {
        missing -= count;
        return missing == 0;
      }
      int before = head.length();
      head += new String(received.array(), 0, Math.min(count, HEAD_BYTES), US_ASCII);
      int body = head.indexOf("\r\n\r\n") + 4;
      if (body < 4) {
        return false;
      }
      if (head.startsWith("HTTP/1.1 20")) {
        successes++;
      } else if (subject.feature() != Feature.MESSAGE || !head.startsWith("HTTP/1.1 409")) {
        throw new IOException("The gateway has answered: " + head); // 409 is a full backlog.
      }
      int length = head.indexOf(LENGTH);
      missing = (long) body - before - count;
      if (length >= 0) {
        missing += Integer.parseInt(head, length + LENGTH.length(), head.indexOf('\r', length), 10);
      }
      head = "";
      return missing == 0;
    }
  }
}
