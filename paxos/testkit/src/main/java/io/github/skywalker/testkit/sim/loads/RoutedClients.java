package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.GroupHistory;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.checks.Releases;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Sender;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/** Proposes to managed groups and queries them, on any nodes. */
public final class RoutedClients {

  private static final int MAX_BURST = 6;

  /** Half of the queries are linearizable. */
  private static final List<ReadConsistency> CONSISTENCIES =
      List.of(
          ReadConsistency.LINEARIZABLE,
          ReadConsistency.LINEARIZABLE,
          ReadConsistency.LOCAL,
          ReadConsistency.LEASE);

  /** The ways to propose, which take turns. All of them have one order. Rule E16. */
  private enum Way {
    ID,
    NAME,
    /** The call that a typed handle makes. */
    FUTURE
  }

  private static final List<Way> TURNS = List.of(Way.NAME, Way.ID, Way.FUTURE, Way.ID, Way.FUTURE);

  private final Script script;
  private final Agenda agenda;
  private final Judge judge;
  private final Figures figures;
  private final Map<HostedMachines.Key, GroupHistory> histories = new TreeMap<>();

  /** The machines of a user; null in the tests of the protocol. */
  private final HostedMachines hosted;

  /** Draws the commands of a user for the proposals that no action of the agenda makes. */
  private final SplittableRandom lastCommands;

  /** The process of each query that waits. */
  private final List<SimProcess> asking = new ArrayList<>();

  private final ProposalListener listener;

  /** The names of the groups that the actions of the agenda have used, by id. */
  private final Map<Integer, String> names = new TreeMap<>();

  /** Receives each proposal before it is sent, for further checks. */
  @FunctionalInterface
  public interface ProposalListener {
    void proposed(int group, Sender sender, int requiredVersion, boolean throwsEverywhere);
  }

  /** A process that has answered a proposal with the result that no group has its id. */
  private record Absence(Sender process, int group) {}

  private final Set<Absence> absences = new HashSet<>();

  /** The history that new groups continue; null if each has its own. */
  private GroupHistory recovered;

  public RoutedClients(Script script, Agenda agenda, HostedMachines hosted) {
    this(script, agenda, hosted, (group, sender, requiredVersion, throwsEverywhere) -> {});
  }

  public RoutedClients(
      Script script, Agenda agenda, HostedMachines hosted, ProposalListener listener) {
    this.hosted = hosted;
    this.listener = listener;
    this.lastCommands = agenda.draws().of("last commands");
    this.script = script;
    this.agenda = agenda;
    this.judge = script.fabric.judge();
    this.figures = script.fabric.figures();
  }

  /** Returns the machines of a user; null in the tests of the protocol. */
  public HostedMachines hosted() {
    return hosted;
  }

  /** Returns the history of the first machine of a group. */
  public GroupHistory history(int group) {
    return history(group, script.swarm.machineId(0));
  }

  public GroupHistory history(int group, int machine) {
    return histories.computeIfAbsent(
        new HostedMachines.Key(group, machine),
        key ->
            recovered != null
                ? recovered
                : new GroupHistory(group, judge, script.swarm.has(Feature.STORED_STATE)));
  }

  /** Lets all later groups continue the history of a group, as its recoveries without a loss do. */
  public void continueHistory(int group) {
    recovered = history(group);
  }

  /** Begins to send requests to the groups that an operator has created. */
  public void begin(CatalogOperator operator) {
    recur(
        "propose",
        hosted == null
            ? script.swarm.proposeEveryNanos
            : (long) (script.swarm.proposeEveryNanos / Swarm.MEAN_BURST) + 1,
        operator,
        (random, host, group) -> {
          if (hosted != null) {
            proposeCommand(random, host, group.id, result -> checkExists(group, host, result));
            return;
          }
          for (int left = 1 + random.nextInt(MAX_BURST); left > 0; left--) {
            propose(
                host,
                group.id,
                random.nextInt(script.swarm.maxPayloadBytes),
                result -> checkExists(group, host, result));
          }
        });
    recur(
        "query",
        2 * script.swarm.proposeEveryNanos,
        operator,
        (random, host, group) -> {
          ReadConsistency consistency = drawConsistency(random);
          // Several queries share a request. Rule E21.
          for (int left = random.nextInt(4) == 0 ? 3 : 1; left > 0; left--) {
            query(host, group.id, consistency, count -> {});
          }
        });
  }

  interface Request {
    void send(SplittableRandom random, Host host, CatalogOperator.Created group);
  }

  void recur(String name, long meanNanos, CatalogOperator operator, Request request) {
    agenda.recur(
        name,
        meanNanos,
        random -> {
          Host host = script.hosts.get(random.nextInt(script.hosts.size()));
          CatalogOperator.Created group = operator.anyGroup(random);
          if (group != null) {
            agenda.note("host %d, group %d", host.id(), group.id);
            if (group.isDeleted && group.creations > 1) {
              names.remove(group.id); // The name may belong to a new group now.
            } else {
              names.put(group.id, group.name);
            }
            host.call(() -> request.send(random, host, group));
          }
        });
  }

  private void checkExists(CatalogOperator.Created group, Host host, ProposeResult result) {
    if (result.status() == Status.INVALID_NODE && !group.isDeleted && host.isOpen()) {
      judge.fail(
          "correct results",
          "group %d exists, and host %d answers %s",
          group.id,
          host.id(),
          result);
    }
  }

  public void propose(Host host, int group, int bytes, ProposeCallback callback) {
    if (hosted != null) {
      proposeCommand(lastCommands, host, group, callback);
      return;
    }
    int number = announce(group, host.process(), 0, false);
    // Neighbours with request ids share a run too. Rule E10.
    ProposeOptions options =
        number / MAX_BURST % 4 == 0
            ? ProposeOptions.DEFAULT.withRequestId(RequestId.ofCaller("group " + group, number))
            : ProposeOptions.DEFAULT;
    propose(host, group, options, number, Payload.of(number, bytes), callback);
  }

  /** Tells the checks of a new proposal, and returns its number. */
  int announce(int group, Sender sender, int requiredVersion, boolean throwsEverywhere) {
    listener.proposed(group, sender, requiredVersion, throwsEverywhere);
    return history(group).proposed(sender);
  }

  /** Proposes a command of a user to any of the machines. */
  private void proposeCommand(
      SplittableRandom random, Host host, int group, ProposeCallback callback) {
    int machine = script.swarm.machineId(random.nextInt(script.swarm.machines));
    HostedMachines.Key key = new HostedMachines.Key(group, machine);
    proposeCommand(
        new Conversation(hosted, script.fabric.scheduler(), agenda, host.process(), key, random),
        host,
        callback);
  }

  /** Proposes the next command of a client. The callback gets the result of each one. */
  private void proposeCommand(Conversation conversation, Host host, ProposeCallback callback) {
    int group = conversation.machine().group();
    int machine = conversation.machine().machine();
    Releases.Drawn drawn = conversation.command();
    int number = history(group, machine).proposed(host.process());
    propose(
        host,
        group,
        drawn.addTo(ProposeOptions.DEFAULT.withMachine(machine)),
        number,
        Payload.carrying(number, drawn.command()),
        result -> {
          if (result.status() == Status.OK) {
            hosted.outputs().check(conversation.machine(), number);
            if (!agenda.hasStopped()) {
              conversation.answered(number, () -> proposeCommand(conversation, host, callback));
            }
          }
          callback.done(result);
        });
  }

  void propose(
      Host host,
      int group,
      ProposeOptions options,
      int number,
      byte[] payload,
      ProposeCallback callback) {
    GroupHistory history = history(group, options.machineId().orElse(script.swarm.machineId(0)));
    AtomicBoolean hasReturned = new AtomicBoolean();
    // The last tasks of a run give names to other ids.
    boolean hasName = names.containsKey(group) && !agenda.hasStopped();
    Way way = hasName ? TURNS.get(number % TURNS.size()) : Way.ID;
    Absence absence = new Absence(host.process(), group);
    ProposeCallback checked =
        result -> {
          Payload.reuse(payload);
          figures.count("routed proposal: " + result.status());
          if (way == Way.ID && hasReturned.get() && isAbsent(group, result)) {
            absences.add(absence);
          }
          // Nothing links the name of a deleted group to the proposals to its id. A proposal to
          // that name waits for the catalog, and a close or its deadline can end it first.
          boolean hasNoGroup =
              way != Way.ID
                  && (result.status() == Status.INVALID_NODE
                      || (result.fate() == Status.Fate.NEVER && absences.contains(absence)));
          history.answered(number, result, !hasReturned.get() || hasNoGroup);
          callback.done(result);
        };
    Node node = Script.node(host);
    if (way == Way.ID) {
      node.propose(group, payload, options, checked);
    } else {
      GroupHandle handle = node.group(names.get(group));
      switch (way) {
        case FUTURE -> then(handle.propose(payload, options), checked);
        default -> handle.propose(payload, options, checked);
      }
    }
    hasReturned.set(true);
  }

  private static boolean isAbsent(int group, ProposeResult result) {
    return switch (result.status()) {
      case INVALID_NODE ->
          result.detail().startsWith("the cluster has no group with the id " + group + ":");
      case STOPPED -> result.detail().endsWith(" was deleted");
      default -> false;
    };
  }

  private void then(CompletableFuture<ProposeResult> result, ProposeCallback callback) {
    var _ =
        result
            .thenAccept(callback::done)
            .exceptionally(fault -> {
              judge.fail("no task throws", "the result of a proposal: %s", fault);
              return null;
            });
  }

  /** Lets values be executed one after the other, and checks that a query sees all executions. */
  public void write(Host host, int group, int count) {
    for (int i = 0; i < count; i++) {
      script.call(
          "a proposal of host " + host.id() + " in group " + group,
          () -> {
            CompletableFuture<Void> done = new CompletableFuture<>();
            propose(
                host,
                group,
                0,
                result -> {
                  var _ =
                      result.status() == Status.OK
                          ? done.complete(null)
                          : done.completeExceptionally(
                              new IllegalStateException(result.toString()));
                });
            return done;
          });
    }
    query(host, group, ReadConsistency.LINEARIZABLE, seen -> {});
    script.await(this::unanswered);
  }

  /** Asks for the number of executions. The consumer gets -1 if the query fails. */
  public void query(Host host, int group, ReadConsistency consistency, IntConsumer answered) {
    GroupHistory history = history(group);
    int least = consistency == ReadConsistency.LOCAL ? 0 : history.executions();
    SimProcess process = host.process();
    asking.add(process);
    var _ =
        process
            .api()
            .query(group, new byte[0], consistency)
            .whenComplete((answer, failure) -> {
              asking.remove(process);
              figures.count(failure == null ? "query: OK" : "query: failed");
              int count = failure == null ? ByteBuffer.wrap(answer).getInt() : -1;
              if (failure == null && (count < least || count > history.executions())) {
                judge.fail(
                    "no read misses a value",
                    "group %d, host %d: a query with %s sees %d executions, and began after %d",
                    group,
                    host.id(),
                    consistency,
                    count,
                    least);
              }
              answered.accept(count);
            });
  }

  /** Describes a request of a running process that has no result; null if there is none. */
  public String unanswered() {
    if (asking.stream().anyMatch(SimProcess::isAlive)) {
      return "the answer to a query";
    }
    return histories.values().stream()
        .map(GroupHistory::unanswered)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  static ReadConsistency drawConsistency(RandomGenerator random) {
    return CONSISTENCIES.get(random.nextInt(CONSISTENCIES.size()));
  }
}
