package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.security.Security;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Keeps a started server running until its process is stopped, or its node has closed or halted. A
 * mixin of the command {@code server}.
 */
public final class ServerLifetime {

  /** Makes a server stop when its standard input ends. */
  public static final String STOP_AT_END_OF_INPUT = "--stop-at-end-of-input";

  /** The exit status if the node has closed or halted. */
  private static final int NODE_FAILED = 4;

  private static final long CHECK_MILLIS = 250;

  /** The longest time to close a failed server. A disk that does not answer can block that. */
  private static final long CLOSE_SECONDS = 20;

  private final CountDownLatch stopRequested = new CountDownLatch(1);
  private volatile boolean isExiting;

  /** Guarded by {@code this}. */
  private boolean isClosed;

  @Option(names = STOP_AT_END_OF_INPUT, hidden = true)
  private boolean stopAtEndOfInput;

  /** Creates the mixin. */
  public ServerLifetime() {}

  /**
   * Prepares the process for a server, before its node starts. From then on, an {@code
   * OutOfMemoryError} ends the process with the status 3, and host names are cached for 2 s.
   */
  public static void prepareProcess() {
    OutOfMemoryExit.install();
    shortenNameCache();
  }

  /**
   * Lets a server see new addresses soon, also those of names with few letters, unless the user has
   * chosen the times.
   */
  private static void shortenNameCache() {
    if (Security.getProperty("networkaddress.cache.ttl") == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "2");
      Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }
  }

  /**
   * Opens the admin page, prints the addresses, and waits.
   *
   * @param page the options of the admin page; null for none
   * @param server closed when the process exits
   * @return the exit code
   */
  public int run(
      Node node,
      int id,
      InetSocketAddress clients,
      @Nullable AdminOptions page,
      AutoCloseable server)
      throws IOException, InterruptedException {
    return run(node, id, clients, page, server, UnaryOperator.identity());
  }

  /**
   * Like the other {@code run}, for a service with repairs of its own.
   *
   * @param advice is given the reason for which the node has halted, and returns the text to print
   */
  public int run(
      Node node,
      int id,
      InetSocketAddress clients,
      @Nullable AdminOptions page,
      AutoCloseable server,
      UnaryOperator<String> advice)
      throws IOException, InterruptedException {
    return run(node, id, "listens for clients on " + show(clients), page, server, advice);
  }

  /** Like the public {@code run}. The first printed line ends with {@code activity}. */
  int run(
      Node node,
      int id,
      String activity,
      @Nullable AdminOptions page,
      AutoCloseable server,
      UnaryOperator<String> advice)
      throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAtExit(server), "close"));
    System.out.println("node " + id + " " + activity);
    if (page != null) {
      AdminServer opened = AdminServer.start(node, page);
      System.out.println("node " + id + " has an admin page on " + show(opened.address()));
    }
    if (stopAtEndOfInput) {
      startDaemon("input", this::readInput);
    }
    while (!stopRequested.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
      String failure = findFailure(node);
      if (failure != null && stopRequested.getCount() > 0) {
        return fail(server, advice.apply(failure));
      }
    }
    if (isExiting) {
      new CountDownLatch(1).await(); // The JVM exits with the status of its signal.
    }
    return CommandLine.ExitCode.OK;
  }

  private static Address show(InetSocketAddress address) {
    return new Address(address.getHostString(), address.getPort());
  }

  /**
   * Returns why a node needs a restart; null if it does not. The groups of a closed node count as
   * halted. A node that pauses, only learns, or has no majority needs no restart. Nor does a halted
   * replica of a managed group, because the cluster replaces it. Nor does a replica that waits at a
   * failed command: it would fail there again, and is needed to skip the command. A replica that is
   * rebuilt needs one only for new machines.
   */
  static @Nullable String findFailure(Node node) {
    for (int group : groupsWithProblems(node.health())) {
      GroupReport report;
      try {
        report = LocalReplica.of(node, group).report();
      } catch (NodeException hasLeft) {
        continue; // The group is not open, or has moved to another node meanwhile.
      }
      if (report.needsRestart() && !isManaged(node, group)) {
        return (group == Catalog.GROUP ? "the catalog" : "group " + group)
            + " has halted: "
            + report.haltReason().orElse("see the log");
      }
    }
    return null;
  }

  /** A halted catalog is only a warning, because the other groups serve without it. */
  private static SortedSet<Integer> groupsWithProblems(Health health) {
    SortedSet<Integer> groups = new TreeSet<>();
    health.problems().forEach(problem -> groups.addAll(problem.groups()));
    health.warnings().forEach(warning -> groups.addAll(warning.groups()));
    return groups;
  }

  private static boolean isManaged(Node node, int group) {
    return group != Catalog.GROUP
        && node.groups().contains(Catalog.GROUP)
        && (group > Catalog.GROUP
            || node.control().catalog().layout().groups().stream()
                .anyMatch(its -> its.id() == group));
  }

  private void readInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException failure) {
      System.err.println("Cannot read standard input: " + Request.reason(failure));
    }
    stopRequested.countDown();
  }

  /**
   * Closes the server, so that other nodes take over the groups that still work. The reason is the
   * last line of the output, which the command {@code cluster} shows.
   */
  private int fail(AutoCloseable server, String failure) {
    String line =
        "The server exits, because "
            + failure.replaceFirst("\\.$", "")
            + ". Remove the cause, and start the server again.";
    CompletableFuture.delayedExecutor(CLOSE_SECONDS, TimeUnit.SECONDS, Runnable::run)
        .execute(() -> {
          System.err.println(line);
          Runtime.getRuntime().halt(NODE_FAILED);
        });
    close(server);
    System.err.println(line);
    return NODE_FAILED;
  }

  private static void startDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void closeAtExit(AutoCloseable server) {
    isExiting = true;
    stopRequested.countDown();
    close(server);
  }

  private synchronized void close(AutoCloseable server) {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      server.close();
    } catch (Exception failure) {
      System.err.println("Cannot close the server: " + Request.reason(failure));
    }
  }
}
