package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A program implements only the calls of an older release, for example in a test double. */
@SuppressWarnings("deprecation") // Released programs make these calls.
final class DefaultMethodsTest {
  private final List<String> calls = new ArrayList<>();

  private <T> T older(Class<T> type) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          calls.add(method.getName());
          return method.getReturnType() == void.class ? null : new CompletableFuture<>();
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void laterAsynchronousCallsFailInTheirFutures() {
    Node node = older(Node.class);
    ClusterControl control = older(ClusterControl.class);
    Catalog catalog = older(Catalog.class);
    for (CompletableFuture<?> result :
        List.of(
            node.read(0, ReadConsistency.LOCAL, () -> 1),
            node.read(0, ReadConsistency.LOCAL, Duration.ZERO, () -> 1),
            node.query(0, new byte[0], ReadConsistency.LOCAL),
            node.query(0, 1001, new byte[0], ReadConsistency.LOCAL),
            node.ready(),
            control.finalizeUpgrade(),
            control.resetTime(0),
            control.raiseVersions(0),
            control.failedCommand(0),
            control.dispute(0),
            control.resolveDispute(0, 1),
            control.skipCommand(0, 1, 0, Set.of()),
            control.checkStop(1),
            control.readCheckpoint(0, 1, 0, 0, 1),
            catalog.preferZone("a", Optional.empty()),
            catalog.moveReplica("a", 1, 2),
            older(GroupFeed.class).trim(FeedPosition.START),
            catalog.lostMessages(),
            catalog.holdMessages(1, Duration.ZERO))) {
      assertInstanceOf(
          UnsupportedOperationException.class,
          assertThrows(CompletionException.class, () -> result.getNow(null)).getCause());
    }
  }

  @Test
  void laterSynchronousCallsThrow() {
    Node node = older(Node.class);
    ClusterControl control = older(ClusterControl.class);
    Stream.<Executable>of(
            node::feeds,
            () -> node.fencingToken(0),
            () -> node.group("a"),
            node::health,
            node::statistics,
            node::control,
            () -> control.on(1),
            () -> control.hears(1),
            () -> control.versions(0))
        .forEach(call -> assertThrows(UnsupportedOperationException.class, call));
  }

  @Test
  void theReplicaOfAnOlderNodeMakesItsCallsWithTheIdOfTheGroup() {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("replica")) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          if (method.getName().equals("groups")) {
            return new TreeSet<>(Set.of(7));
          }
          calls.add(method.getName() + " " + arguments[0]);
          return method.getReturnType() == boolean.class ? Boolean.TRUE : null;
        };
    Class<?>[] types = {Node.class};
    Node node = (Node) Proxy.newProxyInstance(Node.class.getClassLoader(), types, handler);

    assertEquals(Optional.empty(), node.replica(8));
    LocalReplica replica = node.replica(7).orElseThrow();
    assertTrue(replica.isMaster());
    assertNull(replica.read(ReadConsistency.LOCAL, () -> 1));
    assertNull(replica.report());
    assertEquals(List.of("isMaster 7", "read 7", "report 7"), calls);
  }

  @Test
  void callsWithAnOlderFormUseIt() {
    ClusterControl control = older(ClusterControl.class);
    assertFalse(control.moveMaster(0, 1).isDone());
    assertFalse(control.shareMasters().isDone());
    assertTrue(older(Node.class).close(Duration.ZERO));
    assertEquals(List.of("transferMaster", "balanceMasters", "close"), calls);
    assertEquals(Map.of(), control.otherGroups());
  }
}
