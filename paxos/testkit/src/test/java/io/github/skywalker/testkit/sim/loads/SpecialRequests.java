package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution.Command;
import io.github.skywalker.testkit.sim.checks.ReleasedMachines;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Sender;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Adds proposals to those of the {@link RoutedClients}, for the features of a run: from short-lived
 * clients, with request ids, with a required version, and with commands that throw.
 */
@NullMarked
public final class SpecialRequests {

  private static final int MAX_BURST = 4;

  /** The age of a new request id, so that it is never ahead of the time of a group. */
  private static final long ID_AGE_MILLIS = 5_000;

  /** The attempts of one request. They have no order with other proposals. */
  private static final class Request implements Sender {
    /** {@link #attempts} has the open calls. */
    @Override
    public boolean isAlive() {
      return false;
    }

    @Override
    public String name() {
      return "a request with an id";
    }
  }

  private final Script script;
  private final Swarm swarm;
  private final Agenda agenda;
  private final RoutedClients clients;
  private final CatalogOperator operator;
  private final ReleasedMachines releases;

  /** The process of each attempt that waits. */
  private final List<SimProcess> attempts = new ArrayList<>();

  public SpecialRequests(
      Script script,
      Agenda agenda,
      RoutedClients clients,
      CatalogOperator operator,
      ReleasedMachines releases) {
    this.script = script;
    this.swarm = script.swarm;
    this.agenda = agenda;
    this.clients = clients;
    this.operator = operator;
    this.releases = releases;
  }

  /**
   * Begins the proposals.
   *
   * @param maySkip whether a bad command may be proposed now
   */
  public void begin(BooleanSupplier maySkip) {
    if (swarm.has(Feature.SESSIONS)) {
      clients.recur("short-lived client", 3 * swarm.leaseNanos / 2, operator, this::startClient);
    }
    if (swarm.has(Feature.REQUEST_IDS)) {
      clients.recur("request with an id", swarm.leaseNanos, operator, this::request);
    }
    if (swarm.has(Feature.VERSIONS)) {
      clients.recur(
          "require a version",
          2 * swarm.leaseNanos,
          operator,
          (random, host, group) ->
              propose(host, group.id, releases.version(host.process()), false));
    }
    if (swarm.has(Feature.SKIPS) || swarm.has(Feature.AUTOMATIC_SKIPS)) {
      clients.recur(
          "propose a bad command",
          swarm.runNanos / 4,
          operator,
          (random, host, group) -> {
            if (maySkip.getAsBoolean()) {
              proposeBad(host, group.id);
            }
          });
    }
  }

  /**
   * Begins the commands that throw on only some replicas, or until a restart. An orchestrator would
   * wait for them without end.
   */
  public void beginUnevenFailures() {
    if (swarm.has(Feature.SKIPS) || swarm.has(Feature.AUTOMATIC_SKIPS)) {
      clients.recur(
          "propose a command that throws unevenly",
          swarm.runNanos / 4,
          operator,
          (random, host, group) -> proposeUneven(random, host, releases.reference(group.id)));
    }
  }

  private void proposeUneven(SplittableRandom random, Host host, ReferenceExecution reference) {
    int group = reference.group().group();
    propose(host, group, 0, false);
    Command command = reference.propose(host.process(), 0, releases.drawBug(random, reference));
    command.hasNoEffects = true;
    int number = clients.history(group).proposed(new Request()); // Both count the proposals.
    Script.node(host)
        .propose(group, Payload.of(number, 0), result -> reference.answered(command, result));
    propose(host, group, 0, false);
  }

  /** Whether an attempt on a running node has no result. */
  public boolean isWaiting() {
    return attempts.stream().anyMatch(SimProcess::isAlive);
  }

  /** Proposes a bad command between others, so that they often share an instance. */
  public void proposeBad(Host host, int group) {
    propose(host, group, 0, false);
    propose(host, group, 0, true);
    propose(host, group, 0, false);
  }

  private void propose(Host host, int group, int requiredVersion, boolean throwsEverywhere) {
    int number = clients.announce(group, host.process(), requiredVersion, throwsEverywhere);
    clients.propose(
        host,
        group,
        ProposeOptions.DEFAULT.withRequiredVersion(requiredVersion),
        number,
        Payload.of(number, 0),
        result -> {});
  }

  /**
   * Starts a client that sends some proposals, and ends after the last result. A node proposes at
   * the same time, so that the new session often shares an instance with a message or a commit.
   */
  private void startClient(SplittableRandom random, Host host, CatalogOperator.Created group) {
    propose(host, group.id, 0, false);
    propose(host, group.id, 0, false);
    ClientProcess client =
        ClientProcess.ofAllHosts(script, new RequestRouter.Limits(1_000, 1 << 20));
    int[] waiting = {1 + random.nextInt(MAX_BURST)};
    for (int left = waiting[0]; left > 0; left--) {
      int number = clients.announce(group.id, client, 0, false);
      var _ =
          client
              .propose(group.name, Payload.of(number, 0))
              .thenAccept(result -> {
                clients.history(group.id).answered(number, result, false);
                if (--waiting[0] == 0) {
                  client.end();
                  countIfOk(Feature.SESSIONS, result);
                }
              });
    }
  }

  /** Sends a request through several nodes, at about the same time or leases later. */
  private void request(SplittableRandom random, Host first, CatalogOperator.Created group) {
    int number = clients.announce(group.id, new Request(), 0, false);
    RequestId id = new RequestId(first.clock().trueMillis() - ID_AGE_MILLIS, random.nextLong());
    boolean[] isAnswered = new boolean[1];
    ProposeCallback check =
        result -> {
          clients.history(group.id).attemptAnswered(number, result);
          if (isAnswered[0]) {
            countIfOk(Feature.REQUEST_IDS, result);
          }
          isAnswered[0] |= result.status() == Status.OK;
        };
    attempt(first, group.id, number, id, check);
    for (int left = 1 + random.nextInt(2); left > 0; left--) {
      Host next = script.hosts.get(random.nextInt(script.hosts.size()));
      long pause =
          random.nextLong(random.nextBoolean() ? swarm.meanDelayNanos : 6 * swarm.leaseNanos);
      script
          .fabric
          .scheduler()
          .after(
              pause,
              () -> {
                if (next.isOpen() && !agenda.hasStopped()) {
                  attempt(next, group.id, number, id, check);
                }
              });
    }
  }

  private void attempt(Host host, int group, int number, RequestId id, ProposeCallback check) {
    SimProcess process = host.process();
    attempts.add(process);
    process
        .api()
        .propose(
            group,
            Payload.of(number, 0),
            ProposeOptions.DEFAULT.withRequestId(id),
            result -> {
              attempts.remove(process);
              check.done(result);
            });
  }

  private void countIfOk(Feature feature, ProposeResult result) {
    if (result.status() == Status.OK) {
      script.fabric.figures().count(feature.figure());
    }
  }
}
