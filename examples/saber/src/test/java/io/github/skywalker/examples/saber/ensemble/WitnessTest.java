package io.github.skywalker.examples.saber.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ChangingCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.paxos.tool.TlsFlags;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows witness.md: two servers in this process, and {@code skywalker witness} in its own. */
@Tag("extended")
@Tag("real-time")
class WitnessTest {

  private static final Class<?> SKYWALKER = io.github.skywalker.paxos.tool.Main.class;
  private static final String SUPER = "super:secret";

  @TempDir Path directory;

  private final ServiceProcesses witnesses =
      new ServiceProcesses(id -> directory.resolve("witness-" + id + ".log"));
  private ChangingCluster cluster;

  @AfterEach
  void stop() throws IOException {
    witnesses.close();
    cluster.close();
  }

  @Test
  void theEnsembleOutlivesEachServerAndClientsSeeOnlyTheServers() throws Exception {
    cluster = reconfigurable();
    Writes writes = new Writes(cluster);
    startFoundingWitness(List.of());
    launch(3, 1, 2);
    writes.checkAndAdd(1, 2);
    String servers = cluster.line(1) + ":participant\n" + cluster.line(2) + ":participant\n";
    Await.until(
        "the replicated list has both servers",
        () -> config(1).startsWith(servers + "version=") && !config(1).endsWith("version=0"));

    cluster.stop(2);
    writes.checkAndAdd(1, 1, 1);
    cluster.stop(1);
    launch(3, 2);
    writes.checkAndAdd(2);

    // A complete list of the servers keeps the witness, and a line cannot change a role.
    launch(3, 1);
    writes.checkAndAdd(1);
    assertEquals(Code.OK, reconfigure(1, null, null, cluster.line(1) + "," + cluster.line(2)));
    awaitVoters(1, Set.of(1, 2, 3));
    assertEquals(Code.BADARGUMENTS, reconfigure(1, cluster.line(3), null, null));
    assertEquals(Code.BADARGUMENTS, reconfigure(1, witnessLine(2), null, null));
    assertEquals(Code.BADARGUMENTS, reconfigure(1, null, "1,2", null));
  }

  @Test
  void aWitnessReplacesAServerByTheFilesAndAnotherWitnessByReconfig() throws Exception {
    cluster = reconfigurable();
    Writes writes = new Writes(cluster);
    cluster.launch(3, 1, 2, 3);
    writes.checkAndAdd(1, 2, 3);
    startLaterWitness(4);
    launch(4, 1);
    writes.checkAndAdd(1);
    launch(4, 2);
    awaitVoters(1, Set.of(1, 2, 4));
    cluster.stop(3);

    witnesses.kill(4).get();
    startLaterWitness(5);
    Await.until(
        "the reconfig succeeds", () -> reconfigure(1, witnessLine(5), "4", null) == Code.OK);
    awaitVoters(2, Set.of(1, 2, 5));
    cluster.stop(1);
    writes.checkAndAdd(2);
    Await.until("the list lacks server 3", () -> !config(2).contains("server.3"));
    assertFalse(config(2).contains("witness"));
  }

  @Test
  void withTlsAServerReturnsWithAnEmptyVolumeAndThenOutlivesTheOtherOne() throws Exception {
    TestAuthority authority = new TestAuthority("test");
    List<TlsOptions> files = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      files.add(
          authority.issueNode(Files.createDirectory(directory.resolve("tls-" + id)), "saber", id));
    }
    cluster = new ChangingCluster(directory, 3);
    cluster.useTls(server -> files.get(server - 1));
    List<String> tls = new ArrayList<>(TlsFlags.words(files.get(2)));
    tls.addAll(List.of("--tls-id-digits", "3"));
    startFoundingWitness(tls);
    launch(3, 1, 2);
    awaitVoters(1, Set.of(1, 2, 3));
    awaitVoters(2, Set.of(1, 2, 3));

    cluster.empty(2);
    launch(3, 2);
    Await.until("server 2 has a new node", () -> cluster.node(2).isPresent());
    Node returned = cluster.node(2).orElseThrow();
    Await.until(
        "it is a member",
        () -> LocalReplica.of(returned, 0).membership().contains(returned.self().nodeId()));
    cluster.stop(1);
    Await.until("it leads", () -> LocalReplica.of(returned, 0).isMaster());
  }

  private ChangingCluster reconfigurable() {
    return new ChangingCluster(
        directory,
        5,
        "reconfigEnabled=true",
        "DigestAuthenticationProvider.superDigest=" + Acl.user(SUPER.getBytes(UTF_8)).getId());
  }

  private String witnessLine(int id) {
    return cluster.line(id) + ":witness";
  }

  /** Starts or restarts servers, with a file that lists servers 1 and 2, and a witness. */
  private void launch(int witness, int... servers) throws IOException {
    for (int server : servers) {
      cluster.launchWith(server, List.of(cluster.line(1), cluster.line(2), witnessLine(witness)));
    }
  }

  private void startFoundingWitness(List<String> options) throws IOException {
    List<String> all = new ArrayList<>(List.of("--members", members(3)));
    all.addAll(options);
    startWitness(3, all);
  }

  private void startLaterWitness(int id) throws IOException {
    String address = "127.0.0.1:" + cluster.member(id).port();
    startWitness(id, List.of("--address", address, "--follow", members(2)));
  }

  private void startWitness(int id, List<String> options) throws IOException {
    witnesses.start(
        id,
        ProcessCluster.java(SKYWALKER, "witness", "--cluster", "saber", "--lease-ms", 1000)
            .arguments(List.of("--id", id, "--data", "witness-" + id))
            .arguments(options)
            .options("-Xmx256m", "-XX:+UseSerialGC"));
  }

  private String members(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> cluster.member(id).toString())
        .collect(Collectors.joining(","));
  }

  private void awaitVoters(int server, Set<Integer> voters) throws Exception {
    Await.until(
        "server " + server + " knows the voters " + voters,
        () -> {
          Optional<Node> node = cluster.node(server).filter(each -> each.health().isReady());
          return node.isPresent()
              && Servers.idsOf(LocalReplica.of(node.get(), 0).membership().members())
                  .equals(voters);
        });
  }

  /** Returns {@code /zookeeper/config}, as soon as the server serves. */
  private String config(int server) throws Exception {
    AtomicReference<String> text = new AtomicReference<>();
    Await.until(
        "server " + server + " serves",
        () -> {
          try (RawClient client = RawClient.open(cluster.address(server))) {
            text.set(new String(client.succeed(Call.get(Tree.CONFIG)).data().getData(), UTF_8));
            return true;
          } catch (IOException notServing) {
            return false;
          }
        });
    return text.get();
  }

  /** Repeats a reconfig until its outcome is known. */
  private Code reconfigure(int server, String joining, String leaving, String all)
      throws Exception {
    Call reconfig = new Call(OpCode.reconfig, new ReconfigRequest(joining, leaving, all, -1));
    AtomicReference<Code> code = new AtomicReference<>();
    Await.until(
        "server " + server + " answers the reconfig",
        () -> {
          try (RawClient client = RawClient.open(cluster.address(server))) {
            client.succeed(Call.login(SUPER));
            code.set(client.call(reconfig).code());
            return true;
          } catch (IOException unknown) {
            return false;
          }
        });
    return code.get();
  }
}
