package io.github.skywalker.examples.libpaxos;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.service.files.DataLock;
import io.github.skywalker.examples.service.files.FoundingRequest;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the roles that are nodes of the group: members and learners. */
final class Nodes {

  private static final Logger log = LoggerFactory.getLogger(Nodes.class);
  private static final int GROUP = 0;
  private static final Duration REQUEST_POLL = Duration.ofMillis(100);
  private static final String RESTART_ADVICE =
      "\nWith storage-backend memory, a member cannot return. Restart all members, or use lmdb.";

  private final Configuration configuration;
  private final Deliveries deliveries = new Deliveries();

  Nodes(Configuration configuration) {
    this.configuration = configuration;
  }

  /** Runs a member until it fails. Members that propose are preferred as the master. */
  void runMember(int id, boolean proposes, boolean prints) throws IOException {
    Member self = Objects.requireNonNull(configuration.acceptors.get(id));
    configuration.requireChoicesFor(self.host());
    Path directory = configuration.directoryOf(id);
    deliveries.printing.set(prints);
    try (ServerSocket clients = Connections.listen(Configuration.clientAddress(self));
        DataLock lock = configuration.durable ? DataLock.take(directory) : null) {
      Path data = directory.resolve("paxos");
      if (lock != null && configuration.trashFiles) {
        delete(data);
      }
      GroupOptions.Builder group =
          GroupOptions.builder(GROUP).foundingMembers(configuration.acceptors.values());
      NodeOptions options = options(self, data, group).masterPriority(proposes ? 1 : 0).build();
      Node node = PaxosNode.start(options);
      Runtime.getRuntime().addShutdownHook(new Thread(node::close));
      log.info(
          "Started with id {}, which is node {} in the messages of the library.",
          id,
          self.nodeId());
      Connections.Handler handler =
          client -> Connections.serve(client, value -> propose(node, value));
      CompletableFuture<?> started =
          CompletableFuture.anyOf(node.ready().exceptionally(halted -> null), deliveries.failure);
      if (!options.mayFound()) {
        foundOnRequest(node, directory, started);
      }
      started.join();
      Connections.inBackground(
          clients, () -> Connections.acceptAll(clients, configuration.tcpNoDelay, handler));
      throw new IOException(
          deliveries.failure.join() + (configuration.durable ? "" : RESTART_ADVICE));
    }
  }

  /** Passes each {@code libpaxos init} to the node, until that has started. */
  private static void foundOnRequest(Node node, Path directory, CompletableFuture<?> started)
      throws IOException {
    DataPaths.createPrivate(directory);
    FoundingRequest requests = FoundingRequest.listen(directory);
    log.info(
        "Waiting for the group. If it is new, run \"libpaxos init {} FILE\" once on this computer,"
            + " while all members run.",
        node.self().nodeId() - 1);
    while (!started.isDone()) {
      if (requests.take()) {
        try {
          log.info("The group {} is founded.", node.control().foundCluster().join());
        } catch (CompletionException failed) {
          log.error("The group is not founded: {}", String.valueOf(failed.getCause()));
        }
      }
      Uninterruptibles.sleepUninterruptibly(REQUEST_POLL);
    }
  }

  private CompletableFuture<String> propose(Node node, byte[] value) {
    if (!configuration.durable && deliveries.fillMemory()) {
      return CompletableFuture.completedFuture(
          "the log fills the memory; start again with storage-backend lmdb");
    }
    return node.propose(GROUP, value)
        .thenApply(
            result -> result.status() == Status.OK ? "" : result.status() + ": " + result.detail());
  }

  /**
   * Runs a learner until it fails. A learner is a follower with a random id. Its log is deleted
   * when the process exits.
   */
  void runLearner() throws IOException, InterruptedException {
    Member self = newFollower();
    configuration.requireChoicesFor(self.host());
    Path data = Files.createTempDirectory("learner");
    deliveries.printing.set(configuration.learnerCatchUp);
    Node node =
        PaxosNode.start(
            options(
                    self,
                    data,
                    GroupOptions.builder(GROUP).follow(configuration.acceptors.values()))
                .build());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> closeLearner(node, data)));
    while (!deliveries.printing.get() && !deliveries.failure.isDone()) {
      try {
        // The read runs after all values that were chosen before it.
        LocalReplica.of(node, GROUP)
            .read(ReadConsistency.LINEARIZABLE, () -> deliveries.printing.getAndSet(true))
            .get();
      } catch (ExecutionException unavailable) {
        log.info("Waiting for a majority of the acceptors.");
        Thread.sleep(configuration.proposerTimeout.toMillis());
      }
    }
    log.info("Started as a learner.");
    throw new IOException(deliveries.failure.join());
  }

  /**
   * Returns a random id and a free port on the network interface that leads to the acceptors. The
   * UDP socket only finds that interface, and sends nothing.
   */
  private Member newFollower() throws IOException {
    Member acceptor = configuration.acceptors.values().iterator().next();
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(new InetSocketAddress(acceptor.host(), acceptor.port()));
      try (ServerSocket free = new ServerSocket(0, 1, route.getLocalAddress())) {
        int id = ThreadLocalRandom.current().nextInt(Configuration.MAX_ID + 2, Integer.MAX_VALUE);
        return new Member(id, route.getLocalAddress().getHostAddress(), free.getLocalPort());
      }
    }
  }

  private NodeOptions.Builder options(Member self, Path data, GroupOptions.Builder group) {
    group
        .machine(deliveries)
        .retryPeriod(configuration.proposerTimeout)
        .onHalt((id, reason) -> deliveries.failure.complete("Stopped: " + reason));
    NodeOptions.Builder node = NodeOptions.builder();
    configuration.mayFound.ifPresent(node::mayFound);
    return node.self(self)
        .clusterName(configuration.clusterName.orElse(Configuration.DEFAULT_CLUSTER_NAME))
        .trustedNetwork(configuration.trustsNetwork)
        .dataDirectory(data)
        .storage(configuration.durable ? NodeOptions.Storage.JOURNAL : NodeOptions.Storage.MEMORY)
        .tcpNoDelay(configuration.tcpNoDelay)
        .group(group.build());
  }

  private static void closeLearner(Node node, Path data) {
    node.close();
    try {
      delete(data);
    } catch (IOException failure) {
      log.error("Cannot delete {}: {}", data, failure.toString());
    }
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
