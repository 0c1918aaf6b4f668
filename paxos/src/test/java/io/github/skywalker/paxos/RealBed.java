package io.github.skywalker.paxos;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.SystemWorld;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionTimeoutException;

/** Runs nodes with the clock, threads, sockets and disk of this computer. */
enum RealBed implements TestBed {
  INSTANCE;

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public World world() {
    return new SystemWorld();
  }

  @Override
  public int freePort() {
    return FreePorts.find();
  }

  @Override
  public Node start(NodeOptions options) throws IOException {
    return PaxosNode.start(options);
  }

  @Override
  public Node start(NodeOptions options, World world, StepObserver probe) throws IOException {
    return new PaxosNode(PaxosNode.withNodeId(options, world), world, probe);
  }

  @Override
  public PaxosNode inside(Node node) {
    return (PaxosNode) node;
  }

  @Override
  public void closeTogether(Collection<Node> nodes) {
    nodes.parallelStream().forEach(Node::close);
  }

  @Override
  public <T> CompletableFuture<T> awaitable(CompletableFuture<T> future) {
    return future;
  }

  @Override
  public boolean poll(Duration limit, Duration interval, BooleanSupplier condition) {
    try {
      Await.seconds(1).atMost(limit).pollInterval(interval).until(condition::getAsBoolean);
      return true;
    } catch (ConditionTimeoutException late) {
      return false;
    }
  }

  @Override
  public RequestId requestId() {
    return RequestId.create();
  }
}
