package io.github.skywalker.examples.torture.node;

import static io.github.skywalker.examples.torture.node.Json.GSON;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node of the cluster: the library, a state machine for each group, and a port for clients.
 * Clients send and receive lines of JSON. The process reports to its parent process with the lines
 * of {@link NodeOutput}.
 */
public final class NodeServer {

  private static final Logger log = LoggerFactory.getLogger(NodeServer.class);

  private final AtomicLong proposals = new AtomicLong();
  private final AtomicLong callbacks = new AtomicLong();
  private final AtomicLong doubled = new AtomicLong();
  private final Path data;
  private final Duration timeout;
  private final Groups groups;
  private final Node node;

  private NodeServer(NodeSettings settings) throws IOException {
    data = settings.data();
    timeout = settings.proposeTimeout();
    groups = settings.zone().isEmpty() ? new StaticGroups(settings) : new ManagedGroups(settings);
    node = groups.node();
  }

  /** Runs a node until standard input ends. */
  public static void run(NodeSettings settings, PrintStream out) throws IOException {
    NodeServer server = new NodeServer(settings);
    try (ServerSocket port = new ServerSocket()) {
      port.bind(settings.clients());
      startDaemon("accept", () -> server.accept(port));
      startDaemon(
          "watch",
          () -> haltOnFailure(new MasterWatch(server.node, !settings.zone().isEmpty(), out)::run));
      out.println(NodeOutput.READY);
      while (System.in.read() >= 0) {
        // Standard input carries no data. It ends when the node is to stop, or when its parent
        // process has exited.
      }
    } finally {
      server.groups.close();
    }
  }

  /** Runs a check. If it fails, the process exits, so that the run does not pass without it. */
  private static void haltOnFailure(Runnable check) {
    try {
      check.run();
    } catch (RuntimeException failed) {
      log.error("A check of this node has failed, so its process exits.", failed);
      Runtime.getRuntime().halt(1);
    }
  }

  private static void startDaemon(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void accept(ServerSocket port) {
    while (true) {
      try {
        Socket client = port.accept();
        startDaemon("client", () -> serve(client));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void serve(Socket client) {
    try (client;
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
        BufferedWriter out =
            new BufferedWriter(
                new OutputStreamWriter(client.getOutputStream(), StandardCharsets.UTF_8))) {
      client.setTcpNoDelay(true);
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out.write(GSON.toJson(answer(GSON.fromJson(line, NodeRequest.class))));
        out.newLine();
        out.flush();
      }
    } catch (IOException disconnected) {
      log.debug("Lost the connection of a client: {}", disconnected.getMessage());
    }
  }

  private NodeAnswer answer(NodeRequest ask) {
    try {
      return perform(ask);
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof NodeException why) {
        boolean isDeleted =
            ask.verb() == NodeRequest.Verb.DELETE && why.status() == Status.INVALID_NODE;
        return new NodeAnswer(
            isDeleted ? Step.Type.OK : Step.Type.FAIL, String.valueOf(why.getMessage()));
      }
      throw failed;
    }
  }

  private NodeAnswer perform(NodeRequest ask) {
    return switch (ask.verb()) {
      case EXECUTE ->
          ask.command().kind() == OperationKind.READ
              ? ok(groups.route(ask).read(ask.command().key()))
              : execute(ask);
      case STATUS -> status();
      case MEASURE -> {
        System.gc();
        yield status();
      }
      case CHANGE ->
          of(
              node.control()
                  .changeMembership(ask.group(), ask.version(), changes(ask))
                  .join()
                  .toProposeResult());
      case RETIRE ->
          of(node.control().local().retireMaster(groups.idOf(ask)).join().toProposeResult());
      case SEQUENCE -> ok(GSON.toJson(proposeAll(groups.route(ask), ask.sequence())));
      case LAYOUT -> ok(GSON.toJson(catalog().layout()));
      case CREATE ->
          ask.group() == NodeRequest.SHARDS
              ? okAfter(ManagedGroups.createShards(node))
              : ok(ManagedGroups.create(catalog(), ask.group()).join().toString());
      case SPLIT -> ok(GSON.toJson(catalog().beginSplit(ManagedGroups.SHARDS, ask.group()).join()));
      case DELETE -> okAfter(catalog().deleteGroup(ManagedGroups.name(ask.group())));
      case DRAIN -> okAfter(catalog().drain(node.self().nodeId()));
      case UNDRAIN -> okAfter(catalog().undrain(node.self().nodeId()));
    };
  }

  private Catalog catalog() {
    return node.control().catalog();
  }

  private static NodeAnswer ok(String text) {
    return new NodeAnswer(Step.Type.OK, text);
  }

  private static NodeAnswer okAfter(CompletableFuture<Void> call) {
    call.join();
    return ok("");
  }

  private NodeAnswer status() {
    return ok(
        GSON.toJson(
            NodeStatusCollector.status(
                groups, data, proposals.get(), callbacks.get(), doubled.get())));
  }

  /** Proposes a command, and counts the answers. */
  private void propose(Route route, Command command, Duration limit, ProposeCallback callback) {
    AtomicBoolean answered = new AtomicBoolean();
    proposals.incrementAndGet();
    route.propose(
        command.encode(),
        ProposeOptions.DEFAULT.withTimeout(limit),
        result -> {
          if (answered.compareAndSet(false, true)) {
            callbacks.incrementAndGet();
            callback.done(result);
          } else {
            doubled.incrementAndGet();
          }
        });
  }

  /** Returns the outcomes in the order of the callbacks. */
  private List<Sequence.Outcome> proposeAll(Route route, Sequence sequence) {
    Queue<Sequence.Outcome> outcomes = new ConcurrentLinkedQueue<>();
    Semaphore answers = new Semaphore(0);
    for (int i = 0; i < sequence.length(); i++) {
      int number = i;
      propose(
          route,
          sequence.command(number),
          Duration.ofMillis(sequence.timeoutMillis()),
          result -> {
            outcomes.add(new Sequence.Outcome(number, of(result).type()));
            answers.release();
          });
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(sequence.pauseMillis()));
    }
    answers.acquireUninterruptibly(sequence.length());
    return List.copyOf(outcomes);
  }

  private NodeAnswer execute(NodeRequest ask) {
    CompletableFuture<ProposeResult> answer = new CompletableFuture<>();
    propose(groups.route(ask), ask.command(), timeout, answer::complete);
    ProposeResult result = answer.join();
    if (result.status() == Status.OK && ask.command().kind() == OperationKind.CAS) {
      // There is no output if the node has loaded a checkpoint instead of executing the command.
      return result.output() == null
          ? new NodeAnswer(Step.Type.INFO, "executed, but the output is unknown")
          : new NodeAnswer(
              KeyValueMachine.isMismatch(result.output()) ? Step.Type.MISMATCH : Step.Type.OK, "");
    }
    return of(result);
  }

  private static NodeAnswer of(ProposeResult result) {
    Step.Type type =
        switch (result.fate()) {
          case APPLIED -> Step.Type.OK;
          case NEVER -> Step.Type.FAIL;
          case UNKNOWN -> Step.Type.INFO;
        };
    return new NodeAnswer(type, result.status() + " " + result.detail());
  }

  private static List<MembershipChange> changes(NodeRequest ask) {
    List<MembershipChange> changes = new ArrayList<>();
    for (NodeRequest.Change each : ask.changes()) {
      if (each.in().isEmpty()) {
        changes.add(new MembershipChange.Remove(each.out()));
      } else if (each.out() == 0) {
        changes.add(new MembershipChange.Add(Member.parse(each.in())));
      } else {
        changes.add(new MembershipChange.Replace(each.out(), Member.parse(each.in())));
      }
    }
    return changes;
  }
}
