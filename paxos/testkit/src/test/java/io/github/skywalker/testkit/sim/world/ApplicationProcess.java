package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.coordination.Environment;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.simulation.Scheduler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The threads and the clock of an application that uses the coordination. It runs in the process of
 * a node, or has a client.
 */
@NullMarked
public final class ApplicationProcess implements Environment {
  /** The clocks of hosts have the same error, so two rates differ by almost a fifth. */
  private static final double CLOCK_ERROR = 0.083;

  private static final long MAX_CALLBACK_NANOS = 20 * Scheduler.MILLIS;

  /** Delays the messages of one direction, and keeps their order. */
  public static final class Gate {
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isShut;

    public void shut() {
      isShut = true;
    }

    public void open() {
      isShut = false;
      waiting.forEach(Runnable::run);
      waiting.clear();
    }

    private void pass(Runnable message) {
      if (isShut) {
        waiting.add(message);
      } else {
        message.run();
      }
    }
  }

  public final Gate commands = new Gate();
  public final Gate replies = new Gate();

  private final Fabric fabric;
  private final SplittableRandom random;
  private final double rate;
  private final long origin;
  private final @Nullable SimProcess node;
  private final @Nullable ClientProcess client;
  private final GroupHandle group;
  private final List<Runnable> parked = new ArrayList<>();
  private boolean isKilled;
  private boolean isPaused;
  private long resumedAt = Long.MIN_VALUE / 2;

  /** Starts an application in the node of a host, or with a client if the host is null. */
  public ApplicationProcess(Script script, @Nullable Host host, String groupName) {
    this.fabric = script.fabric;
    this.random = script.random.split();
    this.rate = 1 + (random.nextBoolean() ? CLOCK_ERROR : -CLOCK_ERROR);
    this.origin = random.nextLong();
    if (host == null) {
      this.node = null;
      this.client = ClientProcess.ofAllHosts(script, new RequestRouter.Limits(999, 1 << 20));
      client.transport().setPort(random.nextInt(2, Integer.MAX_VALUE));
      this.group = client.group(groupName);
    } else {
      this.node = host.process();
      this.client = null;
      this.group = node.api().group(groupName);
    }
  }

  /** Returns the group, whose proposals pass {@link #commands} and {@link #replies}. */
  public GroupHandle group() {
    return (GroupHandle)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {GroupHandle.class},
            (proxy, method, arguments) ->
                method.getName().equals("propose")
                    ? propose((byte[]) arguments[0], (ProposeOptions) arguments[1])
                    : method.invoke(group, arguments));
  }

  private CompletableFuture<ProposeResult> propose(byte[] command, ProposeOptions options) {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    commands.pass(
        () -> group.propose(command, options, reply -> replies.pass(() -> result.complete(reply))));
    return result;
  }

  /** Returns the host of the node in which the application runs. */
  public Optional<Host> host() {
    return Optional.ofNullable(node).map(SimProcess::host);
  }

  public SplittableRandom random() {
    return random;
  }

  public boolean isAlive() {
    return !isKilled && (node == null || node.isAlive());
  }

  /** Whether the application has run without a pause during the last nanoseconds. */
  public boolean hasRunFor(long nanos) {
    return isAlive() && !isPaused && fabric.scheduler().now() - resumedAt >= nanos;
  }

  /** Ends the application. Its node continues. */
  public void kill() {
    if (client != null && !isKilled) {
      client.end();
    }
    isKilled = true;
  }

  /** Stops the threads of the application, but not its clock. */
  public void pause() {
    isPaused = true;
  }

  public void resume() {
    if (isPaused) {
      isPaused = false;
      resumedAt = fabric.scheduler().now();
      List<Runnable> due = List.copyOf(parked);
      parked.clear();
      due.forEach(this::run);
    }
  }

  private void run(Runnable task) {
    if (isPaused) {
      parked.add(task);
    } else if (isAlive()) {
      fabric.trace().mix(nanos());
      try {
        task.run();
      } catch (RuntimeException | Error fault) {
        fabric.judge().fail("no task throws", "an application: %s", fault);
      }
    }
  }

  @Override
  public long nanos() {
    return origin + (long) (fabric.scheduler().now() * rate);
  }

  @Override
  public void execute(Runnable task) {
    fabric.scheduler().after(0, () -> run(task));
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    boolean[] isCancelled = new boolean[1];
    Runnable unlessCancelled =
        () -> {
          if (!isCancelled[0]) {
            task.run();
          }
        };
    long delay = (long) Math.ceil(Math.max(0, delayNanos) / rate) + 2;
    fabric.scheduler().after(delay, () -> run(unlessCancelled));
    return () -> isCancelled[0] = true;
  }

  /** Callbacks have threads of their own, so they overtake each other. */
  @Override
  public void callBack(Runnable task) {
    long delay = random.nextLong(random.nextInt(4) == 0 ? MAX_CALLBACK_NANOS : Scheduler.MILLIS);
    fabric.scheduler().after(delay, () -> run(task));
  }

  @Override
  public long randomId() {
    return random.nextLong();
  }
}
