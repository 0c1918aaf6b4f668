package io.github.skywalker.testkit.sim.scenarios;

import static com.google.common.base.Preconditions.checkState;
import static io.github.skywalker.testkit.sim.loads.KeyedMachine.KEYS;
import static io.github.skywalker.testkit.sim.loads.KeyedMachine.NAME;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import com.google.errorprone.annotations.FormatMethod;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.loads.KeyedMachine;
import io.github.skywalker.testkit.sim.loads.KeyedMachine.Step;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Adds shards with a {@link KeyedMachine} to a {@link MixedRun}, and splits them once or twice
 * during its faults. All nodes write and read by key. The checks are:
 *
 * <ul>
 *   <li>Each write is executed at most once, as its result says, and in the order of its process.
 *   <li>A read shows all writes that were acknowledged or read before it began.
 *   <li>Each timer, message, reply and event of a key occurs once, and in order.
 *   <li>After the faults, the split ends and the parents are deleted. A backup restores all this.
 * </ul>
 */
@NullMarked
final class SplitsRun {
  private static final String ONCE = "a split loses and repeats nothing";

  private static final class Write {
    final int key;
    final SimProcess process;
    Status.Fate fate = Status.Fate.UNKNOWN;

    Write(int key, SimProcess process) {
      this.key = key;
      this.process = process;
    }
  }

  private final Script script;
  private final Agenda agenda;
  private final Oracle oracle;
  private final ManagedHosts managed;
  private final boolean isOn;
  private final int firstCount;
  private final int lastCount;

  /** The index is the number of a write. */
  private final List<Write> writes = new ArrayList<>();

  /** The ids of all shards that a node has listed, by their names. */
  private final Map<String, Integer> ids = new TreeMap<>();

  SplitsRun(Stage stage, ManagedHosts managed) {
    this.script = stage.script();
    this.agenda = stage.agenda();
    this.oracle = stage.oracle();
    this.managed = managed;
    this.isOn = script.swarm.has(Feature.SPLITS);
    SplittableRandom random = agenda.draws().of("numbers of shards");
    this.firstCount = random.nextInt(1, 3);
    this.lastCount = firstCount == 1 && random.nextBoolean() ? 2 : 4;
  }

  /** Adds the type of the shards. */
  ManagedOptions.Builder configure(
      Host host, ManagedOptions.Builder options, UnaryOperator<GroupOptions.Builder> limits) {
    Duration timer = Duration.ofNanos(script.swarm.leaseNanos / 2);
    return !isOn || managed.isWitness(host)
        ? options
        : options.groupType(
            NAME,
            group ->
                limits
                    .apply(group)
                    .machine(
                        new KeyedMachine(
                            script.fabric, host.disk(), script.swarm.durableMachines, timer)));
  }

  private Host anyHost() {
    List<Host> open = managed.fullHosts().stream().filter(Host::isOpen).toList();
    return open.get(script.random.nextInt(open.size()));
  }

  private Catalog catalog() {
    return Script.node(anyHost()).control().catalog();
  }

  /** Creates the shards, and begins the load and the splits. */
  void begin() {
    if (!isOn) {
      return;
    }
    script.call(
        "the shards", () -> Script.node(anyHost()).shards(NAME).create(NAME, firstCount, 3));
    script.await("the ids of the shards", () -> noteIds() == firstCount);
    if (script.hasFailed()) {
      return;
    }
    oracle.expectSplitsAfter(ids.values().stream().max(Integer::compare).orElseThrow());
    watchParents();
    long run = script.swarm.runNanos;
    recur("write by key", run / 40, this::write);
    recur("read by key", run / 20, this::read);
    recur("split", run / 8, this::split);
  }

  private void recur(String name, long meanNanos, BiConsumer<SplittableRandom, Host> action) {
    agenda.recur(
        name,
        meanNanos,
        random -> {
          Host host = managed.fullHosts().get(random.nextInt(managed.fullHosts().size()));
          if (host.isOpen()) {
            action.accept(random, host);
          }
        });
  }

  private int noteIds() {
    for (Host host : script.hosts) {
      for (Layout.Group group :
          host.isOpen() ? ManagedHosts.layout(host).groups() : List.<Layout.Group>of()) {
        if (Shard.ofGroup(group.name()).isPresent()) {
          ids.putIfAbsent(group.name(), group.id());
        }
      }
    }
    return ids.size();
  }

  /** A parent may be deleted only after its children have been opened. */
  private void watchParents() {
    var _ = noteIds();
    boolean remains = ids.size() < 2 * lastCount - firstCount;
    for (Map.Entry<String, Integer> each : ids.entrySet()) {
      Shard shard = Shard.ofGroup(each.getKey()).orElseThrow();
      if (shard.count() == lastCount) {
        continue;
      }
      if (shard.children().stream()
          .allMatch(child -> oracle.group(ids.getOrDefault(child.group(), -1)) != null)) {
        oracle.group(each.getValue()).end();
      } else {
        remains = true;
      }
    }
    if (remains) {
      script.fabric.scheduler().after(script.swarm.leaseNanos, this::watchParents);
    }
  }

  private static GroupHandle shardOf(Host host, int key) {
    return Script.node(host).shards(NAME).of(KeyedMachine.bytesOf(key));
  }

  /** Begins a split, with writes around the moment of its seal. */
  private void split(SplittableRandom random, Host host) {
    var _ = Script.node(host).control().catalog().beginSplit(NAME, lastCount);
    SimProcess process = host.process();
    long span = 40 * (script.swarm.meanDelayNanos + script.swarm.diskNanos);
    for (int i = 0; i < 8; i++) {
      SplittableRandom own = random.split();
      script
          .fabric
          .scheduler()
          .after(
              random.nextLong(span),
              () -> {
                if (!agenda.hasStopped() && host.isOpen() && host.process() == process) {
                  write(own, host);
                }
              });
    }
  }

  private void write(SplittableRandom random, Host host) {
    int key = random.nextInt(KEYS);
    for (int left = random.nextInt(1, 3); left > 0; left--) {
      Write next = new Write(key, host.process());
      writes.add(next);
      shardOf(host, next.key)
          .propose(
              KeyedMachine.request(Step.WRITTEN, next.key, writes.size() - 1),
              result -> {
                script.fabric.figures().count("write by key: " + result.status());
                if (result.status().fate() != Status.Fate.UNKNOWN) {
                  settle(next, result.status().fate());
                }
              });
    }
  }

  private void settle(Write write, Status.Fate fate) {
    if (write.fate != Status.Fate.UNKNOWN && write.fate != fate) {
      fail("write %d is %s and %s", writes.indexOf(write), write.fate, fate);
    }
    write.fate = fate;
  }

  private void read(SplittableRandom random, Host host) {
    int key = random.nextInt(KEYS);
    List<Integer> known = appliedOf(key);
    var _ =
        shardOf(host, key)
            .query(KeyedMachine.request(Step.WRITTEN, key, 0))
            .thenAccept(answer -> checkWritten(key, known, KeyedMachine.numbersIn(answer)));
  }

  private List<Integer> appliedOf(int key) {
    return IntStream.range(0, writes.size())
        .filter(each -> writes.get(each).key == key && writes.get(each).fate == Status.Fate.APPLIED)
        .boxed()
        .toList();
  }

  private void checkWritten(int key, List<Integer> known, List<Integer> found) {
    script.fabric.figures().count("reads by key");
    if (!found.containsAll(known)) {
      fail("key %d has the writes %s, and a read shows %s", key, known, found);
    }
    Map<SimProcess, Integer> last = new HashMap<>();
    for (int number : found) {
      Write write = writes.get(number);
      settle(write, Status.Fate.APPLIED);
      if (last.getOrDefault(write.process, -1) >= number) {
        fail("key %d has write %d twice or too late in %s", key, number, found);
      }
      last.put(write.process, number);
    }
  }

  @FormatMethod
  private void fail(String format, Object... arguments) {
    script.fabric.judge().fail(ONCE, format, arguments);
  }

  /** Completes the splits in a cluster without faults, and checks the result. */
  void finish() {
    for (int count = 2 * firstCount; count <= lastCount; count *= 2) {
      int wanted = count;
      script.call(
          "a split",
          () ->
              catalog()
                  .beginSplit(NAME, lastCount)
                  .thenAccept(split -> checkState(split.serving() >= wanted, "%s", split)));
    }
    script.await(
        "the deletion of the parents",
        () ->
            ManagedHosts.layout(anyHost()).groups().stream()
                    .filter(group -> ids.containsKey(group.name()))
                    .count()
                == lastCount);
    check();
  }

  /** Checks all steps of all writes. */
  void check() {
    if (!isOn || script.hasFailed()) {
      return;
    }
    Map<Integer, List<Integer>> events = new HashMap<>();
    FeedSubscription subscription =
        Script.node(anyHost())
            .feeds()
            .type(NAME)
            .fromOldest()
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(event ->
                events
                    .computeIfAbsent(
                        Integer.valueOf(new String(event.key(), UTF_8)), _ -> new ArrayList<>())
                    .add(Ints.fromByteArray(event.value())));
    for (int each = 0; each < KEYS && !script.hasFailed(); each++) {
      int key = each;
      List<Integer> known = appliedOf(key);
      List<Integer> written = ask(Step.WRITTEN, key);
      checkWritten(key, known, written);
      List<Integer> sent = ask(Step.SENT, key);
      expect("timers", key, written, () -> ask(Step.FIRED, key));
      expect("messages", key, sent, () -> ask(Step.RECEIVED, KeyedMachine.receiverOf(key)));
      expect("replies", key, sent, () -> ask(Step.CONFIRMED, key));
      expect("events", key, written, () -> events.getOrDefault(key, List.of()));
      script.fabric.figures().add("messages to keys", sent.size());
    }
    subscription.close();
  }

  private List<Integer> ask(Step step, int key) {
    return script
        .call(
            "a read by key",
            () -> shardOf(anyHost(), key).query(KeyedMachine.request(step, key, 0)))
        .map(KeyedMachine::numbersIn)
        .orElse(List.of());
  }

  private void expect(
      String what, int key, List<Integer> expected, Supplier<List<Integer>> observed) {
    script.await(() -> {
      List<Integer> found = observed.get();
      if (found.size() >= expected.size() && !found.equals(expected)) {
        fail("key %d has the %s %s in place of %s", key, what, found, expected);
      }
      return found.equals(expected)
          ? null
          : "the " + what + " " + expected + "; there are " + found;
    });
  }
}
