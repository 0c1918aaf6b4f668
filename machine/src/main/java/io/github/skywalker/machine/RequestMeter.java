package io.github.skywalker.machine;

import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.RequestListener;
import io.github.skywalker.api.RequestListener.Served;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the requests of a node's machines, while it has a {@link RequestListener}. Thread: any.
 */
public final class RequestMeter {
  private static final Logger log = LoggerFactory.getLogger(RequestMeter.class);

  private final int node;
  private final int boot;
  private final Clock clock;
  private final Labels labels;
  private final List<RequestListener> listeners = new CopyOnWriteArrayList<>();

  /** Creates the meter for one start of a node. */
  public RequestMeter(int node, int boot, Clock clock, Labels labels) {
    this.node = node;
    this.boot = boot;
    this.clock = clock;
    this.labels = labels;
  }

  /** Adds a listener, and returns the action that removes it. */
  public Runnable listen(RequestListener listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
    return () -> listeners.remove(listener);
  }

  /** Computes the answer to a query. A failure counts as a refusal. */
  public byte[] answer(int group, StateMachine machine, byte[] question, Supplier<byte[]> query) {
    if (listeners.isEmpty()) {
      return query.get();
    }
    Optional<MachineTypes.Label> label = labelOf(machine, true, question);
    long start = clock.nanos();
    int refused = 1;
    try {
      byte[] answer = query.get();
      refused = isRefusal(machine, answer) ? 1 : 0;
      return answer;
    } finally {
      report(new Served(nameOf(group), true, label, 1, refused, clock.nanos() - start));
    }
  }

  /** Reports a command with a trace, and returns a callback that also reports its result. */
  public ProposeCallback received(
      int group,
      StateMachine machine,
      byte[] command,
      Map<String, String> trace,
      ProposeCallback answer) {
    Map<RequestListener, Consumer<Status>> ends = new LinkedHashMap<>();
    Optional<MachineTypes.Label> label = labelOf(machine, false, command);
    each(listener -> ends.put(listener, listener.received(nameOf(group), label, trace)));
    return result -> {
      each(listener -> ends.getOrDefault(listener, _ -> {}).accept(result.status()));
      answer.done(result);
    };
  }

  /** Begins to measure a call of a machine; null if it does not count on this node. */
  @Nullable Call begin(
      int group, StateMachine machine, Commands commands, int[] indexes, int count) {
    for (int position = 0; position < count && !listeners.isEmpty(); position++) {
      if (isOwn(commands.headers().get(indexes[position]))) {
        return new Call(group, machine, commands, Arrays.copyOf(indexes, count));
      }
    }
    return null;
  }

  private boolean isOwn(Entry entry) {
    return entry.node() == node && entry.boot() == boot;
  }

  /** One call of a machine with some commands. Thread: apply loop. */
  final class Call {
    private final int group;
    private final StateMachine machine;
    private final Commands commands;
    private final int[] indexes;
    private final boolean hasTypes;
    private final boolean[] isRefused;

    /** The start of the call, and the end of each command. Without types, only that of the last. */
    private final long[] times;

    private Call(int group, StateMachine machine, Commands commands, int[] indexes) {
      this.group = group;
      this.machine = machine;
      this.commands = commands;
      this.indexes = indexes;
      this.hasTypes = machine.machineTypes().isPresent();
      this.isRefused = new boolean[indexes.length];
      this.times = new long[indexes.length + 1];
      times[0] = clock.nanos();
    }

    void executed(int position, @Nullable Object output) {
      isRefused[position] = isRefusal(machine, output);
      if (hasTypes || position == indexes.length - 1) {
        times[position + 1] = clock.nanos();
      }
    }

    void end() {
      String name = nameOf(group);
      int count = 0;
      int refused = 0;
      for (int i = 0; i < indexes.length; i++) {
        if (!isOwn(commands.headers().get(indexes[i]))) {
          continue;
        }
        count++;
        refused += isRefused[i] ? 1 : 0;
        if (hasTypes) {
          Entry entry = commands.entry(indexes[i]);
          byte[] bytes =
              Arrays.copyOfRange(entry.bytes(), entry.offset(), entry.offset() + entry.length());
          Optional<MachineTypes.Label> label = labelOf(machine, false, bytes);
          report(new Served(name, false, label, 1, isRefused[i] ? 1 : 0, times[i + 1] - times[i]));
        }
      }
      if (!hasTypes) {
        long nanos = (times[indexes.length] - times[0]) * count / indexes.length;
        report(new Served(name, false, Optional.empty(), count, refused, nanos));
      }
    }
  }

  private String nameOf(int group) {
    String name = group < Labels.CATALOG ? null : labels.group(group);
    return name == null ? Integer.toString(group) : name.isEmpty() ? Labels.CATALOG_NAME : name;
  }

  private static Optional<MachineTypes.Label> labelOf(
      StateMachine machine, boolean isQuery, byte[] request) {
    return machine.machineTypes().flatMap(types -> types.labelOf(isQuery, request));
  }

  private static boolean isRefusal(StateMachine machine, @Nullable Object output) {
    return machine instanceof RefusingMachine refusing && refusing.isRefusal(output);
  }

  private void report(Served served) {
    each(listener -> listener.served(served));
  }

  private void each(Consumer<RequestListener> call) {
    listeners.forEach(listener -> {
      try {
        call.accept(listener);
      } catch (RuntimeException failed) {
        listeners.remove(listener);
        log.error("A listener of requests has failed, and is removed.", failed);
      }
    });
  }
}
