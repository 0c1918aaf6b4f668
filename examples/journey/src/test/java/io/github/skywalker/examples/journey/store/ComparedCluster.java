package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.JoinedServers;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.managed.HostedReplicas;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** The default cluster of three servers, and a fourth server that has joined it. */
final class ComparedCluster implements AutoCloseable {
  static final int SERVERS = 4;
  private static final int REPLICAS = 3;

  /** The relation of a server to the group that has the data. */
  enum Role {
    MASTER,
    MEMBER,
    WITHOUT_REPLICA
  }

  private final List<HostedReplicas> hosted = new ArrayList<>();
  private final JoinedServers servers;

  /** A halted replica can recover by itself, so only the log shows each halt. */
  private final List<String> loggedErrors = new CopyOnWriteArrayList<>();

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            loggedErrors.add(event.getFormattedMessage());
          }
        }
      };

  ComparedCluster(Path directory) throws IOException {
    servers =
        new JoinedServers(
            directory,
            REPLICAS,
            1,
            false,
            options -> {
              hosted.add(
                  (HostedReplicas)
                      options.managed().orElseThrow().groupTypes().get(HostedReplicas.TYPE));
              return PaxosNode.start(options);
            });
    appender.start();
    root.addAppender(appender);
  }

  /** Adds the fourth server, and waits until all servers execute the newest commands. */
  void complete() throws Exception {
    servers.connect(0).close();
    servers.add();
    for (int server = 0; server < SERVERS; server++) {
      servers.connect(server).close();
    }
    try (RawClient client = servers.connect(server(Role.MASTER, 0))) {
      String newest = "groupVersion=" + MachineVersion.NEWEST_MANAGED.number();
      Conditions.await(newest, () -> client.call("JOURNEY VERSIONS").contains(newest));
    }
  }

  int port(int server) {
    return servers.address(server).getPort();
  }

  /** Returns a server that has a role now. {@code turn} selects among several such servers. */
  int server(Role role, int turn) {
    List<Integer> found =
        Await.slowly(60, "a server with the role " + role)
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .until(
                () -> IntStream.range(0, SERVERS).filter(i -> roleOf(i) == role).boxed().toList(),
                all -> !all.isEmpty());
    return found.get(turn % found.size());
  }

  private Role roleOf(int server) {
    Set<Integer> groups = hosted.get(server).databases().keySet();
    if (groups.isEmpty()) {
      return Role.WITHOUT_REPLICA;
    }
    return groups.stream().anyMatch(id -> LocalReplica.of(servers.node(server), id).isMaster())
        ? Role.MASTER
        : Role.MEMBER;
  }

  void assertNoErrorIsLogged() {
    assertEquals(List.of(), loggedErrors, "the errors in the logs of the servers");
  }

  /** Waits until the three replicas have the same digest. No client may write meanwhile. */
  void assertEqualReplicas() {
    Await.slowly(60, "three equal replicas")
        .until(this::digests, all -> all.size() == REPLICAS && Set.copyOf(all).size() == 1);
  }

  private List<String> digests() throws IOException {
    List<String> digests = new ArrayList<>();
    for (HostedReplicas ofServer : hosted) {
      for (Database database : ofServer.databases().values()) {
        try (StateDigest digest = database.stateDigest().orElseThrow()) {
          digests.add(HexFormat.of().formatHex(digest.compute()));
        }
      }
    }
    return digests;
  }

  @Override
  public void close() throws IOException {
    root.detachAppender(appender);
    servers.close();
  }
}
