package io.github.skywalker.examples.reports;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The resource of the example. It refuses a write to the stock whose token is below the highest
 * accepted one. It needs only the JDK, so {@code java StoreServer.java} runs it. Thread: any.
 */
final class StoreServer implements AutoCloseable {

  /** Is told of each request. A report has the token 0. */
  interface Observer {
    /** Is called before the token is checked, and may block. */
    default void began(String path, long token) {}

    /** Is called in the order of the decisions. */
    void ended(String path, long token, boolean isAccepted);
  }

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Observer observer;

  /** Guarded by {@code this}. */
  private long highestToken;

  StoreServer(InetSocketAddress address, Observer observer) throws IOException {
    this.observer = observer;
    this.server = HttpServer.create(address, 0);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  /** Prints each request. The argument is the local host, by default {@code localhost}. */
  public static void main(String[] args) throws IOException {
    StoreServer store =
        new StoreServer(
            new InetSocketAddress(args.length == 0 ? "localhost" : args[0], 8080),
            (path, token, isAccepted) ->
                System.out.println(path + " " + token + (isAccepted ? "" : " refused")));
    System.out.println("The store listens on port " + store.port());
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String query = exchange.getRequestURI().getQuery();
      long token = query == null ? 0 : Long.parseLong(query.substring("token=".length()));
      observer.began(path, token);
      exchange.sendResponseHeaders(decide(path, token) ? 204 : 409, -1);
    }
  }

  private synchronized boolean decide(String path, long token) {
    boolean isAccepted = path.endsWith("/report") || token >= highestToken;
    highestToken = Math.max(highestToken, token);
    observer.ended(path, token, isAccepted);
    return isAccepted;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
