package io.github.skywalker.examples.reports;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A {@link StoreServer} on the loopback address that records its requests. Thread: any. */
final class Store implements AutoCloseable, StoreServer.Observer {

  /**
   * A request of a worker.
   *
   * @param worker the part of the path before the job
   * @param job {@code report} or {@code stock}
   * @param token 0 for a report
   */
  record Request(String worker, String job, long token) {
    static Request of(String path, long token) {
      int slash = path.lastIndexOf('/');
      return new Request(path.substring(0, slash), path.substring(slash + 1), token);
    }
  }

  /** A request that has ended. */
  record Outcome(Request request, boolean isAccepted) {}

  private final Consumer<Request> work;
  private final StoreServer server;

  /** Guarded by {@code this}. */
  private final List<Outcome> outcomes = new ArrayList<>();

  /**
   * Starts the store.
   *
   * @param work is called for each request before its token is checked, and may block
   */
  Store(int port, Consumer<Request> work) throws IOException {
    this.work = work;
    this.server =
        new StoreServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), this);
  }

  int port() {
    return server.port();
  }

  @Override
  public void began(String path, long token) {
    work.accept(Request.of(path, token));
  }

  @Override
  public synchronized void ended(String path, long token, boolean isAccepted) {
    outcomes.add(new Outcome(Request.of(path, token), isAccepted));
  }

  /** Returns all requests, in the order of their ends. */
  synchronized List<Outcome> outcomes() {
    return List.copyOf(outcomes);
  }

  @Override
  public void close() {
    server.close();
  }
}
