package io.github.skywalker.coordination;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.TestBed;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.util.RunLoop;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A process with a coordination in virtual time. A test can pause it, and lose its commands. */
final class TestProcess implements Environment {
  static final Duration LEASE = Duration.ofSeconds(2);
  static final Duration LONG = Duration.ofMinutes(5);

  final Coordination coordination;
  final SharedMap map;

  /** The first byte of each command and question that the process has sent. */
  final List<Byte> sent = new ArrayList<>();

  /** Selects the commands that time out without an effect, by their first byte. */
  Predicate<Byte> losesCommand = command -> false;

  /** Selects the commands that are executed, and then time out. */
  Predicate<Byte> losesReply = command -> false;

  private final VirtualBed bed = VirtualBed.current();
  private final RunLoop loop = bed.clock().loop("coordination");
  private final RunLoop callbacks = bed.clock().loop("coordination-callbacks");
  private final List<Runnable> delayed = new ArrayList<>();
  private boolean isPaused;

  TestProcess(GroupHandle group, String name, CoordinationOptions options) {
    GroupHandle observed =
        (GroupHandle)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GroupHandle.class},
                (proxy, method, arguments) -> call(group, method, arguments));
    this.coordination = Coordination.open(observed, name, options.withEnvironment(this));
    this.map = coordination.map();
  }

  private Object call(GroupHandle group, Method method, Object[] arguments) throws Exception {
    return arguments != null && arguments[0] instanceof byte[] bytes
        ? send(group, method, arguments, bytes)
        : method.invoke(group, arguments);
  }

  private CompletableFuture<?> send(
      GroupHandle group, Method method, Object[] arguments, byte[] bytes) throws Exception {
    sent.add(bytes[0]);
    ProposeResult timeout = ProposeResult.of(Status.TIMEOUT, "the test has lost it");
    if (method.getName().equals("propose") && losesCommand.test(bytes[0])) {
      return CompletableFuture.completedFuture(timeout);
    }
    CompletableFuture<?> result = (CompletableFuture<?>) method.invoke(group, arguments);
    return losesReply.test(bytes[0]) ? result.thenApply(lost -> timeout) : result;
  }

  static <T> T await(CompletableFuture<T> future) {
    return TestBed.current().awaitable(future).join();
  }

  Hold lock(String name) {
    return await(coordination.lockAsync(name, LONG));
  }

  /** Without {@link #resume}, others cannot tell this from a kill. */
  void pause() {
    isPaused = true;
  }

  void resume() {
    isPaused = false;
    delayed.forEach(Runnable::run);
    delayed.clear();
  }

  private void run(RunLoop where, Runnable task) {
    if (isPaused) {
      delayed.add(() -> where.execute(task));
    } else {
      task.run();
    }
  }

  @Override
  public long nanos() {
    return bed.clock().nanos();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(() -> run(loop, task));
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
    loop.at(nanos() + delayNanos, () -> run(loop, unlessCancelled));
    return () -> isCancelled[0] = true;
  }

  @Override
  public void callBack(Runnable task) {
    callbacks.execute(() -> run(callbacks, task));
  }

  @Override
  public long randomId() {
    return bed.clock().random().nextLong();
  }
}
