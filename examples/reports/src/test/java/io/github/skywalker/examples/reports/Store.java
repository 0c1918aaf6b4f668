package io.github.skywalker.examples.reports;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * The resource of the example. It refuses a write to the stock whose token is below the highest
 * accepted one. It needs only the JDK, so {@code java Store.java} runs it. Thread: any.
 */
final class Store implements AutoCloseable {

  /**
   * A request of an instance.
   *
   * @param instance the part of the path before the job
   * @param job {@code report} or {@code stock}
   * @param token 0 for a report
   */
  record Request(String instance, String job, long token) {}

  /** A request that has ended. */
  record Outcome(Request request, boolean isAccepted) {}

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Consumer<Request> work;

  // Guarded by `this`.
  private final List<Outcome> outcomes = new ArrayList<>();
  private long highestToken;

  /**
   * Starts the store on the loopback address.
   *
   * @param work is called for each request before its token is checked, and may block
   */
  Store(int port, Consumer<Request> work) throws IOException {
    this.work = work;
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  public static void main(String[] args) throws IOException {
    Store store = new Store(8080, request -> System.out.println(request.job + " " + request.token));
    System.out.println("The store listens on port " + store.port());
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String query = exchange.getRequestURI().getQuery();
      int slash = path.lastIndexOf('/');
      Request request =
          new Request(
              path.substring(0, slash),
              path.substring(slash + 1),
              query == null ? 0 : Long.parseLong(query.substring("token=".length())));
      work.accept(request);
      exchange.sendResponseHeaders(decide(request) ? 204 : 409, -1);
    }
  }

  private synchronized boolean decide(Request request) {
    boolean isAccepted = request.job.equals("report") || request.token >= highestToken;
    highestToken = Math.max(highestToken, request.token);
    outcomes.add(new Outcome(request, isAccepted));
    return isAccepted;
  }

  /** Returns all requests, in the order of their ends. */
  synchronized List<Outcome> outcomes() {
    return List.copyOf(outcomes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
