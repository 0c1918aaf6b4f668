package io.github.skywalker.paxos;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The place where the nodes of a test run. It is a simulation if the class of the test has the
 * annotation {@link VirtualTime}, and otherwise this computer.
 */
public interface TestBed {

  /** Returns the test bed of the running test. */
  static TestBed current() {
    return VirtualBed.ofRunningTest().orElse(RealBed.INSTANCE);
  }

  /** Returns the clock that measures the waits of the test. */
  Clock clock();

  /** Returns new surroundings for a node. */
  World world();

  /** Returns a port that no node uses. */
  int freePort();

  /** Starts a node, as a program does. */
  Node start(NodeOptions options) throws IOException;

  /** Starts a node in surroundings that wrap a {@link #world}. */
  Node start(NodeOptions options, World world, StepObserver probe) throws IOException;

  /** Returns the implementation of a node. Waiting for its futures advances no virtual time. */
  PaxosNode inside(Node node);

  /** Closes nodes at the same time, and waits for all of them. */
  void closeTogether(Collection<Node> nodes);

  /** Closes the nodes at the end of a test, also ephemeral ones that wait to be killed. */
  default void tearDown(Collection<Node> nodes) {
    closeTogether(nodes);
  }

  /** Returns a future with the same result, for which the test can wait. */
  <T> CompletableFuture<T> awaitable(CompletableFuture<T> future);

  /** Checks a condition until it holds. Returns false if the limit is reached before. */
  boolean poll(Duration limit, Duration interval, BooleanSupplier condition);

  /** Returns an incomplete future for which the test can wait. */
  static <T> CompletableFuture<T> future() {
    return current().awaitable(new CompletableFuture<>());
  }

  /** Returns a new id for a request, with the time of day of the nodes. */
  RequestId requestId();
}
