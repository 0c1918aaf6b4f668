package io.github.skywalker.testkit;

import static io.github.skywalker.testkit.ServiceMachines.unchecked;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.MessageReply.Outcome;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.storage.node.NodeDirectory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The groups of a {@link ServiceHarness}. It calls their machines as a node would. */
final class HarnessGroups {
  static final int MAX_DELIVERIES = 1_000_000;

  private static final int FORMAT = NodeDirectory.NEWEST_FORMAT;

  /** The pause of a node before it wakes a machine whose time is still over. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  private static final byte[] NOTHING = {};

  private record Emitted(Group group, RecordingEffects.Event event) {}

  private final Map<String, Group> byName = new LinkedHashMap<>();

  /** By the name of shards, or of a single group. */
  private final Map<String, List<Group>> services = new HashMap<>();

  private final Queue<Runnable> deliveries = new ArrayDeque<>();
  private final List<Emitted> events = new ArrayList<>();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");

  List<Group> add(String name, List<String> groups, Supplier<? extends StateMachine> machine) {
    if (services.containsKey(name) || groups.stream().anyMatch(byName::containsKey)) {
      throw new IllegalArgumentException("The harness has the name " + name + " already");
    }
    for (String group : groups) {
      byName.put(group, new Group(byName.size(), group, machine.get()));
    }
    List<Group> added = groups.stream().map(byName::get).toList();
    services.put(name, added);
    return added;
  }

  /** A group has whole milliseconds. */
  Instant now() {
    return now.truncatedTo(ChronoUnit.MILLIS);
  }

  void advanceTo(Instant end) {
    while (true) {
      Optional<Group> next =
          byName.values().stream()
              .filter(group -> !group.wakeUpTime.isAfter(end))
              .min(Comparator.comparing(group -> group.wakeUpTime));
      if (next.isEmpty()) {
        now = end;
        return;
      }
      Group group = next.get();
      now = group.wakeUpTime.isAfter(now) ? group.wakeUpTime : now;
      group.endInstance(group.beginInstance());
    }
  }

  boolean deliverNext() {
    Runnable next = deliveries.poll();
    if (next != null) {
      next.run();
    }
    return next != null;
  }

  List<RecordingEffects.Event> eventsOf(List<Group> groups) {
    return events.stream().filter(each -> groups.contains(each.group)).map(Emitted::event).toList();
  }

  private void deliver(Group sender, RecordingEffects.Message message) {
    List<Group> shards = services.get(message.target());
    Group target =
        message.keys().isEmpty() || shards == null
            ? byName.get(message.target())
            : shards.get(Shard.indexOf(message.keys().get().target(), shards.size()));
    Outcome outcome = target == null ? Outcome.NO_GROUP : Outcome.NOT_EXECUTED;
    byte[] output = NOTHING;
    if (target != null && target.hasFeed) {
      Object result = target.execute(message.command(), Optional.of(sender.name), Optional.empty());
      outcome = result == null ? Outcome.EXECUTED : Outcome.OUTPUT_LOST;
      if (result instanceof byte[] bytes && bytes.length <= Effects.MAX_OUTPUT_BYTES) {
        outcome = Outcome.EXECUTED;
        output = bytes;
      }
    }
    String name = target == null ? message.target() : target.name;
    MessageReply reply = new MessageReply(name, message.command(), outcome, output, message.keys());
    deliveries.add(() -> {
      var _ = sender.execute(NOTHING, Optional.empty(), Optional.of(reply));
    });
  }

  /** One group with its only replica. */
  final class Group {
    final StateMachine machine;
    private final int id;
    private final String name;
    private final int version;
    private final boolean hasFeed;
    private long instance;
    private RecordingEffects recorded = new RecordingEffects(0);

    /** {@link Instant#MAX} if the machine asks for no wake-up. */
    private Instant wakeUpTime = Instant.MAX;

    private Group(int id, String name, StateMachine machine) {
      this.id = id;
      this.name = name;
      this.machine = machine;
      machine.onGroupName(name);
      this.version = machine.version();
      machine.onGroupVersion(version);
      this.hasFeed = machine.feedOptions().filter(it -> it.sinceVersion() <= version).isPresent();
    }

    @Nullable Object propose(byte[] command) {
      return execute(command, Optional.empty(), Optional.empty());
    }

    private @Nullable Object execute(
        byte[] command, Optional<String> sender, Optional<MessageReply> reply) {
      boolean hasWoken = beginInstance();
      Execution execution =
          new Execution(
              id,
              instance,
              1,
              ByteBuffer.wrap(command.clone()).asReadOnlyBuffer(),
              now(),
              version,
              false,
              effects(),
              sender,
              reply,
              Validity.UNCHECKED,
              FORMAT);
      Object output = ServiceMachines.<@Nullable Object>unchecked(() -> machine.execute(execution));
      endInstance(hasWoken);
      ServiceMachines.requireOwnKey(output);
      return output;
    }

    private Effects effects() {
      return hasFeed ? recorded : Effects.NONE;
    }

    /** Returns whether the machine was woken. */
    private boolean beginInstance() {
      instance++;
      recorded = new RecordingEffects(version);
      boolean isDue = !wakeUpTime.isAfter(now());
      for (boolean hasMore = isDue; hasMore; ) {
        hasMore = unchecked(() -> machine.wakeUpStep(now(), effects(), FORMAT));
        if (machine instanceof RefusingMachine refusing) {
          refusing.firedTimers().forEach(it -> ServiceMachines.requireOwnKey(it.firstRefusal()));
        }
      }
      return isDue;
    }

    private void endInstance(boolean hasWoken) {
      if (hasWoken) {
        var _ =
            unchecked(() -> {
              machine.afterWakeUp(instance);
              return true;
            });
      }
      recorded.events().forEach(event -> events.add(new Emitted(this, event)));
      recorded.messages().forEach(message -> deliveries.add(() -> deliver(this, message)));
      Instant wanted = machine.usesTime() ? machine.wakeUpTime().orElse(Instant.MAX) : Instant.MAX;
      if (wanted.isAfter(now())) {
        boolean isNever = wanted.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE / 2));
        wakeUpTime =
            isNever ? Instant.MAX : wanted.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
      } else {
        wakeUpTime = hasWoken ? now().plus(PAUSE) : now();
      }
    }
  }
}
