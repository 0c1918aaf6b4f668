package io.github.skywalker.testkit.sim.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.loads.MailMachine;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * The script for feeds and messages while groups are created, deleted, halted and upgraded, and a
 * consumer is down. Hosts crash between the steps. Rules O9, O10, O12, O14, U5, U7.
 */
@NullMarked
final class PromisesRun {
  private static final String CONSUMER = "index";

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;

  /** The version of the machines in the next process of each host; 1 by default. */
  private final Map<Host, Integer> releases = new HashMap<>();

  private final Map<String, Integer> ids = new TreeMap<>();

  /** The group that has executed each message. */
  private final Map<String, Integer> receivers = new HashMap<>();

  private final Map<String, MessageReply.Outcome> outcomes = new HashMap<>();

  /** The keys that each existing group has emitted. */
  private final Map<String, Set<String>> emitted = new TreeMap<>();

  private int keys;

  PromisesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, 3);
    cluster.machines =
        (place, options) ->
            options.machine(
                new MailMachine(releases.getOrDefault(place.host(), 1), observer(place.group())));
  }

  private MailMachine.Observer observer(int group) {
    return new MailMachine.Observer() {
      @Override
      public void got(String text, int requiredVersion, int version) {
        Integer earlier = receivers.put(text, group);
        if (version < requiredVersion || (earlier != null && earlier != group)) {
          script
              .fabric
              .judge()
              .fail(
                  "a message is executed by one group, in its version",
                  "%s runs in version %d of group %d, after group %s",
                  text,
                  version,
                  group,
                  earlier);
        }
      }

      @Override
      public void replied(String text, MessageReply.Outcome outcome) {
        outcomes.put(text, outcome);
      }
    };
  }

  void play() {
    List<Runnable> all =
        List.of(
            this::versions,
            this::consumerIsDown,
            this::oneGroupFails,
            this::nameIsUsedAgain,
            this::targetIsDeleted,
            this::senderHalts);
    cluster.play(
        List.of(
            () -> {
              cluster.start(hosts);
              script.awaitReady(hosts);
            },
            all.get((int) (script.swarm.seed.number() % all.size()))));
  }

  private Host any() {
    return cluster.anyOf(cluster.running());
  }

  private void restart(Host host) {
    script.crash(host);
    host.start();
    cluster.settle();
  }

  private void mayCrash() {
    if (script.random.nextBoolean()) {
      restart(any());
    }
  }

  private void create(String name) {
    ids.put(name, cluster.call("the creation", () -> ManagedScript.create(any(), name, 3)));
    emitted.put(name, new TreeSet<>());
  }

  private void delete(String name) {
    cluster.delete(name);
    emitted.remove(name);
  }

  private int idOf(String name) {
    return Objects.requireNonNull(ids.get(name));
  }

  private String run(String group, String command) {
    CompletableFuture<ProposeResult> result =
        Script.node(any()).propose(idOf(group), command.getBytes(UTF_8));
    cluster.await("a result", result::isDone);
    cluster.require(result.join().status() == Status.OK, "liveness", "%s", result.join());
    return result.join().output() instanceof byte[] output ? new String(output, UTF_8) : "";
  }

  private void emit(String group, int count) {
    for (int i = 0; i < count; i++) {
      String key = "key-" + keys++;
      run(group, "emit " + key);
      Objects.requireNonNull(emitted.get(group)).add(key);
    }
  }

  private void expect(String message, MessageReply.Outcome outcome) {
    cluster.await("the reply to " + message, () -> outcomes.containsKey(message));
    cluster.require(
        outcomes.get(message) == outcome,
        "a message reaches its target",
        "%s gets %s",
        message,
        outcomes.get(message));
  }

  private void versions() {
    create("sender");
    Host last = any();
    script.crash(last);
    create("target");
    String first = run("target", "emit first");
    cluster.require(
        first.equals("1"), "a group begins in the version of its members", "it has %s", first);
    last.start();
    for (Host host : cluster.runningExcept(List.of(last))) {
      releases.put(host, 2);
      restart(host);
    }
    run("sender", "send target 2 new");
    cluster.pass(2);
    releases.put(last, 2);
    restart(last);
    expect("new", MessageReply.Outcome.EXECUTED);
  }

  /** Copies the keys of all groups, and notes the groups with an error. */
  private static final class Index implements FeedListener {
    final Map<String, Set<String>> keys = new TreeMap<>();
    final Set<String> failed = new TreeSet<>();

    @Override
    public void onEvent(FeedEvent event) {
      keys.computeIfAbsent(event.group(), none -> new TreeSet<>())
          .add(new String(event.key(), UTF_8));
    }

    @Override
    public void onDeleted(String group) {
      keys.remove(group);
    }

    @Override
    public Optional<FeedPosition> onError(FeedException error) {
      failed.add(error.group());
      return Optional.empty();
    }
  }

  private Feed feedOfType() {
    return Script.node(any())
        .feeds()
        .type(ManagedScript.TYPE)
        .deliverOn(task -> script.fabric.scheduler().after(0, task));
  }

  private void awaitKeys(Index index) {
    cluster.await("an index with " + emitted, () -> index.keys.equals(emitted));
  }

  private void consumerIsDown() {
    Index index = new Index();
    create("replaced");
    emit("replaced", 1);
    FeedSubscription subscription = feedOfType().forConsumer(CONSUMER).listen(index);
    awaitKeys(index);
    subscription.close();
    cluster.await("the end of the subscription", subscription.ended()::isDone);

    delete("replaced");
    mayCrash();
    List.of("replaced", "later").forEach(this::create);
    emit("replaced", 1);
    emit("later", 12);
    mayCrash();
    var _ = feedOfType().forConsumer(CONSUMER).listen(index);
    awaitKeys(index);
  }

  private void oneGroupFails() {
    List.of("flooded", "whole").forEach(this::create);
    emit("flooded", 12);
    emitted.remove("flooded");
    mayCrash();
    Index index = new Index();
    var _ = feedOfType().after(Map.of()).listen(index);
    cluster.await("the error of a group", () -> index.failed.contains("flooded"));
    emit("whole", 1);
    awaitKeys(index);
  }

  /** The former target has executed a message whose reply the sender has not got. */
  private void nameIsUsedAgain() {
    List.of("sender", "target").forEach(this::create);
    run("sender", "send target 0 first");
    expect("first", MessageReply.Outcome.EXECUTED);
    Host master =
        hosts.stream()
            .filter(host -> LocalReplica.of(Script.node(host), idOf("sender")).report().isMaster())
            .findFirst()
            .orElseThrow();
    var _ = Script.node(master).propose(idOf("sender"), "send target 0 doubtful".getBytes(UTF_8));
    while (!receivers.containsKey("doubtful")) {
      script.pass(script.swarm.hopNanos / 8);
      cluster.endIfFailed();
    }
    script.crash(master);
    delete("target");
    cluster.call("the creation", () -> ManagedScript.create(any(), "target", 2));
    master.start();
    cluster.settle();
    run("sender", "send target 0 later");
    expect("later", MessageReply.Outcome.EXECUTED);
  }

  /** The target lacks the version of one message, so the next one is never offered to it. */
  private void targetIsDeleted() {
    List.of("sender", "target").forEach(this::create);
    run("sender", "send target 2 offered");
    cluster.pass(2);
    run("sender", "send target 0 behind");
    delete("target");
    expect("offered", MessageReply.Outcome.TARGET_DELETED);
    expect("behind", MessageReply.Outcome.NO_GROUP);
  }

  private void senderHalts() {
    List.of("halted", "healthy", "target").forEach(this::create);
    String large = " " + "x".repeat(2 << 10);
    run("halted", "send target 2 stuck" + large); // The target lacks this version.
    var _ = Script.node(any()).propose(idOf("halted"), "throw".getBytes(UTF_8));
    cluster.await(
        "a halted sender",
        () ->
            hosts.stream()
                .allMatch(host ->
                    LocalReplica.of(Script.node(host), idOf("halted"))
                        .report()
                        .haltReason()
                        .isPresent()));
    cluster.pass(2);
    String output = run("healthy", "send target 0 free" + large);
    cluster.require(!output.equals("full"), "a sender affects only itself", "the target is full");
    expect("free", MessageReply.Outcome.EXECUTED);
  }
}
