package io.github.skywalker.testkit.sim.scenarios;

import static io.github.skywalker.simulation.Scheduler.MILLIS;
import static io.github.skywalker.simulation.Scheduler.SECONDS;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The script for the senders of a managed cluster: clients and nodes. They meet slow machines,
 * large outputs, groups without a majority, the replacement of all nodes, and a second cluster.
 *
 * <p>The clients run their production code, with simulated connections in place of sockets and
 * frames. The steps have no other faults:
 *
 * <ul>
 *   <li>Machines take 2 to 3 s. Each query must run once, and each proposal must be sent once.
 *   <li>Results are lost. Their requests must be repeated soon.
 *   <li>Several groups return large outputs. A node must keep at most 16 MiB of them.
 *   <li>Groups lose their majority, and get more requests than may wait. A client and a node must
 *       still serve a healthy group.
 *   <li>Many clients write once, and close or vanish. Those that close must end their sessions, and
 *       no late copy of a proposal may be executed.
 *   <li>All nodes are replaced while the client is idle. Its next proposal must succeed.
 *   <li>A second cluster gets the address of a retired node. The client must report it, and use it
 *       only when it is told to.
 *   <li>Small requests have {@link LargeResults}, which a member replays. Each node must keep its
 *       bounds for the heap and free the bytes, and each sender must get all its results.
 * </ul>
 */
final class SendersRun {

  private static final String TYPE = "counter";

  /** A group on all of the first three hosts. */
  private static final String MAIN = "main";

  /** Groups with two replicas, which lose their majority with one host. */
  private static final List<String> PAIRS = List.of("pair-1", "pair-2", "pair-3");

  /** The requests that may wait in a client and in a node. */
  private static final int PLACES = 128;

  private static final byte[] SMALL = {0};

  /** Asks for an output of 6 MiB. Three of them exceed {@link #MAX_STORED_BYTES}. */
  private static final byte[] LARGE = {6};

  private static final int MAX_STORED_BYTES = 16 << 20;

  private final Script script;
  private final Judge judge;
  private final List<Host> first;
  private final List<Host> later;
  private final Map<String, Integer> ids = new LinkedHashMap<>();
  private final LargeResults largeResults;
  private ClientProcess client;

  /** The host of the second cluster; null until that is founded. */
  private Host stranger;

  private int executions;
  private int queryCalls;
  private int callsInSecondCluster;

  SendersRun(Script script) {
    this.script = script;
    this.judge = script.fabric.judge();
    this.first = script.hosts.subList(0, 3);
    this.later = script.hosts.subList(3, script.hosts.size());
    this.largeResults = new LargeResults(script, later.stream().limit(3).toList());
  }

  /** Returns the options of a process, whose groups get some limits. */
  NodeOptions options(
      Host host, NodeOptions.Builder node, UnaryOperator<GroupOptions.Builder> limits) {
    boolean isStranger = host == stranger;
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(ManagedHosts.address(host))
            .join(ManagedHosts.address(isStranger ? host : first.get(0)))
            .foundingDelay(Duration.ofMillis(100))
            .groupType(
                TYPE,
                group ->
                    limits
                        .apply(group)
                        .proposeTimeout(ClientProcess.TIMEOUT)
                        .machine(new Machine(isStranger)))
            .groupType(
                LargeResults.TYPE,
                group ->
                    limits
                        .apply(group)
                        .proposeTimeout(ClientProcess.TIMEOUT)
                        .machine(largeResults.machine(host)))
            .build();
    largeResults.limit(host, node);
    return node.maxPendingProposals(PLACES).managed(managed).build();
  }

  /** Counts its calls. A proposal names the size of its output in MiB. */
  private final class Machine implements QueryMachine {
    private final boolean isStranger;

    Machine(boolean isStranger) {
      this.isStranger = isStranger;
    }

    @Override
    public byte[] execute(Execution execution) {
      callsInSecondCluster += isStranger ? 1 : 0;
      executions++;
      return new byte[execution.copyValue()[0] << 20];
    }

    @Override
    public byte[] query(byte[] question) {
      callsInSecondCluster += isStranger ? 1 : 0;
      queryCalls++;
      return question;
    }
  }

  void play() {
    if (later.size() < first.size()) { // The shrinker has left out the spare hosts.
      return;
    }
    List<Runnable> steps =
        List.of(
            this::found,
            this::slowMachines,
            this::lostResults,
            this::largeOutputs,
            this::deadGroups,
            this::shortClients,
            this::replaceAllNodes,
            this::secondCluster,
            largeResults::play);
    for (Runnable step : steps) {
      if (!script.hasFailed()) {
        step.run();
        script.fabric.figures().count("steps of senders");
      }
    }
  }

  private void found() {
    start(first);
    create(MAIN, 3);
    PAIRS.forEach(name -> create(name, 2));
    client = new ClientProcess(script, first.get(0), new RequestRouter.Limits(PLACES, 1 << 20));
    ids.keySet().forEach(name -> expectOk("a first proposal", client.propose(name, SMALL)));
  }

  private void start(List<Host> hosts) {
    hosts.forEach(Host::start);
    script.await(
        "nodes that are ready",
        () -> hosts.stream().allMatch(host -> Script.node(host).health().problems().isEmpty()));
  }

  private void create(String name, int replicas) {
    script
        .call("the group " + name, () -> catalog(first.get(0)).createGroup(name, TYPE, replicas))
        .ifPresent(id -> ids.put(name, id));
  }

  private static Catalog catalog(Host host) {
    return Script.node(host).control().catalog();
  }

  private Host anyOf(List<Host> hosts) {
    return hosts.get(script.random.nextInt(hosts.size()));
  }

  /** Rule E14. */
  private void slowMachines() {
    long slowNanos = 2 * SECONDS + script.random.nextLong(SECONDS);
    first.forEach(host -> host.occupyMachines(slowNanos));
    int proposalsBefore = client.transport().proposals().size();
    CompletableFuture<byte[]> ofClient = client.query(MAIN);
    CompletableFuture<byte[]> ofNode =
        Script.node(anyOf(first)).query(ids.get(MAIN), SMALL, ReadConsistency.LINEARIZABLE);
    expectOk("a slow proposal", client.propose(MAIN, SMALL));
    expectAnswer("a slow query of a client", ofClient);
    expectAnswer("a slow query of a node", ofNode);
    script.pass(200 * MILLIS);
    int proposals = client.transport().proposals().size() - proposalsBefore;
    if (queryCalls != 2 || proposals != 1) {
      judge.fail(
          "slow requests are not repeated",
          "two queries ran %d times, and a proposal was sent %d times",
          queryCalls,
          proposals);
    }
  }

  /** Rule E14. */
  private void lostResults() {
    long begin = script.fabric.scheduler().now();
    client.transport().loseNextResult();
    expectOk("a proposal whose result is lost", client.propose(MAIN, SMALL));
    client.transport().loseNextResult();
    expectAnswer("a query whose answer is lost", client.query(MAIN));
    long nanos = script.fabric.scheduler().now() - begin;
    if (nanos > 2 * SECONDS) {
      judge.fail("lost requests are repeated soon", "two of them took %d ms", nanos / MILLIS);
    }
  }

  /** Measures the outputs that a node keeps, by late copies of the proposals. Rule E11. */
  private void largeOutputs() {
    List<GroupRequest> sent = client.transport().proposals();
    List<GroupRequest> copies = new ArrayList<>();
    for (String name : ids.keySet()) {
      expectOk("a proposal with a large output", client.propose(name, LARGE));
      copies.add(sent.get(sent.size() - 1));
    }
    long bytes =
        repliesTo(anyOf(first), copies).stream()
            .filter(reply -> reply.getOutputCount() > 0)
            .mapToLong(reply -> reply.getOutput(0).size())
            .sum();
    if (bytes == 0 || bytes > MAX_STORED_BYTES) {
      judge.fail("a node keeps the newest outputs, within its bound", "it keeps %d bytes", bytes);
    }
  }

  /** Delivers late copies of requests to a node. */
  private List<GroupReply> repliesTo(Host host, List<GroupRequest> copies) {
    List<GroupReply> replies = new ArrayList<>();
    Requester sender =
        new Requester() {
          @Override
          public boolean isClient() {
            return true;
          }

          @Override
          public void reply(GroupReply reply) {
            replies.add(reply);
          }
        };
    SimNetwork node = host.process().network();
    node.run(() -> node.visitors().received(sender, copies));
    script.await("the replies to late copies", () -> replies.size() == copies.size());
    return replies;
  }

  /** Enough clients vanish that some of their sessions are parked. Rules E11, Q15. */
  private void shortClients() {
    List<GroupRequest> ofClosed = new ArrayList<>();
    List<GroupRequest> ofVanished = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      ClientProcess job = new ClientProcess(script, anyOf(first), RequestRouter.Limits.NONE);
      expectOk("a short client", job.propose(MAIN, SMALL));
      boolean closes = script.random.nextBoolean();
      job.transport().proposals().stream().limit(1).forEach((closes ? ofClosed : ofVanished)::add);
      if (closes) {
        script.call("a close", () -> job.destinations().router().close("the client was closed"));
      }
      job.end();
    }
    script.pass(SECONDS);
    for (Host host : first) { // The ends wait for a proposal at their nodes.
      repliesTo(host, ofVanished.stream().limit(1).toList());
    }
    script.pass(SECONDS);

    int before = executions;
    expectReplies(GroupReply.Kind.EXPIRED, ofClosed);
    expectReplies(GroupReply.Kind.DONE, ofVanished);
    if (executions != before) {
      judge.fail("late copies are not executed", "%d calls of machines", executions - before);
    }
  }

  private void expectReplies(GroupReply.Kind kind, List<GroupRequest> copies) {
    for (GroupReply reply : repliesTo(anyOf(first), copies)) {
      if (reply.getKind() != kind) {
        judge.fail("only closed clients end their sessions", "%s, not %s", reply.getKind(), kind);
      }
    }
  }

  /** Rules Q9, Q10. */
  private void deadGroups() {
    Host lost = anyOf(first);
    Host node = anyOf(first.stream().filter(host -> host != lost).toList());
    List<String> dead = PAIRS.stream().filter(name -> holds(lost, name)).toList();
    dead.forEach(name -> expectOk("a proposal of a node", propose(node, name)));
    lost.kill();
    script.pass(2 * script.swarm.leaseNanos);
    List<CompletableFuture<ProposeResult>> waiting = new ArrayList<>();
    for (String name : dead) {
      for (int i = 0; i < 2 * PLACES; i++) {
        waiting.add(client.propose(name, SMALL));
        waiting.add(propose(node, name));
      }
    }
    script.pass(100 * MILLIS);
    dead.forEach(this::checkHoldsNoProposals);
    long begin = script.fabric.scheduler().now();
    expectOk("a client beside dead groups", client.propose(MAIN, SMALL));
    expectAnswer("a client beside dead groups", client.query(MAIN));
    expectOk("a node beside dead groups", propose(node, MAIN));
    long nanos = script.fabric.scheduler().now() - begin;
    long admitted = waiting.stream().filter(result -> !result.isDone()).count();
    if (nanos > 3 * SECONDS || admitted < 2 * PLACES || admitted > 2 * PLACES * 5 / 4) {
      judge.fail(
          "dead groups take their share of the places",
          "they hold %d, and a healthy group needed %d ms",
          admitted,
          nanos / MILLIS);
    }
    start(List.of(lost));
    script.await("the waiting results", () -> waiting.stream().allMatch(CompletableFuture::isDone));
  }

  private void checkHoldsNoProposals(String dead) {
    for (Host host : first) {
      if (host.isUp()
          && holds(host, dead)
          && LocalReplica.of(Script.node(host), ids.get(dead)).report().pendingProposals() > 0) {
        judge.fail("dead groups take no places of their nodes", "%s on host %d", dead, host.id());
      }
    }
  }

  private CompletableFuture<ProposeResult> propose(Host host, String group) {
    return Script.node(host).propose(ids.get(group), SMALL);
  }

  private boolean holds(Host host, String group) {
    return ManagedHosts.layout(host).groups().stream()
        .filter(each -> each.name().equals(group))
        .flatMap(each -> each.replicas().stream())
        .map(Layout.Replica::nodeId)
        .anyMatch(id -> id == host.nodeId());
  }

  /** The client is idle while other nodes take the place of all that it has used. Rule J6. */
  private void replaceAllNodes() {
    Host witness = first.get(0);
    for (String name : PAIRS) {
      script.call("a deletion", () -> catalog(witness).deleteGroup(name));
    }
    start(later);
    for (Host host : first) {
      script.call("a drain", () -> catalog(witness).drain(host.nodeId()));
    }
    script.await("the moves", () -> later.stream().allMatch(host -> holds(host, MAIN)));
    script.pass(SECONDS);
    first.forEach(Host::kill);
    expectOk("a client whose first nodes are gone", client.propose(MAIN, SMALL));
  }

  /** Another cluster has the address of a retired node, and a group of the same name. Rule J5. */
  private void secondCluster() {
    stranger = anyOf(first.subList(1, 3));
    stranger.loseDisk();
    start(List.of(stranger));
    script.call("the namesake", () -> catalog(stranger).createGroup(MAIN, TYPE, 1));
    later.forEach(host -> script.fabric.conditions().cut(ClientProcess.HOST, host.id()));
    CompletableFuture<byte[]> answer = client.query(MAIN);
    script.await(
        "a client that reports the second cluster",
        () -> callsInSecondCluster > 0 || !client.destinations().otherClusters().isEmpty());
    script.fabric.conditions().healAll();
    expectAnswer("a query in the first cluster", answer);
    if (callsInSecondCluster > 0) {
      judge.fail("a client stays with its cluster", "the second one has served it");
    }

    client.destinations().follow(ManagedHosts.clusterOf(stranger));
    expectOk("a client that follows the second cluster", client.propose(MAIN, SMALL));
    if (callsInSecondCluster != 1) {
      judge.fail("a client follows on request", "%d calls there", callsInSecondCluster);
    }
  }

  private void expectOk(String what, CompletableFuture<ProposeResult> result) {
    script.await(what, result::isDone);
    if (result.isDone() && result.join().status() != Status.OK) {
      judge.fail("senders are served", "%s: %s", what, result.join());
    }
  }

  private void expectAnswer(String what, CompletableFuture<byte[]> answer) {
    script.await(what, answer::isDone);
    if (answer.isCompletedExceptionally()) {
      judge.fail("senders are served", "%s: %s", what, answer.handle((none, why) -> why).join());
    }
  }
}
