package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.ensemble.Servers;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.saber.wire.RequestException;
import io.github.skywalker.examples.service.shell.Printable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes ZooKeeper's request {@code reconfig} as a change of the membership and of the list of
 * servers.
 */
final class Reconfiguration {

  private static final Logger LOG = LoggerFactory.getLogger(Reconfiguration.class);
  private static final Splitter LIST = Splitter.on(',').trimResults().omitEmptyStrings();

  /**
   * The effects of a request.
   *
   * @param addresses the new lines, by their numbers in the list
   * @param leaving the servers that leave the list
   */
  private record Plan(
      long version,
      List<MembershipChange> changes,
      Map<Integer, String> addresses,
      Set<Integer> leaving) {}

  private final Shared server;
  private final ServerList list;

  Reconfiguration(Shared server) {
    this.server = server;
    this.list = new ServerList(server.node());
  }

  /**
   * Starts the change. The future fails if the outcome is unknown. Guarded by the monitor of {@code
   * SaberMachine}.
   */
  CompletableFuture<Code> start(Request request, List<Id> caller) {
    try {
      ReconfigRequest wanted = request.body().read(new ReconfigRequest());
      RequestException.check(server.settings().reconfigEnabled(), Code.RECONFIGDISABLED);
      Tree tree = server.machine().tree();
      Znode config = requireNonNull(tree.find(Tree.CONFIG));

      RequestException.check(
          wanted.getCurConfigId() == -1 || wanted.getCurConfigId() == config.mzxid(),
          Code.BADVERSION);
      Plan plan = plan(wanted);
      tree.access(Tree.CONFIG, Perms.WRITE, caller); // ZooKeeper checks the permission last.
      return execute(plan);
    } catch (RequestException refusal) {
      return CompletableFuture.completedFuture(refusal.code());
    } catch (IOException malformed) {
      return CompletableFuture.completedFuture(Code.MARSHALLINGERROR);
    } catch (IllegalArgumentException invalid) {
      LOG.warn(
          "Refused a reconfig: {}",
          Printable.show(String.valueOf(invalid.getMessage()).getBytes(UTF_8)));
      return CompletableFuture.completedFuture(Code.BADARGUMENTS);
    }
  }

  private Plan plan(ReconfigRequest wanted) {
    Cluster cluster = server.replica().cluster();
    boolean isComplete = !wanted.getNewMembers().isEmpty();
    String lines = isComplete ? wanted.getNewMembers() : wanted.getJoiningServers();
    Map<Integer, Member> voters = new TreeMap<>();
    cluster.members().forEach(member -> voters.put(Servers.idOf(member), member));
    Set<Integer> leaving = new HashSet<>();
    if (isComplete) {
      leaving.addAll(Sets.union(voters.keySet(), server.machine().servers().keySet()));
      // A complete list is usually made from the published one, which has no witnesses.
      leaving.removeIf(id -> voters.containsKey(id) && isWitness(voters.get(id)));
    }
    LIST.split(wanted.getLeavingServers()).forEach(id -> leaving.add(Integer.valueOf(id)));
    voters.keySet().removeAll(leaving);
    Map<Integer, String> addresses = new HashMap<>();
    for (String text : LIST.split(lines)) {
      ServerLine line = ServerLine.parse(text.startsWith("server.") ? text : "server." + text);
      Member node = nodeOf(line, cluster);
      if (line.isWitness() != isWitness(node)) {
        throw new IllegalArgumentException(
            "server."
                + line.id()
                + (line.isWitness() ? " is no running witness" : " is a witness"));
      }
      addresses.put(Servers.idOf(node), line.addresses());
      if (line.isObserver()) {
        voters.remove(line.id());
      } else {
        voters.put(line.id(), node);
      }
    }
    if (voters.values().stream().allMatch(this::isWitness)) {
      throw new IllegalArgumentException("no server would remain");
    }
    Membership present = cluster.membership();
    return new Plan(
        present.version(), Servers.changes(present, voters.values()), addresses, leaving);
  }

  /** The list also knows a witness that has been down since the start of this server. */
  private boolean isWitness(Member node) {
    return server.node().control().isWitness(node.nodeId())
        || SaberMachine.isWitness(server.machine().servers().getOrDefault(Servers.idOf(node), ""));
  }

  /** Returns the node of a server at the address in its line. A member keeps its node. */
  private static Member nodeOf(ServerLine line, Cluster cluster) {
    Member node =
        Servers.find(cluster.members(), line.id())
            .or(() -> Servers.find(cluster.followers(), line.id()))
            .orElse(line.member());
    return line.hasWildcardHost() ? node : Servers.at(line.member(), node.nodeId());
  }

  private CompletableFuture<Code> execute(Plan plan) {
    if (plan.changes().isEmpty()) {
      return list.publish(plan.addresses(), plan.leaving())
          .thenCompose(result ->
              result.status() == Status.OK
                  ? CompletableFuture.completedFuture(Code.OK)
                  : unknown(result.status()));
    }
    return server
        .node()
        .control()
        .changeMembership(Shared.GROUP, plan.version(), plan.changes())
        .thenCompose(result -> publish(result, plan));
  }

  private CompletableFuture<Code> publish(ControlResult result, Plan plan) {
    LOG.info("A reconfig has ended with {} {}", result.status(), result.detail());
    return switch (result.status()) {
      // If this proposal fails, the members publish the lines in their files.
      case OK -> list.publish(plan.addresses(), plan.leaving()).thenApply(published -> Code.OK);
      case NOT_CAUGHT_UP -> CompletableFuture.completedFuture(Code.NEWCONFIGNOQUORUM);
      case CONFLICT -> CompletableFuture.completedFuture(Code.RECONFIGINPROGRESS);
      default -> unknown(result.status());
    };
  }

  private static CompletableFuture<Code> unknown(Status status) {
    return CompletableFuture.failedFuture(new IOException("reconfig: " + status));
  }
}
