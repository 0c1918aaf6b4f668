package io.github.skywalker.network;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a node whose open connections have their own loops. */
@ExtendWith(NoLeaks.class)
@Tag("real-time")
class ConnectionLoopsTest {

  private static TestNode start(int id, int loops) {
    return new TestNode.Setup(id).options(options -> options.connectionLoops(loops)).start();
  }

  private static Set<String> loopThreadsOf(int id) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.matches("skywalker-" + id + "-network-\\d+"))
        .collect(Collectors.toSet());
  }

  @Test
  void eachConnectionGetsItsOwnLoopAndTheThreadsEndWithTheNetwork() {
    try (TestNode a = start(81, 8);
        TestNode b = start(82, 0);
        TestNode c = start(83, 1)) {
      TestNode.join(a, b);
      TestNode.join(a, c);
      for (TestNode other : List.of(b, c)) {
        a.send(other, Messages.number(1));
        other.send(a, Messages.number(2));
        other.awaitReceived(1);
      }
      a.awaitReceived(2);
      assertEquals(4, loopThreadsOf(81).size());
      assertEquals(Set.of(), loopThreadsOf(82));
    }
    assertEquals(Set.of(), loopThreadsOf(81));
  }

  @Test
  void aConnectionIsNotReadFarAheadOfTheNetworkLoop() {
    try (TestNode sender = start(84, 0);
        TestNode receiver = start(85, 2)) {
      TestNode.join(sender, receiver);
      Semaphore resumed = new Semaphore(0);
      receiver.onLoop(resumed::acquireUninterruptibly);
      try {
        for (int i = 0; i < 100; i++) {
          sender.send(receiver, Messages.value(new byte[256 << 10]));
        }
        Await.until("4 MiB are read", () -> receiver.offered.sum() >= 16);
        await().during(Duration.ofMillis(300)).until(() -> receiver.offered.sum() < 40);
      } finally {
        resumed.release();
      }
      receiver.awaitReceived(100);
    }
  }
}
