package io.github.skywalker.examples.benchmark.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.paxos.admin.gateway.Gateway;
import io.github.skywalker.paxos.admin.gateway.GatewayOptions;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends the same commands through a gateway and through its Java client. Each caller waits for its
 * result before it sends the next command. Over HTTP, each one has a connection. Thread: one.
 */
public final class GatewayComparison implements Closeable {
  static final String TYPE = "counters";

  private static final int TENANTS = 10_000;
  private static final String LENGTH = "content-length: ";

  record Add(String tenant, long amount) implements Command<Long> {}

  private static final Service SERVICE = Service.of(Add.class).withKey("tenant");

  /** A sum for each tenant. */
  static final class Counters extends TableMachine {
    private final Table<String, Long> sums = table("sums", String.class, Long.class);

    Counters() {
      super(SERVICE);
      onCommand(
          Add.class,
          add -> {
            long sum = sums.get(add.tenant).orElse(0L) + add.amount;
            sums.put(add.tenant, sum);
            return sum;
          });
    }
  }

  private final ServiceShards shards;
  private final Gateway gateway;
  private final Selector selector = Selector.open();
  private final List<SocketChannel> connections = new ArrayList<>();
  private long lastKey;

  /** Creates the shards, starts a gateway beside the client, and opens the connections. */
  public GatewayComparison(Client client, int count, int callers) throws IOException {
    client.shards(TYPE).create(TYPE, count, 3).join();
    this.shards = SERVICE.on(client.shards(TYPE));
    this.gateway = Gateway.start(client, GatewayOptions.onLoopback(0));
    for (int i = 0; i < callers; i++) {
      SocketChannel connection = SocketChannel.open(gateway.address());
      connections.add(connection);
      connection.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      connection.register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(4096));
    }
  }

  private static String tenant() {
    return "tenant-" + ThreadLocalRandom.current().nextInt(TENANTS);
  }

  /** Returns the commands per second of the Java client. */
  public double ofClient(int callers, Duration time) {
    long start = System.nanoTime();
    LongAdder done = new LongAdder();
    List<CompletableFuture<Boolean>> ends = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      ends.add(new CompletableFuture<>());
      callUntil(start + time.toNanos(), done, ends.getLast());
    }
    ends.forEach(CompletableFuture::join);
    return done.sum() * 1e9 / (System.nanoTime() - start);
  }

  private void callUntil(long deadline, LongAdder done, CompletableFuture<Boolean> end) {
    var _ =
        shards
            .call(new Add(tenant(), 1))
            .whenComplete((_, failure) -> {
              done.increment();
              if (failure != null) {
                end.completeExceptionally(failure);
              } else if (System.nanoTime() - deadline < 0) {
                callUntil(deadline, done, end);
              } else {
                end.complete(true);
              }
            });
  }

  /** Returns the commands per second of the gateway, with or without an {@code Idempotency-Key}. */
  public double ofGateway(int callers, boolean hasKeys, Duration time) throws IOException {
    long start = System.nanoTime();
    long done = 0;
    for (SocketChannel connection : connections.subList(0, callers)) {
      send(connection, hasKeys);
    }
    for (int waiting = callers; waiting > 0; selector.selectedKeys().clear()) {
      selector.select();
      boolean continues = System.nanoTime() - start < time.toNanos();
      for (SelectionKey key : selector.selectedKeys()) {
        SocketChannel connection = (SocketChannel) key.channel();
        if (readsAnswer(connection, (ByteBuffer) key.attachment())) {
          done++;
          if (continues) {
            send(connection, hasKeys);
          } else {
            waiting--;
          }
        }
      }
    }
    return done * 1e9 / (System.nanoTime() - start);
  }

  private void send(SocketChannel connection, boolean hasKey) throws IOException {
    String body = "{\"tenant\":\"" + tenant() + "\",\"amount\":1}";
    String request =
        ("POST /shards/" + TYPE + "/commands/Add HTTP/1.1\r\nHost: localhost\r\n")
            + (hasKey ? "Idempotency-Key: call-" + ++lastKey + "\r\n" : "")
            + ("Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n")
            + body;
    for (ByteBuffer bytes = ByteBuffer.wrap(request.getBytes(US_ASCII)); bytes.hasRemaining(); ) {
      connection.write(bytes);
    }
  }

  /** Reads what has arrived, and returns whether that completes a successful answer. */
  private static boolean readsAnswer(SocketChannel connection, ByteBuffer buffer)
      throws IOException {
    if (connection.read(buffer) < 0) {
      throw new EOFException("The gateway has closed a connection");
    }
    String answer = new String(buffer.array(), buffer.arrayOffset(), buffer.position(), US_ASCII);
    int body = answer.indexOf("\r\n\r\n") + 4;
    if (body < 4) {
      return false;
    } else if (!answer.startsWith("HTTP/1.1 200")) {
      throw new IOException("The gateway has answered: " + answer);
    }
    int length = answer.indexOf(LENGTH) + LENGTH.length();
    if (answer.length()
        < body + Integer.parseInt(answer, length, answer.indexOf('\r', length), 10)) {
      return false;
    }
    buffer.clear();
    return true;
  }

  @Override
  public void close() throws IOException {
    gateway.close();
    selector.close();
    for (SocketChannel connection : connections) {
      connection.close();
    }
  }
}
